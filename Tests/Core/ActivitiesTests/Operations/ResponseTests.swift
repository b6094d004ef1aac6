import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

/// Acknowledgments, repeated event IDs, revisions, `get` and `status`.
@Suite struct ResponseTests {
    @Test func acknowledgmentWaitsForTheDisk() {
        var driver = CoreDriver()
        #expect(driver.publish(CoreDriver.event("a")).acknowledgments.isEmpty)
        let response = driver.commit().acknowledgments
        #expect(response.map(\.version) == [Version(epoch: 1, sequence: 1)])
        #expect(response.map(\.replicaCount) == [1])
        #expect(response.map(\.isRepeated) == [false])
    }

    @Test func turnIsOneBatch() {
        var driver = CoreDriver()
        driver.commit()
        for step in 0..<10 {
            driver.core.handle(
                .publish(CoreDriver.event("e\(step)", CoreDriver.activity("k\(step % 2)"))), now: driver.now)
        }
        driver.endTurn()
        let batches = driver.uncommitted.map(\.writes)
        #expect(batches.count == 1)
        #expect(batches[0].count { $0.kind == StoredKind.record.rawValue } == 2)
    }

    @Test func repeatedEventGetsTheSameResponseAndIsNotSentAgain() {
        var driver = CoreDriver()
        driver.register("t1")
        let first = driver.publishDurably(CoreDriver.event("a"))
        let again = driver.publishDurably(CoreDriver.event("a"))
        #expect(again.acknowledgments.map(\.version) == first.acknowledgments.map(\.version))
        #expect(again.acknowledgments.map(\.isRepeated) == [true])
        #expect(driver.wait(milliseconds: 3_000).offers.isEmpty)
    }

    @Test func repeatedEventThatIsNotDurableYetWaitsToo() {
        var driver = CoreDriver()
        driver.publish(CoreDriver.event("a"))
        #expect(driver.publish(CoreDriver.event("a")).acknowledgments.isEmpty)
        #expect(driver.commit().acknowledgments.count == 2)
    }

    @Test func repeatedEventIsKnownAfterARestartAndWithItsOutcome() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], .accepted)
        driver.restart()
        driver.commit()
        let again = driver.publishDurably(CoreDriver.event("a"))
        #expect(again.acknowledgments.map(\.isRepeated) == [true])
        #expect(again.acknowledgments.map(\.outcome) == [.apnsAccepted])
        #expect(driver.wait(milliseconds: 3_000).offers.isEmpty)
    }

    @Test func sixteenEventsAreRemembered() {
        var driver = CoreDriver()
        for step in 0..<17 { driver.publishDurably(CoreDriver.event("e\(step)")) }
        #expect(driver.publishDurably(CoreDriver.event("e1")).acknowledgments.map(\.isRepeated) == [true])
        #expect(driver.publishDurably(CoreDriver.event("e0")).acknowledgments.map(\.isRepeated) == [false])
    }

    @Test func lowerRevisionIsSuperseded() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", revision: 7))
        #expect(driver.publish(CoreDriver.event("b", revision: 6)).refusals == ["superseded"])
        #expect(driver.publishDurably(CoreDriver.event("c", revision: 7)).acknowledgments.count == 1)
        // An event without a revision does not lower the bar.
        #expect(driver.publishDurably(CoreDriver.event("d")).acknowledgments.count == 1)
        #expect(driver.publish(CoreDriver.event("e", revision: 6)).refusals == ["superseded"])
        driver.restart()
        driver.commit()
        #expect(driver.publish(CoreDriver.event("f", revision: 6)).refusals == ["superseded"])
    }

    @Test func nextInstanceBeginsItsRevisionsAnew() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", revision: 7))
        driver.publishDurably(CoreDriver.event("e", .end, revision: 8))
        #expect(driver.publishDurably(CoreDriver.event("n", instance: 2, revision: 1)).acknowledgments.count == 1)
    }

    @Test func unknownAppAndChannelAreRefused() {
        var driver = CoreDriver()
        var event = CoreDriver.event("a")
        event.app = 9
        #expect(driver.publish(event).refusals == ["unknown-app"])
        #expect(driver.publish(CoreDriver.event("a", CoreDriver.channel())).refusals == ["unknown-channel"])
        #expect(driver.core.counters.refused == 2)
    }

    @Test func getServesTheMostRecentMessage() {
        var driver = CoreDriver()
        let get = OwnerInput.get(origin: 1, key: CoreDriver.activity(), instance: nil)
        #expect(driver.send(get).refusals == ["unknown-key"])
        driver.publish(CoreDriver.event("a"))
        #expect(driver.send(get).replies.isEmpty)
        driver.commit()
        guard case .state(let state)? = driver.send(get).replies.first else { return #expect(Bool(false)) }
        #expect(Array(state.record.payload) == Array("{a}".utf8))
        #expect(state.record.state == .live)
        #expect(state.key.instance == 1)
        #expect(driver.send(.get(origin: 1, key: CoreDriver.activity(), instance: 2)).refusals == ["unknown-key"])
    }

    @Test func statusFollowsTheEvent() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        func outcome(_ driver: inout CoreDriver, key: Bool = true) -> EventOutcome? {
            let key = key ? CoreDriver.activity() : nil
            guard
                case .status(let response)? =
                    driver.send(.status(origin: 1, eventID: Array("a".utf8), key: key)).replies.first
            else { return nil }
            return response.outcome
        }
        #expect(outcome(&driver) == .accepted)
        let receipts = driver.report(item, destinations[0], .deferred(reason: "TooManyRequests")).receipts
        #expect(receipts.map(\.outcome) == [.deferred])
        #expect(driver.report(item, destinations[0], .deferred(reason: "again")).receipts.isEmpty)
        #expect(outcome(&driver) == .deferred)
        driver.report(item, destinations[0], .failed(status: 400, reason: "PayloadEmpty"))
        #expect(outcome(&driver, key: false) == .failed(reason: "PayloadEmpty"))
        driver.restart()
        driver.commit()
        #expect(outcome(&driver) == .failed(reason: "PayloadEmpty"))
        #expect(driver.send(.status(origin: 1, eventID: [7], key: nil)).refusals == ["unknown-key"])
    }
}
