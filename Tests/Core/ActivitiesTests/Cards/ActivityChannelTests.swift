import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// The channel that is created for a topic start.
@Suite struct ActivityChannelTests {
    private var stadium = Stadium()

    init() { stadium.add([Stadium.fan("new"), Stadium.fan("old", os: "17.5"), Stadium.fan("unknown", os: "")]) }

    private func started(with text: String) -> [String] { stadium.starts.filter { $0.has(text) }.map(\.address) }

    @Test(arguments: [false, true]) mutating func onePublishReachesChannelAndTokens(crashes: Bool) throws {
        stadium.publish(Stadium.start())
        stadium.run()
        #expect(started(with: #""input-push-channel":"Q0g=""#) == ["new"])
        #expect(started(with: "input-push-token") == ["unknown"] && stadium.starts.count == 3)
        stadium.reportToken(of: "old")
        if crashes { stadium.crash() }
        stadium.publish(Stadium.event("goal"))
        stadium.run()
        let goals = stadium.arrived.filter { $0.has("state-goal") }
        #expect(goals.map(\.address) == ["Q0g=", "told"] && goals.allSatisfy { $0.item.expirationSeconds > 0 })
        #expect(stadium.effects.receipts.last?.tally.accepted == 2)
    }

    @Test mutating func aProducerAtItsLimitOfChannelsStartsWithTokens() {
        var start = Stadium.start()
        start.limits.channels = 0
        stadium.publish(start)
        stadium.run()
        #expect(started(with: "input-push-token").sorted() == ["new", "unknown"])
    }

