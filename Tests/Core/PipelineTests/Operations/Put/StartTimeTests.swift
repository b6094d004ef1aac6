import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// `put` with `start_at_ms`.
@Suite struct StartTimeTests {
    private let poller: Poller
    private let origin: Int64

    init() throws {
        poller = try Poller { $0.lifecycles[0]?.endAfterIdleSeconds = 600 }
        try poller.cluster.addFollowers(1..<3)
        origin = poller.node.wallMilliseconds
    }

    private func at(_ seconds: Int64) -> String { #""start_at_ms":\#(origin + seconds * 1_000)"# }

    private func pushes(until seconds: Int64) -> [String] {
        poller.wait(seconds: seconds - (poller.node.wallMilliseconds - origin) / 1_000)
        return poller.pushes()
    }

    @Test(arguments: [false, true]) func theCardComesWithTheNewestStateAndTheOpeningAlert(moves: Bool) throws {
        #expect(try poller.put(1, Poller.anna, at(60), Poller.alert("Class")) == "opened")
        #expect(try poller.put(2, #""users":["u1","u2"],"attributes_type":"T""#, Poller.alert("Class")) == "updated")
        if moves { poller.cluster.moveAll() }
        #expect(pushes(until: 58) == [])
        #expect(pushes(until: 63).sorted() == ["1 start 2 Class", "2 start 2 Class"])
    }

    @Test(arguments: [false, true]) func theTimeMovesAndReturns(hasIDs: Bool) throws {
        for seconds: Int64 in [30, 60, 30] {
            let id = hasIDs ? #","id":"at-\#(seconds)""# : ""
            #expect(try ["opened", "updated"].contains(poller.put(1, Poller.anna, at(seconds) + id)))
        }
        #expect(pushes(until: 28) == [])
        #expect(pushes(until: 33) == ["1 start 1"])
        #expect(pushes(until: 70) == [])
    }

    @Test func onceTheCardIsUpItChangesNothing() throws {
        try poller.put(1, Poller.anna, at(0))
        #expect(try poller.put(1, Poller.anna, at(60)) == "unchanged" && poller.notes.contains("start-passed"))
        #expect(pushes(until: 70) == ["1 start 1"])
    }

    @Test func anEarlierEndStartsNoCard() throws {
        try poller.put(1, Poller.anna, at(30), Poller.alert("Class"))
        #expect(try poller.end() == "ended")
        #expect(pushes(until: 40) == [])
    }

    @Test func theWaitIsNeitherIdleNorStaleTime() throws {
        try poller.put(1, Poller.anna, at(7_200))
        #expect(pushes(until: 7_190) == [])
        poller.wait(seconds: 15)
        let start = try #require(poller.node.pushes.first?.item.payload)
        let date = try JSONValue(parsing: start.span)["aps"]?["stale-date"]?.integer
        #expect(date ?? 0 >= origin / 1_000 + 7_200 + 3_600)
        #expect(try poller.put(2, Poller.anna) == "updated")
    }

    @Test func aTimeInSecondsIsRefused() throws {
        #expect(throws: WireFault.self) { try poller.put(1, Poller.anna, #""start_at_ms":\#(origin / 1_000)"#) }
    }

    @Test func anEarlierAlertReturnsWithItsPlan() throws {
        for (room, title) in [(1, "A"), (2, "B"), (1, "A")] {
            try poller.put(room, Poller.anna, at(30), Poller.alert(title))
        }
        #expect(pushes(until: 33) == ["1 start 1 A"])
    }
}
