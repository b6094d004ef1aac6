import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// An end that is accepted while an alert is still in a card's lane, where the end would replace it.
@Suite struct AlertBeforeEndTests {
    private var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("ann", os: "17.2")])

    init() throws {
        try stadium.put(#"{"state":{"n":1},"users":["ann"],"attributes_type":"Score"}"#)
        stadium.report("ann", 1)
        stadium.run()
        try stadium.put(#"{"state":{"n":2},"alert":{"title":"Goal","body":"b"}}"#, runs: false)
        wait()
        stadium.arrived = []
    }

    private mutating func wait() { for _ in 0..<30 { stadium.wait(100) } }
    private var offered: [EventKind] { stadium.inLanes.map(\.item.event) }

    @Test mutating func aQuietEndWaitsEvenIfTheLaneGivesTheAlertBack() throws {
        try stadium.put("{}", as: .end, runs: false)
        wait()
        #expect(offered == [.update])
        stadium.respond(.stale)
        stadium.run()
        stadium.run()
        #expect(stadium.arrived.map(\.item.event) == [.update, .end])
        #expect(stadium.arrived.first.map { $0.has("Goal") && !$0.item.quiet } == true)
    }

    @Test mutating func anEndWithANewerAlertDoesNotWait() throws {
        try stadium.put(#"{"alert":{"title":"Over","body":"b"}}"#, as: .end, runs: false)
        wait()
        #expect(offered == [.update, .end])
    }

    @Test mutating func anAlertThatIsTwoMinutesOldGivesWay() throws {
        try stadium.put("{}", as: .end, runs: false)
        stadium.wait(120_000)
        stadium.respond(.stale)
        stadium.run()
        #expect(stadium.arrived.map(\.item.event) == [.end])
    }
}
