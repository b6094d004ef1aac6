import Delivery

/// Fallback alerts in flight to ordinary tokens. A lane sends each at most once. If the lane had no room, the alert was
/// not sent and is offered again.
struct Fallbacks {
    struct Fallback {
        var name: Name
        var destination: Destination
        var item: PushItem
    }

    /// The pause before alerts that found no room are offered again, in milliseconds.
    private static let pauseMilliseconds: Int64 = 1_000

    /// A token has one alert for each ticket, and its hourly limit keeps them few.
    private var byToken: [Destination: [Fallback]] = [:]
    private var waiting: [(token: Destination, ticket: UInt64)] = []
    private var dueAt = Int64.min

    var isEmpty: Bool { byToken.isEmpty }

    mutating func add(_ item: PushItem, _ token: Destination, _ name: Name) {
        remove(token, ticket: item.ticket)
        byToken[token, default: []].append(Fallback(name: name, destination: token, item: item))
    }

    mutating func settle(_ report: LaneReport) {
        switch report.outcome {
        case .deferred: break
        case .overloaded where !report.mayHaveArrived: waiting.append((report.destination, report.ticket))
        default: remove(report.destination, ticket: report.ticket)
        }
    }

    /// Whether an alert of the shard is in a lane, or waits for room there.
    func hasAny(of shard: UInt16) -> Bool { byToken.values.contains { $0.contains { $0.name.shard == shard } } }

    /// What is to be offered again now.
    mutating func takeDue(now: Int64) -> [Fallback] {
        guard !waiting.isEmpty, now >= dueAt else { return [] }
        dueAt = now + Self.pauseMilliseconds
        defer { waiting = [] }
        return waiting.compactMap { token, ticket in byToken[token]?.first { $0.item.ticket == ticket } }
    }

    /// Drops and returns the alerts for a token.
    mutating func remove(_ token: Destination) -> [Fallback] { byToken.removeValue(forKey: token) ?? [] }

    private mutating func remove(_ token: Destination, ticket: UInt64) {
        let kept = remove(token).filter { $0.item.ticket != ticket }
        if !kept.isEmpty { byToken[token] = kept }
    }

    /// Drops the alerts of names that this node no longer serves.
    mutating func dropUnserved() {
        byToken = byToken.compactMapValues { alerts in
            let kept = alerts.filter(\.name.isUsed)
            return kept.isEmpty ? nil : kept
        }
    }
}
