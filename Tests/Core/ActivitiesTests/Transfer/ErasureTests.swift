import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonTransfer

/// What an erasure removes from the rows, and what it leaves to others.
@Suite final class ErasureTests {
    private var stadium = Stadium()

    init() { stadium.add(["annabel", "benjamin"].map { Stadium.fan($0, os: "17.5") }) }

    private func erase(_ user: String) {
        stadium.send(.devices(DeviceInput(origin: 1, .erase(DeviceName(app: 0, user: Array(user.utf8), device: [])))))
    }

    /// The kinds of the rows that contain the text.
    private func rows(with text: String) -> [UInt8] {
        stadium.driver.disk.filter { ($0.key.key + $0.value).contains(Array(text.utf8)) }.map(\.key.kind)
    }

    private func start(_ events: PublishInput...) {
        for event in events { stadium.publish(event) }
        stadium.run()
    }

    @Test(arguments: [false, true]) func aPersonalActivityGoesWithItsUser(isStartedByApp: Bool) {
        start(isStartedByApp ? Stadium.event("s") : Stadium.start("s", user: "annabel"))
        stadium.reportToken(of: "annabel")
        #expect(rows(with: "state-s") != [])
        erase("annabel")
        stadium.run()
        #expect(rows(with: "annabel") + rows(with: "state-s") == [])
        #expect(rows(with: "benjamin") != [])
    }

