import CarillonPrimitives
import CarillonRows
import CarillonTransfer
@_spi(Reflection) import Swift
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonCoreTypes
@testable import CarillonMembership
@testable import CarillonOwner
@testable import CarillonReplication

extension NodeCore {
    /// A second one that stands where this one does between two turns. This one must have no names yet.
    func twin(hasCoordinator: Bool) -> NodeCore {
        let twin = NodeCore(settings: settings, description: description, random: 1)
        twin.restore(kind: StoredKind.charter.rawValue, key: [], value: bootstrapConfig!.encoded())
        // A new node takes its ID from the random bytes and its generation from the clock.
        let start = Moment(wallMilliseconds: Int64(generation), bootMilliseconds: 0)
        _ = twin.finishRestore(randomBytes: id!.bytes, now: start)
        precondition(twin.id == id && twin.generation == generation)
        var copier = PartCopier(keepsCoordinator: hasCoordinator)
        copier.copy(consensus!, to: twin.consensus!)
        copier.copy(coordinator!, to: twin.coordinator!)
        copier.copy(run!, to: twin.run!)
        shards!.copy(to: twin.shards!)
        if coordinatesTerm != nil { twin.run!.channels.lead(with: nil) }
        precondition(owner.status.keyCount == 0, "names are references, which the twins would share")
        copier.copy(owner.context.shards, to: twin.owner.context.shards)
        twin.owner.raiseBatchNumber(to: owner.batchNumber)
        return twin
    }
}

/// Copies the state of a node's parts into the corresponding parts of another node.
private struct PartCopier {
    let keepsCoordinator: Bool
    var visited: Set<ObjectIdentifier> = []

    /// Overwrites every field, the private ones too, which no test can name. It follows references to other parts,
    /// except for those that `twin` copies itself.
    mutating func copy(_ source: AnyObject, to target: AnyObject) {
        guard visited.insert(ObjectIdentifier(source)).inserted else { return }
        let (to, from) = (Unmanaged.passUnretained(target).toOpaque(), Unmanaged.passUnretained(source).toOpaque())
        func assign<Field>(_: Field.Type, at offset: Int) {
            (to + offset).assumingMemoryBound(to: Field.self).pointee = from.load(
                fromByteOffset: offset, as: Field.self)
        }
        // This is `.classType`, which the library declares as a variable, so that Swift 6 does not let it be read.
        let ofClass = _EachFieldOptions(rawValue: 1)
        _forEachField(of: Swift.type(of: source), options: ofClass) { name, offset, type, _ in
            if type == OwnerCore.self || type == ShardSet.self || type == ChannelController.self { return true }
            if source is ClusterLog, String(cString: name) == "phase" { return true }
            if type == Coordinator?.self {
                if !keepsCoordinator { (to + offset).assumingMemoryBound(to: Coordinator?.self).pointee = nil }
            } else if type is AnyClass {
                copy((from + offset).load(as: AnyObject.self), to: (to + offset).load(as: AnyObject.self))
            } else {
                assign(type, at: offset)
            }
            return true
        }
        withExtendedLifetime((source, target)) {}
    }
}

extension ShardSet {
    /// The same for shards that are at rest: nothing is under way to or from a peer.
    fileprivate func copy(to twin: ShardSet) {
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
            _ = core.owner.loader.adopt(adoptions, now: now)
        }
    }

    /// The log has come to this state.
    func become(_ state: ClusterState) { change { core, _ in _ = core.log.install(state, now: .zero) } }
}
