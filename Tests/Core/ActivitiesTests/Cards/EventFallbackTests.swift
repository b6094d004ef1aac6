import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// Ordinary notifications for updates and ends.
@Suite struct EventFallbackTests {
    private func fan(_ user: String, os: String = "17.4", token: Bool = false) -> DeviceUpdate {
        var fan: DeviceUpdate = Stadium.fan(user, os: os, token: token)
        fan.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: Array(user.utf8))))
        return fan
    }

    private func alert(_ id: String, _ kind: EventKind = .update) -> PublishInput {
        var input: PublishInput = Stadium.event(id, kind)
        input.payload.insert(contentsOf: #""alert":{"title":"t"},"#.utf8, at: 8)
        (input.layout.alertOffset, input.layout.alertLength, input.wantsFallback) = (8, 22, true)
        return input
    }

    private func started(_ fans: [DeviceUpdate], by start: PublishInput = Stadium.start("s", user: "a")) -> Stadium {
        var stadium = Stadium()
        stadium.add(fans)
        stadium.publish(start)
        stadium.run()
        return stadium
    }

    private func notified(_ stadium: Stadium) -> [String] {
        stadium.arrived.filter { $0.destination.kind == .ordinaryToken }.map(\.address).sorted()
    }

    private func receipts(_ id: String, _ stadium: Stadium) -> [String] {
        stadium.effects.receipts.filter { $0.eventID == Array(id.utf8) }.map {
            "\($0.outcome.name) \($0.tally.fallbacks)"
        }
    }

    @Test(arguments: [EventKind.update, .end]) func onlyDevicesWithNoCardInReachAreNotified(kind: EventKind) {
        let fans: [DeviceUpdate] =
            ["tokenless", "local", "listed", "dismissed", "left"].map { fan($0) }
            + ["pending", "ended", "joined", "off"].map { fan($0, token: true) } + [
                fan("channel", os: "18.2", token: true)
            ]
        var stadium = started(fans, by: Stadium.start())
        stadium.add([fan("refused", token: true)])
        stadium.respond(.failed(status: 400, reason: "BadRequest"))
        stadium.add([fan("unknown", token: true)])
        stadium.respond(.unknown)
        for user in ["local", "joined", "off"] { stadium.reportToken(of: user) }
        stadium.reportToken(of: "dismissed", end: .dismissed)
        for user in ["ended", "off"] { stadium.reportToken(of: user, end: .ended) }
        var off: DeviceUpdate = fan("off")
        off.traits.activitiesEnabled = false
        var listed: DeviceUpdate = fan("listed")
        listed.cards = [ReportedCard(activity: Array("order".utf8))]
        stadium.add([off, listed, Stadium.fan("left", topics: [], token: false)])
        stadium.publish(alert("goal", kind))
        stadium.run()
        #expect(notified(stadium) == ["off", "pending", "refused", "tokenless", "unknown"])
        #expect(receipts("goal", stadium) == ["apns_accepted 5"])
    }

    @Test(arguments: [false, true]) func aCrashRepeatsNothingAndKeepsWhatWasNotBegun(isScheduled: Bool) {
        var stadium = started([fan("a")])
        var goal: PublishInput = alert("goal")
        if isScheduled { goal.notBeforeMilliseconds = stadium.driver.now.wall + 2_000 }
        stadium.publish(goal)
        stadium.wait(100)
        #expect(stadium.inLanes.count == (isScheduled ? 0 : 1))
        for _ in 0..<2 {
            stadium.crash()
            stadium.publish(goal)
            stadium.run()
        }
        #expect(notified(stadium) == ["a"])
    }

    @Test func overlappingEventsGetTheirOwnResults() {
        var stadium = started([fan("a")])
        for event in [alert("goal"), alert("final", .end)] {
            stadium.publish(event)
            stadium.wait(1_500)
        }
        stadium.respond(.failed(status: 400, reason: "BadRequest"), count: 1)
        stadium.run()
        #expect(receipts("goal", stadium) + receipts("final", stadium) == ["failed 0", "apns_accepted 1"])
    }

    @Test func aTokenThatFollowsTheNotificationGetsNoAlert() {
        var stadium: Stadium = started([fan("a", token: true)])
        stadium.deliver(alert("goal"))
        stadium.reportToken(of: "a")
        stadium.run()
        let quiet: [Bool] = stadium.arrived.filter { $0.destination.kind == .token }.map(\.item.quiet)
        #expect(notified(stadium) == ["a"])
        #expect(quiet == [true])
    }

    @Test func aCardThatGoesWhileNotificationsWaitHasHadTheAlert() {
        var stadium = started([fan("a", token: true), fan("b")], by: Stadium.start())
        stadium.reportToken(of: "a")
        stadium.driver.core.devicesKnownUntil = 0
        stadium.deliver(alert("goal"))
        stadium.publish(Stadium.event("later"))
        stadium.wait(1_500)
        stadium.respond(.gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil))
        #expect(notified(stadium).isEmpty)
        stadium.driver.core.devicesKnownUntil = .distantFuture
        stadium.run()
        #expect(notified(stadium) == ["b"])
    }

    @Test func aNewOwnerNotifiesOnlyOnceItKnowsWhatTheFormerOneKnew() {
        var stadium = started([fan("a")])
        let before = stadium.driver.now.wall - 1_000
        stadium.driver.restart()
        stadium.driver.core.devicesKnownUntil = before
        stadium.deliver(alert("goal"))
        stadium.wait(1_500)
        stadium.respond()
        #expect(notified(stadium).isEmpty)
        stadium.driver.core.devicesKnownUntil = .distantFuture
        stadium.run()
        #expect(notified(stadium) == ["a"])
    }

    @Test func anEventThatNotifiesNobodyWaitsForASubscriber() {
        var stadium = started([Stadium.fan("a", os: "17.4")])
        stadium.publish(alert("goal"))
        stadium.run()
        #expect(receipts("goal", stadium).isEmpty)
        stadium.reportToken(of: "a")
        stadium.run()
        #expect(receipts("goal", stadium) == ["apns_accepted 0"])
    }

    @Test func theNextInstanceWaitsForTheEnd() {
        var stadium = started([fan("a")])
        stadium.publish(Stadium.event("u"))
        stadium.driver.core.handle(.publish(alert("final", .end)), now: stadium.driver.now)
        #expect(stadium.publish(Stadium.start("next", user: "a")) == ["overloaded"])
        stadium.run()
        #expect(notified(stadium) == ["a"])
        #expect(stadium.publish(Stadium.start("next", user: "a")).isEmpty)
    }

    @Test func aLargeAudienceTakesSeveralTurns() {
        var stadium = started((0..<2_500).map { fan("u\($0)") }, by: Stadium.start())
        stadium.publish(alert("goal"))
        #expect(stadium.inLanes.count < 2_500)
        stadium.run()
        #expect(Set(notified(stadium)).count == 2_500)
        #expect(receipts("goal", stadium) == ["apns_accepted 2500"])
    }
}
