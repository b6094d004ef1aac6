import CarillonActivityTypes
import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCluster

/// Admission follows the fullest node.
@Suite struct MemoryWatchTests {
    private func load(_ used: Int, reserve: Int = 0) -> MemoryLoad {
        MemoryLoad(used: used << 20, failoverReserve: reserve << 20, limit: 1000 << 20)
    }

    @Test func theReserveForAFailoverCountsAsUsed() {
        #expect(!load(799).isShort && load(700, reserve: 100).isShort)
        #expect(!load(899).isFull && load(800, reserve: 100).isFull)
    }

    @Test func aFullPeerKeepsDataOutUntilItHasRoomOrFallsSilent() {
        var watch = MemoryWatch()
        let peer = NodeID(high: 1, low: 2)
        #expect(watch.room == .unlimited)
        watch.measure(load(100), now: 0)
        #expect(watch.room.bytes == 800 << 20)
        for mebibytes: UInt16 in [0, 5, 0] {
            _ = watch.receive(mebibytes, from: peer, now: 1_000)
            #expect(watch.room.bytes == Int(mebibytes) << 20)
        }
        watch.measure(load(100), now: 15_000)
        #expect(watch.room.bytes == 0)
        watch.measure(load(100), now: 16_000)
        #expect(watch.room.bytes == 800 << 20)
    }
}
