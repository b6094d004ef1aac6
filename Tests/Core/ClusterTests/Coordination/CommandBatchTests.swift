import Testing
import Wire

@testable import CarillonCoordination

/// Commands are packed into log entries that every member can decode.
@Suite struct CommandBatchTests {
    @Test func manySmallCommandsAreSplitByCount() {
        let commands = (0...ClusterCommand.countMax).map { ClusterCommand.pause($0 % 3 == 0) }
        let batches = ClusterCommand.batches(commands)
        #expect(batches.map(\.count) == [ClusterCommand.countMax, 1])
        let isIntact = batches.flatMap { ClusterCommand.decode(ClusterCommand.encode($0)) ?? [] } == commands
        #expect(isIntact)
    }

    @Test func largeCommandsAreSplitBySize() {
        let row = ClusterCommand.channel(key: [1], value: Array(repeating: 7, count: ClusterCommand.valueBytesMax))
        let batches = ClusterCommand.batches(Array(repeating: row, count: 300))
        #expect(batches.map(\.count) == [255, 45])
        #expect(batches.map { ClusterCommand.decode(ClusterCommand.encode($0))?.count } == [255, 45])
    }

    @Test func noCommandsMakeNoEntry() {
        #expect(ClusterCommand.batches([]).isEmpty)
    }
}
