import Testing

@testable import CarillonDelivery

@Suite struct ReportBacklogTests {
    @Test(arguments: [1, 4, 40]) func burstsAreSpreadButNeverPileUp(batchesPerTurn: Int) {
        var backlog = ReportBacklog()
        var (added, taken): (UInt64, [UInt64]) = (0, [])
        for turn in 0..<30 {
            for _ in 0..<batchesPerTurn {
                added += 1
                backlog.add(Array(repeating: LaneReport(item(added), to: channel(), .accepted), count: 1_024))
            }
            backlog.takeTurn { taken.append($0[0].sequence) }
            if turn == 0 { #expect(taken.count == min(batchesPerTurn, max(2, batchesPerTurn / 4))) }
            #expect(Int(added) - taken.count <= 4 * batchesPerTurn)
        }
        while !backlog.isEmpty { backlog.takeTurn { taken.append($0[0].sequence) } }
        #expect(taken == Array(1...added))
    }
}
