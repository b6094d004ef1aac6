import CarillonCards
import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRandomness
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// Scheduled starts, with the lifecycle settings of `init`. Times are hours since the test began.
@Suite struct ScheduleTests {
    private var airport: Stadium = .airport()

    @Test(arguments: [20, 100, 200] as [Int64], [false, true])
    mutating func datesAndTimersCountFromTheStart(hour: Int64, byTopic: Bool) {
        airport.schedule("s", for: byTopic ? nil : "aa", at: 100)
        airport.deliver(Stadium.event("gate"))
        airport.advance(to: 10)
        #expect(airport.move(to: hour) == "1")
        airport.crash()
        airport.advance(to: hour - 1)
        #expect(airport.arrived.isEmpty && !airport.hasEnded && !airport.isLate)
        airport.advance(to: hour)
        airport.crash()
        if !byTopic { airport.report("aa", 1) }
        airport.run()
        #expect(Set(airport.arrived.map(\.item.event)) == [.start, .update])
        #expect(airport.arrived.allSatisfy { $0.has("state-gate") && $0.isStale(at: hour + 1) })
        airport.advance(to: hour + 7)
        #expect(!airport.hasEnded && !airport.cards.contains("aa2"), "a stale activity is not renewed")
        airport.advance(to: hour + 8)
        #expect(airport.hasEnded && airport.effects.outcomes.contains("s apns_accepted"))
    }

    @Test mutating func withoutAnIdleEndAMovedStartIsNeitherForgottenNorAbandoned() {
        airport = .airport(LifecycleOptions())
        airport.schedule("a", at: 0)
        airport.schedule("b", for: "bb", at: 1)
        #expect(airport.move(to: 300) == "1")
        airport.advance(to: 300)
        airport.report("bb", 1)
        airport.crash()
        airport.advance(to: 307)
        #expect(airport.cards == ["aa1", "bb1", "bb2"])
    }

    @Test mutating func anAddedStartTakesTheIdleTimeOfItsActivity() {
        airport = .airport(LifecycleOptions())
        airport.schedule("a", at: 0) { $0.lifecycle.endAfterIdleSeconds = 7_200 }
        airport.schedule("b", for: "bb", at: 30)
        airport.schedule("c", for: "cc", at: 40)
        airport.advance(to: 41)
        #expect(!airport.hasEnded)
        airport.advance(to: 42)
        #expect(airport.hasEnded)
    }

