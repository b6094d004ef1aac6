import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Keeps the activities that have frozen cards, so that neither an ack nor a health check has to look at the others.
final class FrozenWatch {
    private struct Entry {
        /// When an ack last had the warning.
        var warnedAt: BootTime?
    }

    private static let checksPerSweep: Int = 128
    private static let sweepMilliseconds: Int64 = 250
    /// Clients log each warning, so a name gets it only this often.
    private static let warningMilliseconds: Int64 = 60_000

    let counter: FrozenCounter
    private var entries = LargeMap<KeyState, Entry>()
    private var cursor: Int = 0
    private var sweepAt: BootTime = .distantPast

    init(_ counter: FrozenCounter) { self.counter = counter }

    var count: Int { entries.count }
    private var now: BootTime { counter.context.now.boot }

    /// Call it when cards of the activity may have frozen. A partition leaves that to its activity.
    func review(_ keyState: KeyState) {
        if !entries.contains(keyState), needsWatching(keyState) { entries.updateValue(Entry(), forKey: keyState) }
    }

    /// Like `review`, but cheap enough to call for each card. A sweep drops the activity if all is well.
    func suspect(_ keyState: KeyState) {
        if !entries.contains(keyState) { entries.updateValue(Entry(), forKey: keyState) }
    }

    /// The frozen cards of up to `limit` activities.
    func sample(atMost limit: Int) -> [(keyState: KeyState, cards: FrozenCards)] {
        entries.last(limit).flatMap { entry in frozenCards(of: entry.key).map { (entry.key, $0) } }
    }

    /// What an ack should warn of now. A run's end may be the backend's last call, so it always gets the warning.
    func takeWarnings(of keyState: KeyState, endsRun: Bool) -> [FrozenCards] {
        guard !entries.isEmpty, let entry = entries[keyState] else { return [] }
        if !endsRun, let time = entry.warnedAt, now - time < Self.warningMilliseconds { return [] }
        let found: [FrozenCards] = frozenCards(of: keyState)
        if !found.isEmpty { entries.updateValue(Entry(warnedAt: now), forKey: keyState) }
        return found
    }

    /// Drops some of the activities that were repaired, forgotten or moved.
    func sweep() {
        guard !entries.isEmpty, now >= sweepAt else { return }
        sweepAt = now + Self.sweepMilliseconds
        // Go backwards, because the last entry takes the place of a removed one.
        for _ in 0..<min(count, Self.checksPerSweep) {
            cursor = (cursor == 0 ? count : min(cursor, count)) - 1
            let keyState: KeyState = entries.entry(at: cursor).key
            if !needsWatching(keyState) { entries.removeValue(forKey: keyState) }
        }
    }

    private func frozenCards(of keyState: KeyState) -> [FrozenCards] {
        keyState.isUsed && !keyState.stem.isOfPartition ? counter.frozenCards(of: keyState) : []
    }

    /// A start that is still on its way may add a card to a channel that was lost meanwhile.
    private func needsWatching(_ keyState: KeyState) -> Bool {
        !frozenCards(of: keyState).isEmpty || keyState.isUsed && counter.records[keyState]?.attempts.isEmpty == false
    }
}
