import CarillonActivityTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives

/// Fallback alerts in flight to ordinary tokens. A lane sends each at most once. If it gives one back unsent, that is
/// offered again.
struct Fallbacks {
    final class Fallback {
        let keyState: KeyState
        /// Nil if a former owner has left the notification to this one.
        let event: FallbackEvent?
        let dueAt: WallTime
        let destination: Destination
        let item: PushItem
        /// The key of its `UnsentFallback`, while that is stored.
        var rowKey: StartRowKey?
        /// Whether it was recalled for the shard's next owner.
        var isPassedOn: Bool = false

        init(
            _ item: PushItem, to destination: Destination, of keyState: KeyState, dueAt: WallTime, event: FallbackEvent?
        ) {
            self.keyState = keyState
            self.event = event
            self.dueAt = dueAt
            self.destination = destination
            self.item = item
        }
    }

    /// The pause before alerts that were given back are offered again, in milliseconds.
    private static let pauseMilliseconds: Int64 = 1_000

    /// The notifications in flight to each token. The lists stay short, because a lane holds at most two.
    private var byToken = LargeMap<Destination, [Fallback]>()
    /// Those that no lane has.
    private(set) var waiting: [Fallback] = []
    private var dueAt = BootTime.distantPast

    var isEmpty: Bool { byToken.isEmpty }
    var all: some Sequence<Fallback> { byToken.all.lazy.flatMap(\.value) }

    mutating func add(_ fallback: Fallback) { byToken.change(fallback.destination, from: []) { $0.append(fallback) } }

    func fallback(meantBy report: LaneReport) -> Fallback? {
        byToken[report.destination]?.first { $0.item.keyHandle == report.keyHandle && $0.item.offer == report.offer }
    }

    func contains(_ fallback: Fallback) -> Bool { fallbacks(to: fallback.destination).contains { $0 === fallback } }

    mutating func offerLater(_ fallback: Fallback) { waiting.append(fallback) }

    /// Whether an alert of the shard is in a lane, or waits for room there.
    func hasAny(of shard: UInt16, pauses: PauseRules) -> Bool {
        all.contains { $0.keyState.shard == shard && !pauses.isPaused($0.destination.app) }
    }

    mutating func takeDue(now: BootTime, pauses: PauseRules) -> [Fallback] {
        guard !waiting.isEmpty, now >= dueAt else { return [] }
        dueAt = now + Self.pauseMilliseconds
        let open: [Fallback] = waiting.filter { !$0.isPassedOn && contains($0) }
        waiting = open.filter { pauses.isPaused($0.destination.app) }
        return open.filter { !pauses.isPaused($0.destination.app) }
    }

    mutating func remove(_ fallback: Fallback) {
        byToken.change(fallback.destination, from: []) { $0.removeAll { $0 === fallback } }
        _ = byToken.removeValue(forKey: fallback.destination, if: \.isEmpty)
    }

    func fallbacks(to token: Destination) -> [Fallback] { byToken[token] ?? [] }
}
