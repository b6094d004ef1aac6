import CarillonActivityTypes
import CarillonClockLiterals
import CarillonDelivery
import CarillonPrimitives
import Testing

@testable import CarillonCluster
@testable import CarillonCoordination

/// What a node does when somebody sets its wall clock.
@Suite struct ClockTests {
    private static let hour: Int64 = 3_600_000

    private func running(_ names: [String]) -> NodeNet {
        var net = NodeNet(names)
        let hasLeases = net.until(20_000) { net in names.allSatisfy { net.maySend($0) } }
        #expect(hasLeases)
        return net
    }

    @Test(arguments: [25 * hour, hour, -hour, 3_000] as [Int64])
    func aNodeWhoseClockWasSetHasNoLeaseUntilItIsRight(step: Int64) {
        var net = running(["n1", "n2", "n3"])
        for name in ["n1", "n2", "n3"] {
            net.clocksSet[name] = step
            #expect(!net.maySend(name), "before its next turn already")
            net.advance(4_000)
            #expect(!net.maySend(name) && net.nodes[name]?.core.clockStep?.milliseconds == step)
            let coordinator = net.nodes.values.first { $0.core.coordinatesTerm != nil }
            let clock = coordinator?.core.memberClock(of: net.nodes[name]!.core.identity!.id, now: net.now)
            #expect((clock?.offForMilliseconds ?? 0) > 2_000)
            net.clocksSet[name] = 0
            let isBack = net.until(500) { $0.maySend(name) }
            #expect(isBack && net.nodes[name]?.core.clockStep == nil)
        }
    }

    /// It would take scheduled events to be due, and drop the states that stand until then.
    @Test func aNodeThatStartsWithAWrongClockAdoptsNothing() throws {
        var net = running(["n1", "n2", "n3"])
        #expect(net.until(20_000) { $0.isWhole })
        let name = try #require(net.up.first { $0 != net.coordinator })
        net.clocksSet[name] = 2 * Self.hour
        net.start(name)
        net.advance(3_000)
        #expect(net.nodes[name]?.core.counters.failovers == 0)
    }

    /// The turn in which it gets its lease began with the wrong time, by which the scheduled event is due.
    @Test func aNodeWhoseClockIsCorrectedAfterItsStartAdoptsByTheNewTime() throws {
        var net = running(["n1"])
        #expect(net.until(20_000) { $0.isWhole })
        let key = try #require(net.key(ownedBy: "n1"))
        let token = Destination(kind: .token, app: 0, address: Array("0a0b".utf8))
        net.give("n1", .request(.register(RegisterInput(origin: 1, key: key, destination: token))))
        net.acceptsOffers = false
        net.give("n1", NodeNet.event(2, key, "unsent"))
        net.give("n1", NodeNet.event(3, key, "scheduled", notBefore: net.now.wall + Self.hour))
        net.advance(100)
        (net.acceptsOffers, net.offers) = (true, [])
        net.clocksSet["n1"] = 25 * Self.hour
        net.start("n1")
        net.clocksSet["n1"] = 0
        net.advance(10_000)
        #expect(net.offers.map(\.sequence) == [1])
    }

    @Test func whenAllClocksAreSetTheNewTimeIsRight() {
        var net = running(["n1", "n2", "n3"])
        for name in ["n1", "n2", "n3"] { net.clocksSet[name] = -Self.hour }
        let areBack = net.until(1_000) { net in net.nodes.keys.allSatisfy { net.maySend($0) } }
        #expect(areBack)
    }

    @Test func aClusterOfOneGoesOnAtOnce() {
        var net = running(["n1"])
        net.clocksSet["n1"] = -25 * Self.hour
        #expect(!net.maySend("n1"))
        let isBack = net.until(100) { $0.maySend("n1") }
        #expect(isBack)
    }

    @Test func timeGoesOnAsBeforeUntilTheClockIsJudged() {
        var clock = NodeClock()
        let start = Moment(wallMilliseconds: 1_000_000, bootMilliseconds: 1_000)
        #expect(clock.read(start) == .none && clock.prove() == nil && clock.isProven)
        // Readings that are a few milliseconds apart, then a correction as time services make it.
        #expect(clock.read(Moment(wallMilliseconds: 1_000_115, bootMilliseconds: 1_100)) == .none)
        #expect(clock.read(Moment(wallMilliseconds: 1_000_250, bootMilliseconds: 1_200)) == .moved(50))
        let after = Moment(wallMilliseconds: 4_600_350, bootMilliseconds: 1_300)
        #expect(clock.read(after) == .stepped(Self.hour))
        #expect(clock.read(after) == .none && !clock.isProven)
        #expect(clock.corrected(after).wall == 1_000_350)
        #expect(clock.uncorrected(after) == after)
        #expect(clock.prove() == ClockStep(milliseconds: Self.hour, noticedAtBootMilliseconds: 1_300))
        #expect(clock.corrected(after) == after)
    }
}
