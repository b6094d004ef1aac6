import LiveActivity
import Testing

@testable import CarillonDelivery

/// The alert of an end goes first, in an update.
@Suite struct EndAlertTests {
    private func end(state: String = #""content-state":{"n":1},"#) throws -> PushItem {
        let json = #"{"aps":{"event":"end",\#(state)"dismissal-date":1,"alert":{"title":"Done","body":"b"}}}"#
        let payload = try #require(TimelinePayload(entry: Array(json.utf8), newest: nil, kind: .device))
        var end = item(1)
        end.event = .end
        end.endAlert = .goesFirst
        end.payload = payload.bytes
        end.layout = payload.layout
        return end
    }

    @Test func theEndFollowsQuietlyAfterASecond() throws {
        var bench = LaneBench()
        bench.offer(try end())
        let update = try bench.sent()
        #expect(
            String(decoding: update.item.payload, as: UTF8.self)
                == #"{"aps":{"event":"update","content-state":{"n":1},"alert":{"title":"Done","body":"b"}}}"#)
        bench.respond(update.id)
        bench.wait(999)
        #expect(bench.send() == nil && bench.reports().isEmpty)
        bench.wait(1)
        let last = try bench.sent()
        #expect(!update.item.quiet && last.item.quiet && last.item.event == .end)
        #expect(last.item.timestampSeconds == update.item.timestampSeconds + 1)
        bench.respond(last.id)
        #expect(bench.reports() == ["1: accepted may have arrived"] && bench.table.counters.replayed == 0)
    }

    @Test func anAlertThatWasPutOffIsSentAgainAndOneThatMayHaveArrivedIsNot() throws {
        var bench = LaneBench()
        bench.offer(try end())
        try bench.respond(bench.sent().id, 503, "ServiceUnavailable")
        bench.wait(5_000)
        let again = try bench.sent()
        #expect(again.item.event == .update && !again.item.quiet)
        bench.fail(again.id, .unknown)
        bench.wait(3_000)
        let last = try bench.sent()
        #expect(last.item.event == .end && last.item.quiet)
    }

    @Test func anEndWithoutAStateKeepsItsAlert() throws {
        var bench = LaneBench()
        bench.offer(try end(state: ""))
        let only = try bench.sent()
        #expect(only.item.event == .end && !only.item.quiet)
    }
}
