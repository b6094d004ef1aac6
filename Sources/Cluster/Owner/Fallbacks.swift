import Delivery

/// Fallback alerts in flight to ordinary tokens. A lane sends each at most once. If the lane had no room, the alert was
/// not sent and is offered again.
struct Fallbacks {
    struct Fallback {
        var name: Name
        var destination: Destination
        var item: PushItem
    }

    private struct Place: Hashable {
        var destination: Destination
        var ticket: UInt64
    }

    /// The pause before alerts that found no room are offered again, in milliseconds.
    private static let pauseMilliseconds: Int64 = 1_000

    private var all: [Place: Fallback] = [:]
    private var waiting: [Place] = []
    private var dueAt = Int64.min

    mutating func add(_ item: PushItem, _ destination: Destination, _ name: Name) {
        all[Place(destination: destination, ticket: item.ticket)] = Fallback(
            name: name, destination: destination, item: item)
    }

    mutating func settle(_ report: LaneReport) {
        let place = Place(destination: report.destination, ticket: report.ticket)
        switch report.outcome {
        case .deferred: return
        case .overloaded, .stale:
            if all[place] != nil, !report.mayHaveArrived { return waiting.append(place) }
            all[place] = nil
        case .accepted, .superseded, .expired, .failed, .gone, .unknown: all[place] = nil
        }
    }

    /// Whether an alert of the shard is in a lane, or waits for room there.
    func hasAny(of shard: UInt16) -> Bool { all.values.contains { $0.name.shard == shard } }

    /// What is to be offered again now.
    mutating func takeDue(now: Int64) -> [Fallback] {
        guard !waiting.isEmpty, now >= dueAt else { return [] }
        dueAt = now + Self.pauseMilliseconds
        defer { waiting = [] }
        return waiting.compactMap { all[$0] }
    }

    /// Drops the alerts of names that this node no longer serves.
    mutating func keep(where isServed: (Name) -> Bool) {
        guard !all.isEmpty else { return }
        all = all.filter { isServed($0.value.name) }
        waiting.removeAll { all[$0] == nil }
    }
}
