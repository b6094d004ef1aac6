import CarillonActivityTypes
import LiveActivity
import Testing
import Wire

/// Timelines that a poller states again and again, and entries with an `alert_id`.
@Suite struct PutTimelineTests {
    private let poller: Poller
    private let origin: Int64

    init() throws {
        poller = try Poller()
        try poller.startCard()
        origin = poller.node.wallMilliseconds
    }

    /// States a plan with one alert, by `put` or as an ordinary update.
    private func plan(getOffAt seconds: Int64, usesPut: Bool) throws {
        let (alert, id) = (Poller.alert("Get off"), #""alert_id":"off""#)
        guard !usesPut else {
            try poller.put(1, #""timeline":[\#(poller.entry(seconds, from: origin, alert, id))]"#)
            return
        }
        let timeline = #""timeline":[\#(poller.entry(seconds, from: origin, id))]"#
        let header = #"{"seq":1,"app":"shop","command":"publish","activity":"match","id":"e\#(seconds)",\#(timeline)}"#
        let payloads = [
            #"{"aps":{"event":"update","content-state":{"n":1}}}"#, #"{"aps":{"event":"update",\#(alert)}}"#,
        ]
        let message = try ProducerMessage.decode((["CRL1", header] + payloads).map { Array($0.utf8) }).get()
        #expect(poller.node.submit(message).first?.hasPrefix("1/1 ack") == true)
        poller.wait(seconds: 2)
    }

    private func alertCount() -> Int { poller.pushes().count { $0.hasSuffix("Get off") } }

    @Test(arguments: [false, true]) func anAlertThatMovesIntoThePastIsSentNow(usesPut: Bool) throws {
        try plan(getOffAt: 600, usesPut: usesPut)
        poller.wait(seconds: 300)
        try plan(getOffAt: 590, usesPut: usesPut)
        #expect(alertCount() == 0)
        try plan(getOffAt: 100, usesPut: usesPut)
        #expect(alertCount() == 1)
    }

    @Test(arguments: [false, true]) func anAlertThatMovesAfterItWasSentIsNotSentAgain(usesPut: Bool) throws {
        try plan(getOffAt: 10, usesPut: usesPut)
        poller.wait(seconds: 10)
        #expect(alertCount() == 1)
        poller.cluster.moveAll()
        for seconds in [60, 5, 40] as [Int64] { try plan(getOffAt: seconds, usesPut: usesPut) }
        poller.wait(seconds: 60)
        #expect(alertCount() == 0)
    }

    @Test func aMovedAlertTakesTheStateThatThePlanHasReached() throws {
        func plan(_ shift: Int64) throws {
            let entries = [
                poller.entry(200 + shift, from: origin, #""state":{"n":2},"alert_id":1"#, Poller.alert("Go")),
                poller.entry(210 + shift, from: origin, #""state":{"n":3}"#),
            ]
            try poller.put(1, #""timeline":[\#(entries.joined(separator: ","))]"#)
        }
        poller.wait(seconds: 100)
        try plan(0)
        try plan(-190)
        #expect(poller.pushes().last == "1 update 3 Go")
    }

    @Test func aCallAndAnEntryShareTheirAlertIDs() throws {
        try plan(getOffAt: 10, usesPut: true)
        poller.wait(seconds: 10)
        try poller.put(2, Poller.alert("Get off"), #""alert_id":"off""#)
        #expect(alertCount() == 1)
    }

    @Test func aRepeatedCallKeepsTheStateOfAnEntry() throws {
        let fields = #""stale_after_s":60,"timeline":[\#(poller.entry(5, from: origin, #""state":{"n":2}"#))]"#
        try poller.put(1, fields)
        poller.wait(seconds: 5)
        #expect(try poller.put(1, fields) == "unchanged" && poller.ack?.warnings == [])
        poller.wait(seconds: 20)
        #expect(try poller.put(1, fields) == "refreshed")
        #expect(poller.pushes() == ["1 update 1", "1 update 2", "1 update 2"])
    }

    @Test func aCallWithoutATimelineClearsIt() throws {
        try plan(getOffAt: 10, usesPut: true)
        try poller.put(1)
        poller.wait(seconds: 10)
        #expect(alertCount() == 0)
    }

    @Test func aTimelineThatHasEndedOpensNoRun() throws {
        let timeline = #""timeline":[\#(poller.entry(5, from: origin, #""end":true"#))]"#
        try poller.put(1, timeline)
        poller.wait(seconds: 70)
        #expect(try poller.put(1, timeline) == "refused: ended")
        #expect(poller.pushes() == ["1 update 1", "1 end 1"])
    }
}
