import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

extension Stadium {
    fileprivate static let mismatch = LaneReport.Outcome.gone(
        status: 403, reason: "SENDER_ID_MISMATCH", sinceMilliseconds: nil)

    fileprivate init(androids count: Int, priority10PerHour: Int? = nil) {
        var (settings, admission) = (OwnerSettings(apps: ["shop"]), AdmissionSettings())
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        (settings.androidApps, settings.firebaseProjects) = ([0], [0: "first"])
        admission.priority10PerHour = priority10PerHour
        self.init(driver: CoreDriver(settings: settings, admission: admission))
        add(
            (0..<count).map { number in
                var fan = Self.fan("droid\(number)")
                fan.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:\(number)"))]
                return fan
            })
    }

    fileprivate mutating func registerIPhone(of user: String) { add([Self.fan(user, os: "17.2")]) }

    fileprivate var messages: [Push] { arrived.filter { $0.destination.provider == .fcm } }

    fileprivate func phones(with text: String) -> Int {
        Set(messages.filter { $0.has(text) }.map(\.destination.deviceToken)).count
    }

    /// Lets FCM refuse everything as being for another project, and returns how many requests that were.
    @discardableResult fileprivate mutating func refuse(seconds: Int = 3) -> Int {
        (0..<seconds * 2).reduce(0) { count, _ in
            inLanes.removeAll { $0.destination.provider == .apns }
            let refused = inLanes.count
            respond(Self.mismatch)
            wait(500)
            return count + refused
        }
    }

    fileprivate mutating func correctProject(restarts: Bool) {
        driver.settings.firebaseProjects = [0: "second"]
        if restarts { crash() } else { driver.core.loader.useApps(of: driver.settings, now: driver.now) }
        for _ in 0..<4 { run() }
    }
}

/// The owner's rules for Android cards.
@Suite struct AndroidTests {
    @Test(arguments: [false, true]) func applesAllowanceDemotesOnlyIOS(hasIPhone: Bool) {
        var stadium = Stadium(androids: 1, priority10PerHour: 1)
        stadium.publish(Stadium.start("s", user: "droid0"))
        stadium.run()
        if hasIPhone { stadium.reportToken(of: "ann") }
        for id in ["1", "2", "3"] {
            var update = Stadium.event(id)
            update.priority = id == "3" ? 5 : 10
            stadium.deliver(update)
        }
        func priorities(_ provider: PushProvider) -> [UInt8] {
            stadium.arrived.filter { $0.destination.provider == provider && $0.item.event == .update }
                .map(\.item.priority)
        }
        #expect(priorities(.fcm) == [10, 10, 5] && priorities(.apns) == (hasIPhone ? [10, 5, 5] : []))
        #expect(stadium.effects.receipts.count(where: \.isDemoted) == (hasIPhone ? 1 : 0))
    }

    @Test(arguments: [nil, "18.2"]) func aDeviceThatBecomesAnIPhoneLosesAndroidsVersion(version: String?) {
        var (stadium, android, iphone) = (Stadium(androids: 1), Stadium.fan("droid0", os: "15"), Stadium.fan("droid0"))
        (android.tokens, iphone.traits.osVersion) = ([], version.map { Array($0.utf8) })
        stadium.add([android, iphone])
        stadium.deliver(Stadium.start())
        #expect(stadium.starts.map { $0.has(version == nil ? "input-push-token" : "input-push-channel") } == [true])
    }

    @Test(arguments: [false, true]) func aQuietCardGetsItsEndWhileItCanBeOnTheScreen(restarts: Bool) {
        var stadium = Stadium(androids: 1)
        stadium.deliver(Stadium.start())
        for _ in 0..<47 { stadium.wait(Stadium.hour) }
        if restarts { stadium.crash() }
        stadium.wait(Stadium.hour)
        stadium.deliver(Stadium.event("over", .end))
        #expect(stadium.phones(with: "state-over") == 1)
        for _ in 0..<13 { stadium.wait(Stadium.hour) }
        #expect(stadium.driver.core.status.keyCount == 0)
    }

    @Test(arguments: [false, true]) func aCheckDatesTheActivityUnlessItsFirstStartWasCancelled(cancels: Bool) {
        var (stadium, first) = (Stadium(androids: 1), Stadium.start("first", user: "other"))
        let began = stadium.driver.now.wall
        first.notBeforeMilliseconds = began + 3_600_000
        stadium.deliver(first)
        stadium.deliver(Stadium.start())
        stadium.run(after: 60_000)
        if cancels { stadium.send(.schedule(ScheduleInput(origin: 1, .cancel, key: CoreDriver.activity()))) }
        let check = CardInput(
            origin: 1, .check(generation: 1), key: CoreDriver.activity(), name: Stadium.fan("droid0").name)
        let replies = stadium.send(.cards(check)).replies
        #expect(replies == [.cards(.keep(nil, began: cancels ? nil : began))])
    }

