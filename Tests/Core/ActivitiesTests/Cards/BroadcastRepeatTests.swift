import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// When and how a channel gets a state again, for the cards that may have joined it too late.
@Suite struct BroadcastRepeatTests {
    private var stadium = Stadium()

    private var broadcasts: [PushItem] { stadium.arrived.filter { $0.destination.kind == .channel }.map(\.item) }

    private mutating func start(storage: StoragePolicy = .mostRecent) {
        var start = Stadium.start()
        start.targets?.channelStorage = storage
        stadium.add([Stadium.fan("ann")])
        stadium.deliver(start)
    }

    /// The channel's budget gains one broadcast in this many seconds.
    private mutating func start(secondsPerBroadcast seconds: Int) {
        var admission = AdmissionSettings()
        admission.channelStored = Budget(capacity: 10, refillMillitokensPerSecond: 1_000 / seconds)
        stadium = Stadium(driver: CoreDriver(admission: admission))
        start()
    }

    @Test(arguments: [EventKind.update, .end]) mutating func aRepeatWaitsForTheChannelsBudget(kind: EventKind) {
        start(secondsPerBroadcast: 50)
        stadium.deliver(Stadium.event("goal", kind))
        stadium.run(after: 43_000)
        #expect(broadcasts.map(\.quiet) == [false])
        stadium.run()
        #expect(broadcasts.map(\.quiet) == [false, true])
    }

    @Test mutating func aRepeatUsesTheBudgetToo() {
        start(secondsPerBroadcast: 500)
        stadium.deliver(Stadium.event("over", .end))
        stadium.run(after: 500_000)
        stadium.run(after: 490_000)
        #expect(broadcasts.count == 2)
        stadium.run(after: 10_000)
        #expect(broadcasts.count == 3)
    }

    @Test(arguments: [false, true]) mutating func aRepeatedEndExpiresAtOnceOnAChannelWithoutStorage(stores: Bool) {
        start(storage: stores ? .mostRecent : .none)
        stadium.deliver(Stadium.event("over", .end))
        stadium.run(after: 9_000)
        #expect(broadcasts.map(\.quiet) == [false, true])
        #expect(broadcasts.map { $0.expirationSeconds != 0 } == [stores, stores])
        #expect(Set(broadcasts.map(\.timestampSeconds)).count == 2)
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .stale, .overloaded, .unknown])
    mutating func aRepeatedEndThatALaneGivesBackIsRetried(outcome: LaneReport.Outcome) {
        start()
        stadium.deliver(Stadium.event("over", .end))
        stadium.wait(9_000)
        #expect(stadium.inLanes.map(\.item.event) == [.end])
        stadium.respond(outcome)
        stadium.wait(5_000)
        #expect(stadium.inLanes.map(\.item.event) == (outcome == .accepted ? [] : [.end]))
    }

    @Test mutating func aRepeatWaitsForTheFirstBroadcastsResponse() {
        start()
        stadium.publish(Stadium.event("over", .end))
        stadium.wait(10_000)
        #expect(stadium.inLanes.map(\.item.quiet) == [false])
        stadium.run()
        #expect(broadcasts.map(\.quiet) == [false, true])
    }

    @Test mutating func anExpiredEndIsNotRepeated() {
        start()
        var end = Stadium.event("over", .end)
        end.expiresAtMilliseconds = stadium.driver.now.wall + 5_000
        stadium.deliver(end)
        stadium.run(after: 9_000)
        #expect(broadcasts.map(\.quiet) == [false])
    }

    @Test mutating func aForgottenActivityRepeatsNothing() {
        start()
        stadium.deliver(Stadium.event("over", .end))
        stadium.send(.forget(origin: 1, key: CoreDriver.activity()))
        stadium.run(after: 9_000)
        #expect(broadcasts.map(\.quiet) == [false])
    }
}