    @Test mutating func aGoalWaitsOnlyForTheKeyIntervalAndTheChannelBudgetHolds() {
        stadium.publish(Stadium.start())
        stadium.run()
        for second in 1...40 {
            var event = Stadium.event("e\(second)")
            event.important = second % 5 == 0
            stadium.publish(event)
            stadium.reportToken(of: "u\(second)")
            stadium.wait(1_000)
            stadium.respond()
            if event.important { #expect(stadium.arrived.contains { $0.has("state-e\(second)") }) }
        }
        #expect((18...25).contains(stadium.arrived.count { $0.destination.kind == .channel }))
    }

    @Test mutating func withoutAChannelAllUseTokens() {
        stadium.createsChannels = false
        stadium.publish(Stadium.start())
        stadium.wait(10_000)
        stadium.run()
        #expect(started(with: "input-push-token") == ["new", "unknown"] && stadium.starts.count == 3)
    }

    @Test mutating func aBroadcastThatOvertookAStartIsRepeatedQuietly() throws {
        stadium.publish(Stadium.start())
        stadium.wait(5_000)
        stadium.publish(Stadium.event("goal"))
        stadium.inLanes.reverse()
        stadium.run()
        stadium.run(after: 9_000)
        let broadcasts = stadium.arrived.filter { $0.destination.kind == .channel }
        #expect(broadcasts.map(\.item.quiet) == [false, true])
        #expect(
            try #require(broadcasts.first).item.timestampSeconds > #require(stadium.starts.first).item.timestampSeconds)
    }

    @Test(arguments: [false, true]) mutating func aRepeatForALateFollowerSpendsNoPriority(isLate: Bool) {
        stadium.publish(Stadium.start())
        stadium.run()
        if isLate {
            stadium.wait(60_000)
            stadium.add([Stadium.fan("latecomer")])
            stadium.run()
        }
        var goal = Stadium.event("goal")
        goal.priority = 10
        stadium.publish(goal)
        stadium.run()
        stadium.run(after: 9_000)
        #expect(
            stadium.arrived.filter { $0.destination.kind == .channel }.map(\.item.priority) == [10, isLate ? 5 : 10])
        #expect(
            stadium.driver.core.status.priorityUse(app: 0, now: stadium.driver.now).busiestCount == (isLate ? 1 : 2))
    }

    @Test(arguments: [false, true]) mutating func aLockedLateFollowerCostsARepeatOnlyIfOvertaken(isOvertaken: Bool) {
        var settings = OwnerSettings(apps: ["shop"])
        settings.repeatsPriority5 = true
        stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.add([Stadium.fan("new")])
        stadium.deliver(Stadium.start())
        stadium.wait(60_000)
        stadium.add([Stadium.fan("latecomer")])
        stadium.run()
        if !isOvertaken { stadium.wait(60_000) }
        var goal = Stadium.event("goal")
        goal.priority = 10
        stadium.deliver(goal)
        for pause in [9_000, 15_000, 60_000] as [Int64] { stadium.run(after: pause) }
        let priorities: [UInt8] = stadium.arrived.filter { $0.destination.kind == .channel }.map(\.item.priority)
        #expect(priorities == (isOvertaken ? [10, 5, 10] : [10]))
    }

    @Test(arguments: ["lost response", "slow broadcast", "crash"])
    mutating func theRepeatSurvives(fault: String) {
        stadium.publish(Stadium.start())
        stadium.wait(5_000)
        stadium.publish(Stadium.event("goal"))
        if fault != "slow broadcast" {
            stadium.inLanes.reverse()
            stadium.respond(count: 1)
            stadium.wait(2_000)
            if fault == "crash" { stadium.crash() } else { stadium.respond(.unknown) }
        }
        stadium.run()
        stadium.run(after: 9_000)
        let quiet: [Bool] = stadium.arrived.filter { $0.destination.kind == .channel }.map(\.item.quiet)
        #expect(quiet == [false, true])
    }

    @Test(arguments: [false, true]) mutating func aStartIsNotAheadOfItsChannel(isBroadcasting: Bool) {
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.publish(Stadium.event("pass"))
        if !isBroadcasting { stadium.respond() }
        var goal = Stadium.event("goal")
        goal.important = true
        stadium.publish(goal)
        stadium.publish(Stadium.event("kickoff"))
        stadium.add([Stadium.fan("late")])
        stadium.run()
        let late: [String] = started(with: isBroadcasting ? "state-pass" : "state-goal")
        let endsOnNewest: Bool = stadium.arrived.last?.has("state-kickoff") == true
        #expect(late == ["late"] && endsOnNewest)
    }

    @Test mutating func aStuckBroadcastDoesNotHoldAStartBack() {
        stadium.publish(Stadium.start())
        stadium.run()
        var goal = Stadium.event("goal")
        goal.important = true
        stadium.publish(goal)
        stadium.wait(5_000)
        stadium.publish(Stadium.event("kickoff"))
        stadium.add([Stadium.fan("late")])
        stadium.run()
        let (newest, withToken) = (started(with: "state-kickoff"), started(with: "input-push-token"))
        #expect(newest == ["late"] && withToken == ["unknown", "late"])
    }

    @Test(arguments: [false, true]) mutating func anEndThatOvertookAStartOutlastsItsInstance(crashes: Bool) {
        stadium.publish(Stadium.start())
        stadium.wait(5_000)
        stadium.publish(Stadium.event("over", .end))
        let refusals: [String] = stadium.publish(Stadium.start("next", user: "old"))
        stadium.inLanes.reverse()
        stadium.run()
        if crashes { stadium.crash() }
        stadium.run()
        stadium.arrived = []
        stadium.run(after: 9_000)
        let repeats: [PushItem] = stadium.arrived.filter { $0.destination.kind == .channel }.map(\.item)
        #expect(refusals.isEmpty)
        #expect(repeats.map(\.event) == [.end])
        #expect(repeats.map(\.quiet) == [true])
    }

    @Test(arguments: [false, true]) mutating func isDeletedEightHoursAfterTheEnd(isForgotten: Bool) throws {
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.publish(Stadium.event("over", .end))
        stadium.run()
        #expect(stadium.arrived.last?.item.event == .end)
        if isForgotten { stadium.send(.forget(origin: 1, key: CoreDriver.activity())) }
        stadium.crash()
        stadium.publish(Stadium.event("next", .update))
        stadium.wait(8 * 3_600_000 - 10_000)
        #expect(stadium.unwantedChannels.isEmpty && !stadium.inLanes.contains { $0.has("state-next") })
        stadium.wait(10_000)
        stadium.send(.channelChanged(key: try #require(stadium.unwantedChannels.first), nil))
        stadium.wait(60_000)
        #expect(!stadium.driver.disk.keys.contains { $0.kind == StoredKind.activityChannel.rawValue })
    }
}
