import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// Phones report after the start of a split activity.
@Suite struct PhoneQueueTests {
    private let cluster: SplitCluster
    private var node: LoneNode { cluster.node }

    init() throws {
        cluster = try SplitCluster(gatherMilliseconds: 10) {
            $0.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        }
        try cluster.addFollowers(0..<40)
        try cluster.publish("start", #","topics":["t"]"#)
        try #require(cluster.split != nil)
    }

    private func list(_ sequence: Int, user: Int, status: String) throws -> ProducerMessage {
        let card = #"{"activity":"match","instance":1,"generation":1,"status":"\#(status)"}"#
        return try cluster.request(
            #""devices","action":"update""#, lines: [#"{"user":"u\#(user)","device":"d","cards":[\#(card)]}"#],
            sequence: sequence)
    }

    private func token(_ sequence: Int, _ number: Int, user: Int, in name: String = "match") throws -> ProducerMessage {
        let fields = #""token":"\#(SplitCluster.token(number))","user":"u\#(user)","device":"d""#
        return try cluster.request(#""register","activity":"\#(name)",\#(fields)"#, sequence: sequence)
    }

    /// Sends two lists that must be stored every 20 ms. Returns how many responses came in each turn.
    private func sendSteadily(turns: Int) throws -> [Int] {
        let lists = [try list(1, user: 38, status: "dismissed"), try list(2, user: 39, status: "dismissed")]
        return (0..<turns).map { _ in node.submit(ofPhones: lists, turnMilliseconds: 20).count }
    }

    /// Sends lists until they are gathered, and stops just after a batch has had its responses.
    private func beginBatch() throws {
        _ = try sendSteadily(turns: 60)
        try #require(try (0..<20).contains { _ in try sendSteadily(turns: 1)[0] > 2 })
    }

    @Test func aLoneRequestDoesNotWait() throws {
        #expect(node.submit(ofPhones: [try token(1, 1, user: 1)], turnMilliseconds: 0) == ["2/1 registered"])
    }

    @Test func aSteadyStreamOfListsIsServedFourTimesASecond() throws {
        let counts = try sendSteadily(turns: 100)
        #expect(counts.suffix(30).filter { $0 > 0 } == [26, 26])
        #expect(counts.reduce(0, +) + node.responses().count == 200)
        #expect(node.gateway.requestCount == 0)
    }

    @Test func aTokenWaitsForATenthOfASecondAtMost() throws {
        try beginBatch()
        let first = node.submit(ofPhones: [try token(3, 1, user: 1)], turnMilliseconds: 0)
        let later = (0..<5).flatMap { _ in node.submit(ofPhones: [], turnMilliseconds: 20) }
        #expect(first.isEmpty && later.contains("2/3 registered"))
    }

    @Test func routineListsAndTokensOfSmallActivitiesPassTheQueue() throws {
        _ = node.submit(ofPhones: [try list(1, user: 1, status: "running")])
        try beginBatch()
        let urgent = [try list(3, user: 1, status: "running"), try token(4, 2, user: 2, in: "ride")]
        let heard = node.submit(ofPhones: [try list(5, user: 3, status: "dismissed")] + urgent, turnMilliseconds: 0)
        #expect(heard.map { $0.prefix(3) } == ["2/3", "2/4"])
    }

    @Test func aFullQueueLeavesAtOnce() throws {
        try beginBatch()
        let lists = try (1...PhoneQueue.countMax).map { try list($0, user: 3, status: "dismissed") }
        #expect(node.submit(ofPhones: lists, turnMilliseconds: 0).count == PhoneQueue.countMax)
    }

    @Test func tokensGoAheadOfEarlierLists() throws {
        node.requests = []
        _ = node.submit(ofPhones: [try list(1, user: 1, status: "dismissed"), try token(2, 2, user: 2)])
        let areTokens = node.requests.map { if case .forPart(.register) = $0 { true } else { false } }
        #expect(areTokens == [true, false])
    }

    @Test func oneSearchFindsTheTokensOfEveryRequest() throws {
        try cluster.addTokens(0..<8)
        let requests = try (0..<16).map { try token($0 + 1, $0, user: $0 + 16) }
        let heard = node.submit(ofPhones: requests)
        #expect(heard.count == 16)
        #expect(Set(heard.filter { $0.hasSuffix("registered") }) == Set((9...16).map { "2/\($0) registered" }))
        #expect(try cluster.report()?.tokenCount == 16)
    }
}
