import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// Repeats of broadcasts that outlast their owner or their instance.
@Suite struct InheritedRepeatTests {
    private var site = Stadium()

    init() {
        site.add([Stadium.fan("ann")])
        var start = Stadium.start()
        start.lifecycle.startExpirationSeconds = 600
        site.deliver(start)
    }

    private mutating func broadcasts(afterSeconds seconds: Int64) -> [EventKind] {
        site.arrived = []
        site.run(after: seconds * 1_000)
        return site.arrived.filter { $0.destination.kind == .channel }.map(\.item.event)
    }

    @Test(
        arguments: [(.update, 30, true), (.update, 90, false), (.end, 900, true), (.end, 1_300, false)]
            as [(EventKind, Int64, Bool)])
    mutating func aNewOwnerRepeatsWhatAStartMayHaveMissed(kind: EventKind, second: Int64, isRepeated: Bool) {
        site.wait(second * 1_000)
        site.deliver(Stadium.event("e", kind))
        site.crash()
        site.run()
        #expect(broadcasts(afterSeconds: 9) == (isRepeated ? [kind] : []))
    }

    @Test(arguments: [false, true]) mutating func anEarlierRunsEndIsRepeatedUntilItsStartsExpire(restarts: Bool) {
        site.deliver(Stadium.event("over", .end))
        site.deliver(Stadium.start("next", user: "bob"))
        if restarts { site.crash() }
        #expect([9, 240, 400, 240].map { broadcasts(afterSeconds: $0) } == [[.end], [.end], [.end], []])
        site.crash()
        #expect(broadcasts(afterSeconds: 9) == [])
    }
}
