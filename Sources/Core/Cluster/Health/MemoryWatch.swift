package import CarillonActivityTypes
import Wire

/// What a node uses of its memory, and what it would need in addition after a failover. All values are in bytes.
package struct MemoryLoad: Hashable, Sendable {
    package let used: Int
    /// What it would take to own the shards of the peer that this node holds most replicas of.
    package let failoverReserve: Int
    package let limit: Int

    package init(used: Int, failoverReserve: Int, limit: Int) {
        (self.used, self.failoverReserve, self.limit) = (used, failoverReserve, limit)
    }

    /// Whether the node needs 80% of its limit. A small one is full earlier, and so is warned earlier.
    package var isShort: Bool { room <= limit / 10 }
    package var isFull: Bool { room < 1 << 20 }

    /// How much more data the node can take.
    package var room: Int { max(0, limit - headroom - used - failoverReserve) }

    /// Left for what is not refused: updates, queues, and data that was admitted since the last measurement.
    private var headroom: Int { max(limit / 10, min(limit / 4, 48 << 20)) }
}

/// Follows how much room this node and its peers have, which every mesh frame tells. Times are in milliseconds since
/// boot.
package struct MemoryWatch: Sendable {
    /// After so long, the report of a peer that has gone silent no longer keeps data out.
    private static let reportMilliseconds: Int64 = 15_000

    /// Nil until the node has measured its memory.
    package private(set) var own: MemoryLoad?
    private var peers: [NodeID: (mebibytes: UInt16, at: Int64)] = [:]

    var ownRoomMebibytes: UInt16 { own.map { UInt16(clamping: $0.room >> 20) } ?? .max }

    /// The room of the fullest node.
    package var room: MemoryRoom {
        let least: UInt16 = peers.values.reduce(ownRoomMebibytes) { min($0, $1.mebibytes) }
        return least == .max ? .unlimited : MemoryRoom(bytes: Int(least) << 20)
    }

    mutating func measure(_ load: MemoryLoad, now: Int64) {
        own = load
        peers = peers.filter { now - $0.value.at < Self.reportMilliseconds }
    }

    /// Returns whether the peer's room has changed.
    mutating func hear(_ mebibytes: UInt16, from peer: NodeID, now: Int64) -> Bool {
        peers.updateValue((mebibytes, now), forKey: peer)?.mebibytes != mebibytes
    }
}
