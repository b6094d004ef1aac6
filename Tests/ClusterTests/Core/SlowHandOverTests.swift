import Delivery
import Testing
import Wire

@testable import Cluster

/// A node drains while APNs takes seconds to answer. A key of the draining node has one phone.
@Suite struct SlowHandOverTests {
    private let phone = CoreDriver.token("phone")
    private let key = CoreDriver.activity()

    /// Publishes an event that stays in its lane. Returns the network, the key's owner and the item.
    private func sendGoal(rings: Bool = true) throws -> (NodeNet, String, PushItem) {
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: [CoreDriver().core.shard(of: key), Shard.registry])
        try #require(net.until(30_000) { $0.owner(of: key) != nil })
        let owner = try #require(net.owner(of: key))
        net.answersOffers = false
        net.give(owner, .request(.register(RegisterInput(origin: 1, key: key, destination: phone))))
        net.give(owner, .request(.publish(CoreDriver.event("goal", key, rings: rings))))
        try #require(net.until(1_000) { !$0.offers.isEmpty })
        return (net, owner, net.offers[0])
    }

    @Test func aShardIsServedUntilItsAlertIsAnswered() throws {
        var (net, owner, goal) = try sendGoal()
        net.give(owner, .drain(isFinal: false))
        net.advance(5_000)
        #expect(net.owner(of: key) == owner)
        net.give(owner, .report([LaneReport(goal, to: phone, .accepted)]))
        #expect(net.until(1_000) { $0.drained.contains(owner) })
    }

    @Test(arguments: [(true, 10_000), (false, 2_000)])
    func anAnswerThatNeverComesDelaysTheDrainOnlySoLong(rings: Bool, milliseconds: Int64) throws {
        var (net, owner, _) = try sendGoal(rings: rings)
        net.give(owner, .drain(isFinal: false))
        #expect(net.until(milliseconds) { $0.drained.contains(owner) })
        #expect(![nil, owner].contains(net.owner(of: key)))
    }

    @Test func aPutOffAlertWhoseNextRequestIsOutRingsAtTheNextOwner() throws {
        var (net, owner, goal) = try sendGoal()
        net.give(owner, .report([LaneReport(goal, to: phone, .deferred(reason: "429"))]))
        net.give(owner, .drain(isFinal: false))
        net.advance(3_000)
        #expect(net.offers.last?.isRecall == true)
        net.offers = []
        net.give(owner, .report([LaneReport(goal, to: phone, .superseded)]))
        #expect(net.until(2_000) { $0.drained.contains(owner) && !$0.offers.isEmpty })
        #expect(net.offers.map(\.quiet) == [false])
    }
}
