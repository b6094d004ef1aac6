import CarillonCoordination
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonConsensus

/// A cluster of one that others join: who votes from then on. The driver expects one change at a time.
@Suite struct VoterGrowthTests {
    private let one = CoordinatorDriver.id(1)
    private let two = CoordinatorDriver.id(2)
    private let three = CoordinatorDriver.id(3)
    private let four = CoordinatorDriver.id(4)

    private func running(nodes: UInt64, configured: [String]) -> CoordinatorDriver {
        var driver = CoordinatorDriver(nodes: nodes, voters: nodes) {
            $0.voters = configured
            $0.placedOnly = []
        }
        driver.run(milliseconds: 5000)
        return driver
    }

    private func clusterOfOne(_ configured: [String] = ["n1", "n2", "n3"]) -> CoordinatorDriver {
        running(nodes: 1, configured: configured)
    }

    @Test func twoWouldBeWorseThanOneThreeAreBetterAndAFourthListens() throws {
        var net = NodeNet(["n1"], placedOnly: [0])
        #expect(net.until(5000) { $0.maySend("n1") })
        net.voters = ["n1", "n2", "n3"]
        net.seeds = net.voters
        net.kill("n1")
        for name in ["n1", "n2"] { net.start(name) }
        let first = try #require(net.nodes["n1"]?.core)
        func ids(_ names: String...) -> [NodeID] { names.compactMap { net.nodes[$0]?.core.identity?.id } }
        #expect(net.until(30_000) { $0.maySend("n2") })
        net.advance(3000)
        #expect(
            first.consensus?.voters == VoterSet(voters: ids("n1"), learners: ids("n2")), "two voters survive no loss")

        for name in ["n3", "n4"] { net.start(name) }
        let (three, fourth) = (Set(ids("n1", "n2", "n3")), ids("n4"))
        let hasGrown = net.until(30_000) { _ in
            Set(first.voters) == three && first.consensus?.voters.learners == fourth
        }
        #expect(hasGrown, "\(net.notices.suffix(20))")
        net.advance(2000)
        #expect(Set(first.voters) == three)
        net.kill("n1")
        let goesOn = net.until(20_000) { $0.coordinator != nil }
        #expect(goesOn, "\(net.notices.suffix(20))")
    }

    @Test func aClusterOfOneThatNamesOnlyItselfKeepsItsOneVoter() {
        var driver = clusterOfOne(["n1"])
        driver.join(2)
        driver.join(3)
        driver.run(milliseconds: 8000)
        #expect(driver.voters.voters == [one])
    }

    @Test func aCoordinatorWithAnOlderConfigurationRemovesNobody() {
        var driver = clusterOfOne()
        driver.join(2)
        driver.join(3)
        driver.run(milliseconds: 8000)
        driver.settings.voters = ["n1"]
        driver.elect(two)
        driver.run(milliseconds: 8000)
        #expect(Set(driver.voters.voters) == [one, two, three])
    }

    @Test func aDeadVoterIsFollowedByTheOneThatTheConfigurationNamesInstead() {
        let five = CoordinatorDriver.id(5)
        var driver = running(nodes: 3, configured: ["n1", "n2", "n5"])
        #expect(Set(driver.voters.voters) == [one, two, three], "it votes as long as nobody else can")
        driver.kill(three)
        driver.run(milliseconds: 5000)
        driver.join(5)
        let isReplaced = driver.run(upTo: 20_000) { Set($0.voters.voters) == [one, two, five] }
        #expect(isReplaced, "\(driver.voters)")
    }

    @Test func votersThatTheConfigurationGaveUpGoWhenTheyAreDead() {
        var driver = running(nodes: 5, configured: ["n1", "n2", "n3"])
        #expect(driver.voters.voters.count == 5, "who lives votes on: others may have another configuration")
        driver.kill(four)
        driver.kill(CoordinatorDriver.id(5))
        let areGone = driver.run(upTo: 60_000) { Set($0.voters.voters) == [one, two, three] }
        #expect(areGone, "\(driver.voters)")
    }

    @Test func aVoterThatIsReplacedKeepsItsSeat() {
        var driver = clusterOfOne()
        driver.join(2)
        driver.join(3)
        driver.run(milliseconds: 8000)
        driver.kill(three)
        driver.run(milliseconds: 6000)
        driver.join(3, low: 1)
        let new = NodeID(high: 3, low: 1)
        let isReplaced = driver.run(upTo: 20_000) { Set($0.voters.voters) == [one, two, new] }
        #expect(isReplaced)
    }
}
