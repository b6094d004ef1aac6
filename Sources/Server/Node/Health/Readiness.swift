internal import CarillonAPI
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonPrimitives
internal import CarillonReplication
internal import Codes
internal import LiveActivity
internal import Wire

/// Decides when a started node has joined and caught up, so that another node may stop. The decision is final: a later
/// failure of peers must not take this node out of service too.
///
/// Only a shard's owner knows whether a replica is in sync, so the node reads that from the status of each live peer.
///
/// Invariants:
/// - `hasCaughtUp` never changes from true to false.
/// - `pending` only shrinks, and `confirmedBy` only grows. Peers are asked only once `pending` is empty.
struct Readiness {
    /// The `Forward.request` number of the status queries that this node sends to its peers. The gateway never uses
    /// this number, so their responses can be told from those to forwarded requests.
    static let request: UInt64 = .max
    private static let checkMilliseconds: Int64 = 250

    private let name: String
    private(set) var hasCaughtUp: Bool
    private var checkAt: BootTime = .distantPast
    /// The shards that this node still has to catch up on. None is added again, so a rebalance cannot delay readiness
    /// forever.
    private var pending: [UInt16] = Array(0...Shard.registry)
    private var confirmedBy: Set<NodeID> = []

    /// Creates the readiness check of the node `name`. If `waits` is false, the node counts as caught up immediately.
    init(name: String, waits: Bool) {
        self.name = name
        hasCaughtUp = !waits
    }

    /// Updates `hasCaughtUp`, at most every 250 ms. Returns status queries for the peers that have yet to confirm that
    /// this node is in sync.
    mutating func check(_ core: NodeCore, now: Moment) -> [(request: Forward, to: Member)] {
        guard !hasCaughtUp, now.boot >= checkAt else { return [] }
        checkAt = now.boot + Self.checkMilliseconds
        guard core.hasLease(now: now), core.state.placement.version > 0 else { return [] }
        let live: [Member] = core.members.filter { $0.state == .alive || $0.state == .suspect }.map(\.member)
        let liveIDs = Set<NodeID>(live.map(\.id))
        pending.removeAll { !Self.awaits($0, core, live: liveIDs) }
        // Also wait while a voter has this node's name but another ID. That is this node's former identity, which keeps
        // its vote for a while after a disk loss.
        guard pending.isEmpty, !core.voters.contains(where: { $0 != core.id && core.knownName(of: $0) == name }) else {
            return []
        }
        let peers: [Member] = live.filter { $0.id != core.id && core.isPresent($0.id) && !confirmedBy.contains($0.id) }
        hasCaughtUp = peers.isEmpty
        return peers.map { peer in
            let frames: [[UInt8]] = ProducerMessage.nodeStatus(DocumentQuery(sequence: 1, of: peer.name)).frames()
            return (Forward(request: Self.request, hops: 0, user: [], session: 0, content: .frames(frames)), peer)
        }
    }

    /// Adds `peer` to `confirmedBy` if its status shows this run of the node (`generation`) as alive and in sync.
    mutating func handle(_ response: Forwarded, from peer: NodeID, generation: UInt64) {
        guard !hasCaughtUp, case .success(.nodeStatus(_, let bytes)) = GatewayMessage.decode(response.frames),
            let status = try? JSONValue(parsing: bytes.span, limits: .nodeReport),
            isConfirmed(by: StatusReport(json: status), generation: generation)
        else { return }
        confirmedBy.insert(peer)
    }

    /// Whether a peer's status lists this run of the node as alive and in sync, and not as a voter that cannot vote
    /// yet.
    func isConfirmed(by status: StatusReport, generation: UInt64) -> Bool {
        let isAlive: Bool = status.members.contains {
            $0.name == name && $0.isAlive && $0.generation == Int64(clamping: generation)
        }
        let isBehind: Bool = status.replicas.lacking.contains { $0.node == name }
        let lacksVote: Bool = (status.cluster?.conditions ?? []).contains {
            $0.codeID == Code.votersMissing.id && $0.about == name
        }
        return isAlive && !isBehind && !lacksVote
    }

    private static func awaits(_ shard: UInt16, _ core: NodeCore, live: Set<NodeID>) -> Bool {
        let entry: ShardEntry = core.entry(of: shard)
        guard let owner = entry.owner else { return true }
        // Do not wait for a shard that has no quorum. It needs an operator, and must not keep the node from serving the
        // other shards.
        guard entry.replicas.count(where: live.contains) >= entry.replicasNeeded,
            entry.formerNodes.count(where: live.contains) >= entry.formerReadsNeeded
        else { return false }
        switch core.role(of: shard) {
        case .owner(let stage): return stage != .active
        case .none: return false
        case .learner where shard != Shard.registry: return false
        case .replica, .learner:
            return !live.contains(owner) || !core.isValid(shard)
                || core.digest(of: shard)?.watermark.epoch != entry.epoch
        }
    }
}
