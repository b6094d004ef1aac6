import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// Timelines together with starts, devices, rights and exports.
@Suite struct TimelineCardTests {
    private struct NoRights: CallerRights {
        func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool { false }
        func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool { false }
        func allowsForwarded(user: String, app: String, startsTopic topic: [UInt8]) -> Bool { false }
        func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool { false }
    }

    private var stadium = Stadium(
        renewAfter: Stadium.renewalAge, fans: [Stadium.fan("aa", os: "17.2"), Stadium.fan("bb")])

    private func start(_ id: String, user: String = "aa", at second: Int64? = nil) -> PublishInput {
        var start: PublishInput = Stadium.start(id, user: user)
        start.notBeforeMilliseconds = second.map { CoreDriver.start + $0 * 1_000 }.map(WallTime.init(milliseconds:))
        return start
    }

    private mutating func change(_ operation: ScheduleInput.Operation) -> [String] {
        stadium.send(.schedule(ScheduleInput(origin: 1, operation, key: CoreDriver.activity(), eventID: nil))).refusals
    }

    @Test mutating func entriesReachTheTokensAndTheChannelOfATopicStart() {
        let start: PublishInput = Stadium.start().carrying(.at(100, "goal"))
        stadium.deliver(start)
        stadium.report("aa", 1)
        stadium.visit(100)
        #expect(stadium.arrived.filter { $0.has("state-goal") }.map(\.address).sorted() == ["Q0g=", "aa1"])
        #expect(stadium.send(.publish(start)).acknowledgments.map(\.isRepeated) == [true])
        #expect(stadium.publish(start.carrying(.at(200, "goal"))) == ["reused-id"])
    }

    @Test mutating func aStartThatAddsDevicesKeepsTheTimelineAndCarriesNone() {
        stadium.deliver(start("a").carrying(.at(100, ends: true)))
        #expect(stadium.publish(start("b", user: "bb").carrying(.at(200, ends: true))) == ["bad-field"])
        #expect(stadium.publish(start("b", user: "bb")).isEmpty && stadium.entryResults == ["pending"])
    }

