import Delivery
import Testing
import Wire

@testable import Cluster

@Suite struct TokenTableTests {
    @Test func aLargeAudienceIsGoneAtOnceAndMayComeBackBeforeItIsFreed() {
        let (key, count, producer) = (CoreDriver.activity(), 2 * TokenTable.freedPerTurn + 1, Array("p".utf8))
        var driver = OwnerDriver()
        func register(_ number: Int) {
            var input = RegisterInput(
                origin: driver.origin(), key: key, destination: CoreDriver.token("t\(number)"),
                device: Array("d\(number)".utf8))
            input.producer = producer
            driver.core.handle(.register(input), now: driver.now)
        }
        let (core, shard) = (driver.core, driver.shard(key))
        driver.adopt([shard])
        for number in 0..<count { register(number) }
        #expect(core.tokenCount == count)

        driver.relinquish([shard])
        #expect(core.tokens.hasMoreToFree && core.nextDeadline == driver.now.bootMilliseconds + 1)
        #expect(core.tokenCount == 0 && core.tokenCounts(app: 0).all == 0 && core.tokenCount(of: producer) == 0)
        #expect(core.tokens[CoreDriver.token("t0")] == nil && core.phones("d0", now: driver.now).rows.isEmpty)

        driver.adopt([shard], epoch: 2)
        #expect(core.tokens.hasMoreToFree)
        register(0)
        driver.endTurn()
        #expect(!core.tokens.hasMoreToFree && core.tokens.owners.count == 1)
        #expect(core.tokenCount == 1 && core.tokenCounts(app: 0).all == 1 && core.tokenCount(of: producer) == 1)
        #expect(core.tokens[CoreDriver.token("t0")]?.name.isUsed == true)
    }
}
