import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// The notes about what an acknowledged request will not show, and the push that a repeated alert saves.
@Suite struct OmissionTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    private func hasNote(_ rule: String) -> Bool {
        if case .ack(let ack) = poller.node.lastResponse { ack.notes.contains { $0.rule == rule } } else { false }
    }

    @Test func anAlertThatCountsAsARepeatIsNoted() throws {
        try poller.put(1, Poller.alert("Goal"))
        #expect(!hasNote("alert-repeated"))
        try poller.put(0)
        #expect(try poller.put(1, Poller.alert("Goal")) == "updated" && hasNote("alert-repeated"))
        #expect(try poller.put(1, Poller.alert("Goal")) == "unchanged" && !hasNote("alert-repeated"))
        try poller.put(2, Poller.alert("Goal"), #""alert_id":"second""#)
        try poller.put(3, Poller.alert("Goal"), #""alert_id":"second""#)
        #expect(!hasNote("alert-repeated"))
        #expect(poller.pushes() == ["1 update 1 Goal", "1 update 0", "1 update 1", "1 update 2 Goal", "1 update 3"])
    }

    @Test func anAlertThatIsNotSentCostsNoPush() throws {
        try poller.put(1, Poller.alert("Goal"))
        for _ in 0..<3 {
            #expect(try poller.put(1) == "unchanged")
            #expect(try poller.put(1, Poller.alert("Goal")) == "unchanged")
        }
        #expect(poller.pushes() == ["1 update 1 Goal"])
        #expect(try poller.put(1, #""stale_after_s":600"#) == "updated")
    }

    @Test(arguments: [
        (#""state":{"n":2}"#, false), (#""revision":9"#, false), (#""state":{"n":3}"#, true),
        (#""dismiss_after_s":0"#, true),
    ]) func aSecondEndIsNotedIfItDiffers(fields: String, isNoted: Bool) throws {
        try poller.put(1)
        try poller.end(#""state":{"n":2}"#)
        #expect(try poller.end(fields) == "unchanged" && hasNote("end-repeated") == isNoted)
    }

    @Test func aScheduleThatIsMovedBackIsNoted() throws {
        try poller.cluster.addFollowers(2..<3)
        let now = poller.node.wallMilliseconds
        func schedule(_ minutes: Int64) throws -> String {
            try poller.cluster.ask(
                #""publish","activity":"class","id":"at-\#(minutes)","users":["u2"],"#
                    + #""not_before_ms":\#(now + minutes * 60_000)"#,
                lines: [
                    #"{"aps":{"event":"start","content-state":{},"attributes-type":"T","attributes":{},"#
                        + #""alert":{"title":"a","body":"b"}}}"#
                ])
        }
        for (minutes, isNoted) in [(Int64(10), false), (10, false), (20, false), (10, true), (20, false)] {
            #expect(try schedule(minutes).hasPrefix("ack") && hasNote("start-cancelled") == isNoted)
        }
    }
}
