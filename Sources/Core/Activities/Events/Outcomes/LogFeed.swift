package import CarillonActivityTypes
import CarillonDelivery
package import CarillonDevices
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity
package import Wire

/// Collects what an owner has for the event log: pushes that failed or expired, and activities that an erasure has
/// removed. Nothing in the core reads it. A push that fails for a whole audience becomes a count and a few users.
package final class LogFeed {
    /// Pushes of one key that were not delivered for one reason.
    package struct Loss: Sendable {
        package let key: Key
        package let producer: [UInt8]
        /// `start`, `update`, `end` or `fallback`.
        package let push: String
        /// `failed` or `expired`.
        package let outcome: EventOutcome
        /// Nil if nothing was passed to a lane.
        package let provider: PushProvider?
        package fileprivate(set) var count: Int = 0
        /// The users of the first few pushes.
        package fileprivate(set) var users: [[UInt8]] = []
    }

    private static let usersMax: Int = 5
    /// How many of the latest losses a push may be added to. The reports of one audience come together.
    private static let openLossesMax: Int = 8

    /// Set it only if `takeLosses` and `takeErased` are called regularly.
    package var isEnabled: Bool = false
    private var losses: [Loss] = []
    private var erased: [Key] = []
    private let context: OwnerContext
    private let registry: DeviceRegistry

    init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
    }

    package var hasLosses: Bool { !losses.isEmpty }
    package var hasRecentErasures: Bool { registry.erasures.count > 0 }
    package var erasedUsers: ErasedUsers {
        registry.erasures.copy(seed: context.shards.shardSeed, apps: context.settings.apps)
    }

    package func takeLosses() -> [Loss] { exchange(&losses, with: []) }
    package func takeErased() -> [Key] { exchange(&erased, with: []) }

    package func recordErasure(of key: Key) { if isEnabled { erased.append(key) } }

    /// Records a lane's report if it says that a push has failed or expired.
    func record(_ report: LaneReport, to token: TokenEntry?, of keyState: KeyState) {
        guard isEnabled, let outcome = Self.loss(in: report) else { return }
        let event: StoredEvent? = keyState.storedEvent(originalSequence: report.offer.event)
        let push: String =
            switch report.destination.kind {
            case .startToken: "start"
            case .ordinaryToken: "fallback"
            case .token, .channel: event?.record.event == .end ? "end" : "update"
            }
        let index: Int = open(push, outcome, report.destination.provider, of: event ?? keyState.newest, keyState)
        losses[index].count += 1
        guard losses[index].users.count < Self.usersMax else { return }
        losses[index].users.append(token?.row.user ?? registry.table.owner(of: report.destination)?.user ?? [])
    }

    /// Records `count` pushes that were never passed to a lane.
    func recordUnsent(_ count: Int, as outcome: EventOutcome, of event: StoredEvent, _ keyState: KeyState) {
        guard isEnabled, count > 0 else { return }
        let index: Int = open(event.record.event.name, outcome, nil, of: event, keyState)
        losses[index].count += count
    }

    /// Records an event that has failed or expired as a whole, unless `tally` shows that its pushes were recorded.
    package func record(_ outcome: EventOutcome, _ tally: Tally, of event: StoredEvent, _ keyState: KeyState) {
        switch outcome {
        case .expired where tally.expired == 0, .failed where tally.failed == 0 && tally.gone == 0:
            recordUnsent(1, as: outcome, of: event, keyState)
        default: break
        }
    }

    private static func loss(in report: LaneReport) -> EventOutcome? {
        switch report.outcome {
        case .failed(_, let reason), .gone(_, let reason, _): .failed(reason: reason)
        case .expired: .expired
        default: nil
        }
    }

    /// The index of the loss that such a push is added to.
    private func open(
        _ push: String, _ outcome: EventOutcome, _ provider: PushProvider?, of event: StoredEvent?, _ keyState: KeyState
    ) -> Int {
        let key: Key = keyState.key
        let known: Int? = losses.suffix(Self.openLossesMax).lastIndex {
            $0.outcome == outcome && $0.provider == provider && $0.push == push && $0.key == key
        }
        if let known { return known }
        let producer: [UInt8] = event?.record.producer ?? keyState.creator
        losses.append(Loss(key: key, producer: producer, push: push, outcome: outcome, provider: provider))
        return losses.count - 1
    }
}
