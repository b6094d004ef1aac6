import Delivery

/// One destination of a name whose pushes are being retried, watched until APNs gives it a final answer.
///
/// On a busy activity every event reaches some devices and is superseded for those that fail, so no single event shows
/// that they stay behind. Watching one is enough: a destination that recovers makes way for one that does not.
struct Straggler: Sendable {
    let destination: Destination
    /// When its first push was deferred, in milliseconds since boot.
    let sinceMilliseconds: Int64
    /// Why a push of the name was deferred last.
    var reason: String
    /// How many destinations skipped the last event that others got; nil before there was such an event.
    var skippedCount: Int?
}

extension OwnerCore {
    /// Starts or ends the watch on a name's straggler.
    mutating func watchStraggler(_ report: LaneReport, _ slot: Int, now: Moment) {
        switch report.outcome {
        case .deferred(let reason):
            let new = Straggler(destination: report.destination, sinceMilliseconds: now.bootMilliseconds, reason: "")
            stragglers[slot, default: new].reason = reason
        case .accepted, .failed, .gone:
            if !stragglers.isEmpty, stragglers[slot]?.destination == report.destination { stragglers[slot] = nil }
        case .superseded, .expired, .unknown, .stale, .overloaded: break
        }
    }

    /// Keeps a name late after `event` has concluded, if its straggler may be among those that skipped the event.
    mutating func keepLateForStraggler(_ slot: Int, after event: ActiveEvent) {
        guard let straggler = stragglers[slot] else { return }
        guard event.tally.superseded > 0, tokens[straggler.destination]?.slot == slot else {
            stragglers[slot] = nil
            return
        }
        stragglers[slot]?.skippedCount = Int(event.tally.superseded)
        noteUnsent(slot, since: straggler.sinceMilliseconds)
    }
}
