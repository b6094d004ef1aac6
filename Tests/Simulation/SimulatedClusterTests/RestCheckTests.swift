import Testing

@testable import CarillonSimulatedCluster

/// I25 tells a backlog from a spinning core.
@Suite struct RestCheckTests {
    private func restlessTurns(waiting counts: [Int]) -> Int {
        var check = RestCheck()
        for count in counts { check.countTurn(isNextDue: true, tokens: 0, waiting: count, unread: 0) }
        return check.restlessTurns
    }

    @Test func aShrinkingBacklogIsNoSpin() { #expect(restlessTurns(waiting: (1...100).reversed()) == 1) }

    /// After a pause, each request that is read has already timed out, so every turn leaves the next one due.
    @Test func readingTheRequestsOfAPauseIsNoSpin() {
        var check = RestCheck()
        for unread in (0...100).reversed() { check.countTurn(isNextDue: true, tokens: 0, waiting: 0, unread: unread) }
        #expect(check.restlessTurns == 1)
    }

    @Test func loadingShardsAndServingTheirRequestsIsNoSpin() {
        var check = RestCheck()
        for unloaded in (1...100).reversed() + [1] {
            check.countTurn(isNextDue: true, tokens: 0, waiting: 0, unread: 0, unloaded: unloaded)
        }
        #expect(check.restlessTurns == 2)
    }

    @Test func aQueueThatStaysOrRefillsIsOne() {
        #expect(restlessTurns(waiting: Array(repeating: 5, count: 30)) == 30)
        #expect(restlessTurns(waiting: (0..<60).map { 5 - $0 % 2 }) == 30)
    }
}
