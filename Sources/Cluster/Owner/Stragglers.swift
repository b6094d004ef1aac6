import Delivery

/// The destinations of a name whose pushes are being retried, each until APNs gives it a final answer.
///
/// On a busy activity every event reaches some devices and is superseded for those that fail, so no single event shows
/// that they stay behind.
struct Stragglers: Sendable {
    /// When a push to each was first deferred, in milliseconds since boot.
    var since: [Destination: Int64] = [:]
    /// Why a push of the name was deferred last.
    var reason = ""
    /// Whether other destinations have got an event meanwhile, so that only these are late.
    var areOvertaken = false

    mutating func add(_ destination: Destination, reason: String, now: Int64) {
        self.reason = reason
        if since[destination] == nil { since[destination] = now }
    }
}

extension OwnerCore {
    /// Adds a report's destination to the name's stragglers, or removes it.
    mutating func watchStragglers(_ report: LaneReport, _ slot: Int, now: Moment) {
        switch report.outcome {
        case .deferred(let reason):
            stragglers[slot, default: Stragglers()].add(report.destination, reason: reason, now: now.bootMilliseconds)
        case .accepted, .failed, .gone:
            guard !stragglers.isEmpty else { return }
            stragglers[slot]?.since[report.destination] = nil
            if stragglers[slot]?.since.isEmpty == true { stragglers[slot] = nil }
        case .superseded, .expired, .unknown, .stale, .overloaded: break
        }
    }

    /// Keeps a name late after `event` has concluded, for the stragglers that still follow it.
    mutating func keepLateForStragglers(_ slot: Int, after event: ActiveEvent) {
        guard event.tally.superseded > 0, var found = stragglers.removeValue(forKey: slot) else { return }
        found.since = found.since.filter { tokens[$0.key]?.slot == slot && tokens[$0.key]?.instance == event.instance }
        guard let oldest = found.since.values.min() else { return }
        found.areOvertaken = true
        stragglers[slot] = found
        noteUnsent(slot, since: oldest)
    }
}
