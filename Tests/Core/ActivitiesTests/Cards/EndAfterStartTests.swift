import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// Events whose state or timestamp depends on the starts before them.
@Suite struct EndAfterStartTests {
    private var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("ann", os: "17.2")])

    init() {
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.report("ann", 1)
        stadium.run()
    }

    private var ends: [Stadium.Push] {
        stadium.arrived.filter { $0.item.event == .end && $0.destination.kind == .token }
    }

    @Test mutating func aBareEndTakesItsStartsStateAfterTheFormerEndGotANewVersion() throws {
        stadium.publish(Stadium.event("e", .end))
        stadium.publish(Stadium.start("t"))
        stadium.wait(1_500)
        stadium.respond(.stale)
        stadium.run()
        stadium.reportToken(of: "ann")
        var bare = Stadium.event("bare", .end)
        bare.payload = Array(#"{"aps":{"event":"end"}}"#.utf8)
        stadium.publish(bare)
        stadium.run()
        #expect(ends.count == 2 && ends.last?.has("state-t") == true)
    }

    @Test mutating func aFormerInstancesEndGetsAFreshTimestampAfterACrash() throws {
        stadium.publish(Stadium.event("e", .end))
        stadium.publish(Stadium.start("t"))
        stadium.wait(1_500)
        stadium.crash()
        stadium.run()
        try #require(ends.count == 2)
        #expect(ends[1].item.timestampSeconds > ends[0].item.timestampSeconds)
    }

    @Test mutating func aScheduledUpdateStaysAboveAStartThatLeftBetweenTwoCrashes() throws {
        stadium.publish(Stadium.event("u"))
        var later = Stadium.event("later")
        later.notBeforeMilliseconds = stadium.driver.now.wall + 6_000
        stadium.publish(later)
        stadium.crash()
        stadium.add([Stadium.fan("ben", os: "17.2")])
        for _ in 0..<5 { stadium.wait(100) }
        stadium.respond()
        let start = try #require(stadium.starts.last { $0.address.contains("ben") })
        stadium.crash()
        for _ in 0..<3 { stadium.run() }
        let update = try #require(stadium.arrived.last { $0.has("state-later") })
        #expect(update.item.timestampSeconds > start.item.timestampSeconds)
    }
}
