import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// From reports of lanes to outcomes, receipts and rows.
@Suite struct SettleTests {
    typealias Outcome = LaneReport.Outcome

    static let refused = Outcome.failed(status: 400, reason: "PayloadEmpty")
    static let gone = Outcome.gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil)

    @Test(
        arguments: [
            ([.accepted, .accepted, .accepted], "apns_accepted"),
            ([.accepted, refused, gone], "apns_accepted"),
            ([.accepted, .unknown, .superseded], "apns_accepted"),
            ([.unknown, .superseded, refused], "unknown"),
            ([.superseded, .expired, refused], "superseded"),
            ([.expired, refused, gone], "expired"),
            ([refused, gone, gone], "failed"),
            ([gone, gone, gone], "failed"),
        ] as [([Outcome], String)])
    func outcomesOfManyTokensMakeOne(outcomes: [Outcome], expected: String) {
        var driver = CoreDriver()
        for token in ["t1", "t2", "t3"] { driver.register(token) }
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        // Without a newer event, a follower whose lane says `superseded` would still lack this one.
        driver.publishDurably(CoreDriver.event("b"))
        var receipts: [Receipt] = []
        for (destination, outcome) in zip(destinations, outcomes) {
            #expect(receipts.isEmpty)
            receipts += driver.report(item, destination, outcome).receipts
        }
        #expect(receipts.map(\.outcome.name) == [expected])
        #expect(receipts.map(\.tally.offered) == [3])
        #expect(receipts.allSatisfy { $0.tally.outstanding == 0 })
        #expect(receipts.map(\.producer) == [Array("p1".utf8)])
        #expect(receipts.allSatisfy { $0.origin != nil })
    }

    @Test(arguments: ["time", "event", "question"]) func anOutcomeWaitsForOtherRowsButNotLong(until reason: String) {
        var driver = CoreDriver(settlementMilliseconds: 20)
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        let out = driver.report(item, destinations[0], .accepted)
        #expect(out.outcomes == ["a apns_accepted"] && driver.core.nextDeadline == driver.now.boot + 20)
        #expect(!driver.core.handoff.isQuiet(driver.core.shard(of: CoreDriver.activity())), "a hand-over would lose it")
        switch reason {
        case "time": driver.wait(milliseconds: 20)
        case "event": driver.publishDurably(CoreDriver.event("b", CoreDriver.activity("other"), .end))
        default:
            #expect(driver.send(.status(origin: 1, eventID: Array("a".utf8), key: CoreDriver.activity())).replies == [])
            #expect(driver.commit().replies.count == 1)
        }
        driver.restart()
        #expect(driver.effects.offers.isEmpty && driver.commit().offers.isEmpty)
    }

    @Test func settlingRewritesNoPayload() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.send(
            .report([
                LaneReport(item, to: destinations[0], .accepted)
            ]))
        #expect(driver.uncommitted.flatMap(\.writes).allSatisfy { $0.kind != StoredKind.record.rawValue })
        #expect(driver.uncommitted.flatMap(\.writes).contains { $0.kind == StoredKind.settlement.rawValue })
    }

    @Test func deadTokenIsRemovedAndStaysSo() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.register("t2")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        let out = driver.report(item, destinations[0], Self.gone)
        #expect(out.notices == [.tokenGone(app: 0, status: 410, reason: "Unregistered")])
        #expect(driver.core.status.tokenCount == 1)
        driver.restart()
        driver.commit()
        #expect(driver.core.status.tokenCount == 1)
        let next = driver.publishDurably(CoreDriver.event("b")).offers + driver.wait(milliseconds: 1_000).offers
        #expect(next.last?.destinations == [destinations[1]])
    }

    @Test func tokenRegisteredAfterAPNsTimeStays() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(
            item, destinations[0],
            .gone(status: 410, reason: "Unregistered", sinceMilliseconds: WallTime(milliseconds: CoreDriver.start - 1)))
        #expect(driver.core.status.tokenCount == 1)
        driver.publishDurably(CoreDriver.event("b"))
        let next = driver.wait(milliseconds: 1_000).offers[0]
        driver.report(
            next.item, next.destinations[0],
            .gone(status: 410, reason: "Unregistered", sinceMilliseconds: WallTime(milliseconds: CoreDriver.start + 1)))
        #expect(driver.core.status.tokenCount == 0)
    }

    @Test func channelWithoutStorageGetsNoExpiration() {
        var driver = CoreDriver()
        let key = CoreDriver.channel()
        driver.makeChannel(key, policy: .none)
        let offers = driver.publishDurably(CoreDriver.event("a", key, expiresAt: CoreDriver.start + 60_000)).offers
        #expect(offers.map(\.item.expirationSeconds) == [0])
    }

    @Test func overloadedLaneIsOfferedTheSameVersionAgain() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        #expect(driver.report(item, destinations[0], .overloaded).offers.isEmpty)
        let again = driver.wait(milliseconds: 1_000).offers
        #expect(again.map(\.item.sequence) == [item.sequence])
        #expect(driver.report(item, destinations[0], .accepted).outcomes == ["a apns_accepted"])
    }

    @Test func strangeReportsAreCountedAndHarmless() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        for keyHandle in [0, .max, item.keyHandle + 1, item.keyHandle | 1 << 60] as [UInt64] {
            var strange = item
            strange.keyHandle = keyHandle
            driver.report(strange, destinations[0], .accepted)
        }
        var late = item
        late.offer.event = 77
        driver.report(late, destinations[0], .accepted)
        driver.report(item, destinations[0], .accepted)
        driver.report(item, destinations[0], .accepted)
        #expect(driver.core.counters.reportsUnmatched == 6)
    }

    @Test func conflationDoesNotHideHowLongDevicesHaveWaited() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.core.maySend = false
        for step in 0..<5 {
            driver.publishDurably(CoreDriver.event("e\(step)"))
            driver.wait(milliseconds: 1_000)
        }
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 5_000)
    }

    /// An event that is scheduled for later does not count as late before its time.
    @Test func aScheduledEventIsMissedFromItsTimeOn() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.core.maySend = false
        driver.publishDurably(CoreDriver.event("a", notBefore: CoreDriver.start + 60_000))
        driver.wait(milliseconds: 50_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0)
        driver.wait(milliseconds: 30_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 20_000)
        #expect(driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now).map(\.keyCount) == [1])
        driver.publishDurably(CoreDriver.event("b", notBefore: CoreDriver.start + 600_000))
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0)
        driver.publishDurably(CoreDriver.event("c"))
        driver.wait(milliseconds: 1_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 1_000)
    }

    /// Under load there are many more states that have arrived than any that is late.
    @Test func whatHasArrivedDoesNotHideWhatIsLate() {
        var driver = CoreDriver()
        driver.core.maySend = false
        for number in 0..<10_100 { driver.publish(CoreDriver.event("e", CoreDriver.activity("\(number)"))) }
        driver.commit()
        driver.core.maySend = true
        for _ in 0..<12 { driver.wait(milliseconds: 100) }
        driver.register("t1", CoreDriver.activity("late"))
        driver.publishDurably(CoreDriver.event("a", CoreDriver.activity("late")))
        driver.wait(milliseconds: 20_000)
        let late = driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.keyCount) == [1] && late.first?.example.name == "late")
    }

    /// The event went back to the core for a fresh stamp, and expired before its next turn.
    @Test func whatExpiresBeforeItIsSentAgainIsSettled() {
        var driver = CoreDriver()
        driver.register("t1")
        let event = CoreDriver.event("a", expiresAt: CoreDriver.start + 500)
        let (item, destinations) = driver.publishDurably(event).offers[0]
        #expect(driver.report(item, destinations[0], .stale).outcomes == [])
        #expect(driver.wait(milliseconds: 1_000).outcomes == ["a expired"])
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0)
    }

    /// The newer state that took the place of the first one tells whether the token has any.
    @Test func aTokenWhoseFirstStateMayBeLostStaysBehind() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.wait(milliseconds: 1_000)
        let first = driver.register("t1").offers + driver.wait(milliseconds: 1_000).offers
        let next = driver.publishDurably(CoreDriver.event("b")).offers
        driver.report(first[0].item, first[0].destinations[0], .unknown, mayHaveArrived: true)
        #expect(driver.core.events.tokens.active[CoreDriver.token("t1")]!.isBehind)
        let second = (next + driver.wait(milliseconds: 1_000).offers)[0]
        driver.report(second.item, second.destinations[0], .accepted)
        #expect(!driver.core.events.tokens.active[CoreDriver.token("t1")]!.isBehind)
    }

    @Test func keysThatAreLateAreCountedByApp() {
        var driver = CoreDriver()
        driver.register("t1")
        #expect(driver.core.inspector.lateStates(longerThan: 0, now: driver.now) == [])
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.wait(milliseconds: 16_000)
        #expect(driver.core.inspector.lateStates(longerThan: 16_000, now: driver.now) == [])
        let late = driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.count == 1 && late[0].keyCount == 1 && late[0].channels == 0 && late[0].waiting == 0)
        #expect(late.first?.milliseconds == 16_000 && late.first?.reason == "")
        driver.report(item, destinations[0], .deferred(reason: "TooManyRequests"))
        #expect(driver.core.inspector.lateStates(longerThan: 0, now: driver.now).first?.reason == "TooManyRequests")
        driver.report(item, destinations[0], .accepted)
        #expect(driver.core.inspector.lateStates(longerThan: 0, now: driver.now) == [])
    }

    @Test func ageOfTheNewestUnsentStateGrowsUntilAPNsHasIt() {
        var driver = CoreDriver()
        driver.register("t1")
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0)
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.wait(milliseconds: 3_000)
        driver.publishDurably(CoreDriver.event("b"))
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 3_000)
        driver.report(item, destinations[0], .accepted)
        driver.wait(milliseconds: 1_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 1_000)
        // Nobody follows: nothing is lacking.
        driver.publishDurably(CoreDriver.event("x", CoreDriver.activity("lonely")))
        var other = CoreDriver()
        other.publishDurably(CoreDriver.event("x"))
        #expect(other.core.status.ageOfNewestUnsent(now: other.now.advanced(byMilliseconds: 5_000)) == 0)
    }

    @Test(arguments: [false, true]) func aTokenThatComesAfterTheEventCanBeLateToo(leaves: Bool) throws {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        let offer = try #require((driver.register("t") + driver.wait(milliseconds: 1_000)).offers.first)
        driver.report(offer.item, CoreDriver.token("t"), .deferred(reason: "429"))
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 1_000)
        if leaves { driver.unregister("t") }
        driver.report(offer.item, CoreDriver.token("t"), leaves ? .superseded : .accepted)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0)
    }

    @Test func aLateTokenIsNotHiddenByAnotherOneOrByARestart() throws {
        var driver = CoreDriver()
        driver.register("first")
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("a")), seconds: 1)
        driver.core.maySend = false
        for token in ["slow", "fast"] { driver.register(token) }
        driver.core.maySend = true
        let offer = try #require(driver.wait(milliseconds: 1_000).offers.first)
        driver.report(offer.item, CoreDriver.token("fast"), .accepted)
        driver.wait(milliseconds: 3_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 3_000)
        driver.restart()
        driver.wait(milliseconds: 2_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 2_000)
    }

    /// A token that registers between two events needs only the newest, so no follower is owed the important one.
    @Test func importantEventThatNobodyFollowedIsSettledByTheNext() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", important: true))
        driver.register("t1")
        let receipts = driver.publishDurably(CoreDriver.event("b")).receipts
        #expect(receipts.map(\.outcome.name) == ["superseded"])
        #expect(receipts.map(\.eventID) == [Array("a".utf8)])
    }
}
