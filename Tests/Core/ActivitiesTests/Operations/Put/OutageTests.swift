import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// Runs that follow each other while APNs takes nothing, and a restore that comes before a run's end has left.
@Suite struct OutageTests {
    private var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("aa")])

    private static func call(_ run: Int) -> String {
        #"{"run":"r\#(run)","state":{"n":\#(run)},"topics":["red"],"attributes_type":"Score"}"#
    }

    /// The lanes keep all pushes, and give back only the starts that are recalled.
    private mutating func putInOutage(_ run: Int) throws -> String? {
        let before = stadium.effects.count
        let result = try stadium.put(Self.call(run), runs: false)
        for _ in 0..<20 { stadium.wait(100) }
        let recalled = stadium.effects[before...].flatMap { [$0].offers }.filter(\.0.isRecall).flatMap(\.1)
        let starts = stadium.inLanes.filter { $0.destination.kind == .startToken && recalled.contains($0.destination) }
        stadium.inLanes.removeAll { $0.destination.kind == .startToken && recalled.contains($0.destination) }
        stadium.send(.report(starts.map { LaneReport($0.item, to: $0.destination, .superseded) }))
        return result
    }

    @Test(arguments: [false, true]) mutating func aRunThatHasReachedNoPhoneGivesWay(isRetried: Bool) throws {
        #expect(try stadium.put(Self.call(1)) == "opened")
        #expect(try putInOutage(2) == "opened")
        #expect(stadium.inLanes.contains { $0.destination.kind == .startToken })
        #expect(try putInOutage(3) == "overloaded")
        if isRetried { #expect(try putInOutage(3) == "opened") }
        stadium.run()
        stadium.run()
        #expect(stadium.starts.map { $0.has(#""n":3"#) } == (isRetried ? [false, true] : [false]))
    }

    @Test(arguments: ["import", "restored", "loss"]) func anEarlierRunStillEndsAfter(_ repair: String) throws {
        var source = Stadium(renewAfter: 0, fans: [Stadium.fan("aa", os: "17.2")])
        try source.put(Self.call(1))
        let card = RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("0b"))
        source.send(.register(card))
        source.run()
        source.driver.core.setPauses([
            AppPause(app: "shop").setting(isPaused: true, now: source.driver.now.wall.milliseconds)
        ])
        try source.put(Self.call(2))
        var target = source
        if repair == "import" {
            target = Stadium(renewAfter: 0, fans: [])
            target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
            _ = try target.restore(try source.export(), resumes: false)
        } else {
            target.driver.recover(afterMilliseconds: 20_000, isRestored: repair == "restored")
        }
        target.arrived = []
        target.run()
        let pushes = target.arrived.filter { $0.address == "0b" }
        #expect(pushes.map { $0.item.event == .end && $0.has(#""n":1"#) } == [true])
    }
}
