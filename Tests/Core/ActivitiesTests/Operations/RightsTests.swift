import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// What becomes of the data of a producer that is no longer configured, and what a producer may take from others.
@Suite struct RightsTests {
    /// Each producer may use the names that begin with its own name.
    private struct Rights: CallerRights {
        var users: Set<String>
        var starters: Set<String> = ["p1", "p2"]

        func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool {
            users.contains(user) && (name.starts(with: Array(user.utf8)) || name.starts(with: Array("order".utf8)))
        }
        func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool { starters.contains(user) }
        func allowsForwarded(user: String, app: String, startsTopic topic: [UInt8]) -> Bool { starters.contains(user) }
        func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool {
            owner.starts(with: Array(user.utf8))
        }
    }

    private func planned(_ driver: inout CoreDriver) {
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        driver.registerStart("phone", "s1")
        var start = CoreDriver.start("s")
        start.notBeforeMilliseconds = driver.now.wall + 60_000
        driver.publishDurably(start)
    }

    private func offers(_ driver: inout CoreDriver, minutes: Int) -> [OwnerEffect] {
        (0..<minutes * 6).flatMap { _ in driver.wait(milliseconds: 10_000) }
    }

    @Test(arguments: [false, true]) func whatWasPlannedDoesNotOutliveItsProducer(isFailover: Bool) {
        var driver = CoreDriver()
        planned(&driver)
        if isFailover { driver.restart(afterMilliseconds: 1_000) }
        driver.core.use(Rights(users: ["p2"]), now: driver.now)
        let early = offers(&driver, minutes: 5)
        #expect(early.offers.isEmpty && early.outcomes.isEmpty)
        let late = offers(&driver, minutes: 10)
        #expect(late.offers.isEmpty && late.receipts.map(\.outcome) == [.failed(reason: "not-allowed")])
        // Nor is it there for somebody who comes later.
        #expect(driver.register("t1", device: "phone").offers.isEmpty)
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        #expect(offers(&driver, minutes: 1).offers.isEmpty)
    }

    @Test func aTokenIsNotTakenWhileTheShardOfItsKeyIsUnread() {
        var driver = CoreDriver()
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        func register(by producer: String) {
            var input = RegisterInput(
                origin: driver.origin(), key: CoreDriver.activity(producer), destination: CoreDriver.token("t"))
            input.producer = Array(producer.utf8)
            driver.send(.register(input))
            driver.wait(milliseconds: 1_000)
        }
        var event = CoreDriver.event("a", CoreDriver.activity("p1"))
        event.producer = Array("p1".utf8)
        driver.publishDurably(event)
        register(by: "p1")
        let shard = driver.core.shard(of: event.key)
        driver.core.handoff.relinquish([shard])
        register(by: "p2")
        let rows = driver.disk.filter { $0.key.shard == shard }.map {
            RowContent(kind: $0.key.kind, key: $0.key.key, value: $0.value)
        }
        _ = driver.core.loader.adopt([Adoption(shard: shard, epoch: 2, rows: rows)], now: driver.now)
        #expect(driver.core.events.tokens.active[CoreDriver.token("t")]?.keyState.key == event.key)
    }

    @Test func aTokenOfADeviceMovesOnlyAmongOnesOwnUsers() {
        var driver = CoreDriver()
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        var refusals: [[String]] = []
        for (producer, user) in [("p1", "p1/a"), ("p2", "p2/x"), ("p1", "p1/b")] {
            var input = DeviceTokenInput(
                origin: driver.origin(), name: DeviceName(app: 0, user: Array(user.utf8), device: [100]),
                destination: CoreDriver.startToken("s1"), attributesType: CoreDriver.type)
            input.producer = Array(producer.utf8)
            refusals.append(driver.registerDevice(input).refusals)
        }
        #expect(refusals == [[], ["not-allowed"], []])
    }

