import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import Testing
import Wire

/// Ten activities have each sent a state, a second apart, when their owner fails.
@Suite struct ResendTests {
    private var node: OwnerDriver
    private let keys = (0..<10).map { CoreDriver.activity("a\($0)") }
    private var epoch: UInt64 = 1

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.resendingKeysMax = 2
        node = OwnerDriver(settings: settings)
        node.adopt(keys.map(node.shard))
        for key in keys {
            node.register(key.name, key)
            accept(node.publish(CoreDriver.event("e1", key)) + node.wait(milliseconds: 1_000))
        }
    }

    /// Returns the tokens that were sent to.
    @discardableResult private mutating func accept(_ effects: [OwnerEffect]) -> [String] {
        let offers = (effects + node.commitAll()).offers
        for offer in offers { node.report(offer, .accepted) }
        node.commitAll()
        return offers.map { String(decoding: $0.destinations[0].address, as: UTF8.self) }.sorted()
    }

    private mutating func failOver(after milliseconds: Int64) -> [String] {
        epoch += 1
        node.wait(milliseconds: milliseconds)
        return accept(node.adopt(keys.map(node.shard), epoch: epoch, isReassertion: true))
    }

    private mutating func next() -> [String] { accept(node.wait(milliseconds: 10)) }

    @Test mutating func newEventsPassResendsOfWhichTheNewestGoFirst() {
        #expect(failOver(after: 0) == ["a0", "a1"])
        #expect(accept(node.publish(CoreDriver.event("e2", keys[2]))) == ["a2"])
        #expect([next(), next(), next(), next()] == [["a8", "a9"], ["a6", "a7"], ["a4", "a5"], ["a3"]])
    }

    @Test mutating func anOutageHoldsNoKeyForLongerThanTenSeconds() {
        #expect(
            node.adopt(keys.map(node.shard), epoch: 2, isReassertion: true).offers.count + node.commitAll().offers.count
                == 2)
        #expect(accept(node.wait(milliseconds: 10_000)).count == 8)
    }

    @Test mutating func aResendDoesNotBeginAnotherMinute() {
        #expect((failOver(after: 40_000) + (0..<5).flatMap { _ in next() }).count == 10)
        #expect(failOver(after: 40_000) + next() == [])
    }

    @Test mutating func aNewTokenDoesNotWaitForResends() {
        #expect(failOver(after: 0) == ["a0", "a1"])
        let offers = (node.register("new", keys[2]) + node.commitAll()).offers
        #expect(offers.flatMap(\.destinations).contains(CoreDriver.token("new")))
    }

    @Test mutating func aResendWithoutAResponseKeepsItsPlaceForASecond() {
        node.adopt(keys.map(node.shard), epoch: 2, isReassertion: true)
        node.commitAll()
        #expect([900, 100].map { accept(node.wait(milliseconds: $0)) } == [[], ["a8", "a9"]])
    }
}
