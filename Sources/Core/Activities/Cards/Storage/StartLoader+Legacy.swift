import CarillonActivityTypes
import CarillonCoreTypes
import CarillonKeys
import CarillonRows

/// Release 0.2 had no rows for published starts. It kept an unsent one in the row of the key's protected event.
extension StartLoader {
    /// Moves such a start to a row of its own, unless a newer start has replaced it.
    func moveProtectedStart(of keyState: KeyState) {
        guard keyState.protected?.isPushToStart == true, let start = keyState.takeLoadedProtected() else { return }
        context.buffer.writeKeyRow(keyState, .beside, nil)
        guard keyState.newest?.isPushToStart != true, let request = openWithoutRow(start, of: keyState) else { return }
        records.store(request)
    }
}
