import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// Push-to-start: one start per device and instance, and what comes after it.
@Suite struct StartTests {
    private typealias Outcome = LaneReport.Outcome

    @Test func startGoesToEveryDeviceOfTheUserThatHasATokenOfTheType() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let tablet = driver.registerStart("tablet", "s2")
        driver.registerDevice(
            DeviceTokenInput(
                origin: 9, name: CoreDriver.name("watch"), destination: CoreDriver.startToken("s3"),
                attributesType: Array("Other".utf8)))
        let offers = driver.publishDurably(CoreDriver.start("s")).offers
        #expect(offers.map(\.destinations) == [[phone, tablet]])
        #expect(driver.starts() == ["phone sending", "tablet sending", "watch no-start-token"])
    }

    /// A node that has lost its disk owns names before it has heard of any device.
    @Test func startWaitsUntilTheNodeKnowsWhichDevicesThereAre() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        driver.core.knowsDevices = false
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.isEmpty)
        #expect(driver.wait(milliseconds: 5_000).offers.isEmpty)
        driver.core.knowsDevices = true
        let offers = driver.wait(milliseconds: 1_200).offers + driver.commit().offers
        #expect(offers.map(\.destinations) == [[phone]])
    }

    /// The copy may still have a user who was erased, however long that takes to find out.
    @Test(arguments: [false, true]) func noStartLeavesWhileTheRegistryLags(isLoaded: Bool) {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let time = driver.now.wall
        driver.core.devicesKnownUntil = time - 6_000
        var start = CoreDriver.start("s")
        if isLoaded { start.notBeforeMilliseconds = time + 1_000 }
        #expect(driver.publishDurably(start).offers.isEmpty)
        if isLoaded {
            driver.restart()
            driver.core.devicesKnownUntil = time
        }
        let out = driver.wait(milliseconds: 120_000) + driver.commit()
        #expect(out.offers.isEmpty && out.outcomes.isEmpty)
        driver.core.devicesKnownUntil = driver.now.wall
        #expect((driver.wait(milliseconds: 1_200) + driver.commit()).offers.map(\.destinations) == [[phone]])
    }

    @Test func onlyTheNamedDeviceIsStarted() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        let tablet = driver.registerStart("tablet", "s2")
        #expect(driver.publishDurably(CoreDriver.start("s", device: "tablet")).offers.map(\.destinations) == [[tablet]])
    }

    @Test func intentIsDurableBeforeTheStartLeaves() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        #expect(driver.publish(CoreDriver.start("s")).offers.isEmpty)
        #expect(driver.uncommitted.flatMap(\.writes).contains { $0.kind == StoredKind.start.rawValue })
        #expect(driver.commit().offers.count == 1)
    }

    @Test func updatesBeforeTheTokenAreHeldAndTheNewestGoesOutWhenItComes() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        driver.publish(CoreDriver.start("s"))
        var offers: [(item: PushItem, destinations: [Destination])] = []
        for number in 1...20 { offers += driver.publishDurably(CoreDriver.event("\(number)")).offers }
        for _ in 0..<30 { offers += driver.wait(milliseconds: 1_000).offers }
        #expect(offers.map(\.destinations) == [[phone]], "one start and nothing else")
        let outcome = driver.report(offers[0].item, phone, .accepted)
        #expect(outcome.outcomes == ["s apns_accepted"])
        #expect(driver.starts() == ["phone pending"])
        let state = driver.register("t1", device: "phone").offers
        #expect(state.map(\.item.eventName) == ["20"] && state.map(\.destinations) == [[CoreDriver.token("t1")]])
        #expect(state[0].item.timestampSeconds > offers[0].item.timestampSeconds)
        #expect(driver.starts() == ["phone joined"])
    }

    @Test func anUpdateMayFollowAStartWhileThePreviousEndIsUnanswered() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("1"))
        let end =
            driver.publishDurably(CoreDriver.event("e", .end)).offers
            + driver.wait(milliseconds: 1_500).offers
        #expect(end.map(\.item.event) == [.end])
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.map(\.destinations) == [[phone]])
        #expect(driver.publishDurably(CoreDriver.event("2")).refusals.isEmpty)
    }

    @Test func aLateStartDoesNotOutrankTheUpdateThatFollows() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.event("0", CoreDriver.activity("other")))
        let start = driver.publishDurably(CoreDriver.start("s"))
        driver.publishDurably(CoreDriver.event("1"))
        let (item, destinations) = start.offers[0]
        driver.wait(milliseconds: 15_000)
        let again = driver.report(item, destinations[0], .stale).offers + driver.wait(milliseconds: 2_000).offers
        #expect(again.map(\.item.event) == [.start])
        let offers = driver.register("t1", device: "phone").offers + driver.wait(milliseconds: 2_000).offers
        let state = offers.filter { !$0.item.isRecall }
        #expect(state.map(\.item.eventName) == ["1"])
        #expect((state.first?.item.timestampSeconds ?? 0) > (again.first?.item.timestampSeconds ?? 0))
    }

    @Test func lostResponseIsFinalAndStillWaitsForTheToken() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = driver.publishDurably(CoreDriver.start("s")).offers[0]
        driver.restart()
        #expect((driver.effects.offers + driver.wait(milliseconds: 5_000).offers).isEmpty)
        #expect(driver.starts() == ["phone unknown"])
        driver.report(offer.item, phone, .accepted)
        driver.register("t1", device: "phone")
        #expect(driver.starts() == ["phone joined"])
    }

    @Test func startThatNeverYieldsATokenIsReportedOnce() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = driver.publishDurably(CoreDriver.start("s")).offers[0]
        driver.report(offer.item, phone, .accepted)
        driver.restart()
        var notices: [Notice] = []
        for _ in 0..<20 { notices += driver.wait(milliseconds: 60_000).notices }
        #expect(notices == [.startOverdue(app: 0, waitedMilliseconds: 900_500)])
        #expect(driver.starts() == ["phone overdue"] && driver.core.counters.startsOverdue == 1)
        driver.register("t1", device: "phone")
        #expect(driver.starts() == ["phone joined"])
    }

    @Test func activityThatFollowsAChannelAwaitsNoToken() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = driver.publishDurably(CoreDriver.start("s", channel: true)).offers[0]
        driver.report(offer.item, phone, .accepted)
        #expect(driver.starts() == ["phone channel"])
        #expect(driver.wait(milliseconds: 3_600_000).notices.isEmpty)
    }

    @Test func dismissedIsNotStartedAgainUntilTheNextInstance() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = driver.publishDurably(CoreDriver.start("s")).offers[0]
        driver.report(offer.item, phone, .accepted)
        driver.register("t1", device: "phone")
        driver.unregister("t1", end: .dismissed)
        driver.commit()
        #expect(driver.starts() == ["phone dismissed"])
        driver.restart()
        #expect(driver.publishDurably(CoreDriver.start("again")).refusals == ["dismissed"])
        driver.wait(milliseconds: 2_000)
        #expect(driver.publishDurably(CoreDriver.event("u")).offers.isEmpty)
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 2_000)
        driver.wait(milliseconds: 2_000)
        let next = driver.publishDurably(CoreDriver.start("next")).offers
        #expect(next.map(\.destinations) == [[phone]])
        #expect(driver.starts() == ["phone sending"])
    }

    @Test func aDismissalDoesNotProveToTheNextOwnerThatAPNsAccepted() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.start("s"))
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("gone"), user: CoreDriver.user,
            device: Array("phone".utf8))
        driver.send(.unregister(input, end: .dismissed))
        driver.commit()
        driver.restart()
        driver.wait(milliseconds: 2_000)
        driver.commit()
        #expect(driver.publishDurably(CoreDriver.start("s")).acknowledgments.map(\.outcome) == [.unknown])
    }

    @Test func dismissalIsKeptEvenWhenTheTokenWasDeadBefore() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.start("s"))
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("gone"), user: CoreDriver.user,
            device: Array("phone".utf8))
        driver.send(.unregister(input, end: .dismissed))
        driver.commit()
        #expect(driver.starts() == ["phone dismissed"])
    }

    @Test func deviceIsStartedOnlySoOftenAnHourAlsoOverARestart() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.startsPerDeviceHourMax = 2
        var driver = CoreDriver(settings: settings)
        driver.registerStart("phone", "s1")
        func start(_ driver: inout CoreDriver, _ name: String) -> [OwnerEffect] {
            driver.wait(milliseconds: 2_000)
            return driver.publishDurably(CoreDriver.start(name, key: CoreDriver.activity(name)))
        }
        #expect(start(&driver, "a").offers.count == 1)
        #expect(start(&driver, "b").offers.count == 1)
        driver.restart()
        let third = start(&driver, "c")
        #expect(third.offers.isEmpty && third.outcomes == ["c failed"])
        #expect(third.receipts.map(\.outcome.reason) == ["limited"])
        #expect(third.notices.contains(.startLimited(app: 0)))
        driver.wait(milliseconds: 3_600_000)
        #expect(start(&driver, "d").offers.count == 1)
    }

    @Test func whatOneProducerStartsLeavesOthersTheirs() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.startsPerDeviceHourMax = 1
        var driver = CoreDriver(settings: settings)
        driver.registerStart("phone", "s1")
        func start(_ driver: inout CoreDriver, _ name: String, by producer: String) -> Int {
            driver.wait(milliseconds: 2_000)
            var event = CoreDriver.start(name, key: CoreDriver.activity(name))
            event.producer = Array(producer.utf8)
            return driver.publishDurably(event).offers.count
        }
        #expect(start(&driver, "a", by: "p1") == 1 && start(&driver, "b", by: "p1") == 0)
        driver.restart()
        #expect(start(&driver, "c", by: "p1") == 0 && start(&driver, "d", by: "p2") == 1)
        #expect(start(&driver, "e", by: "p2") == 0)
    }

    @Test func startWithoutATokenFailsAtOnceAndSendsTheFallbackWhereThereIsOne() {
        var driver = CoreDriver()
        #expect(
            driver.publishDurably(CoreDriver.start("s", device: "phone")).receipts.map(\.outcome.reason) == [
                "no-start-token"
            ])
        let ordinary = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: ordinary))
        let other = CoreDriver.activity("other")
        let silent = driver.publishDurably(CoreDriver.start("s", device: "phone", key: other))
        #expect(silent.offers.isEmpty)
        let third = CoreDriver.activity("third")
        let offers = driver.publishDurably(CoreDriver.start("s", device: "phone", fallback: true, key: third)).offers
        #expect(offers.map(\.destinations) == [[ordinary]])
        #expect(
            offers.map { String(decoding: $0.item.payload, as: UTF8.self) } == [
                #"{"aps":{"alert":{"title":"t"}},"carillon":{"activity":"third"}}"#
            ])
        driver.restart()
        #expect((driver.effects.offers + driver.wait(milliseconds: 5_000).offers).isEmpty)
    }

    @Test func refusedStartSendsTheFallback() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let ordinary = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: ordinary))
        let offer = driver.publishDurably(CoreDriver.start("s", fallback: true)).offers[0]
        let out = driver.report(
            offer.item, phone, .gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil))
        #expect(out.offers.map(\.destinations) == [[ordinary]])
        #expect(driver.starts() == ["phone refused"])
        // APNs is well: only this token is dead.
        driver.report(out.offers[0].item, ordinary, .accepted)
        driver.wait(milliseconds: 61_000)
        #expect(driver.core.status.deviceTokenCount == 1)
    }

    /// The start may have arrived, and the phone would then alert twice.
    @Test func aStartWhoseResponseIsLostSendsNoFallback() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let ordinary = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: ordinary))
        let start = try #require(driver.publishDurably(CoreDriver.start("s", fallback: true)).offers.first).item
        let out = driver.report(start, phone, .unknown, mayHaveArrived: true) + driver.wait(milliseconds: 2_000)
        #expect(out.offers.isEmpty)
        #expect(driver.starts() == ["phone unknown"])
    }

    /// APNs was wrong for some seconds while rides began.
    @Test func startTokensThatDieTogetherAreTriedWithTheNextStart() {
        var driver = CoreDriver()
        let phones = (1...3).map { driver.registerStart("phone\($0)", "s\($0)") }
        let dead = Outcome.gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil)
        let offer = driver.publishDurably(CoreDriver.start("s")).offers[0]
        for phone in phones {
            driver.report(offer.item, phone, dead)
            driver.wait(milliseconds: 4_000)
        }
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 90_000)
        #expect(driver.core.status.deviceTokenCount == 3)
        let next = driver.publishDurably(CoreDriver.start("next")).offers
        #expect(next.map(\.destinations) == [phones])
    }

    /// The loop was full: nothing has left, and nothing newer will come.
    @Test func fallbackThatFoundNoRoomGoesAgainUntilItIsSettled() {
        var driver = CoreDriver()
        let ordinary = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: ordinary))
        let first = driver.publishDurably(CoreDriver.start("s", device: "phone", fallback: true)).offers[0]
        #expect(first.item.expiresAtMilliseconds != nil)
        for _ in 0..<3 {
            let now = driver.report(first.item, ordinary, .overloaded).offers
            let again = now + driver.wait(milliseconds: 1_000).offers
            #expect(again.map(\.destinations) == [[ordinary]] && again.map(\.item) == [first.item])
        }
        driver.report(first.item, ordinary, .unknown, mayHaveArrived: true)
        #expect(driver.report(first.item, ordinary, .overloaded).offers.isEmpty)
        #expect(driver.wait(milliseconds: 5_000).offers.isEmpty)
    }

    @Test func endBeforeTheStartHasLeftStartsNothing() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.event("old"))
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.publishDurably(CoreDriver.start("s"))
        driver.publishDurably(CoreDriver.event("u"))
        driver.publishDurably(CoreDriver.event("f", .end))
        var offers: [(item: PushItem, destinations: [Destination])] = []
        for _ in 0..<10 { offers += driver.wait(milliseconds: 1_000).offers }
        #expect(offers.allSatisfy { $0.item.event != .start })
    }

    @Test func aClockThatIsBehindDoesNotMakeAnUnsentStartLookScheduled() {
        func outcomesOfEnd(clockLag: Int64) -> [String] {
            var stadium = Stadium()
            stadium.add([Stadium.fan("a", os: "17.4")])
            stadium.driver.core.devicesKnownUntil = .zero
            stadium.publish(Stadium.start("s", user: "a"))
            stadium.driver.now.wall -= clockLag
            stadium.publish(Stadium.event("end", .end))
            stadium.wait(3_000)
            return stadium.effects.receipts.filter { $0.eventID == Array("end".utf8) }.map(\.outcome.name)
        }
        #expect(outcomesOfEnd(clockLag: 1_500) == outcomesOfEnd(clockLag: 0))
    }

    @Test func instancesThatNobodyFollowsEndOneAfterTheOther() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        for instance in 1...4 {
            driver.wait(milliseconds: 2_000)
            #expect(driver.publishDurably(CoreDriver.start("s\(instance)", channel: true)).offers.count == 1)
            driver.wait(milliseconds: 2_000)
            driver.publishDurably(CoreDriver.event("e\(instance)", .end))
        }
    }

    @Test func newStartTokenOfADeviceReplacesTheOldOne() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        let fresh = driver.registerStart("phone", "s2")
        #expect(driver.core.status.deviceTokenCount == 1)
        driver.restart()
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.map(\.destinations) == [[fresh]])
    }

    @Test func boundsOfUsersAndDevicesAreKept() {
        var driver = CoreDriver()
        for number in 0..<64 { driver.registerStart("d\(number)", "s\(number)") }
        let one = DeviceTokenInput(
            origin: 1, name: CoreDriver.name("more"), destination: CoreDriver.startToken("m"),
            attributesType: CoreDriver.type)
        #expect(driver.registerDevice(one).refusals == [] && driver.core.status.deviceTokenCount == 64)
        // Devices without a user are nobody's.
        for number in 0..<100 {
            let name = DeviceName(app: 0, user: [], device: Array("n\(number)".utf8))
            let input = DeviceTokenInput(
                origin: 1, name: name, destination: CoreDriver.startToken("n\(number)"),
                attributesType: CoreDriver.type)
            #expect(driver.registerDevice(input).refusals.isEmpty)
        }
        let nameless = DeviceTokenInput(
            origin: 1, name: CoreDriver.name(""), destination: CoreDriver.startToken("m"),
            attributesType: CoreDriver.type)
        #expect(driver.registerDevice(nameless).refusals == ["bad-field"])
    }
}