    @Test(arguments: [false, true]) mutating func aNewStartTakesThePlaceOfAnUnsentOne(cancels: Bool) {
        airport = .airport(LifecycleOptions(endAfterIdleSeconds: 28_800))
        airport.schedule("old", at: 30)
        airport.deliver(Stadium.event("gate"))
        airport.advance(to: 20)
        if cancels { #expect([airport.change(.cancel), airport.change(.cancel)] == ["1", "0"]) }
        airport.advance(to: 22)
        #expect(airport.schedule("new", at: 40) { $0.instance = 1 }.refusals.isEmpty)
        airport.crash()
        #expect(airport.schedule("old", at: 30).acknowledgments.map(\.outcome) == [.superseded])
        #expect(airport.timetable == ["new": 40])
        airport.advance(to: 40)
        airport.report("aa", 1)
        airport.advance(to: 47)
        #expect(airport.cards == ["aa1", "aa2"] && airport.arrived.allSatisfy { $0.has("state-new") })
        #expect(airport.effects.outcomes == ["old superseded", "gate superseded", "new apns_accepted"])
    }

    @Test mutating func cancellingTheFirstStartLeavesTheOthersAlone() {
        airport = .airport(LifecycleOptions(endAfterIdleSeconds: 28_800))
        airport.schedule("a", at: 5)
        airport.schedule("b", for: "bb", at: 5)
        #expect(airport.change(.cancel, "a") == "1")
        airport.advance(to: 5)
        airport.report("bb", 1)
        airport.listCards(of: "aa", [])
        airport.advance(to: 12)
        #expect(airport.cards == ["bb1", "bb2"])
    }

    @Test mutating func impossibleChangesAreRefused() {
        #expect(airport.move(to: 1) == "unknown-key")
        airport.schedule("a", at: 5) { $0.revision = 2 }
        airport.schedule("b", for: "bb", at: 5) { $0.expiresAtMilliseconds = WallTime(milliseconds: Stadium.time(6)) }
        #expect(airport.schedule("older", at: 9) { $0.revision = 1 }.refusals == ["superseded"])
        #expect(airport.move(to: 6) == "bad-field" && airport.timetable == ["a": 5, "b": 5])
        for time in [Stadium.time(1) / 1_000, .max] {
            #expect(airport.change(.move(notBeforeMilliseconds: WallTime(milliseconds: time)), "a") == "bad-field")
        }
        #expect(airport.change(.cancel, "c") == "unknown-key")
        #expect(airport.move("b", to: -1) == "1")
        airport.run()
        #expect(airport.change(.cancel, "b") == "superseded" && airport.cards == ["bb1"])
        var end: PublishInput = Stadium.event("end", .end)
        end.notBeforeMilliseconds = WallTime(milliseconds: Stadium.time(7))
        airport.publish(end)
        #expect(airport.move(to: 7) == "bad-field")
        airport.advance(to: 7)
        #expect(airport.move(to: 9) == "ended")
    }

    @Test(arguments: [false, true]) mutating func changesSurviveAnImport(resumes: Bool) throws {
        airport.schedule("old", at: 5)
        airport.schedule("a", at: 6)
        airport.schedule("b", for: "bb", at: 5)
        #expect([airport.move("a", to: 30), airport.change(.cancel, "b")] == ["1", "1"])
        try airport.migrate(resumes: resumes)
        #expect(airport.timetable == ["a": 30])
        airport.advance(to: 30)
        #expect(airport.cards == ["aa1"] && airport.arrived.allSatisfy { $0.isStale(at: 31) })
    }

    @Test(arguments: [false, true], [false, true])
    mutating func anEndBeforeTheStartTellsItsAudienceOnce(identifies: Bool, crashes: Bool) {
        if !identifies { airport = Stadium() }
        airport.add(
            ["aa", "bb", "cc", "dd"].map { user in
                var fan: DeviceUpdate = Stadium.fan(user, topics: user == "cc" ? [] : ["red"])
                fan.tokens.append(
                    DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [48, 48] + user.utf8)))
                if user == "dd" { fan.mutedTopics = [Array("red".utf8)] }
                return fan
            })
        for user in [nil, "aa", "cc"] { airport.schedule(user ?? "all", for: user, at: 5) }
        #expect(airport.change(.cancel, "cc") == "1")
        airport.driver.core.maySend = !crashes
        airport.publish(Stadium.cancellation(fallback: true))
        if crashes { airport.crash() }
        airport.advance(to: 6)
        #expect(airport.arrived.map(\.address).sorted() == ["00aa", "00bb"])
        #expect(
            airport.effects.outcomes.last == "end apns_accepted" && airport.effects.receipts.last?.tally.fallbacks == 2)
    }

    @Test(arguments: [false, true]) mutating func anEndThatTellsNobodyIsSettled(fallback: Bool) {
        airport.schedule("s", at: 5)
        airport.deliver(Stadium.cancellation(fallback: fallback))
        #expect(airport.effects.outcomes == ["s superseded", fallback ? "end failed" : "end superseded"])
        airport.advance(to: 6)
        #expect(airport.arrived.isEmpty && airport.timetable.isEmpty && !airport.isLate)
    }

    @Test(arguments: [nil, 2] as [UInt32?], [0, 1] as [Int64])
    mutating func aStartRightAfterTheEndIsFlagged(instance: UInt32?, hour: Int64) {
        airport.deliver(Stadium.event("end", .end))
        airport.advance(to: hour)
        let flags: [Bool] = airport.schedule("s", at: 0) { $0.instance = instance }.acknowledgments.map(
            \.reopensActivity)
        #expect(flags == [instance == nil && hour == 0])
    }

    /// Each user gets one first card, in the hour that was asked for last.
    @Test(arguments: 0..<6 as Range<UInt64>) mutating func cardsFollowTheLastWord(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var plan: [String: (id: String, hour: Int64)] = [:]
        var started: Set<String> = []
        for hour in 0..<40 as Range<Int64> {
            airport.arrived = []
            airport.advance(to: hour)
            let due: [String] = plan.filter { $0.value.hour == hour }.keys.sorted()
            #expect(airport.starts.filter { $0.generation == 1 }.map(\.address).sorted() == due)
            #expect(airport.starts.allSatisfy { $0.isStale(at: hour + 1) } && !airport.isLate)
            started.formUnion(due)
            plan = plan.filter { $0.value.hour > hour }
            guard !airport.hasEnded else { return #expect(plan.isEmpty) }
            let user: String = random.below(2) == 0 ? "aa" : "bb"
            let time: Int64 = hour + 1 + random.below(20)
            switch (random.below(9), plan[user]?.id) {
            case (0, let id?):
                #expect(airport.change(.cancel, id) == "1")
                plan[user] = nil
            case (1...2, let id?):
                #expect(airport.move(id, to: time) == "1")
                plan[user]?.hour = time
            case (0...3, _) where !started.contains(user):
                #expect(airport.schedule("s\(hour)", for: user, at: time).refusals.isEmpty)
                plan[user] = ("s\(hour)", time)
            case (4, _): #expect(airport.publish(Stadium.event("u\(hour)")).isEmpty)
            case (5, _): airport.handOff()
            case (6, _): try airport.migrate(resumes: true)
            case (7, let id?):
                #expect(airport.schedule(id, for: user, at: time).acknowledgments.map(\.isRepeated) == [true])
            default: airport.crash()
            }
            #expect(airport.timetable == Dictionary(uniqueKeysWithValues: plan.values.map { ($0.id, $0.hour) }))
        }
    }
}