    @Test func aCancelledStartForAnotherUserDoesNotKeepAPersonalActivity() {
        var planned = Stadium.start("p", user: "benjamin")
        planned.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 3_600_000)
        start(planned)
        stadium.send(.schedule(ScheduleInput(origin: 1, .cancel, key: CoreDriver.activity())))
        stadium.reportToken(of: "annabel")
        start(Stadium.event("s"))
        #expect(rows(with: "state-s") != [])
        erase("annabel")
        stadium.run()
        #expect(rows(with: "annabel") + rows(with: "state-s") == [])
    }

    @Test(arguments: ["topic", "first", "second"]) func aSharedActivityGoesOnForTheOthers(audience: String) {
        let (own, other) = (Stadium.start("a", user: "annabel"), Stadium.start("b", user: "benjamin"))
        switch audience {
        case "topic": start(Stadium.start())
        case "first": start(own, other)
        default: start(other, own)
        }
        for user in ["annabel", "benjamin"] { stadium.reportToken(of: user) }
        stadium.run()
        erase("annabel")
        stadium.run()
        #expect(rows(with: "annabel") == [])
        stadium.crash()
        start(Stadium.event("goal"))
        let (started, updated) = (stadium.starts.count, stadium.arrived.filter { $0.has("state-goal") })
        #expect(started == 2)
        #expect(updated.map(\.destination).filter { $0.kind == .token } == [CoreDriver.token("tbenjamin")])
    }

    @Test(arguments: [1, 2]) func onlyASingleUnnamedTokenCountsAsTheStartedUsers(count: Int) {
        start(Stadium.start("s", user: "annabel"))
        for token in (0..<count).map({ CoreDriver.token("unnamed\($0)") }) {
            stadium.send(.register(RegisterInput(origin: 1, key: CoreDriver.activity(), destination: token)))
        }
        erase("annabel")
        stadium.run()
        #expect(rows(with: "annabel") == [] && rows(with: "unnamed").isEmpty == (count == 1))
    }

    @Test func aStartRecordStaysUntilItsErasureIsCommitted() {
        start(Stadium.start())
        stadium.reportToken(of: "annabel")
        stadium.driver.core.confirmRegistryRows { _ in nil }
        erase("annabel")
        start(Stadium.event("goal"))
        #expect(rows(with: "annabel") != [])
        #expect(!stadium.arrived.contains { $0.has("state-goal") && $0.destination == CoreDriver.token("tannabel") })
        stadium.driver.core.confirmRegistryRows { $0 }
        stadium.run(after: 100)
        #expect(rows(with: "annabel") == [])
    }

    @Test func anEarlierErasureDoesNotCountAsTheCommitOfTheNext() {
        var first: RowContent?
        stadium.driver.core.confirmRegistryRows {
            first = first ?? $0
            return first
        }
        start(Stadium.start())
        erase("annabel")
        stadium.run(after: 2_000)
        #expect(rows(with: "annabel") == [])
        stadium.add([Stadium.fan("annabel")])
        stadium.run(after: 2_000)
        erase("annabel")
        stadium.run(after: 2_000)
        #expect(rows(with: "annabel") != [])
    }

    @Test func aUserWhoReturnsBeforeTheCommitIsKnownIsStartedAnew() {
        start(Stadium.start())
        stadium.reportToken(of: "annabel", end: .dismissed)
        stadium.driver.core.confirmRegistryRows { _ in nil }
        erase("annabel")
        stadium.add([Stadium.fan("annabel")])
        stadium.run()
        stadium.driver.core.confirmRegistryRows { $0 }
        stadium.run(after: 100)
        #expect(stadium.started == ["annabel", "annabel", "benjamin"])
    }

    @Test func aLateCommitDoesNotMakeAnUnnamedTokenTheUsers() {
        start(Stadium.start("s", user: "annabel"))
        stadium.reportToken(of: "annabel")
        let token = CoreDriver.token("unnamed")
        stadium.send(.register(RegisterInput(origin: 1, key: CoreDriver.activity(), destination: token)))
        stadium.driver.core.confirmRegistryRows { _ in nil }
        erase("annabel")
        stadium.driver.core.confirmRegistryRows { $0 }
        stadium.run(after: 100)
        #expect(rows(with: "annabel") == [] && rows(with: "unnamed") != [])
    }

    @Test func theNextOwnerFinishesAnErasure() {
        start(Stadium.start())
        stadium.send(.devices(DeviceInput(origin: 1, .signOut(Stadium.fan("annabel").name, ends: false))))
        stadium.driver.core.handoff.pause(stadium.driver.core.shard(of: CoreDriver.activity()))
        erase("annabel")
        #expect(rows(with: "annabel") != [])
        stadium.crash()
        stadium.run()
        #expect(rows(with: "annabel") == [])
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .superseded]) func aStartInFlightLeavesNothing(
        outcome: LaneReport.Outcome
    ) {
        for user in ["benjamin", "annabel"] { stadium.publish(Stadium.start(String(user.prefix(1)), user: user)) }
        erase("annabel")
        stadium.respond(outcome)
        stadium.run()
        #expect(rows(with: "annabel") == [])
    }

    @Test func aUserWhoReturnsKeepsTheNewData() {
        erase("annabel")
        stadium.run()
        stadium.add([Stadium.fan("annabel")])
        start(Stadium.start("s", user: "annabel"))
        stadium.reportToken(of: "annabel")
        let before = rows(with: "annabel").sorted()
        stadium.crash()
        stadium.run()
        #expect(
            rows(with: "state-s") != []
                && Set(rows(with: "annabel")).isSuperset(of: before.filter { $0 != StoredKind.behind.rawValue }))
    }

    @Test func aLongerPassIsFollowedByALongerRest() {
        #expect([1, 5, 80, 1_000].map(UserEraser.restMilliseconds) == [1_000, 1_000, 16_000, 30_000])
    }

    @Test func rewritesOutlastTheTombstonesAndThenStop() {
        var schedule = RewriteSchedule(intervalMilliseconds: 600_000, tombstoneKeepMilliseconds: 600_000)
        let minutes = (0..<300).filter {
            schedule.takeDue(revision: $0 < 100 ? 0 : 1, now: BootTime(milliseconds: Int64($0) * 60_000))
        }
        #expect(minutes == [110, 120, 130])
    }
}
