package import CarillonCoreTypes
package import Wire

/// The assignment of shards to members: one entry for each of the 4096 shards and one for the registry.
///
/// Every node builds it from the coordinator's log, and nothing else changes it. A shard's *epoch*, which numbers its
/// successive entries, never decreases, and every change of its entry raises the epoch, except that `confirm` clears
/// `former`. Each epoch of a shard therefore has exactly one owner and one set of replicas.
package struct Placement: Hashable, Sendable {
    /// `carillon cluster recover` raises every shard's epoch by a multiple of this.
    package static let recoveryEpochs: UInt64 = 1_000
    /// The number of entries: one for each of the 4096 shards of keys, and one for the device registry.
    package static let entryCount = Int(Shard.count) + 1

    /// The largest amount by which one command may raise a shard's epoch.
    static let epochLeapMax: UInt64 = 1 << 20
    /// The highest epoch and version accepted when decoding. Normal operation never reaches it.
    static let epochMax: UInt64 = 1 << 62

    /// The entries by shard number.
    package private(set) var entries: [ShardEntry]
    /// A cache of each entry's owner. Every request looks one up, and the list of replicas is rarely in the CPU cache.
    private var owners = [NodeID?](repeating: nil, count: entryCount)
    /// Grows with every change of an entry.
    package private(set) var version: UInt64

    /// Makes a placement with no shard assigned.
    package init() {
        entries = Array(repeating: ShardEntry(), count: Self.entryCount)
        version = 0
    }

    /// The entry of a shard; an empty entry for numbers above 4096.
    package subscript(shard: UInt16) -> ShardEntry {
        Int(shard) < entries.count ? entries[Int(shard)] : ShardEntry()
    }

    /// The owner of a shard, or nil.
    package func owner(of shard: UInt16) -> NodeID? {
        Int(shard) < owners.count ? owners[Int(shard)] : nil
    }

    /// Replaces an entry. Returns false and does nothing when the shard does not exist, or the epoch does not grow or
    /// grows by more than `epochLeapMax`. A coordinator raises it by one.
    mutating func place(_ shard: UInt16, _ entry: ShardEntry) -> Bool {
        guard Int(shard) < entries.count, entry.epoch > entries[Int(shard)].epoch,
            entry.epoch - entries[Int(shard)].epoch <= Self.epochLeapMax
        else { return false }
        entries[Int(shard)] = entry
        owners[Int(shard)] = entry.owner
        version += 1
        return true
    }

    /// Clears the shard's former replicas, which need not be read once the owner serves `epoch`. Returns false if the
    /// shard is in another epoch or has no former replicas.
    mutating func confirm(_ shard: UInt16, epoch: UInt64) -> Bool {
        guard Int(shard) < entries.count, entries[Int(shard)].epoch == epoch, !entries[Int(shard)].former.isEmpty else {
            return false
        }
        entries[Int(shard)].former = []
        version += 1
        return true
    }

    /// Raises the epochs of a restarted owner's shards, so that its new run takes them over. Returns those shards.
    mutating func restart(owner: NodeID) -> [UInt16] {
        let shards = owned(by: owner)
        for shard in shards { entries[Int(shard)].epoch += 1 }
        version += UInt64(shards.count)
        return shards
    }

    // MARK: Queries

    /// The shards that a node owns, in ascending order. They may include the device registry.
    package func owned(by node: NodeID) -> [UInt16] {
        shards { $0.owner == node }
    }

    /// The shards of which a node is a replica or the owner, in ascending order.
    package func replicated(on node: NodeID) -> [UInt16] {
        shards { $0.replicas.contains(node) }
    }

    /// The shards that a node holds as owner, replica or learner, in ascending order.
    package func copied(to node: NodeID) -> [UInt16] {
        shards { $0.replicas.contains(node) || $0.learners.contains(node) }
    }

    private func shards(where holds: (ShardEntry) -> Bool) -> [UInt16] {
        entries.indices.filter { holds(entries[$0]) }.map { UInt16($0) }
    }

    /// The entries that differ from those in `older`.
    package func changes(since older: Placement) -> [PlacedShard] {
        entries.indices.filter { entries[$0] != older.entries[$0] }
            .map { PlacedShard(shard: UInt16($0), entry: entries[$0]) }
    }

    // MARK: Stored form

    /// Encodes or decodes `version` and then all entries, which take about 70 kB with three replicas.
    mutating func code(_ coder: inout Coder) {
        coder.field(&version)
        coder.require(version <= Self.epochMax)
        var placed = coder.isReading ? [] : entries.enumerated().map { PlacedShard(shard: UInt16($0), entry: $1) }
        PlacedShard.code(&placed, &coder)
        // The shards ascend strictly, so a list of this length has each at its index.
        coder.require(placed.count == Self.entryCount)
        if coder.isReading {
            entries = placed.map { $0.entry }
            owners = placed.map { $0.entry.owner }
        }
    }
}
