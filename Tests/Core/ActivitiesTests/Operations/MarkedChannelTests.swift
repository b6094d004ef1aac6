import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// What an event's `end_after_idle_s` and `delete_channels_after_ms` do to permanent and adopted channels.
@Suite struct MarkedChannelTests {
    private static let hour: Int64 = 3_600_000

    private let key: Key = CoreDriver.channel()
    private var driver: CoreDriver

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.endedChannelMilliseconds = [0: Self.hour]
        driver = CoreDriver(settings: settings)
    }

    private mutating func publish(_ kind: EventKind) {
        var event: PublishInput = CoreDriver.event("a", key, kind)
        event.lifecycle.endAfterIdleSeconds = 28_800
        _ = driver.deliver(driver.publishDurably(event), seconds: 1)
    }

    /// Returns whether the channel was sent an end, and whether its deletion was requested.
    private mutating func waitOvernight() -> [Bool] {
        var (isEnded, isDeleted) = (false, false)
        for _ in 0..<12 {
            let effects: [OwnerEffect] = driver.wait(milliseconds: Self.hour)
            if effects.contains(.channelOver(key)) { isDeleted = true }
            if driver.deliver(effects, seconds: 1).contains(where: { $0.event == .end }) { isEnded = true }
        }
        return [isEnded, isDeleted]
    }

    @Test(
        arguments: [([], [true, true]), (.adopted, [true, false]), (.permanent, [false, false])]
            as [(ChannelMarks, [Bool])])
    mutating func aQuietNight(marks: ChannelMarks, expected: [Bool]) {
        driver.makeChannel(marks: marks)
        publish(.update)
        #expect(waitOvernight() == expected)
    }

    @Test(arguments: [false, true]) mutating func aPendingAutomaticEndIsCancelled(restarts: Bool) {
        driver.makeChannel()
        publish(.update)
        driver.makeChannel(marks: .permanent)
        if restarts { driver.restart() }
        #expect(waitOvernight() == [false, false])
        #expect(driver.publishDurably(CoreDriver.event("next", key)).acknowledgments.map(\.instance) == [1])
    }

    @Test(arguments: [ChannelMarks.adopted, .permanent])
    mutating func afterTheBackendsEndOnlyAPermanentChannelStays(marks: ChannelMarks) {
        driver.makeChannel()
        publish(.end)
        driver.makeChannel(marks: marks)
        #expect(waitOvernight()[1] == (marks == .adopted))
    }

    @Test mutating func anAdminsEndDeletesNoAdoptedChannel() {
        driver.makeChannel(marks: .adopted)
        publish(.update)
        driver.send(.adminEnd(AdminEndInput(origin: 9, key: key, admin: [], removesCards: true)))
        #expect(waitOvernight() == [true, false])
    }

    @Test mutating func aResetCallsOffTheDeletion() {
        driver.makeChannel()
        publish(.end)
        driver.send(.reset(AdminEndInput(origin: 9, key: key, admin: [], removesCards: false), skipsEnded: false))
        #expect(waitOvernight() == [false, false])
    }
}
