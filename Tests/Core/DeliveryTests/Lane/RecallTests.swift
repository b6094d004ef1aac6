import LiveActivity
import Testing

@testable import CarillonDelivery

/// The core takes an item back from its lane.
@Suite struct RecallTests {
    @Test func whatIsRecalledIsNotSentAgain() throws {
        var bench = LaneBench()
        let recall = PushItem(recalling: item(1).keyHandle, upTo: 0)
        bench.offer(item(1, important: true))
        try bench.respond(bench.sent().id, 503, "ServiceUnavailable")
        bench.offer(item(2))
        _ = bench.reports()
        bench.offer(recall)
        #expect(bench.reports() == ["2: superseded", "1: superseded"] && bench.table.count == 0)

        bench.offer(item(3))
        let flying = try bench.sent()
        bench.offer(recall)
        bench.fail(flying.id, .unprocessed)
        #expect(bench.send() == nil && bench.reports() == ["3: superseded"])
    }

    /// A hand-over waits for its starts less long than a back-off may last.
    @Test(arguments: [(UInt16(503), "ServiceUnavailable"), (429, "TooManyRequests")])
    func whatIsRecalledInFlightComesBackWithItsRefusal(status: UInt16, reason: String) throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let flying = try bench.sent()
        bench.offer(PushItem(recalling: item(1).keyHandle, upTo: 0))
        bench.respond(flying.id, status, reason)
        #expect(bench.reports().last == "1: superseded")
    }

    @Test func aRecallDoesNotEndTheWaitThatAPNsAskedFor() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        try bench.respond(bench.sent().id, 429, "TooManyRequests")
        bench.offer(PushItem(recalling: item(1).keyHandle, upTo: 0))
        bench.offer(item(2))
        #expect(bench.send() == nil)
        bench.wait(5_000)
        #expect(bench.send()?.item.sequence == 2)
    }

    @Test func aRecallSparesLaterOffers() {
        var bench = LaneBench()
        var later = item(1)
        later.offer.number = 5
        bench.offer(later)
        bench.offer(PushItem(recalling: later.keyHandle, upTo: 4))
        #expect(bench.send() != nil)
    }

    @Test func aPausedAppGetsItsItemsBack() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        bench.offer(item(2))
        bench.table.pausedApps = [0]
        #expect(bench.send() == nil && bench.reports() == ["1: stale", "2: stale"])
        var end = item(3)
        end.passesPause = true
        bench.offer(end)
        #expect(bench.send() != nil)
    }
}