    @Test func aRightToStartIsAskedForAsWell() {
        var driver = CoreDriver()
        planned(&driver)
        driver.core.use(Rights(users: ["p1"], starters: []), now: driver.now)
        #expect(offers(&driver, minutes: 15).offers.isEmpty)
    }

    /// A name may come to a node that has not read the new configuration yet.
    @Test func itIsHeldAndNotLostWhileTheConfigurationChanges() {
        var driver = CoreDriver()
        planned(&driver)
        driver.core.use(Rights(users: []), now: driver.now)
        #expect(offers(&driver, minutes: 5).offers.isEmpty)
        driver.core.use(Rights(users: ["p1"]), now: driver.now)
        #expect(driver.wait(milliseconds: 2_000).offers.map(\.item.event) == [.start])
    }

    @Test func whatIsHeldDoesNotWaitForTheBudget() throws {
        var driver = CoreDriver()
        planned(&driver)
        driver.core.use(Rights(users: []), now: driver.now)
        _ = offers(&driver, minutes: 5)
        #expect(driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now).isEmpty)
        #expect(driver.core.inspector.worstKeys(atMost: 1, now: driver.now).first?.delay == .rights)
        let held = try #require(driver.core.status.withheldEvents(longerThan: 15_000, now: driver.now).first)
        // The event became due after one minute, and the driver looks every ten seconds.
        #expect(held.producer == "p1" && held.keyCount == 1 && (360_000...380_000).contains(held.millisecondsLeft))
        _ = offers(&driver, minutes: 10)
        #expect(driver.core.status.withheldEvents(longerThan: 0, now: driver.now).isEmpty)
    }

    @Test func othersDoNotWaitBehindIt() {
        var driver = CoreDriver()
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("0"))
        driver.publishDurably(CoreDriver.event("old", important: true))
        driver.core.use(Rights(users: ["p2"]), now: driver.now)
        #expect(offers(&driver, minutes: 1).offers.isEmpty)
        var next = CoreDriver.event("new")
        next.producer = Array("p2".utf8)
        let out = driver.publishDurably(next) + offers(&driver, minutes: 1)
        #expect(out.offers.map(\.item.eventName) == ["new"])
        #expect(out.receipts.contains { $0.eventID == Array("old".utf8) && $0.outcome.isFinal })
    }

    @Test func whatDevicesHaveStaysTheState() {
        var driver = CoreDriver()
        driver.core.use(Rights(users: ["p1"]), now: driver.now)
        driver.register("t1")
        let offer = driver.publishDurably(CoreDriver.event("1")).offers[0]
        driver.report(offer.item, offer.destinations[0], .accepted)
        driver.core.use(Rights(users: []), now: driver.now)
        driver.wait(milliseconds: 2_000)
        #expect(driver.register("t2").offers.map(\.item.eventName) == ["1"])
    }

    @Test func aTokenIsNotTakenFromAnothersActivity() {
        var driver = CoreDriver()
        driver.core.use(Rights(users: ["p1", "p2"]), now: driver.now)
        func register(_ name: String, by producer: String) -> [OwnerEffect] {
            var input = RegisterInput(
                origin: 1, key: CoreDriver.activity(name), destination: CoreDriver.token("t"), device: [1])
            input.producer = Array(producer.utf8)
            return driver.send(.register(input)) + driver.commit()
        }
        #expect(register("p1/a", by: "p1").refusals.isEmpty)
        #expect(register("p2/a", by: "p2").refusals == ["not-allowed"])
        // A producer may move its own tokens, and those of names that both may use.
        #expect(register("p1/b", by: "p1").refusals.isEmpty)
        #expect(register("order", by: "p1").refusals.isEmpty)
        #expect(register("p2/a", by: "p2").refusals.isEmpty)
        // Nobody is left whose it could be: the backend has another name now.
        driver.core.use(Rights(users: ["p1"]), now: driver.now)
        #expect(register("p1/a", by: "p1").refusals.isEmpty)
        #expect(driver.core.status.tokenCount == 1)
    }
}
