@_spi(Reflection) import Swift
import Wire

@testable import Activities
@testable import Cluster
@testable import Consensus
@testable import Coordination
@testable import CoreTypes
@testable import Membership
@testable import Replication

extension NodeCore {
    /// A second one that stands where this one does between two turns. This one must have no names yet.
    func twin() -> NodeCore {
        let twin = NodeCore(settings: settings, description: description, random: 1)
        twin.identity = identity
        twin.charter = charter
        twin.state = state
        twin.membership = membership.map {
            Membership(settings: $0.settings, clusterName: $0.clusterName, me: $0.me, seeds: $0.seeds, random: 1)
                .takingFields(of: $0)
        }
        twin.consensus = consensus.map {
            Consensus(
                settings: $0.settings, me: $0.me, voters: VoterSet(voters: []), stored: StoredLog(), random: 1, now: 0
            )
            .takingFields(of: $0)
        }
        twin.shards = shards?.twin(generation: generation)
        twin.lease = lease.map { LeaseClient(settings: settings.lease, random: 1).takingFields(of: $0) }
        twin.clock = clock
        twin.coordinator = coordinator.map {
            Coordinator(settings: $0.settings, me: $0.me, shardSeed: $0.seed).takingFields(of: $0)
        }
        twin.coordinatesTerm = coordinatesTerm
        if coordinatesTerm != nil { twin.channels.lead(state.channels, appIndex: owner.appIndex) }
        twin.disk = disk
        twin.directory = directory
        twin.keptBatch = keptBatch
        twin.markAt = markAt
        twin.marked = marked
        twin.handing = handing
        twin.reachWatch = reachWatch
        twin.diskWatch = diskWatch
        twin.messageAges = messageAges
        twin.resignAt = resignAt
        twin.loading = nil
        twin.random = random
        twin.taken = taken
        twin.placedAt = placedAt
        twin.clusterOf = clusterOf
        twin.announcedLease = announcedLease
        twin.hadLease = hadLease
        twin.promisedBefore = promisedBefore
        twin.laterRun = laterRun
        twin.knownCoordinator = knownCoordinator
        precondition(owner.keyCount == 0, "names are references, which the twins would share")
        twin.owner.shardSeed = owner.shardSeed
        twin.owner.shards = owner.shards
        twin.owner.openBatch = owner.openBatch
        twin.owner.membersCount = owner.membersCount
        return twin
    }
}

/// A state machine whose fields are all values.
private protocol Machine: AnyObject {}

extension Machine {
    /// Overwrites every field with that of `other`, the private ones too, which no test can name.
    func takingFields(of other: Self) -> Self {
        let (to, from) = (Unmanaged.passUnretained(self).toOpaque(), Unmanaged.passUnretained(other).toOpaque())
        func copy<Field>(_: Field.Type, at offset: Int) {
            (to + offset).assumingMemoryBound(to: Field.self).pointee = from.load(
                fromByteOffset: offset, as: Field.self)
        }
        // This is `.classType`, which the library declares as a variable, so that Swift 6 does not let it be read.
        let ofClass = _EachFieldOptions(rawValue: 1)
        _forEachField(of: Self.self, options: ofClass) { _, offset, type, _ in
            copy(type, at: offset)
            return true
        }
        return withExtendedLifetime(other) { self }
    }
}

extension Membership: Machine {}
extension Consensus: Machine {}
extension LeaseClient: Machine {}
extension Coordinator: Machine {}

extension ShardSet {
    /// The same for shards that are at rest: nothing is under way to or from a peer.
    fileprivate func twin(generation: UInt64) -> ShardSet {
        let twin = ShardSet(settings: settings, me: me, generation: generation)
        for peer in peers {
            let copy = twin.peer(peer.node)
            (copy.generation, copy.stream, copy.received) = (peer.generation, peer.stream, peer.received)
        }
        for (shard, copy) in zip(shards, twin.shards) {
            (copy.entry, copy.table, copy.promised, copy.stage) = (
                shard.entry, shard.table, shard.promised, shard.stage
            )
            (copy.ownDurable, copy.committed) = (shard.ownDurable, shard.committed)
            for member in shard.members {
                let other = ShardMember(twin.peer(member.peer.node))
                (other.isReplica, other.state, other.matched) = (member.isReplica, member.state, member.matched)
                (other.isValid, other.isReported, other.since) = (member.isValid, member.isReported, member.since)
                copy.members.append(other)
            }
        }
        (twin.retryAt, twin.repeatAt, twin.sweepAt, twin.digestAt) = (retryAt, repeatAt, sweepAt, digestAt)
        return twin
    }
}

extension NodeTwin {
    /// Takes rows over: those of the registry, and those of the first name that has a record.
    func takeOver(_ rows: [(kind: UInt8, key: [UInt8], value: [UInt8])]) {
        change { core, now in
            let names = rows.filter { $0.kind == StoredKind.record.rawValue }.compactMap {
                Key(nameBytes: $0.key)
            }
            let shard = names.first.map { core.owner.shard(of: $0) } ?? 0
            let contents = rows.map { RowContent(kind: $0.kind, key: $0.key, value: $0.value) }
            let adoptions = [shard, Shard.registry].map { Adoption(shard: $0, epoch: 2, rows: contents) }
            _ = core.owner.adopt(adoptions, now: now)
        }
    }

    /// The log has come to this state.
    func become(_ state: ClusterState) { change { core, _ in core.state = state } }
}
