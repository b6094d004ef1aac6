import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Which streamed changes a replica applies, and what it acknowledges.
@Suite struct ReplicaStreamTests {
    private let replica = ShardDriver().follow()
    private let first: UInt64 = 4 << 32 + 1

    private func change(_ version: ShardVersion, after previous: ShardVersion = .zero) -> [ReplicationSection] {
        [ReplicationSection(shard: ShardDriver.shard, version: version, previous: previous, rows: [])]
    }

    @Test func aRepeatedMessageIsIgnored() {
        let message = ReplicationMessage.copies(stream: first, sections: change(.at(1, 1)))
        #expect(replica.receive(message).messages() == [.copied(stream: first, refused: [])])
        #expect(replica.receive(message).effects.isEmpty && replica.set.counters.sectionsTaken == 1)
    }

    @Test(arguments: [4, 5] as [UInt64]) func aGapIsReportedOnce(stream: UInt64) {
        replica.receive(.copies(stream: first, sections: []))
        let turn = replica.receive(.copies(stream: stream << 32 + 3, sections: change(.at(1, 1))))
        #expect(turn.messages() == [.copied(stream: stream << 32, refused: [])] && replica.watermark == .zero)
        #expect(replica.store().effects.isEmpty)
    }

    @Test func theSenderOfAnEarlierStreamLearnsOfTheLaterOne() {
        replica.receive(.copies(stream: first, sections: []))
        let turn = replica.receive(.copies(stream: 3 << 32 + 1, sections: change(.at(1, 1))))
        #expect(turn.messages() == [.copied(stream: first, refused: [])] && replica.watermark == .zero)
    }

    @Test func aRefusalIsRepeatedUntilANewStreamBegins() {
        replica.receive(.copies(stream: first, sections: change(.at(1, 2), after: .at(1, 1))))
        #expect(replica.receive(.copies(stream: first + 1, sections: [])).refused == [ShardDriver.shard])
        #expect(replica.receive(.copies(stream: 5 << 32 + 1, sections: [])).refused.isEmpty)
    }

    @Test(arguments: [(2, 1, .valid), (1, 2, .valid), (1, 1, .spoilt)] as [(UInt64, UInt64, ShardTable.Validity)])
    func aChangeNeedsThePromisedEpochItsOwnerAndAValidTable(
        epoch: UInt64, sender: UInt64, validity: ShardTable.Validity
    ) {
        replica.set.shards[Int(ShardDriver.shard)].table.validity = validity
        replica.receive(.copies(stream: first, sections: change(.at(epoch, 1))), from: sender)
        #expect(replica.watermark == .zero && replica.set.counters.sectionsRefused == 1)
    }
}
