import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// Whether a start whose ID was used many hours ago is a retry or begins another run.
@Suite struct OldStartIDTests {
    private var site: Stadium
    private var start = Stadium.start("daily", user: "ann")

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.activityKeepMilliseconds = 48 * Stadium.hour
        site = Stadium(driver: CoreDriver(settings: settings))
        site.add([Stadium.fan("ann")])
        start.replaces = true
        site.deliver(start)
    }

    private mutating func instances(afterHours hours: Int64) -> [UInt32] {
        site.wait(hours * Stadium.hour)
        return site.send(.publish(start)).acknowledgments.map(\.instance)
    }

    @Test(arguments: [(19, 19, 1), (20, 20, 2), (1, 21, 2)] as [(Int64, Int64, UInt32)])
    mutating func anEndedRunHoldsItsIDForTwentyHours(sentAt: Int64, dueAt: Int64, instance: UInt32) {
        site.deliver(Stadium.event("over", .end))
        if dueAt > sentAt {
            start.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + dueAt * Stadium.hour)
        }
        #expect(instances(afterHours: sentAt) == [instance])
    }

    @Test mutating func aStartThatNamesItsInstanceIsAlwaysARetry() {
        site.deliver(Stadium.event("over", .end))
        (start.replaces, start.instance) = (false, 1)
        #expect(instances(afterHours: 21) == [1])
    }

    @Test(arguments: [7, 8] as [Int64], [false, true])
    mutating func aRunIsReplacedOnlyAfterEightSilentHours(silence: Int64, replaces: Bool) {
        site.wait(14 * Stadium.hour)
        site.deliver(Stadium.event("news"))
        start.replaces = replaces
        #expect(instances(afterHours: silence) == [silence == 8 && replaces ? 2 : 1])
    }

    @Test(arguments: [EventKind.start, .update, .end]) mutating func aRunWithPlansKeepsItsID(kind: EventKind) {
        var plan = kind == .start ? Stadium.start("later", user: "bob") : Stadium.event("later", kind)
        if kind == .update {
            plan.timeline = [.at(23 * 3_600, "late")]
        } else {
            plan.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 23 * Stadium.hour)
        }
        #expect(site.publish(plan) == [])
        #expect(instances(afterHours: 21) == [1])
    }

    @Test mutating func theIDOfAReplacedRunMayReplaceABusyOne() {
        var other = start
        other.eventID = Array("other".utf8)
        site.wait(19 * Stadium.hour)
        site.deliver(other)
        #expect(instances(afterHours: 2) == [3])
    }

    @Test mutating func onlyARetryThatNamesNoInstanceIsWarnedOfAnEarlierRun() {
        var (other, named) = (start, start)
        (other.eventID, named.instance, named.replaces) = (Array("other".utf8), 1, false)
        site.deliver(other)
        let acks = [start, named, other].flatMap { site.send(.publish($0)).acknowledgments }
        #expect(acks.map(\.matchesEarlierRun) == [true, false, false])
    }
}
