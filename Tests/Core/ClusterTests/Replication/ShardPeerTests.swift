import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// What is queued for a peer, and when it must leave.
@Suite struct ShardPeerTests {
    private let peer = ShardPeer(node: ShardDriver.id(1), stream: 3 << 32 + 7)
    private let change = ReplicationSection(shard: 5, version: .at(1, 1), previous: .zero, rows: [])

    private func queueRows(of shard: UInt16) {
        peer.queue(RowsJob(shard: shard, epoch: 1, from: .zero, isWhole: true, isForOwner: false))
    }

    @Test func changesLeaveWhenTheEarliestIsDue() {
        peer.hurrySections()
        for due: BootTime in [30, 10, 20] { peer.add(change, due: due) }
        #expect(!peer.mustSendSections(now: 9) && peer.mustSendSections(now: 10))
        #expect(peer.takeSections().count == 3 && !peer.mustSendSections(now: 99))
    }

    @Test(arguments: ["full", "promise", "fetch", "transfer", "handoff"])
    func changesLeaveEarlyAndARestartDropsThem(reason: String) {
        for _ in 1...255 { peer.add(change, due: 10) }
        #expect(!peer.mustSendSections(now: 0))
        switch reason {
        case "full": peer.add(change, due: 10)
        case "promise": peer.toAsk = [5]
        case "fetch": peer.wanted = [RowsRequest(shard: 5, epoch: 1, watermark: .zero)]
        case "transfer": queueRows(of: 5)
        default: peer.hurrySections()
        }
        #expect(peer.mustSendSections(now: 0))
        peer.restart(generation: 2)
        #expect(!peer.mustSendSections(now: 10) && peer.sections.isEmpty)
    }

    @Test func aRestartBeginsBothStreamsAnew() {
        peer.refuse(5, .at(1, 1))
        peer.messages.append(ShardPeer.Message(stream: peer.stream, byteCount: 1, sentAt: 0))
        peer.received = 9
        peer.restart(generation: 2)
        #expect(peer.stream >> 32 == 4 && peer.expectedWait(now: 50) == 0)
        #expect(peer.received == 0 && peer.refused.isEmpty)
    }

    @Test func onlyTheRegistryOvertakesOtherTransfers() {
        for shard in [1, 2, Shard.registry, 3] { queueRows(of: shard) }
        #expect(peer.jobs.all.map(\.shard) == [Shard.registry, 1, 2, 3])
    }

    @Test func streamNumbersWrapAround() {
        #expect(ShardPeer.isNewer(1, than: .max) && !ShardPeer.isNewer(.max, than: 1))
        #expect(!ShardPeer.isNewer(2, than: 1))
    }

    @Test func aBacklogIsUsedOnlyIfItIsComplete() {
        var backlog = ChangeBacklog()
        backlog.append(change)
        #expect(backlog.changes(after: .zero, upTo: .at(1, 1)) == [change])
        #expect(backlog.changes(after: .zero, upTo: .at(1, 2)) == nil)
        #expect(backlog.changes(after: .at(1, 1), upTo: .at(1, 1)) == nil)
        var large = change
        let content = RowContent(kind: 1, key: [1], value: Array(repeating: 0, count: 4_096))
        large.rows = Array(repeating: ShardRow(content, version: .at(1, 1)), count: 512)
        backlog.append(large)
        #expect(backlog.changes(after: .zero, upTo: .at(1, 1)) == nil)
    }
}
