package import CarillonActivityTypes
import CarillonPrimitives
package import Wire

/// The shards that this node owns: their epochs and how far their writes are committed.
///
/// Invariants:
/// - `releases` implies `serves`, which implies `owns`. An owned shard is not served until its rows are loaded, and a
///   served one releases nothing while it is paused for a handoff.
/// - Each time a shard becomes owned, its state is reset and its `adoption` number increases. Until the next time,
///   `committed` never decreases.
/// - The seed that maps keys to shards does not change while any shard is owned.
@usableFromInline package final class OwnedShards {
    /// How many members of the cluster may own shards, including those that are down.
    package var membersCount = 1
    /// How many times `open` was called, that is, a shard was adopted or finished loading.
    package private(set) var openCount: Int = 0
    package private(set) var shardSeed: (UInt64, UInt64)
    @usableFromInline private(set) var states = [OwnedShardState](
        repeating: OwnedShardState(), count: Int(Shard.registry) + 1)
    /// The channels that were deleted while only their shard's tokens were loaded. Their records must be dropped once
    /// its other rows are.
    private var deletedChannels: [UInt16: [Key]] = [:]

    init(seed: (UInt64, UInt64)) {
        shardSeed = seed
    }

    /// The number of owned shards, including the registry.
    package var shardCount: Int { states.count { $0.isOwned } }

    @inlinable package subscript(shard: UInt16) -> OwnedShardState { states[Int(shard)] }

    /// Sets the seed that hashes keys to shards, for a node that started before it knew the cluster's seed. It is
    /// ignored while any shard is owned.
    package func setShardSeed(_ seed: (UInt64, UInt64)) {
        guard !states.contains(where: \.isOwned) else { return }
        shardSeed = seed
    }

    package func shard(of key: Key) -> UInt16 { Wire.shard(of: key, seed: shardSeed) }

    /// Whether this node owns the shard. It may still be loading; see `serves`.
    package func owns(_ shard: UInt16) -> Bool { Int(shard) < states.count && states[Int(shard)].isOwned }

    /// Whether all of the shard's writes are committed.
    package func isCommitted(_ shard: UInt16) -> Bool { states[Int(shard)].written <= states[Int(shard)].committed }

    /// A producer's per-node limit assumes an even share of the shards. It is scaled up while this node owns more, as
    /// when other nodes are down.
    package func scaled(_ most: Int) -> Int {
        let share = Int(Shard.count)
        return most > 1 << 40 ? most : most * max(share, shardCount * membersCount) / share
    }

    /// Whether the shard is owned and all its rows are loaded.
    package func serves(_ shard: UInt16) -> Bool { owns(shard) && !states[Int(shard)].isReadAhead }

    /// Takes ownership of a shard, or marks one as served whose tokens were read ahead. Returns whether the adoption's
    /// rows are to be loaded, which is false if the shard is already served.
    package func open(_ adoption: Adoption) -> Bool {
        guard Int(adoption.shard) < states.count else { return false }
        openCount += 1
        guard !owns(adoption.shard) else {
            defer { states[Int(adoption.shard)].isReadAhead = false }
            return states[Int(adoption.shard)].isReadAhead
        }
        deletedChannels[adoption.shard] = nil
        let earlier = states[Int(adoption.shard)].adoption
        states[Int(adoption.shard)] = OwnedShardState(
            isOwned: true, epoch: adoption.epoch, replicaCount: adoption.replicaCount, adoption: earlier + 1)
        return true
    }

    /// Sets the epoch and replica count of a shard that this node keeps owning. Nothing is loaded again.
    package func renew(_ shard: UInt16, epoch: UInt64, replicaCount: Int) {
        guard owns(shard) else { return }
        states[Int(shard)].epoch = epoch
        states[Int(shard)].replicaCount = replicaCount
    }

    /// Whether this process has acknowledged the event with this `origin` and `firstBatch`. An uncommitted event is
    /// instead refused when its shard moves away; its producer then sends it again, and may get receipts for that
    /// attempt.
    package func isAcknowledged(_ origin: UInt64?, _ firstBatch: UInt64, in shard: UInt16) -> Bool {
        origin != nil && firstBatch <= states[Int(shard)].committed
    }

    /// Whether the shard's keys may be released to send: it is served here and not paused for a handoff.
    package func releases(_ shard: UInt16) -> Bool { serves(shard) && !states[Int(shard)].isPaused }

    package func beginReadAhead(of shard: UInt16) { states[Int(shard)].isReadAhead = true }

    package func pause(_ shard: UInt16) { states[Int(shard)].isPaused = true }

    package func close(_ shard: UInt16) { states[Int(shard)].isOwned = false }

    package func noteWrite(to shard: UInt16, batch: UInt64) { states[Int(shard)].written = batch }

    func noteCommit(of shard: UInt16, upTo batch: UInt64) {
        assert(owns(shard) && batch >= states[Int(shard)].committed, "a commit is taken back")
        states[Int(shard)].committed = batch
    }

    package func notePutBack(in shard: UInt16, batch: UInt64) { states[Int(shard)].putBack = batch }

    /// Remembers the deletion if the channel's shard is still loading.
    package func noteDeletedChannel(_ key: Key) {
        let shard = shard(of: key)
        if owns(shard), !serves(shard) { deletedChannels[shard, default: []].append(key) }
    }

    package func takeDeletedChannel(of shard: UInt16) -> Key? { deletedChannels[shard]?.popLast() }
}