extension Stadium {
    fileprivate static func time(_ hours: Int64) -> Int64 { CoreDriver.start + hours * hour }

    fileprivate static func airport(
        _ lifecycle: LifecycleOptions = LifecycleOptions(
            staleAfterSeconds: 3_600, endAfterIdleSeconds: 28_800, startExpirationSeconds: 1_800)
    ) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 13 * hour / 2)
        settings.lifecycles[0] = lifecycle
        var airport = Stadium(driver: CoreDriver(settings: settings))
        airport.add([fan("aa"), fan("bb")])
        return airport
    }

    fileprivate static func cancellation(fallback: Bool) -> PublishInput {
        var end: PublishInput = event("end", .end)
        end.payload.insert(contentsOf: #""alert":{"title":"t"},"#.utf8, at: 8)
        (end.layout.alertOffset, end.layout.alertLength, end.wantsFallback) = (8, 22, fallback)
        return end
    }

    fileprivate var hasEnded: Bool { driver.core.events.keys.newestRecord(of: CoreDriver.activity())?.event == .end }
    fileprivate var isLate: Bool { driver.core.events.monitor.ageOfNewestUnsent(now: driver.now) > 0 }

    /// The hour of each scheduled start, by event ID.
    fileprivate var timetable: [String: Int64] {
        let schedules: ScheduleEditor = driver.core.cards.schedules
        return schedules.activities().flatMap { schedules.starts(of: $0) }.reduce(into: [:]) {
            $0[String(decoding: $1.eventID, as: UTF8.self)] = ($1.dueAt.milliseconds - CoreDriver.start) / Self.hour
        }
    }

    /// Without a user, the start is for the topic.
    @discardableResult fileprivate mutating func schedule(
        _ id: String, for user: String? = "aa", at hour: Int64, adjust: (inout PublishInput) -> Void = { _ in }
    ) -> [OwnerEffect] {
        var start: PublishInput = user.map { Self.start(id, user: $0) } ?? Self.start(id)
        start.notBeforeMilliseconds = WallTime(milliseconds: Self.time(hour))
        adjust(&start)
        return send(.publish(start))
    }

    /// Returns the number of starts, or the refusal.
    fileprivate mutating func change(_ operation: ScheduleInput.Operation, _ id: String? = nil) -> String {
        let out: [OwnerEffect] = send(
            .schedule(
                ScheduleInput(origin: 1, operation, key: CoreDriver.activity(), eventID: id.map { Array($0.utf8) })))
        guard case .cards(.rescheduled(let count, _))? = out.replies.last else { return out.refusals.joined() }
        return String(count)
    }

    fileprivate mutating func move(_ id: String? = nil, to hour: Int64) -> String {
        change(.move(notBeforeMilliseconds: WallTime(milliseconds: Self.time(hour))), id)
    }

    /// Stops at every full hour, and lets APNs accept everything.
    fileprivate mutating func advance(to hour: Int64) {
        while driver.now.wall.milliseconds < Self.time(hour) {
            wait(Self.hour - (driver.now.wall.milliseconds - CoreDriver.start) % Self.hour)
            for _ in 0..<3 {
                wait(100)
                respond()
            }
        }
    }

    fileprivate mutating func migrate(resumes: Bool) throws {
        var target: Stadium = .airport()
        target.driver.now = driver.now
        #expect(try target.restore(export(), resumes: resumes).refused == 0)
        self = target
    }
}

extension Stadium.Push {
    fileprivate func isStale(at hour: Int64) -> Bool { has(#""stale-date":\#(Stadium.time(hour) / 1_000)"#) }
}
