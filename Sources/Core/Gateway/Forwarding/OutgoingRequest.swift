import CarillonCluster
import Wire

/// A request prepared for forwarding to another node.
struct OutgoingRequest {
    let content: Forward.Content
    let sequence: Int64
    let kind: PendingRequest.Kind
    /// The shard whose owner handles it; nil if it belongs to no shard, such as a request for the coordinator.
    let shard: UInt16?
    /// The activity's shard, if an event is for a channel and an activity.
    var secondShard: UInt16?
    var receipts = false

    /// Prepares an event with its `Inspection`, so that the owner need not lint the payload again.
    init(_ publish: Publish, _ inspection: Inspection, _ core: NodeCore) {
        content = .event(publish, inspection)
        sequence = publish.sequence
        kind = .publish
        shard = core.shard(of: publish.target.name)
        secondShard = publish.activity.flatMap { core.shard(of: $0.name) }
        receipts = publish.receipts
    }

    /// Prepares a caller's request other than an event, for the owner of `shard` if it has one.
    init(_ request: ProducerMessage, _ kind: PendingRequest.Kind, shard: UInt16?) {
        content = .frames(request.frames())
        sequence = request.sequence
        self.kind = kind
        self.shard = shard
    }

    init(_ search: TokenSearch) {
        content = .frames(search.frames)
        sequence = search.sequence
        kind = .activity
        shard = search.shards.first
    }

    init(_ search: SignOutSearch) {
        content = .frames(search.frames)
        sequence = search.sequence
        kind = .activity
        shard = nil
    }
}
