import CarillonClockLiterals
import CarillonDelivery
import CarillonGateway
import CarillonPipeline
import CarillonPrimitives
import Testing

/// How much a turn does, and when the next one follows.
@Suite struct PipelineTests {
    private var io = ScriptedIO()

    private var isDueAtOnce: Bool { io.pipeline.nextTurn(now: 0) == 0 }

    @Test(arguments: [(0, 512), (100_000, 64), (9_000_000, 16)] as [(Int64, Int)])
    func requestsAreLimitedByCountAndTime(cost: Int64, read: Int) {
        (io.requests, io.cost) = (600, cost)
        io.turn()
        #expect(600 - io.requests == read && isDueAtOnce)
        #expect(io.controlReads == (read >= 64 ? 2 : 1))
        while io.requests > 0 { io.turn() }
        #expect(io.pipeline.nextTurn(now: 0) == 250)
    }

    @Test(arguments: [(128 << 10, 0, 16), (100, 2_000_000, 10)] as [(Int, Int64, Int)])
    func framesAreLimitedBySizeAndTime(bytes: Int, cost: Int64, read: Int) {
        (io.frames, io.frameBytes, io.cost) = (19, bytes, cost)
        io.turn()
        #expect(19 - io.frames == read && isDueAtOnce)
        #expect(io.controlReads == 1 + read / 2)
        io.turn()
        #expect(io.frames == 0 && !isDueAtOnce)
    }

    @Test func aBurstOfReportsTakesSeveralTurns() {
        for _ in 0..<2 {
            io.pipeline.enqueue(Array(repeating: LaneReport(item(1), to: token(0), .accepted), count: 512))
        }
        let turns = (0..<3).map { _ in
            io.turn()
            return [io.pipeline.hadReports, isDueAtOnce]
        }
        #expect(turns == [[true, true], [true, false], [false, false]])
    }

    @Test func theRefusalOfAnUnsentRequestDoesNotWaitForOtherInput() {
        io.unsent = [7]
        io.turn()
        #expect(isDueAtOnce)
        io.turn()
        #expect(!isDueAtOnce)
    }

    @Test mutating func anInputAfterTheEndOfATurnDoesNotWaitForOtherInput() {
        io.turn()
        let pipeline = io.pipeline
        pipeline.gateway.beginStop(isFinal: false, pipeline.core)
        pipeline.performGatewayEffects(&io, now: io.now)
        #expect(isDueAtOnce)
        io.turn()
        #expect(!isDueAtOnce)
    }

    @Test(arguments: [(0, 1, nil), (1, 1, 303), (1, 600, nil)] as [(Int, Int, Int64?)])
    func onlyASteadyStreamWithoutABacklogSpacesTheTurns(perTurn: Int, last: Int, restEnd: Int64?) {
        for time: Int64 in 0..<300 {
            io.requests = perTurn
            #expect(io.turn(at: time) == nil)
        }
        io.requests = last
        #expect(io.turn(at: 300) == restEnd)
    }
}