    @Test mutating func aStartMovesPastItsEndOnceTheTimelineHasMoved() {
        let move: ScheduleInput.Operation = .move(
            notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start + 400_000))
        stadium.deliver(start("a", at: 100).carrying(.at(300, ends: true)))
        #expect(change(move) == ["bad-field"])
        stadium.deliver(Stadium.event("later").carrying(.at(600, ends: true)))
        #expect(change(move).isEmpty)
        stadium.visit(100, 300)
        #expect(stadium.started.isEmpty)
        stadium.visit(400)
        #expect(stadium.started == ["aa"] && stadium.entryResults == ["pending"])
    }

    @Test mutating func aScheduledStartTakesItsTimelineAlong() {
        stadium.deliver(start("a", at: 100).carrying(.at(200, "x"), .at(300, ends: true)))
        #expect(
            change(.move(notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start + 300_000))) == ["bad-field"])
        #expect(change(.cancel).isEmpty && stadium.entryResults == nil)
        #expect(stadium.publish(start("b", at: 100).carrying(.at(200, ends: true))).isEmpty)
        #expect(stadium.publish(start("c", at: 400)).isEmpty && stadium.entryResults == nil)
        #expect(stadium.publish(start("d", at: 400).carrying(.at(500, "late"))).isEmpty)
        stadium.crash()
        stadium.visit(200, 400)
        stadium.report("aa", 1)
        stadium.visit(410, 500)
        #expect(stadium.states == ["d!", "late"])
    }

    @Test mutating func anEntryTakesTheStateOfAStartThatWasNotCancelled() {
        stadium.deliver(start("a", user: "bb", at: 100).carrying(.at(200, alert: "Soon")))
        stadium.deliver(start("b", at: 100))
        stadium.send(.schedule(ScheduleInput(origin: 1, .cancel, key: CoreDriver.activity(), eventID: [97])))
        stadium.visit(100)
        stadium.report("aa", 1)
        stadium.visit(110, 200)
        #expect(stadium.states == ["b!", "b!"] && stadium.entryResults == ["published"])
    }

    @Test mutating func aReplacedStartStaysBeforeTheTimelinesEnd() {
        stadium.deliver(start("a").carrying(.at(100, "x"), .at(300, ends: true)))
        #expect(stadium.publish(start("b", user: "bb", at: 200)).isEmpty)
        #expect(stadium.publish(start("c", user: "bb", at: 300)) == ["bad-field"])
        #expect(stadium.publish(start("c", user: "bb", at: 250)).isEmpty)
    }

    @Test mutating func aStartThatIsBroughtForwardStaysFreshUntilTheNextEntry() {
        var early: PublishInput = start("a", at: 9_000).carrying(.at(10_000, "x"))
        early.lifecycle.staleAfterSeconds = 60
        early.lifecycle.startExpirationSeconds = 30
        stadium.deliver(early)
        #expect(change(.move(notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start + 100_000))).isEmpty)
        stadium.visit(100)
        #expect(stadium.starts.map { $0.has(#""stale-date":\#(CoreDriver.start / 1_000 + 10_060)"#) } == [true])
    }

    @Test mutating func aCardIsRenewedUntilItsLastEntry() {
        stadium.deliver(start("a").carrying(.at(100 * 3_600, "over", ends: true)))
        for generation in 1...13 as ClosedRange<UInt16> {
            stadium.report("aa", generation)
            stadium.run(after: Stadium.renewalAge)
        }
        stadium.report("aa", 14)
        stadium.visit(100 * 3_600)
        #expect(stadium.starts.count == 14 && stadium.receivers(of: "state-over").contains("aa14"))
    }

    @Test func anEntryReachesAndroidAndFallsBack() {
        var settings = OwnerSettings(apps: ["shop"])
        (settings.cardPolicies[0], settings.androidApps) = (CardPolicy(renewAfterMilliseconds: 0), [0])
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        var (droid, cardless) = (Stadium.fan("droid"), Stadium.fan("off", token: false))
        droid.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:1"))]
        cardless.tokens = [DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [97]))]
        stadium.add([droid, cardless])
        var entry: TimelineEntry = .at(100, "goal", alert: "Scored")
        entry.fallback = true
        stadium.deliver(Stadium.start().carrying(entry))
        stadium.visit(100)
        let alerted: [Destination] = stadium.arrived.filter { $0.has("Scored") }.map(\.destination)
        #expect(alerted.contains { $0.provider == .fcm } && alerted.count { $0.kind == .ordinaryToken } == 1)
    }

    @Test func aRefusedEntryIsFeedback() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.emitsFeedback = true
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.driver.register("0a")
        stadium.deliver(Stadium.event("u").carrying(.at(100, "x")))
        stadium.wait(100_000)
        stadium.respond(.failed(status: 400, reason: "BadPriority"))
        let failed: [[UInt8]] = stadium.effects.notices.compactMap {
            if case .feedback(.eventFailed(let receipt)) = $0 { receipt.eventID } else { nil }
        }
        #expect(failed == [Array("u~1".utf8)])
    }

    @Test mutating func anEntryDoesNotOutliveItsProducersRights() {
        stadium = .parking()
        stadium.deliver(Stadium.event("u").carrying(.at(100, "x")))
        stadium.driver.core.use(NoRights(), now: stadium.driver.now)
        stadium.visit(100, 690)
        #expect(stadium.entryResults == ["pending"])
        stadium.visit(700)
        #expect(stadium.entryResults == ["not_allowed"] && stadium.states == ["u"])
    }

    @Test mutating func erasingItsUserRemovesATimeline() {
        stadium.deliver(start("a").carrying(.at(100, "x")))
        stadium.send(.devices(DeviceInput(origin: 1, .erase(DeviceName(app: 0, user: Array("aa".utf8), device: [])))))
        stadium.run()
        #expect(!stadium.driver.disk.keys.contains { $0.kind == StoredKind.timeline.rawValue })
    }

    @Test(arguments: [false, true]) mutating func aTimelineSurvivesAnExport(resumes: Bool) throws {
        var entry: TimelineEntry = .at(200, "b", alert: "Soon")
        (entry.priority, entry.lifecycle.staleAfterSeconds) = (5, 60)
        let event: PublishInput = Stadium.event("u").carrying(.at(100, "a"), entry, .at(300, ends: true))
        stadium = .parking()
        stadium.deliver(event)
        stadium.visit(100)
        let lines: [[UInt8]] = try stadium.export()
        var target = Stadium()
        target.driver.now = stadium.driver.now
        #expect(try target.restore(lines, resumes: resumes).refused == 0)
        if resumes { #expect(try target.export() == lines) }
        target.crash()
        #expect(target.send(.publish(event)).acknowledgments.map(\.isRepeated) == [true])
        target.visit(200, 300)
        #expect(target.states == ["b!", "b."] && target.arrived.first?.has("stale-date") == true)
    }

    @Test mutating func anImportRefusesEntriesThatCouldNotBePublished() throws {
        stadium.deliver(Stadium.event("u").carrying(.at(100, "a"), .at(200, "b")))
        let line: [UInt8] = try #require(try stadium.export().first { $0.contains(Array("pending".utf8)) })
        guard case .state(var state) = try TransferRecord(line) else { return #expect(Bool(false)) }
        var target = Stadium()
        for payload in [Array("{}".utf8), TimelineEntry.at(100, ends: true).payload] {
            state.timeline?.pending[0].payload = payload
            #expect(try target.restore([TransferRecord.state(state).line]).refused == 1)
        }
    }

    @Test func aRowIsReadBackOrRefused() {
        var timeline = StoredTimeline()
        (timeline.eventID, timeline.pending) = (Array(repeating: 97, count: 64), [.at(1, "a"), .at(2, ends: true)])
        timeline.pass(.overtaken, now: 3)
        let bytes: [UInt8] = timeline.stored
        #expect(StoredTimeline(stored: bytes[...]) == timeline && EventID(bytes: timeline.entryID(15)) != nil)
        #expect(bytes.indices.allSatisfy { StoredTimeline(stored: bytes[..<$0]) == nil })
    }
}