    @Test(arguments: [false, true]) func aCardWhoseStartACrashHasLeftUnknownIsRemoved(isSignOut: Bool) {
        var stadium = Stadium(androids: 1)
        let name = Stadium.fan("droid0").name
        stadium.publish(Stadium.start())
        for _ in 0..<50 where stadium.inLanes.isEmpty { stadium.wait(100) }
        let end = CardInput(origin: 1, .end, key: CoreDriver.activity(), name: name)
        stadium.send(isSignOut ? .devices(DeviceInput(origin: 1, .signOut(name, ends: true))) : .cards(end))
        stadium.crash()
        stadium.run()
        #expect(stadium.messages.map(\.item.event) == [.start, .end])
    }

    @Test func aRefusedStartLeavesNoSubscriberForTheNextOwner() {
        var stadium = Stadium(androids: 1)
        stadium.publish(Stadium.start())
        for _ in 0..<50 where stadium.inLanes.isEmpty { stadium.wait(100) }
        stadium.respond(.failed(status: 400, reason: "INVALID_ARGUMENT"))
        stadium.run()
        stadium.crash()
        stadium.deliver(Stadium.event("goal"))
        #expect(stadium.messages.isEmpty)
    }

    @Test func anActivityWithoutAnEndIsForgottenAfterItsLastCard() {
        var stadium = Stadium(androids: 1)
        stadium.deliver(Stadium.start())
        stadium.wait(6 * Stadium.hour)
        var late = Stadium.fan("late")
        late.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:late"))]
        stadium.add([late])
        stadium.run()
        #expect(stadium.phones(with: "state-s") == 2)
        for _ in 0..<55 { stadium.wait(Stadium.hour) }
        #expect(stadium.driver.core.status.keyCount == 1)
        for _ in 0..<2 { stadium.wait(Stadium.hour) }
        #expect(stadium.driver.core.status.keyCount == 0)
    }

    @Test(arguments: [1, 2]) func aGoalOutlivesFailoversOnAndroidAndKeepsItsTimestamp(failovers: Int) throws {
        var stadium = Stadium(androids: 20)
        stadium.deliver(Stadium.start())
        stadium.reportToken(of: "ann")
        var goal = Stadium.event("goal")
        goal.layout = CoreDriver.alerting
        stadium.publish(goal)
        let timestamp = try #require(stadium.inLanes.first).item.timestampSeconds
        stadium.respond(count: 5)
        for _ in 0..<failovers {
            stadium.wait(15_000)
            stadium.publish(Stadium.event("u\(stadium.driver.now.boot)"))
            (stadium.inLanes, stadium.arrived) = ([], [])
            stadium.crash()
        }
        stadium.run()
        let goals = stadium.arrived.filter { $0.has("state-goal") }
        #expect(goals.count == 20 && stadium.phones(with: "state-goal") == 20)
        #expect(goals.allSatisfy { $0.item.important && !$0.item.quiet && $0.item.timestampSeconds == timestamp })
        #expect(stadium.phones(with: "state-u") == 20 && stadium.receivers(of: "state-u").contains("tann"))
        stadium.arrived = []
        stadium.crash()
        stadium.run()
        #expect(stadium.phones(with: "state-goal") == 0)
    }

    @Test func aBusyActivityStoresOneStateInFiveMinutesAndItsLast() {
        var stadium = Stadium(androids: 1)
        stadium.deliver(Stadium.start())
        for number in 0..<110 {
            stadium.publish(Stadium.event("\(number)."))
            stadium.respond()
            stadium.wait(10_000)
        }
        stadium.run(after: 55_000)
        let lasting = stadium.messages.filter {
            $0.item.event == .update && $0.item.envelope?.content.isFleeting != true
        }
        #expect(stadium.messages.count == 112 && lasting.count == 5 && lasting.last?.has("state-109.") == true)
    }

    @Test(arguments: [false, true], [false, true])
    func aCorrectedProjectBringsTheCardsOfRefusedStarts(restarts: Bool, isByTopic: Bool) {
        let count = isByTopic ? 300 : 1
        var stadium = Stadium(androids: count)
        stadium.publish(isByTopic ? Stadium.start() : Stadium.start("s", user: "droid0"))
        #expect(stadium.refuse() == count)
        stadium.publish(Stadium.event("u"))
        stadium.wait(20 * 60_000)
        #expect(stadium.refuse() == 0)
        stadium.correctProject(restarts: restarts)
        #expect(stadium.phones(with: "state-u") == count && stadium.starts.count == count)
        #expect(stadium.starts.filter { !$0.item.quiet && $0.has(#""title":"Go""#) }.isEmpty)
        stadium.deliver(Stadium.event("v"))
        #expect(stadium.phones(with: "state-v") == count)
    }

