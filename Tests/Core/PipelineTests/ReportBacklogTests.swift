import CarillonDelivery
import Testing

@testable import CarillonPipeline

@Suite struct ReportBacklogTests {
    @Test(arguments: [1, 4, 80]) func burstsAreSpreadButNeverPileUp(batchesPerTurn: Int) {
        var backlog = ReportBacklog(perTurnMin: TurnLimits().reportsMin)
        var (added, taken): (UInt64, [UInt64]) = (0, [])
        for turn in 0..<30 {
            for _ in 0..<batchesPerTurn {
                added += 1
                backlog.add(Array(repeating: LaneReport(item(1, sequence: added), to: token(0), .accepted), count: 256))
            }
            backlog.takeTurn { taken.append($0[0].sequence) }
            if turn == 0 { #expect(taken.count == min(batchesPerTurn, max(2, batchesPerTurn / 16))) }
            #expect(Int(added) - taken.count <= 16 * batchesPerTurn)
        }
        while !backlog.isEmpty { backlog.takeTurn { taken.append($0[0].sequence) } }
        #expect(taken == Array(1...added))
    }
}
