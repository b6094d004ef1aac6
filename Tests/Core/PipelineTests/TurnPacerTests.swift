import CarillonGateway
import CarillonPrimitives
import Testing

@testable import CarillonPipeline

@Suite struct TurnPacerTests {
    @Test func forwardedRequestsSpaceTheTurnsToo() {
        var (pacer, counters) = (TurnPacer(TurnSpacing(gatherMilliseconds: 10, turnsMin: 60)), GatewayCounters())
        let core = ScriptedIO().pipeline.core
        let intervals = (0...300).map { (time: Int64) in
            counters.forwardsTaken += 1
            return pacer.interval(after: Moment(wallMilliseconds: time, bootMilliseconds: time), counters, core)
        }
        #expect(intervals.suffix(2) == [0, 3])
    }
}
