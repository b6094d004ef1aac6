import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// Which starts get a channel, and when.
@Suite struct ChannelNeedTests {
    private var stadium = Stadium()

    private var ranks: [UInt32] {
        stadium.effects.compactMap { if case .channelWanted(_, _, let producer) = $0 { producer.rank } else { nil } }
    }

    /// Ends nine minutes before the start.
    private mutating func schedule() {
        stadium.add([Stadium.fan("ann")])
        var start = Stadium.start()
        start.notBeforeMilliseconds = stadium.driver.now.wall + 20 * 60_000
        stadium.publish(start)
        stadium.wait(9 * 60_000)
        #expect(ranks.isEmpty)
        stadium.wait(2 * 60_000)
        #expect(ranks == [ChannelNeed(followers: 1, isDue: false).rank])
    }

    @Test(arguments: [false, true]) mutating func aScheduledStartFindsItsChannelReadyAndUnused(restarts: Bool) {
        schedule()
        stadium.createsChannels = false
        if restarts { stadium.crash() }
        stadium.publish(Stadium.event("line-up"))
        stadium.run()
        #expect(stadium.arrived.isEmpty)
        stadium.run(after: 9 * 60_000)
        #expect(stadium.starts.map { $0.has("input-push-channel") } == [true])
    }

    @Test(arguments: [
        ScheduleInput.Operation.cancel,
        .move(notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start + 86_400_000)),
    ])
    mutating func itIsFreedIfTheStartDoesNotCome(operation: ScheduleInput.Operation) {
        schedule()
        stadium.send(.schedule(ScheduleInput(origin: 1, operation, key: CoreDriver.activity())))
        stadium.run(after: 60_000)
        #expect(stadium.unwantedChannels.count == 1)
    }

    @Test(
        arguments: [(3, 99, true, .reserved), (3, 100, true, nil), (3, 1, false, nil), (5, 100, true, .limit)]
            as [(Int, Int, Bool, NoChannel?)])
    mutating func aStartWithoutAChannelLeavesAtOnce(used: Int, fans: Int, reserves: Bool, expected: NoChannel?) {
        var settings = OwnerSettings(apps: ["shop"])
        (settings.channelsPerAppMax, settings.appsReservingChannels) = (5, reserves ? [0] : [])
        stadium = Stadium(driver: CoreDriver(settings: settings))
        for number in 0..<used { stadium.driver.makeChannel(CoreDriver.channel("own\(number)")) }
        stadium.add((0..<fans).map { Stadium.fan("fan\($0)") })
        stadium.publish(Stadium.start())
        stadium.run()
        let funnel = stadium.driver.show()?.funnel
        #expect(funnel?.noChannel == expected && funnel?.accepted == fans)
        #expect(funnel?.onChannel == (expected == nil ? fans : 0))
    }
}
