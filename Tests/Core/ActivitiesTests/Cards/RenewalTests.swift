import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

/// Renewal past eight hours, starts that never arrived, and the device's two switches.
@Suite struct RenewalTests {
    private let age: Int64 = Stadium.renewalAge

    /// Ann has a card with a token, and Bob one on the channel. His app lists its cards.
    private func flight() -> Stadium {
        var stadium = Stadium(renewAfter: age, fans: [Stadium.fan("ann", os: "17.2"), Stadium.fan("bob")])
        stadium.listCards(of: "bob", [])
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        return stadium
    }

    @Test func aCardIsRenewedAfterTheClockWasSetBack() {
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann")])
        stadium.deliver(Stadium.start())
        stadium.driver.now.wall -= 25 * Stadium.hour
        stadium.deliver(Stadium.event("1"))
        stadium.run(after: 8 * Stadium.hour + 60_000)
        #expect(stadium.cards == ["ann1", "ann2"])
    }

    @Test func aReplacedCardEndsAlthoughItsEnvironmentHasFailed() {
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann", os: "17.5")])
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        stadium.run(after: Stadium.renewalAge)
        stadium.publish(Stadium.event("1"))
        stadium.respond(.environmentUnavailable)
        stadium.report("ann", 2)
        stadium.run()
        #expect(stadium.receivers(of: "dismissal-date") == ["ann1"])
    }

