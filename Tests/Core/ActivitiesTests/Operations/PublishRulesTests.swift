import CarillonActivityTypes
import CarillonCoreFixtures
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOperations
@testable import CarillonOwner

/// The decisions about an event or a timer, before anything is applied.
@Suite struct PublishRulesTests {
    @Test func decidingAboutAnEventChangesNothing() throws {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("z", .end))
        let key = CoreDriver.activity()
        let keyState = try #require(driver.core.events.keys.states[key])
        let sequence = keyState.lastSequence
        var reused = CoreDriver.event("a")
        reused.payload = Array("{other}".utf8)
        let rows: [(event: PublishInput, expected: String)] = [
            (CoreDriver.event("b", instance: 2), "accept in 2"),
            (CoreDriver.event("a"), "repeat in 1"),
            (reused, "reused ID"),
            (CoreDriver.event("b"), "refuse"),
            (CoreDriver.event("y", .end), "refuse after the commit"),
            (CoreDriver.event("y", .end, instance: 0), "refuse"),
        ]
        for row in rows {
            var event = row.event
            let found: String =
                switch driver.core.publisher.planner.decide(&event, for: key, keyState: keyState) {
                case .accept(let instance): "accept in \(instance)"
                case .acknowledgeAgain(let ack, _): "repeat in \(ack.instance)"
                case .refuseReusedID: "reused ID"
                case .refuse(_, let mayBeDone): mayBeDone ? "refuse after the commit" : "refuse"
                }
            #expect(found == row.expected)
        }
        #expect(keyState.lastSequence == sequence)
        let effects = driver.endTurn()
        #expect(effects.isEmpty)
    }

    @Test func onlyAStartThatAsksForNoInstanceMayBeALateOne() {
        func decide(
            _ kind: EventKind, isOther: Bool = true, asks: Bool = false, recentEnd: Bool = true,
            provisional: Bool = false
        ) -> InstanceChangeRules.Decision {
            InstanceChangeRules(kind: kind, isOfOtherInstance: isOther, asksForInstance: asks)
                .decide(followsRecentEnd: recentEnd, followsProvisionalEnd: provisional)
        }
        #expect(decide(.start) == .reopens)
        #expect(decide(.start, isOther: false) == .stays)
        #expect(decide(.start, asks: true) == .begins)
        #expect(decide(.start, recentEnd: false) == .begins)
        #expect(decide(.update) == .begins)
        #expect(decide(.update, provisional: true) == .resumes)
    }

    @Test func aPartitionWaitsOnlyForAnEventThatItStillNeeds() {
        func decide(
            _ instance: UInt32, isState: Bool = true, hasFinalEnd: Bool = false, isReplaced: Bool = false,
            isStillEnding: Bool = false, displaces: Bool = false
        ) -> PartitionEventRules.Decision {
            PartitionEventRules(
                instance: instance, newestInstance: 2, isState: isState, hasFinalEnd: hasFinalEnd,
                isReplaced: isReplaced
            ).decide(isStillEnding: isStillEnding, displacesEvent: displaces)
        }
        #expect(decide(1) == .skip)
        #expect(decide(2, isStillEnding: true) == .store)
        #expect(decide(2, hasFinalEnd: true) == .skip)
        #expect(decide(2, isState: false, hasFinalEnd: true, displaces: true) == .store)
        #expect(decide(2, displaces: true) == .wait)
        #expect(decide(2, isReplaced: true, displaces: true) == .skip)
        #expect(decide(3, hasFinalEnd: true) == .store)
        #expect(decide(3, isStillEnding: true) == .wait)
        #expect(decide(3, isReplaced: true, displaces: true) == .wait)
    }

    @Test func aTimerPublishesItsEntryBeforeAnyEnd() {
        func decide(
            isPaused: Bool = false, hasEntry: Bool = false, grace: Int64 = 0, hasEnded: Bool = false,
            isPermanent: Bool = false, mayRelease: Bool = true, takesEntry: Bool = true, alertLead: Int64 = 0,
            awaitsStart: Bool = false
        ) -> KeyTimerRules.Decision {
            KeyTimerRules(
                isAppPaused: isPaused, hasPendingEntry: hasEntry, graceMilliseconds: grace, hasEnded: hasEnded,
                isPermanentChannel: isPermanent, mayRelease: mayRelease
            ).decide(takesEntry: takesEntry, alertLead: alertLead, awaitsStart: awaitsStart)
        }
        #expect(decide() == .endIdleInstance)
        #expect(decide(isPaused: true, hasEntry: true) == .awaitResume)
        #expect(decide(hasEntry: true, grace: 70) == .publishEntry)
        #expect(decide(hasEntry: true, takesEntry: false) == .postpone(milliseconds: 1_000))
        #expect(decide(hasEntry: true, alertLead: 30) == .postpone(milliseconds: 30))
        #expect(decide(grace: 70, hasEnded: true) == .postpone(milliseconds: 70))
        #expect(decide(hasEnded: true, awaitsStart: true) == .endWaitingCards)
        #expect(decide(hasEnded: true, mayRelease: false) == .postpone(milliseconds: 1_000))
        #expect(decide(isPermanent: true, mayRelease: false) == .cancelIdleEnd)
        #expect(decide(awaitsStart: true) == .postpone(milliseconds: 3_600_000))
        #expect(decide(mayRelease: false) == .postpone(milliseconds: 1_000))
    }
}
