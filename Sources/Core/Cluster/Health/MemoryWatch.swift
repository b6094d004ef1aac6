package import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// A node's memory use and limit, and what it would need in addition after a failover. All values are in bytes.
package struct MemoryLoad: Hashable, Sendable {
    package let used: Int
    /// The memory needed to take over the shards of the peer with the most data on this node.
    package let failoverReserve: Int
    package let limit: Int

    package init(used: Int, failoverReserve: Int, limit: Int) {
        self.used = used
        self.failoverReserve = failoverReserve
        self.limit = limit
    }

    /// Whether `room` is at most a tenth of `limit`. That happens at 80% use, including the failover reserve, or
    /// earlier if the limit is small.
    package var isShort: Bool { room <= limit / 10 }
    package var isFull: Bool { room < 1 << 20 }

    /// How much more data the node can take.
    package var room: Int { max(0, limit - headroom - used - failoverReserve) }

    /// The bytes reserved for work that is never refused: updates, queues, and data admitted since the last
    /// measurement.
    private var headroom: Int { max(limit / 10, min(limit / 4, 48 << 20)) }
}

/// Tracks the free memory of this node and its peers, which every mesh frame reports.
package struct MemoryWatch: Sendable {
    /// After this long, a silent peer's last report no longer limits new data.
    private static let reportMilliseconds: Int64 = 15_000

    /// This node's latest memory load; nil until it has been measured.
    package private(set) var own: MemoryLoad?
    private var peers: [NodeID: (mebibytes: UInt16, at: BootTime)] = [:]

    var ownRoomMebibytes: UInt16 { own.map { UInt16(clamping: $0.room >> 20) } ?? .max }

    /// The memory left for new data on the fullest node, which may be this one.
    package var room: MemoryRoom {
        let least: UInt16 = peers.values.reduce(ownRoomMebibytes) { min($0, $1.mebibytes) }
        let spare: Int = own.map { max(0, (least == .max ? $0.room : Int(least) << 20) - $0.limit / 10) } ?? 0
        return MemoryRoom(bytes: least == .max ? .max : Int(least) << 20, spareBytes: spare)
    }

    mutating func measure(_ load: MemoryLoad, now: BootTime) {
        own = load
        peers = peers.filter { now - $0.value.at < Self.reportMilliseconds }
    }

    /// Records that `peer` has this many MiB left for new data. Returns whether that differs from its last report.
    mutating func receive(_ mebibytes: UInt16, from peer: NodeID, now: BootTime) -> Bool {
        peers.updateValue((mebibytes, now), forKey: peer)?.mebibytes != mebibytes
    }
}
