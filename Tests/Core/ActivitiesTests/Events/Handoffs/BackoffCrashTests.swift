import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// The owner crashes after APNs has put off an alert or a start.
@Suite struct BackoffCrashTests {
    private var stadium = Stadium(renewAfter: 0, fans: ["ann", "ben"].map { Stadium.fan($0, os: "17.2") })

    private var rings: [String] {
        stadium.arrived.filter { !$0.item.quiet && $0.has("Goal") }.map(\.address).sorted()
    }

    private mutating func put(_ state: Int, alerts: Bool = true) throws {
        let alert = alerts ? #","alert":{"title":"Goal","body":"b"}"# : ""
        let audience = #""users":["ann","ben"],"attributes_type":"Score""#
        try stadium.put(#"{"state":{"n":\#(state)},\#(audience)\#(alert)}"#, runs: false)
        for _ in 0..<15 { stadium.wait(100) }
    }

    private mutating func startCards() throws {
        try put(1, alerts: false)
        stadium.run()
        for user in ["ann", "ben"] { stadium.report(user, 1) }
        stadium.run()
    }

    /// APNs accepts Ben's push, and puts off Ann's. Returns hers.
    private mutating func putOffAnn() throws -> Stadium.Push {
        let index = try #require(stadium.inLanes.firstIndex { $0.address.contains("ann") })
        let push = stadium.inLanes.remove(at: index)
        try #require(push.item.parksInBackoff)
        stadium.respond()
        report(push, .deferred(reason: "503"))
        return push
    }

    private mutating func report(_ push: Stadium.Push, _ outcome: LaneReport.Outcome) {
        var report = LaneReport(push.item, to: push.destination, outcome)
        report.isParked = true
        stadium.send(.report([report]))
        for _ in 0..<15 { stadium.wait(100) }
    }

    private mutating func crashTwice() {
        for _ in 0..<2 {
            stadium.crash()
            stadium.run()
        }
    }

    @Test(arguments: ["none", "before", "after"]) mutating func anAlertRingsOnce(plainUpdate: String) throws {
        try startCards()
        try put(2)
        if plainUpdate == "before" { try put(3, alerts: false) }
        _ = try putOffAnn()
        if plainUpdate == "after" { try put(3, alerts: false) }
        crashTwice()
        #expect(rings == ["ann1", "ben1"])
        #expect(
            stadium.arrived.last { $0.address == "ann1" }?.has(plainUpdate == "none" ? #""n":2"# : #""n":3"#) == true)
    }

    @Test mutating func aStartIsSentOnce() throws {
        try put(1)
        _ = try putOffAnn()
        crashTwice()
        #expect(stadium.started.count == 2 && Set(rings) == Set(stadium.started))
    }

    @Test(arguments: [false, true]) mutating func aRetryOnItsWayIsNotRepeated(isStart: Bool) throws {
        if !isStart { try startCards() }
        try put(2)
        report(try putOffAnn(), .stale)
        #expect(stadium.inLanes.count == 1 && stadium.driver.core.counters.startsSent == 2)
        crashTwice()
        #expect(rings.count == 2 && Set(rings).count == 2)
    }
}
