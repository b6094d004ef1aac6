package import CarillonActivityTypes
import Wire

/// What a node uses of its memory, and what it would need in addition after a failover. All values are in bytes.
package struct MemoryLoad: Hashable, Sendable {
    package let used: Int
    /// The memory needed to take over the shards of the peer with the most data on this node.
    package let failoverReserve: Int
    package let limit: Int

    package init(used: Int, failoverReserve: Int, limit: Int) {
        (self.used, self.failoverReserve, self.limit) = (used, failoverReserve, limit)
    }

    /// Whether the room is at most a tenth of the limit. That is at 80% use, or earlier if the limit is small.
    package var isShort: Bool { room <= limit / 10 }
    package var isFull: Bool { room < 1 << 20 }

    /// How much more data the node can take.
    package var room: Int { max(0, limit - headroom - used - failoverReserve) }

    /// Memory reserved for what is never refused: updates, queues, and data admitted since the last measurement.
    private var headroom: Int { max(limit / 10, min(limit / 4, 48 << 20)) }
}

/// Tracks the free memory of this node and its peers, which every mesh frame reports. Times are in milliseconds since
/// boot.
package struct MemoryWatch: Sendable {
    /// After this long, a silent peer's last report no longer limits new data.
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
