package import Wire

/// The mapping of a large activity's devices to its parts.
///
/// A device is placed by its *home*, a hash of its name. A *part* is the shard of a partition, or nil for the activity
/// itself.
///
/// Invariants:
/// - A split never changes, so all nodes that know it agree.
/// - Each home belongs to exactly one part: to the activity if it is in `residents`, and otherwise to the shard at the
///   index `home % shards.count`.
/// - A stored split has at least one shard, and none twice. Decoding checks this.
package struct AudienceSplit: Hashable, Sendable {
    /// The time of the split in milliseconds since 1970, which serves as its ID. It tells two splits apart if the key
    /// was forgotten and then used again.
    package private(set) var id: Int64 = 0
    package private(set) var shards: [UInt16] = []
    /// The sorted homes (placement hashes) of the devices and tokens that the activity had when it was split. These
    /// stay with the activity instead of moving to a partition.
    package private(set) var residents: [UInt32] = []

    package init(id: Int64 = 0, shards: [UInt16] = [], residents: Set<UInt32> = []) {
        assert(Set(shards).count == shards.count, "a split has a shard twice")
        self.id = id
        self.shards = shards
        self.residents = residents.sorted()
    }

    /// All parts of the split: first nil, for the activity itself, and then the shard of each partition.
    package var parts: [UInt16?] { [nil] + shards }

    package func part(of home: UInt32) -> UInt16? { isResident(home) ? nil : shard(of: home) }

    /// Whether devices with the placement hash `home` belong to `part`: a partition's shard, or nil for the activity
    /// itself. For most devices of other partitions, this costs only one division.
    package func includes(_ home: UInt32, in part: UInt16?) -> Bool {
        guard let part else { return isResident(home) }
        return shard(of: home) == part && !isResident(home)
    }

    private func shard(of home: UInt32) -> UInt16 { shards[Int(home % UInt32(shards.count))] }

    private func isResident(_ home: UInt32) -> Bool {
        var low: Int = 0
        var high: Int = residents.count
        while low < high {
            let middle: Int = (low + high) / 2
            if residents[middle] < home { low = middle + 1 } else { high = middle }
        }
        return low < residents.count && residents[low] == home
    }

    package mutating func code(_ coder: inout Coder) {
        coder.field(&id)
        coder.list(&shards, limit: TransferRecord.Split.partitionsMax, smallest: 2, blank: 0) { $1.field(&$0) }
        coder.require(!shards.isEmpty && Set(shards).count == shards.count && shards.allSatisfy { $0 < Shard.count })
        coder.list(&residents, limit: TransferRecord.Split.residentsMax, smallest: 4, blank: 0) { $1.field(&$0) }
    }

    // MARK: Homes (placement hashes). They are stored, so these functions must never change.

    /// The placement hash of a device, computed from its name alone. It hashes the user, because device IDs need not be
    /// unique, or the device ID if there is no user.
    package static func home(user: ArraySlice<UInt8>, device: ArraySlice<UInt8>) -> UInt32 {
        user.isEmpty ? hash(device, kind: 2) : hash(user, kind: 1)
    }

    /// The placement hash of an update token that was registered with neither a user nor a device.
    package static func home(token: [UInt8]) -> UInt32 { hash(token[...], kind: 3) }

    private static func hash(_ bytes: ArraySlice<UInt8>, kind: UInt64) -> UInt32 {
        UInt32(truncatingIfNeeded: SipHash.hash(bytes, seed: (kind, 0)))
    }
}
