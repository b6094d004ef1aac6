import CarillonDevices

/// Limits how many pushes of one published start are in flight. Each is stored as `sending` first, so a crash turns
/// exactly these into `unknown`. The window grows while responses stay fast. Its maximum is 1.9% of the audience, kept
/// between 2,048 and 16,384. It shrinks while small pushes wait behind the rows of these starts (`CommitDelay`).
struct StartWindow {
    private static let sizeMin: Int = 16
    private static let chunkMax: Int = 1_024
    /// A response that is this many milliseconds slower than the fastest indicates queueing in the lanes.
    private static let queuedMilliseconds: Int64 = 500

    private var size: Int = DeviceTable.devicesPerUserMax
    private var sizeMax: Int = 2_048
    private var used: Int = 0
    private var fastest: Int64 = 2_000

    /// How many starts may be sent now. It is 0 until a quarter of the window or `chunkMax` is free, because each chunk
    /// costs a write.
    var room: Int { size - used >= min(Self.chunkMax, size / 4) ? min(Self.chunkMax, size - used) : 0 }

    /// Sets the window's maximum size for an audience of `count` devices, divided among the `parts` of a split
    /// activity.
    mutating func fit(audience count: Int, parts: Int) {
        sizeMax = max(2_048, min(16_384, count * 19 / 1_000)) / parts
    }

    mutating func acquire() { used += 1 }

    /// Frees the place of a start that has ended. The window may use `percent` of its maximum.
    mutating func giveBack(after milliseconds: Int64, percent: Int) {
        used -= 1
        fastest = min(fastest, milliseconds)
        let step: Int = milliseconds - fastest < Self.queuedMilliseconds ? 1 : -1
        size = max(Self.sizeMin, min(sizeMax * percent / 100, size + step))
    }
}
