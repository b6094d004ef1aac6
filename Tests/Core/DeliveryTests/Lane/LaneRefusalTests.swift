import CarillonClockLiterals
import CarillonPrimitives
import LiveActivity
import Testing

@testable import CarillonDelivery

/// What APNs refuses without saying why, and what an operator hears of it.
@Suite struct LaneRefusalTests {
    @Test func aRefusalWithoutAKnownReasonIsTriedAgain() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        try bench.respond(bench.sent().id, 400, "SomethingNew")
        #expect(bench.reports() == ["1: deferred(reason: \"SomethingNew\")"])
        #expect(bench.send() == nil)
        bench.wait(1_000)
        let again = try bench.sent()
        #expect(again.item.sequence == 1 && !again.item.quiet)
        bench.respond(again.id, 404)
        bench.offer(item(2))
        #expect(try bench.sent().item.sequence == 2)
        #expect(bench.reports().last == "1: failed(status: 404, reason: \"HTTP 404\")")
        let start = LaneGroup(app: 0, broadcast: false)
        bench.offer(item(1, event: .start), to: token(kind: .startToken))
        try bench.respond(bench.sent(start).id, 400, "SomethingNew")
        #expect(bench.reports() == ["1: failed(status: 400, reason: \"SomethingNew\")"])
    }

    @Test func aLaneGroupKnowsWhetherEverythingIsRefused() throws {
        let laneGroup = LaneGroup(app: 0, broadcast: true)
        var bench = LaneBench()
        func refused() -> Int64? {
            bench.table.record(of: laneGroup)?.refusedMilliseconds(now: bench.now.boot, within: 60_000)
        }
        for number in 1...2 {
            bench.offer(item(1, at: bench.now), to: channel(number))
            try bench.respond(bench.sent().id, 413, "PayloadTooLarge")
            #expect(bench.table.record(of: laneGroup)?.streak?.isWide == (number == 2))
            bench.wait(10_000)
        }
        #expect(refused() == 20_000)
        bench.wait(60_000)
        #expect(refused() == nil, "nobody has tried for long")
        bench.offer(item(2, at: bench.now), to: channel(1))
        try bench.respond(bench.sent().id, 413, "PayloadTooLarge")
        #expect(refused() != nil)
        bench.offer(item(2, at: bench.now), to: channel(2))
        try bench.respond(bench.sent().id)
        #expect(refused() == nil)
    }

    @Test func whatOneLoopAcceptsSpeaksForAll() {
        let late = moment(9_000)
        var (one, other) = (RefusalRecord(), RefusalRecord())
        one.refuse(item(1), channel(1), ProviderResponse(status: 413), moment(1_000))
        other.refuse(item(1), channel(2), ProviderResponse(status: 413), moment(5_000))
        let both = one.merged(with: other)
        #expect(both.streak?.isWide == true && both.refusedMilliseconds(now: 9_000, within: 60_000) == 8_000)
        other.accept(late)
        #expect(one.merged(with: other).streak == nil)
    }

    /// No device looks at the stamp of an ordinary notification, and nobody would make another one.
    @Test func anOrdinaryNotificationIsNeverTooOld() throws {
        var bench = LaneBench()
        let phone = token(kind: .ordinaryToken)
        bench.offer(item(1, event: .start, important: true, expiresAt: moment(60_000).wall), to: phone)
        bench.wait(30_000)
        let request = try bench.sent(LaneGroup(phone))
        bench.respond(request.id, 503)
        bench.wait(31_000)
        #expect(bench.send(LaneGroup(phone)) == nil)
        #expect(bench.reports().last == "1: expired")
    }

    @Test func throttlingOfEverythingCountsAsRefusal() throws {
        var bench = LaneBench()
        for number in 1...2 {
            bench.offer(item(1), to: channel(number))
            try bench.respond(bench.sent().id, 429, "TooManyRequests")
        }
        let streak = bench.table.record(of: LaneGroup(app: 0, broadcast: true))?.streak
        #expect(streak?.isWide == true && streak?.reason == "TooManyRequests")
    }
}
