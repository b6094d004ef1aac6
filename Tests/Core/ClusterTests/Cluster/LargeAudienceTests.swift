import CarillonCoreFixtures
import CarillonDelivery
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoreTypes
@testable import CarillonOwner

/// The take-over of a shard whose tokens are too many for one turn.
@Suite struct LargeAudienceTests {
    @Test func theTokensAreReadOverSeveralTurnsAndThenGetTheStateQuietly() throws {
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(0..<256).union([Shard.registry]))
        try #require(net.until(30_000) { $0.key(ownedBy: "n1") != nil })
        let (key, piece) = (try #require(net.key(ownedBy: "n1")), net.settings("n1").adoptedTokensPerTurn)
        for number in 0..<4 * piece {
            let input = RegisterInput(origin: 1, key: key, destination: CoreDriver.token("\(number)"))
            net.give("n1", .request(.register(input)))
        }
        net.give("n1", .request(.publish(CoreDriver.event("goal", key, alerts: true))))
        try #require(net.until(5_000) { !$0.offers.isEmpty })
        net.advance(200)
        net.kill("n1")
        net.offers = []
        var counts: Set<Int> = []
        for _ in 0..<1_000 where net.offers.isEmpty {
            net.advance(10)
            let count = net.up.reduce(0) { $0 + net.nodes[$1]!.core.owner.status.tokenCount }
            counts.insert(count)
            if count < 4 * piece { #expect(net.owner(of: key) == nil) }
        }
        #expect(counts.count > 2 && counts.max() == 4 * piece)
        #expect(net.offers.map(\.quiet) == [true] && net.owner(of: key) != nil)
    }

    @Test func aShardThatIsHalfReadTakesNoEventAndIsNotRenewed() {
        var driver = OwnerDriver()
        let shard = driver.shard(CoreDriver.activity())
        driver.core.loader.beginAdopting(Adoption(shard: shard, epoch: 1, rows: []), now: driver.now)
        #expect(driver.publish(CoreDriver.event("goal")).writes.isEmpty && !driver.core.releases(shard))
        driver.adopt([shard])
        #expect(!driver.publish(CoreDriver.event("goal")).writes.isEmpty && driver.core.releases(shard))
    }

    @Test func aChannelThatIsDeletedMeanwhileIsForgottenAtTheAdoption() {
        var driver = OwnerDriver()
        let key = CoreDriver.channel()
        let shard = driver.shard(key)
        var entry = ChannelEntry(app: 0, policy: .mostRecent, state: .live)
        entry.channelID = Array("CH1".utf8)
        driver.adopt([shard])
        driver.send(.channelChanged(key: key, entry))
        let rows = driver.publish(CoreDriver.event("goal", key)).writes.map(\.content).filter(\.hasValue)
        driver.core.loader.beginAdopting(Adoption(shard: shard, epoch: 2, rows: []), now: driver.now)
        entry.state = .deleting
        driver.send(.channelChanged(key: key, entry))
        driver.send(.channelChanged(key: key, nil))
        let summary = driver.core.loader.adopt([Adoption(shard: shard, epoch: 2, rows: rows)], now: driver.now)
        #expect(summary.records == 1 && driver.core.status.keyCount == 0)
    }
}
