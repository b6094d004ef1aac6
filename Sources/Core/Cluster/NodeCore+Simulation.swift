package import CarillonActivityTypes
import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
package import CarillonDelivery
import CarillonOwner
package import CarillonPrimitives
import CarillonReplication
import CarillonTransfer
package import Wire

/// Exposes internal state, so that the simulation can check a node without relying on its messages. Nothing else uses
/// it.
extension NodeCore {
    // MARK: The coordinator's log

    /// Whether this node leads the log.
    package var isLeader: Bool { consensus?.role == .leader }

    /// The entry of the log at an index, committed or not; nil outside of what is kept in memory.
    package func logEntry(at index: UInt64) -> LogEntry? { consensus?.log.entry(at: index) }

    /// The term of the Raft log entry at `index`; nil if it is beyond the log's end or has been compacted away. The
    /// term of the entry just before the log's first is still known.
    package func logTerm(at index: UInt64) -> UInt64? { consensus?.log.term(at: index) }

    /// The newest committed set of voters and all later ones, with their log indices. Any of them may be in force after
    /// a change of leader.
    package var possibleVoters: [(index: UInt64, voters: [NodeID])] {
        guard let consensus else { return [] }
        let first = consensus.configurations.lastIndex { $0.index <= consensus.commitIndex } ?? 0
        return consensus.configurations[first...].map { ($0.index, $0.set.voters) }
    }

    // MARK: Lease

    /// Whether this node's lease is valid at `now`, judged by the node's own clocks.
    package func hasLease(now: Moment) -> Bool { maySend(now: now) }

    // MARK: Placement

    /// The members on which the coordinator may place replicas; empty on a node that does not coordinate.
    package var placementCandidates: [NodeID] { coordinator?.candidates.map(\.id) ?? [] }

    /// Whether this node coordinates and found nothing to do when it last looked at all shards.
    package var isPlacementAtRest: Bool { coordinator?.isAtRest ?? false }

    // MARK: Shards

    /// The version up to which this node's replica of a shard is complete.
    package func watermark(of shard: UInt16) -> ShardVersion { shards?.watermark(shard) ?? .zero }

    /// The epoch (placement number) in which this node writes to the shard as its owner, and the last version before
    /// that epoch. Nil until this node has made the epoch's first change, and on other nodes.
    package func opened(_ shard: UInt16) -> (epoch: UInt64, base: ShardVersion)? { shards?.opened(shard) }

    /// The epoch (`ShardEntry.epoch`) below which this node refuses a shard's changes, to fence off earlier owners.
    package func promised(of shard: UInt16) -> UInt64 { shards?.promised(shard) ?? 0 }

    /// Whether this node stays the shard's owner across a change of placement, and holds its writes until that is done.
    package func isRenewing(_ shard: UInt16) -> Bool { shards?.isRenewing(shard) ?? false }

    /// The version up to which this node has dropped a shard's tombstones.
    package func purged(of shard: UInt16) -> ShardVersion { shards?.purged(shard) ?? .zero }

    package func rowCounts(of shard: UInt16) -> (live: Int, tombstones: Int) { shards?.rowCounts(shard) ?? (0, 0) }

    /// The newest version of an owned shard that this node considers committed; zero when there is none.
    package func committed(of shard: UInt16) -> ShardVersion { shards?.committed(shard) ?? .zero }
}

extension NodeCore {
    /// The offers that wait for a commit of the shard before they go to their lanes.
    package func heldOffers(of shard: UInt16) -> [(item: PushItem, destinations: [Destination])] {
        owner.heldEffects(of: shard).compactMap { if case .offer(let item, let to) = $0 { (item, to) } else { nil } }
    }

    /// The token that this node would use for a device.
    package func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        owner.inspector.deviceToken(of: name, kind, attributesType: attributesType)
    }
}

extension NodeCore {
    /// The number of shards whose replica here lags, because it was sent rows of a kind unknown to this release.
    package var shardsTooNew: Int { shards?.tooNewCount ?? 0 }
}