    @Test func aCorrectedProjectBringsTheCardsOfRefusalsThatWereNotStoredYet() {
        var stadium = Stadium(androids: 50)
        stadium.publish(Stadium.start())
        stadium.respond(Stadium.mismatch)
        stadium.correctProject(restarts: true)
        #expect(stadium.phones(with: "state-s") == 50)
    }

    @Test(arguments: [false, true]) func aCorrectedProjectResumesRunningCards(restarts: Bool) {
        var stadium = Stadium(androids: 20)
        stadium.deliver(Stadium.start())
        stadium.publish(Stadium.event("u"))
        stadium.refuse(seconds: 200)
        stadium.correctProject(restarts: restarts)
        #expect(stadium.phones(with: "state-u") == 20)
    }

    @Test func aCorrectedProjectLetsTheNextStartReachEveryRefusedToken() {
        var stadium = Stadium(androids: 300)
        stadium.publish(Stadium.start())
        stadium.refuse()
        stadium.deliver(Stadium.event("e", .end))
        stadium.correctProject(restarts: false)
        stadium.deliver(Stadium.start("next"))
        #expect(stadium.phones(with: "state-next") == 300)
    }

    @Test func aReloadWithAnotherWrongProjectRepeatsEachStartOnce() {
        var stadium = Stadium(androids: 10)
        stadium.publish(Stadium.start())
        stadium.refuse()
        stadium.driver.settings.firebaseProjects = [0: "second"]
        stadium.driver.core.loader.useApps(of: stadium.driver.settings, now: stadium.driver.now)
        #expect(stadium.refuse(seconds: 120) == 10)
    }

    enum Interruption: CaseIterable {
        case nothing, startInLane, crashBefore, crashAfter, refusedUpdate
    }

    @Test(arguments: [false, true], Interruption.allCases)
    func anIPhoneWhoseFCMTokenCameFirstGetsItsStartOnce(isByTopic: Bool, interruption: Interruption) {
        var stadium = Stadium(androids: 2)
        stadium.publish(isByTopic ? Stadium.start() : Stadium.start("s", user: "droid0"))
        if interruption == .startInLane { stadium.wait(500) } else { stadium.run() }
        if interruption == .crashBefore { stadium.crash() }
        if interruption == .refusedUpdate {
            stadium.publish(Stadium.event("u"))
            stadium.refuse()
        }
        if interruption == .crashAfter { stadium.driver.core.knowsDevices = false }
        stadium.registerIPhone(of: "droid0")
        if interruption == .crashAfter { stadium.crash() }
        stadium.run()
        let starts = stadium.starts.filter { $0.address == "droid0" }
        #expect(starts.count == 1)
        if !isByTopic { #expect(starts.allSatisfy { !$0.item.quiet && $0.has(#""title":"Go""#) }) }
        stadium.reportToken(of: "droid0")
        stadium.crash()
        stadium.registerIPhone(of: "droid0")
        stadium.run(after: 60_000)
        stadium.deliver(Stadium.event("v"))
        #expect(stadium.started.count { $0 == "droid0" } == 1 && stadium.receivers(of: "state-v").contains("tdroid0"))
        #expect(!stadium.receivers(of: "state-v").contains { $0.hasPrefix("@token-of-the-droid:0") })
    }

    @Test func anIPhoneThatTurnsUpLateLosesItsAndroidSubscriberAndStartsQuietly() {
        var stadium = Stadium(androids: 1)
        stadium.deliver(Stadium.start("s", user: "droid0"))
        stadium.run(after: 3_600_000)
        stadium.registerIPhone(of: "droid0")
        stadium.run()
        let starts = stadium.starts.filter { $0.address == "droid0" }
        #expect(starts.map { !$0.item.quiet && $0.has(#""title":"Go""#) } == [false])
        #expect(stadium.driver.core.status.tokenCount == 0)
    }

    @Test func anIPhoneThatHasStartedTheActivityItselfGetsNoSecondCard() {
        var stadium = Stadium(androids: 1)
        stadium.deliver(Stadium.start("s", user: "droid0"))
        stadium.reportToken(of: "droid0")
        stadium.registerIPhone(of: "droid0")
        stadium.run()
        #expect(!stadium.started.contains("droid0"))
    }

    @Test func aNewOwnerWithTheSameProjectSendsOnlyScouts() {
        var stadium = Stadium(androids: 100)
        stadium.publish(Stadium.start())
        stadium.refuse()
        stadium.crash()
        #expect(stadium.refuse(seconds: 120) == 16)
    }
}
