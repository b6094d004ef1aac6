import Codes
import CoreTypes
import Delivery

/// Recognizes an event that its producer has sent before.
final class Deduplication {
    private let context: OwnerContext
    private let shards: OwnedShards

    init(context: OwnerContext, shards: OwnedShards) {
        self.context = context
        self.shards = shards
    }

    private var now: Moment { context.now }

    /// Promise 8: a repeated event ID is acknowledged and nothing is sent again. The same ID with a different
    /// payload is refused, because acknowledging it would silently drop a new state.
    func repeated(_ event: PublishInput, _ name: Name) -> Result<Acknowledgement, Fault>? {
        guard context.mutant != .repeatsForgotten, let known = name.earlierEvent(withIDOf: event, now: now)
        else { return nil }
        guard known.content == RecentEvents.content(of: event.payload, event.layout) else {
            return .failure(Fault(.reusedID))
        }
        let (epoch, copies) = (shards[name.shard].epoch, shards[name.shard].copies)
        return .success(
            Acknowledgement(
                eventID: event.eventID, version: Version(epoch: epoch, sequence: known.sequence),
                instance: known.instance, copies: copies, isRepeated: true, outcome: known.outcome))
    }
}
