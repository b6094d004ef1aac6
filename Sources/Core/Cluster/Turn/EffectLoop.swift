import CarillonConsensus
import CarillonCoordination
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Wire

/// Passes effects between the parts of the core until none is left.
final class EffectLoop {
    private let me: NodeID
    private let generation: UInt64
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let peers: PeerSender
    private let leadership: Leadership
    private let applier: LogApplier
    private let gossip: MembershipEffects
    private let replicas: ReplicationEffects
    private let coordination: CoordinationReceiver

    init(
        _ me: NodeID, _ generation: UInt64, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog,
        _ peers: PeerSender, _ leadership: Leadership, _ applier: LogApplier, _ gossip: MembershipEffects,
        _ replicas: ReplicationEffects, _ coordination: CoordinationReceiver
    ) {
        self.me = me
        self.generation = generation
        self.membership = membership
        self.shards = shards
        self.log = log
        self.peers = peers
        self.leadership = leadership
        self.applier = applier
        self.gossip = gossip
        self.replicas = replicas
        self.coordination = coordination
    }

    func settle(now: Moment) {
        // The effects should always run out. The bound keeps a bug from hanging the node.
        for _ in 0..<10_000 {
            if !membership.effects.isEmpty {
                gossip.settleMembership(now: now)
            } else if log.consensus?.effects.isEmpty == false {
                applier.settleConsensus(now: now)
            } else if leadership.coordinator?.effects.isEmpty == false {
                leadership.settleCoordinator(now: now)
            } else if !shards.effects.isEmpty {
                replicas.settleShards(now: now)
            } else if peers.hasLoopback {
                receiveOwnMessages(now: now)
            } else {
                return
            }
        }
        preconditionFailure("the core's effect loop did not terminate")
    }

    private func receiveOwnMessages(now: Moment) {
        let messages = peers.takeLoopback()
        guard let bootstrapConfig = log.bootstrapConfig else { return }
        let header = MeshHeader(
            cluster: bootstrapConfig.cluster, sender: me, generation: generation, target: me,
            targetGeneration: generation)
        for message in messages {
            guard case .coordination(let message) = message else { continue }
            coordination.receive(message, header, now: now)
        }
    }
}
