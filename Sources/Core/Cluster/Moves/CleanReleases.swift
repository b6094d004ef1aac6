import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Wire

/// Spares the next owner its precautionary resend, if no push of the former owner can still arrive.
///
/// The former owner tells the shard's replicas as it releases it. If that notice is lost or late, the next owner
/// resends.
final class CleanReleases {
    /// The notice is a `handoff` message with this term. No coordinator has it, so nodes of 0.6 ignore the message.
    static let term: UInt64 = 0

    private let owner: OwnerCore
    private let log: ClusterLog
    private let peers: PeerSender
    /// How long a push without a response may still overtake a later one, in milliseconds.
    private let doubtMilliseconds: Int64

    private var doubtsUntil: BootTime = .distantPast
    /// By shard, the epoch that its owner has ended cleanly.
    private var announced: [UInt16: UInt64] = [:]

    init(_ owner: OwnerCore, _ log: ClusterLog, _ peers: PeerSender, doubtMilliseconds: Int64) {
        self.owner = owner
        self.log = log
        self.peers = peers
        self.doubtMilliseconds = doubtMilliseconds
    }

    func record(_ reports: [LaneReport], now: BootTime) {
        if reports.contains(where: \.mayHaveArrived) { doubtsUntil = now + doubtMilliseconds }
    }

    /// Announces those of these quiet shards that have nothing left to send. Call it before they are released.
    func announce(_ quiet: [Progress.ShardEpoch], now: BootTime) {
        guard now >= doubtsUntil else { return }
        var notices: [NodeID: [Progress.ShardEpoch]] = [:]
        for item in quiet where owner.handoff.hasSentAll(of: item.shard) {
            for node in log.state.placement[item.shard].replicas.dropFirst() { notices[node, default: []].append(item) }
        }
        for (node, items) in notices.sorted(by: { $0.key < $1.key }) {
            peers.send(.coordination(.handoff(term: Self.term, items)), to: node)
        }
    }

    func receive(_ items: [Progress.ShardEpoch], from node: NodeID) {
        for item in items where item.shard <= Shard.registry {
            let entry: ShardEntry = log.state.placement[item.shard]
            if entry.owner == node, entry.epoch == item.epoch { announced[item.shard] = item.epoch }
        }
    }

    /// Whether the epoch before this one ended cleanly.
    func precedes(_ shard: UInt16, epoch: UInt64) -> Bool { announced[shard] == epoch - 1 }
}
