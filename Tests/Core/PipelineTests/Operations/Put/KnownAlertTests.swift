import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

/// A queue redelivers an alert long after the last 16 IDs have forgotten it.
@Suite struct KnownAlertTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    private func send(_ state: Int, id: String, alerts: Bool = true, usesPut: Bool) throws {
        let alert = alerts ? "," + Poller.alert("Goal \(state)") : ""
        if usesPut {
            try poller.cluster.ask(
                #""put","activity":"match""#, lines: [#"{"id":"\#(id)","state":{"n":\#(state)}\#(alert)}"#])
        } else {
            try poller.cluster.ask(
                #""publish","activity":"match","id":"\#(id)""#,
                lines: [#"{"aps":{"event":"update","content-state":{"n":\#(state)}\#(alert)}}"#])
        }
    }

    private func sendGoalAndMore(usesPut: Bool) throws {
        try send(1, id: "goal", usesPut: usesPut)
        for state in 2...20 { try send(state, id: "minute-\(state)", alerts: false, usesPut: usesPut) }
        poller.wait(seconds: 70)
        #expect(poller.pushes().contains("1 update 1 Goal 1"))
    }

    private var hasRung: Bool {
        poller.wait(seconds: 2)
        return poller.pushes().contains { $0.contains("Goal") }
    }

    @Test(arguments: [false, true]) func aLateRetryIsKnownAfterAFailover(usesPut: Bool) throws {
        try sendGoalAndMore(usesPut: usesPut)
        poller.cluster.moveAll()
        _ = poller.pushes()
        try send(1, id: "goal", usesPut: usesPut)
        poller.wait(seconds: 2)
        #expect(!poller.pushes().contains { $0.hasPrefix("1 update 1") })
    }

    @Test(arguments: [false, true]) func theIDIsFreeForAnotherPayload(usesPut: Bool) throws {
        try sendGoalAndMore(usesPut: usesPut)
        try send(21, id: "goal", usesPut: usesPut)
        #expect(hasRung)
    }

    @Test func aRunThatGoesOnAfterItsAutomaticEndKeepsItsAlerts() throws {
        try sendGoalAndMore(usesPut: false)
        poller.wait(seconds: 8 * 3_600 + 100)
        try send(30, id: "again", alerts: false, usesPut: false)
        try poller.startCard(2)
        try send(1, id: "goal", usesPut: false)
        #expect(!hasRung)
    }

    @Test func aResetFreesTheID() throws {
        try sendGoalAndMore(usesPut: false)
        try poller.reset()
        try send(1, id: "goal", usesPut: false)
        #expect(hasRung)
    }

    @Test func theOldestGiveWayToTheLimitAndToTime() throws {
        let start = WallTime(milliseconds: 1_000)
        var alerts = KnownAlerts()
        for number in 0...RememberedEvent.alertsMax {
            var alert = RememberedEvent()
            alert.idHash = EventID.mark(of: Array("\(number)".utf8))
            alert.dueAt = start.milliseconds
            alerts.add(alert, now: start)
        }
        let loaded = try #require(KnownAlerts(stored: alerts.stored[...]))
        #expect(loaded.find(id: Array("0".utf8), now: start) == nil)
        #expect(loaded.find(id: Array("1".utf8), now: start + (12 * 3_600_000 - 1)) != nil)
        #expect(loaded.find(id: Array("1".utf8), now: start + 12 * 3_600_000) == nil)
    }
}
