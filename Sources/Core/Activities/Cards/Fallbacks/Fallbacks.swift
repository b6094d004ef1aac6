import CarillonActivityTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives

/// Fallback alerts in flight to ordinary tokens. A lane sends each at most once. If the lane had no room, the alert was
/// not sent and is offered again.
struct Fallbacks {
    struct Fallback {
        var event: FallbackEvent
        var destination: Destination
        var item: PushItem

        var keyState: KeyState { event.keyState }

        fileprivate func isMeant(by report: LaneReport) -> Bool {
            item.keyHandle == report.keyHandle && item.offer == report.offer
        }
    }

    /// The pause before alerts that found no room are offered again, in milliseconds.
    private static let pauseMilliseconds: Int64 = 1_000

    /// The notifications in flight to each token. The lists stay short, because a lane holds at most two.
    private var byToken: [Destination: [Fallback]] = [:]
    private var waiting: [LaneReport] = []
    private var dueAt = BootTime.distantPast

    var isEmpty: Bool { byToken.isEmpty }

    mutating func add(_ item: PushItem, _ token: Destination, _ event: FallbackEvent) {
        byToken[token, default: []].append(Fallback(event: event, destination: token, item: item))
    }

    /// Applies a lane's report, and returns the event whose notification it is about; nil if that is unknown, or is to
    /// be offered again because the lane had no room.
    mutating func settle(_ report: LaneReport) -> FallbackEvent? {
        guard var alerts = byToken[report.destination], let index = alerts.firstIndex(where: { $0.isMeant(by: report) })
        else { return nil }
        if report.outcome == .overloaded || report.outcome == .stale, !report.mayHaveArrived {
            waiting.append(report)
            return nil
        }
        let event: FallbackEvent = alerts.remove(at: index).event
        if report.isFinal { byToken[report.destination] = alerts.isEmpty ? nil : alerts }
        return event
    }

    /// Whether an alert of the shard is in a lane, or waits for room there.
    func hasAny(of shard: UInt16, pauses: PauseRules) -> Bool {
        byToken.contains { !pauses.isPaused($0.key.app) && $0.value.contains { $0.keyState.shard == shard } }
    }

    mutating func takeDue(now: BootTime, pauses: PauseRules) -> [Fallback] {
        guard !waiting.isEmpty, now >= dueAt else { return [] }
        dueAt = now + Self.pauseMilliseconds
        defer { waiting.removeAll { !pauses.isPaused($0.destination.app) } }
        return waiting.filter { !pauses.isPaused($0.destination.app) }.compactMap { report in
            byToken[report.destination]?.first { $0.isMeant(by: report) }
        }
    }

    mutating func remove(_ token: Destination) -> [Fallback] { byToken.removeValue(forKey: token) ?? [] }

    /// Drops the alerts of keys that this node no longer serves.
    mutating func dropUnserved() {
        byToken = byToken.compactMapValues { alerts in
            let kept = alerts.filter(\.keyState.isUsed)
            return kept.isEmpty ? nil : kept
        }
    }
}
