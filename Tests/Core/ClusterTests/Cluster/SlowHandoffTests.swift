import CarillonCoreFixtures
import CarillonDelivery
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster

/// The node n1 drains while APNs takes seconds to answer for one of its names.
@Suite struct SlowHandoffTests {
    private let phone = CoreDriver.token("phone")

    /// Publishes an event that stays in its lane.
    private func sendGoal(alerts: Bool = true) throws -> (net: NodeNet, key: Key, goal: PushItem) {
        var net = NodeNet(["n1", "n2", "n3"], keysInTransitMax: 1, placedOnly: Set(0..<256).union([Shard.registry]))
        try #require(net.until(30_000) { $0.key(ownedBy: "n1") != nil })
        let key = try #require(net.key(ownedBy: "n1"))
        net.acceptsOffers = false
        net.give("n1", .request(.register(RegisterInput(origin: 1, key: key, destination: phone))))
        net.give("n1", .request(.publish(CoreDriver.event("goal", key, alerts: alerts))))
        try #require(net.until(1_000) { !$0.offers.isEmpty })
        return (net, key, net.offers[0])
    }

    private func alertsCutShort(_ net: NodeNet) -> UInt64 {
        net.nodes.values.reduce(0) { $0 + $1.core.counters.alertsCutShort }
    }

    @Test func aShardIsServedUntilItsAlertIsAnswered() throws {
        var (net, key, goal) = try sendGoal()
        net.give("n1", .drain(isFinal: false))
        net.advance(5_000)
        #expect(net.owner(of: key) == "n1")
        net.give("n1", .report([LaneReport(goal, to: phone, .accepted)]))
        #expect(net.until(1_000) { $0.drained.contains("n1") })
    }

    @Test(arguments: [1, 2]) func anAlertThatAPNsHasPutOffOutlastsTheStopOfASingleNode(tokenCount: Int) throws {
        var net = NodeNet(["n1"], placedOnly: Set(0..<256).union([Shard.registry]))
        try #require(net.until(30_000) { $0.key(ownedBy: "n1") != nil })
        let key = try #require(net.key(ownedBy: "n1"))
        let tokens = (0..<tokenCount).map { CoreDriver.token("phone\($0)") }
        net.acceptsOffers = false
        for token in tokens {
            net.give("n1", .request(.register(RegisterInput(origin: 1, key: key, destination: token))))
        }
        net.give("n1", .request(.publish(CoreDriver.event("goal", key, alerts: true))))
        try #require(net.until(1_000) { !$0.offers.isEmpty })
        let goal = net.offers[0]
        net.give("n1", .report(tokens.map { LaneReport(goal, to: $0, .deferred(reason: "503")) }))
        net.give("n1", .drain(isFinal: false))
        try #require(net.until(3_000) { $0.offers.last?.isRecall == true })
        net.give("n1", .report(tokens.map { LaneReport(goal, to: $0, .superseded) }))
        try #require(net.until(3_000) { $0.drained.contains("n1") })
        net.kill("n1")
        net.offers = []
        net.start("n1")
        try #require(net.until(30_000) { !$0.offers.isEmpty })
        #expect(net.offers.map(\.quiet) == [false] && net.lastDestinations.count == tokenCount)
    }

    @Test(arguments: [false, true]) func theNextOwnerResendsOnlyIfAResponseWasLost(wasLost: Bool) throws {
        var (net, key, goal) = try sendGoal(alerts: false)
        net.give("n1", .report([LaneReport(goal, to: phone, .accepted, mayHaveArrived: wasLost)]))
        net.offers = []
        net.give("n1", .drain(isFinal: false))
        try #require(net.until(5_000) { $0.drained.contains("n1") })
        net.advance(3_000)
        #expect(![nil, "n1"].contains(net.owner(of: key)))
        #expect(net.offers.count { !$0.isRecall } == (wasLost ? 1 : 0))
    }

    @Test(arguments: [(true, 10_500), (false, 2_000)])
    func aResponseThatNeverComesDelaysTheDrainOnlySoLong(alerts: Bool, milliseconds: Int64) throws {
        var (net, key, _) = try sendGoal(alerts: alerts)
        net.give("n1", .drain(isFinal: false))
        #expect(net.until(milliseconds) { $0.drained.contains("n1") })
        #expect(![nil, "n1"].contains(net.owner(of: key)))
        #expect(alertsCutShort(net) == (alerts ? 1 : 0))
    }

    @Test func shardsThatHaveLingeredAllLeaveBeforeTheDrainIsGivenUp() throws {
        var (net, _, _) = try sendGoal()
        net.advance(2_000)
        let keys = (0..<1_000).compactMap { Key(app: "cricket", kind: .activity, name: "match/\($0)") }
            .filter { net.owner(of: $0) == "n1" }
        try #require(keys.count > 8)
        for key in keys {
            let token = CoreDriver.token(key.name)
            net.give("n1", .request(.register(RegisterInput(origin: 1, key: key, destination: token))))
            net.give("n1", .request(.publish(CoreDriver.event("goal", key, alerts: true))))
        }
        net.give("n1", .drain(isFinal: false))
        #expect(net.until(16_000) { $0.drained.contains("n1") })
        #expect(keys.allSatisfy { ![nil, "n1"].contains(net.owner(of: $0)) })
    }

    @Test func anAlertThatIsStillInItsLaneAtTheDeadlineSoundsOnceAtTheNextOwner() throws {
        var (net, key, goal) = try sendGoal()
        net.give("n1", .drain(isFinal: false))
        try #require(net.until(10_000) { $0.offers.last?.isRecall == true })
        net.offers = []
        net.give("n1", .report([LaneReport(goal, to: phone, .superseded)]))
        #expect(net.until(2_000) { $0.drained.contains("n1") && !$0.offers.isEmpty })
        #expect(net.offers.map(\.quiet) == [false] && alertsCutShort(net) == 0)

        // That owner crashes before APNs has answered, and the first one is back to make a majority.
        net.kill(try #require(net.owner(of: key)))
        net.offers = []
        net.start("n1")
        #expect(net.until(30_000) { !$0.offers.isEmpty })
        #expect(net.offers.allSatisfy { $0.quiet })
    }

    @Test func aPutOffAlertWhoseNextRequestIsOutSoundsAtTheNextOwner() throws {
        var (net, _, goal) = try sendGoal()
        net.give("n1", .report([LaneReport(goal, to: phone, .deferred(reason: "429"))]))
        net.give("n1", .drain(isFinal: false))
        net.advance(3_000)
        #expect(net.offers.last?.isRecall == true)
        net.offers = []
        net.give("n1", .report([LaneReport(goal, to: phone, .superseded)]))
        #expect(net.until(2_000) { $0.drained.contains("n1") && !$0.offers.isEmpty })
        #expect(net.offers.map(\.quiet) == [false])
    }
}
