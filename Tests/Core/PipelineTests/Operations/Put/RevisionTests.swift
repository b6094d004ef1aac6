import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// The revisions that client libraries take from their clock, beside a backend's own.
@Suite struct RevisionTests {
    private let poller: Poller

    init() throws { poller = try Poller() }

    private func clock(ahead seconds: Int64 = 0) -> String {
        #""revision":\#((poller.node.wallMilliseconds + seconds * 1_000) * 1_000),"revision_is_clock":true"#
    }

    @Test(arguments: [false, true]) func theClockBlocksNoOwnNumber(failsOver: Bool) throws {
        try poller.put(1, #""revision":2"#)
        #expect(try poller.put(2, clock()) == "updated")
        if failsOver { poller.cluster.moveAll() }
        #expect(try poller.put(0, #""revision":1"#) == "refused: superseded")
        #expect(try poller.put(0, clock(ahead: -60)) == "refused: superseded")
        #expect(try poller.end(#""revision":3"#) == "ended")
    }

    @Test(arguments: [1, 2]) func aHostThatIsAheadBlocksNoOther(state: Int) throws {
        try poller.put(1, clock())
        try poller.put(state, clock(ahead: 3_600))
        #expect(try poller.put(3, clock(ahead: -60)) == "refused: superseded")
        #expect(try poller.put(3, clock()) == "updated")
    }

    @Test func aHostThatIsSlightlyAheadKeepsItsOrder() throws {
        try poller.put(2, clock(ahead: 2))
        #expect(try poller.put(1, clock(ahead: 0)) == "refused: superseded")
    }

    @Test func theClockBlocksNoEventsOwnNumber() throws {
        #expect(try poller.cluster.publish("update", #","revision":\#(poller.node.wallMilliseconds * 1_000)"#) == "ack")
        #expect(try poller.cluster.publish("end", #","revision":3"#) == "ack")
    }
}