    @Test func theOldCardIsUpdatedUntilTheNewTokenComesAndThenEnded() {
        var stadium = flight()
        #expect(
            stadium.starts.count { $0.has(#""order","instance":1,"generation":1,"channel":true,"sent_at_ms":"#) } == 1)
        stadium.deliver(Stadium.event("1"))
        stadium.run(after: age - 60_000)
        #expect(stadium.cards == ["ann1", "bob1"])
        stadium.run(after: 60_000)
        #expect(stadium.cards == ["ann1", "ann2", "bob1", "bob2"])
        #expect(stadium.starts.suffix(2).allSatisfy { $0.isSilentStart && $0.has("state-1") })
        #expect(Set(stadium.starts.map(\.item.collapseID)).count == 2)
        stadium.deliver(Stadium.event("2"))
        #expect(stadium.receivers(of: "state-2") == ["ann1"] && stadium.receivers(of: "dismissal-date").isEmpty)
        stadium.report("ann", 2)
        stadium.inLanes = []
        stadium.crash()
        stadium.deliver(Stadium.event("3"))
        #expect(stadium.receivers(of: "dismissal-date") == ["ann1"])
        stadium.report("ann", 1)
        stadium.run()
        stadium.report("ann", 1, end: .dismissed)
        stadium.report("ann", 1, end: .dismissed, hasToken: false)
        stadium.listCards(of: "bob", [2])
        stadium.report("bob", 1, end: .dismissed, hasToken: false)
        stadium.deliver(Stadium.event("4"))
        #expect(stadium.receivers(of: "state-4") == ["ann2"])
        stadium.run(after: age)
        #expect(stadium.cards == ["ann1", "ann2", "ann3", "bob1", "bob2", "bob3"])
    }

    @Test(arguments: ["dismissal", "end", "off", "unfollow"]) func nothingIsRenewedAfter(_ cause: String) {
        var stadium = flight()
        for user in ["ann", "bob"] {
            var update = DeviceUpdate(name: Stadium.fan(user).name)
            if cause == "off" { update.traits.activitiesEnabled = false }
            if cause == "unfollow" { update.topics = [] }
            stadium.add([update])
            if cause == "dismissal" { stadium.report(user, 1, end: .dismissed, hasToken: user == "ann") }
        }
        if cause == "end" { stadium.deliver(Stadium.event("e", .end)) }
        stadium.run(after: age)
        #expect(stadium.cards == ["ann1", "bob1"])
    }

    @Test(arguments: [false, true]) func aLateDismissalCountsIfThePhoneListsNoNewerCard(dismissed: Bool) {
        var stadium = flight()
        stadium.listCards(of: "bob", [1])
        stadium.run(after: age)
        stadium.report("bob", 1, end: dismissed ? .dismissed : .ended, hasToken: false)
        stadium.run(after: age)
        #expect(stadium.cards.contains("bob3") != dismissed)
    }

    @Test func anUnconfirmedRenewalIsSentOnceAndAnAbandonedActivityIsForgotten() {
        var stadium = flight()
        stadium.run(after: age)
        stadium.report("ann", 1, end: .ended)
        for _ in 0..<100 {
            stadium.wait(Stadium.hour)
            stadium.respond()
        }
        #expect(stadium.starts.filter { $0.address == "ann" }.map(\.generation) == [1, 2])
        #expect(stadium.starts.count { $0.address == "bob" } == 10)
        #expect(stadium.driver.core.cards.records.plans.isEmpty)
    }

    @Test func eachUserKeepsTheAttributesOfTheirStart() {
        var stadium = Stadium(renewAfter: age, fans: [Stadium.fan("ann"), Stadium.fan("bob")])
        for user in ["ann", "bob"] {
            var start = Stadium.start(user, user: user)
            let rest: String = #""attributes":{"seat":"\#(user)"},"alert":{"title":"Go","sound":"a"},"sound":"b""#
            start.payload = Array(#"{"aps":{"event":"start","content-state":{},\#(rest)}}"#.utf8)
            stadium.deliver(start)
            stadium.report(user, 1)
        }
        stadium.run(after: Stadium.hour)
        stadium.crash()
        stadium.run(after: age - Stadium.hour)
        #expect(stadium.cards == ["ann1", "ann2", "bob1", "bob2"])
        #expect(stadium.starts.suffix(2).allSatisfy { $0.isSilentStart && $0.has(#""seat":"\#($0.address)""#) })
    }

    @Test(arguments: [false, true]) func aMissedStartIsRepeatedQuietlyAfterAFreshReport(byTopic: Bool) {
        var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("ann"), Stadium.fan("bob")])
        for start in byTopic ? [Stadium.start()] : ["ann", "bob"].map({ Stadium.start($0, user: $0) }) {
            stadium.deliver(start)
        }
        stadium.listCards(of: "bob", [])
        stadium.run(after: 7 * Stadium.hour)
        stadium.crash()
        stadium.deliver(Stadium.event("1"))
        #expect(stadium.cards == ["ann1", "bob1"])
        for _ in 0..<4 {
            stadium.listCards(of: "ann", [1])
            stadium.listCards(of: "bob", [])
            stadium.run()
        }
        stadium.crash()
        stadium.run()
        #expect(stadium.cards == ["ann1", "bob1", "bob2"])
        #expect(stadium.starts.suffix(1).allSatisfy { $0.isSilentStart && $0.has("state-1") })
    }

    @Test func aRenewalIsRepeatedOnlyIfItIsKnownToBeLost() {
        var stadium = flight()
        stadium.wait(age)
        stadium.respond(.expired)
        stadium.run(after: age / 32)
        stadium.run(after: Stadium.hour)
        #expect(stadium.starts.filter { $0.address == "ann" }.map(\.generation) == [1, 3])
        stadium.listCards(of: "ann", [1])
        stadium.run(after: 6_000)
        #expect(stadium.starts.filter { $0.address == "ann" }.map(\.generation) == [1, 3, 4])
    }

    @Test func aCardThatNothingCanRemoveIsRenewedOnceIOSHasEndedIt() {
        var stadium = Stadium(renewAfter: age, fans: [Stadium.fan("bob")])
        stadium.deliver(Stadium.start())
        stadium.run(after: age)
        stadium.run(after: 8 * Stadium.hour - age)
        #expect(stadium.cards == ["bob1"])
        stadium.run(after: 60_000)
        #expect(stadium.cards == ["bob1", "bob2"])
    }

    @Test func withoutTheSettingEventsAreRenewedOnDevicesThatListTheirCards() {
        var stadium = Stadium(renewAfter: 0, fans: ["ann", "bob"].map { Stadium.fan($0, os: "17.2") })
        stadium.listCards(of: "ann", [])
        stadium.deliver(Stadium.start())
        for user in ["ann", "bob"] { stadium.report(user, 1) }
        stadium.run(after: age)
        stadium.run(after: Stadium.hour)
        #expect(stadium.cards == ["ann1", "ann2", "bob1"])
    }

    @Test(arguments: [false, true]) func aStaleActivityIsRenewedAtItsNextEvent(losesToken: Bool) {
        var stadium = Stadium(renewAfter: age, staleAfter: 3_600, fans: [Stadium.fan("ann", os: "17.2")])
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        stadium.run(after: age)
        stadium.crash()
        stadium.run(after: 10_000)
        stadium.run(after: Stadium.hour)
        if losesToken { stadium.report("ann", 1, end: .ended) }
        stadium.run()
        #expect(stadium.cards == ["ann1"])
        stadium.deliver(Stadium.event("1"))
        #expect(stadium.cards == ["ann1", "ann2"] && stadium.starts.last?.has("state-1") == true)
    }

    @Test func aLargeAudienceIsRenewedInPiecesAcrossAHandoff() {
        var stadium = Stadium(renewAfter: age, fans: (0..<3_000).map { Stadium.fan("f\($0)") })
        stadium.deliver(Stadium.start())
        stadium.arrived = []
        stadium.wait(8 * Stadium.hour + 60_000)
        #expect((1...2_304).contains(stadium.inLanes.count))
        stadium.handOff()
        stadium.run()
        #expect(stadium.starts.count == 3_000 && Set(stadium.started).count == 3_000)
    }

    @Test func aDeviceWithLiveActivitiesOffIsStartedWhenItTurnsThemOn() {
        var (stadium, ann) = (Stadium(), Stadium.fan("ann"))
        ann.traits.activitiesEnabled = false
        stadium.add([ann])
        stadium.deliver(Stadium.start())
        stadium.run(after: Stadium.hour)
        #expect(stadium.started.isEmpty)
        ann.traits.activitiesEnabled = true
        stadium.add([ann])
        stadium.run()
        #expect(stadium.started == ["ann"])
    }

    @Test func frequentUpdatesOffLeavesAQuarterOfTheAllowance() {
        var (admission, bob) = (AdmissionSettings(), Stadium.fan("bob"))
        (admission.priority10PerHour, bob.traits.frequentUpdates) = (4, false)
        var stadium = Stadium(driver: CoreDriver(admission: admission))
        stadium.add([Stadium.fan("ann"), bob])
        for user in ["ann", "bob"] { stadium.reportToken(of: user) }
        for number in 1...5 {
            var event = Stadium.event("\(number)")
            (event.priority, event.important) = (10, number == 3)
            stadium.deliver(event)
        }
        #expect(stadium.arrived.filter { $0.address == "tann" }.map(\.item.priority) == [10, 10, 10, 10, 5])
        #expect(stadium.arrived.filter { $0.address == "tbob" }.map(\.item.priority) == [10, 5, 10, 5, 5])
    }
}
