import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster

@Suite struct LinkWatchTests {
    private static let peer = NodeID(high: 0, low: 7)
    private var watch = LinkWatch()
    private var now: Int64 = 0

    /// Asks so often, and answers what gets through.
    private mutating func ask(_ times: Int, every milliseconds: Int64 = 500, small: Bool = true, large: Bool = true) {
        for _ in 0..<times {
            now += milliseconds
            for question in watch.ask([Self.peer], of: [Self.peer], now: BootTime(milliseconds: now))
            where question.isLarge ? large : small {
                watch.answered(
                    question.number, isLarge: question.isLarge, by: Self.peer, now: BootTime(milliseconds: now))
            }
        }
    }

    private var problem: LinkProblem? { watch.problem(with: Self.peer) }

    @Test mutating func aLinkWithoutResponsesHasAProblemUntilALargeOneComes() {
        ask(10)
        #expect(problem == nil)
        ask(6, small: false, large: false)
        #expect(problem == nil)
        ask(1, small: false, large: false)
        #expect(problem == .silent)
        ask(1, large: false)
        #expect(problem == .silent, "a small answer proves nothing")
        ask(4)
        #expect(problem == nil)
    }

    @Test mutating func aLinkThatTakesOnlySmallMessagesIsFoundBeforeAnEventIsLarge() {
        ask(130, large: false)
        #expect(problem == .smallOnly)
        ask(130)
        #expect(problem == nil)
    }

    @Test mutating func hurriedProbesMakeNoLinkSilent() {
        ask(20, every: 10, small: false, large: false)
        #expect(problem == nil)
    }

    /// A machine that stood still has asked nobody meanwhile.
    @Test mutating func nobodyOwesAResponseForAPause() {
        ask(1)
        ask(3, every: 60_000, small: false, large: false)
        #expect(problem == nil)
    }

    @Test mutating func whatDoesNotLastHasToStayLongerTheNextTime() {
        var waits: [Int64] = []
        for _ in 0..<3 {
            #expect(watch.judge(lacksReplicas: true, now: BootTime(milliseconds: now)) && watch.isStranded)
            let since = now
            while !watch.judge(lacksReplicas: false, now: BootTime(milliseconds: now)) { now += 500 }
            waits.append(now - since)
            now += 1_000
        }
        #expect(waits == [5_000, 10_000, 20_000])
    }
}
