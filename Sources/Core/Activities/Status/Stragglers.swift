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
    func watchStragglers(_ report: LaneReport, _ name: Name) {
        switch report.outcome {
        case .deferred(let reason):
            let time = now.bootMilliseconds
            stragglers.change(name, from: Stragglers()) { $0.add(report.destination, reason: reason, now: time) }
        case .accepted, .failed, .gone:
            stragglers.change(name) { $0.since[report.destination] = nil }
            stragglers.removeValue(forKey: name, if: \.since.isEmpty)
        case .superseded, .expired, .unknown, .stale, .overloaded: break
        }
    }

    /// Keeps a name late after `event` has concluded, for the stragglers that still follow it.
    func keepLateForStragglers(_ name: Name, after event: Sending) {
        guard event.tally.superseded > 0, var found = stragglers.removeValue(forKey: name) else { return }
        found.since = found.since.filter {
            tokens[$0.key]?.name == name && tokens[$0.key]?.instance == event.record.instance
        }
        guard let oldest = found.since.values.min() else { return }
        found.areOvertaken = true
        stragglers.updateValue(found, forKey: name)
        noteUnsent(name, since: oldest)
    }
}
