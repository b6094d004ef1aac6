import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

@Suite struct PutStaleDateTests {
    private let poller: Poller
    private let origin: Int64

    init() throws {
        poller = try Poller { $0.lifecycles[0] = LifecycleOptions(staleAfterSeconds: 90) }
        origin = poller.node.wallMilliseconds / 1_000
    }

    private func staleAt(_ seconds: Int64) -> String { #""stale_at_ms":\#((origin + seconds) * 1_000)"# }

    /// The pushes' stale dates, in seconds from the origin.
    private var dates: [Int64?] {
        poller.node.pushes.map { item, _ in
            let payload = item.payload
            return (try? JSONValue(parsing: payload.span))?["aps"]?["stale-date"]?.integer.map { $0 - origin }
        }
    }

    @Test func aFixedDateCostsNoPushEvenAfterItHasPassed() throws {
        try poller.startCard()
        #expect(try poller.put(1, staleAt(300), #""priority":10"#) == "opened")
        for _ in 0..<5 {
            poller.wait(seconds: 90)
            #expect(try poller.put(1, staleAt(300)) == "unchanged" && poller.warnings == [])
        }
        #expect(try poller.put(1, staleAt(900)) == "updated")
        #expect(dates == [300, 900])
    }

    @Test func aLaterStartHasTheDateUntilItWouldArriveStale() throws {
        try poller.cluster.addFollowers(1..<4)
        for users in [#""u1""#, #""u1","u2""#, #""u1","u2","u3""#] {
            try poller.put(1, staleAt(300), #""users":[\#(users)],"attributes_type":"T","start_expiration_s":60"#)
            poller.wait(seconds: 200)
        }
        let starts = zip(dates, poller.pushes()).filter { $1.contains("start") }
        #expect(starts.first?.0 == 300 && starts.last?.1 == "3 start 1")
        #expect((475...480).contains(starts.last?.0 ?? 0))
    }

    @Test(arguments: [#""stale_at_ms":1800000000"#, #""stale_at_ms":1800000000000,"stale_after_s":60"#])
    func secondsAndASecondDateAreRefused(fields: String) {
        let fault = #expect(throws: WireFault.self) { try poller.put(1, fields) }
        #expect(fault?.field == "stale_at_ms")
    }

    @Test func anEntryGetsTheAppsStaleDate() throws {
        try poller.startCard()
        try poller.put(1, staleAt(300), #""timeline":[\#(poller.entry(20, from: origin * 1_000, #""state":{}"#))]"#)
        poller.wait(seconds: 30)
        #expect(dates.first == 300)
        #expect((110...112).contains(dates.last.flatMap(\.self) ?? 0))
    }
}
