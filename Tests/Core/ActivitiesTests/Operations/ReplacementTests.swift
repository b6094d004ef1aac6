import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// Runs that end before their time: by an end that overtakes a scheduled one, or by a start with `replace`.
@Suite struct ReplacementTests {
    /// A card on the channel, one with a token, and one on Android.
    private static let cards: [String] = ["Q0g=", "android", "old1"]

    private var stadium: Stadium

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        (settings.androidApps, settings.firebaseProjects) = ([0], [0: "first"])
        stadium = Stadium(driver: CoreDriver(settings: settings))
        var droid: DeviceUpdate = Stadium.fan("droid")
        droid.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:0"))]
        stadium.add([Stadium.fan("new"), Stadium.fan("old", os: "17.5"), Stadium.fan("slow", os: "17.5"), droid])
        stadium.deliver(Stadium.start("first"))
        stadium.report("old", 1)
        var update: PublishInput = Stadium.event("driving")
        update.revision = 5_000
        stadium.deliver(update)
        stadium.arrived = []
    }

    private var ends: [Stadium.Push] { stadium.arrived.filter { $0.item.event == .end } }

    private var ended: [String] { Set(ends.map { $0.destination.provider == .fcm ? "android" : $0.address }).sorted() }

    private static func replacement(_ id: String) -> PublishInput {
        var start: PublishInput = Stadium.start(id)
        (start.replaces, start.revision) = (true, 1)
        return start
    }

    private func scheduled(_ id: String, _ kind: EventKind, inHours hours: Int64 = 2) -> PublishInput {
        var event: PublishInput = Stadium.event(id, kind)
        event.notBeforeMilliseconds = stadium.driver.now.wall + hours * Stadium.hour
        return event
    }

    @discardableResult private mutating func publish(_ event: PublishInput) -> Acknowledgment? {
        stadium.send(.publish(event)).acknowledgments.first
    }

    private mutating func listed() -> ActivityList.Entry? {
        let replies: [Reply] = stadium.send(.listActivities(origin: 1, app: 0, ActivityListing(), scope: [[]])).replies
        return if case .activities(let part)? = replies.last { part.items.first?.entry } else { nil }
    }

    @Test mutating func aRenewalsLateTokenLeavesTheOldCardItsEnd() {
        publish(Self.replacement("second"))
        stadium.report("old", 2)
        stadium.report("old", 3)
        stadium.run(after: 5_000)
        #expect(ended.filter { $0.hasPrefix("old") } == ["old1", "old2", "old3"])
    }

    @Test mutating func theEndRingsOnOnlyOneCardOfALateRenewal() {
        var end: PublishInput = Stadium.event("final", .end)
        let payload = Array(#"{"aps":{"event":"end","content-state":{},"alert":{"title":"Over","body":"b"}}}"#.utf8)
        end.layout = PayloadInspector().inspect(payload.span, as: .device, nowMilliseconds: 0).layout ?? end.layout
        end.payload = payload
        publish(end)
        publish(Self.replacement("second"))
        stadium.report("old", 2)
        stadium.run(after: 5_000)
        let own: [Stadium.Push] = ends.filter { $0.address.hasPrefix("old") }
        #expect(Set(own.map(\.address)) == ["old1", "old2"])
        #expect(own.count { $0.has("alert") && !$0.item.quiet } == 1)
    }

    // MARK: Scheduled ends

    @Test(arguments: ["nothing", "crash before", "crash after"])
    mutating func anImmediateEndOvertakesAScheduledOne(fault: String) {
        let paid: PublishInput = scheduled("paid", .end)
        stadium.deliver(paid)
        if fault == "crash before" { stadium.crash() }
        let before: ActivityList.Entry? = listed()
        #expect(before?.status == "live" && before?.endsAtMilliseconds == paid.notBeforeMilliseconds?.milliseconds)
        #expect(publish(Stadium.event("left", .end))?.instance == 1)
        if fault == "crash after" { stadium.crash() }
        stadium.run()
        #expect(ended == Self.cards && stadium.effects.outcomes.contains("paid superseded"))
        let after: ActivityList.Entry? = listed()
        #expect(after?.status == "ended" && after?.endsAtMilliseconds == nil)
        #expect(publish(paid)?.isRepeated == true)
        #expect(stadium.publish(Stadium.event("again", .end)) == ["ended"])
        stadium.run(after: 2 * Stadium.hour)
        #expect(ends.allSatisfy { $0.has("state-left") })
    }

    @Test mutating func otherRefusalsAfterAScheduledEndPointToTimelines() {
        stadium.deliver(scheduled("paid", .end))
        let requests: [OwnerInput] = [
            .publish(Stadium.event("more")), .publish(scheduled("later", .end, inHours: 3)),
            .schedule(ScheduleInput(origin: 1, .cancel, key: CoreDriver.activity())),
        ]
        for request in requests {
            guard case .refused(let fault, _)? = stadium.send(request).replies.last else {
                Issue.record("\(request) was accepted")
                continue
            }
            #expect(fault.detail.contains("`timeline`"))
        }
        stadium.run(after: 2 * Stadium.hour)
        #expect(ended == Self.cards && ends.allSatisfy { $0.has("state-paid") })
    }

    @Test(arguments: [false, true]) mutating func anUpdateThatDropsAScheduledOneIsFlagged(crashes: Bool) {
        #expect(publish(scheduled("reminder", .update))?.dropsScheduledEvent == false)
        if crashes { stadium.crash() }
        #expect(publish(Stadium.event("plain"))?.dropsScheduledEvent == true)
        #expect(publish(Stadium.event("next"))?.dropsScheduledEvent == false)
    }

    // MARK: Replacing a run

    @Test(arguments: [false, true], [false, true])
    mutating func theOldCardsGoAndLaterEventsReachTheNewRun(hasScheduledEnd: Bool, crashes: Bool) {
        if hasScheduledEnd { stadium.deliver(scheduled("paid", .end)) }
        let ack: Acknowledgment? = publish(Self.replacement("second"))
        #expect(ack?.instance == 2 && ack?.reopensActivity == false)
        if crashes {
            // No push has left yet.
            stadium.inLanes = []
            stadium.crash()
        }
        stadium.run()
        #expect(ended == Self.cards && ends.allSatisfy { $0.has("dismissal-date") && $0.has("state-driving") })
        #expect(crashes || stadium.starts.count { $0.has("state-second") } == 4)
        var update: PublishInput = Stadium.event("arrived")
        update.revision = 2
        #expect(publish(update)?.instance == 2)
        stadium.run()
        #expect(stadium.receivers(of: "state-arrived").contains("old1") == false)
    }

    @Test mutating func aRetryNeverReplacesAnything() {
        stadium.deliver(Self.replacement("second"))
        for number in 0..<20 { stadium.deliver(Stadium.event("u\(number)")) }
        stadium.crash()
        stadium.run(after: 120_000)
        stadium.arrived = []
        #expect(publish(Self.replacement("second")).map { $0.isRepeated && $0.instance == 2 } == true)
        stadium.run()
        #expect(stadium.arrived.isEmpty)
        for id in ["third", "fourth"] { stadium.deliver(Self.replacement(id)) }
        stadium.run(after: 120_000)
        #expect(publish(Self.replacement("third")).map { $0.isRepeated && $0.instance == 3 } == true)
        #expect(listed().map { $0.instance == 4 && $0.status == "live" } == true)
    }

    @Test mutating func aRefusedStartEndsNothing() {
        var start: PublishInput = Self.replacement("second")
        start.expiresAtMilliseconds = stadium.driver.now.wall - 1
        #expect(stadium.publish(start) == ["bad-field"])
        stadium.run()
        #expect(ends.isEmpty)
    }

    @Test mutating func aRunThatHasEndedKeepsItsLastState() {
        stadium.deliver(Stadium.event("done", .end))
        #expect(publish(Self.replacement("second")).map { $0.instance == 2 && !$0.reopensActivity } == true)
        stadium.run()
        #expect(ends.allSatisfy { $0.has("state-done") && !$0.has("dismissal-date") })
    }

    @Test mutating func startsInFlightGetTheirEndAndDoNotDelayTheNextRun() {
        // The stadium gives every channel the same ID, so this needs an activity without an earlier one.
        stadium = Stadium()
        stadium.add([Stadium.fan("new")])
        stadium.publish(Self.replacement("first"))
        stadium.wait(5_000)
        #expect(stadium.publish(Self.replacement("second")).isEmpty)
        stadium.inLanes.reverse()
        stadium.run()
        stadium.arrived = []
        stadium.run(after: 9_000)
        #expect(stadium.arrived.contains { $0.destination.kind == .channel && $0.item.event == .end })
        #expect(publish(Self.replacement("second"))?.instance == 2)
    }

    @Test(arguments: [false, true]) mutating func aTokenThatComesLateGetsTheEnd(crashes: Bool) {
        stadium.deliver(Self.replacement("second"))
        for number in 0..<20 { stadium.deliver(Stadium.event("u\(number)")) }
        if crashes { stadium.crash() }
        stadium.run(after: 120_000)
        stadium.arrived = []
        stadium.report("slow", 1)
        #expect(stadium.effects.refusals == ["ended"])
        stadium.deliver(Stadium.event("later"))
        #expect(ended == ["slow1"] && stadium.arrived.count { $0.address == "slow1" } == 1)
    }

    private mutating func replaceAndMoveOn() {
        stadium.deliver(Self.replacement("second"))
        for number in 0..<20 { stadium.deliver(Stadium.event("u\(number)")) }
        stadium.run(after: 120_000)
        stadium.arrived = []
    }

    @Test mutating func aLateTokenIsNotStoredWhileMemoryIsFull() {
        replaceAndMoveOn()
        stadium.driver.core.memoryRoom = MemoryRoom(bytes: 0)
        stadium.report("slow", 1)
        stadium.run()
        #expect(stadium.effects.refusals == ["ended"] && ended.isEmpty)
        stadium.driver.core.memoryRoom = .unlimited
        stadium.report("slow", 1)
        stadium.run()
        #expect(ended == ["slow1"])
    }

    @Test mutating func aLateTokenWithoutAGenerationGetsNoEnd() {
        replaceAndMoveOn()
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), instance: 1, destination: CoreDriver.token("unlabeled"))
        #expect(stadium.send(.register(input)).refusals == ["ended"])
        stadium.run()
        #expect(ended.isEmpty)
    }
}
