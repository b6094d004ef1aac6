import CLinux
import CarillonClockLiterals
import CarillonDelivery
import CarillonHTTP2
import CarillonHTTP2Server
import CarillonPrimitives
import Loops
import Testing

@testable import CarillonAPNs

@Suite struct LeaseTests {
    private func leased(until deadline: BootTime, _ seen: Lock<Int>) throws -> ServiceBench {
        try ServiceBench(change: { $0.leasedUntilBootMilliseconds = deadline }) { turn in
            for request in turn.requests {
                seen.withLock { $0 += 1 }
                turn.respond(request)
            }
        }
    }

    @Test func nothingLeavesWithoutALease() throws {
        let seen = Lock(0)
        let bench = try leased(until: 0, seen)
        bench.offer(0..<50)
        expectSoon("the offers are in their lanes") { bench.service.statistics().loops[0].lanes == 50 }
        for _ in 0..<20 { bench.server.each { _ in } }
        #expect(seen.withLock { $0 } == 0)
        bench.service.lease(
            SendingLease(untilBootMilliseconds: BootTime(milliseconds: Clock.bootMilliseconds() + 60_000)))
        expectSoon("all leave with the lease") { bench.acceptedCount == 50 }
        bench.service.lease(SendingLease(untilBootMilliseconds: BootTime(milliseconds: Clock.bootMilliseconds() - 1)))
        bench.offer(50..<60)
        expectSoon("more are in their lanes") { bench.service.statistics().loops[0].lanes == 10 }
        for _ in 0..<20 { bench.server.each { _ in } }
        #expect(seen.withLock { $0 } == 50)
        // The newest version leaves when the lease is back.
        bench.offer(50..<60, sequence: 2)
        bench.service.lease(SendingLease(untilBootMilliseconds: .distantFuture))
        expectSoon("they leave in the end") { bench.acceptedCount == 60 }
        bench.stop()
    }

    @Test func aLeaseRunsOutByItself() throws {
        let bodies = Lock<[String]>([])
        let bench = try ServiceBench(change: { $0.leasedUntilBootMilliseconds = .distantFuture }) { turn in
            for request in turn.requests {
                bodies.withLock { $0.append(request.bodyText) }
                turn.respond(request)
            }
        }
        var sequence: UInt64 = 1
        bench.offer(0..<1, sequence: sequence)
        expectSoon("the connection is open") { bench.acceptedCount == 1 }
        let deadline = Clock.bootMilliseconds() + 300
        bench.service.lease(SendingLease(untilBootMilliseconds: BootTime(milliseconds: deadline)))
        expectSoon("the lease is over") {
            sequence += 1
            bench.offer(0..<1, sequence: sequence)
            return Clock.bootMilliseconds() > deadline && bench.service.inFlight == 0
        }
        bench.offer(0..<1, sequence: sequence + 1)
        expectSoon("the last version waits") {
            bench.service.statistics().loops[0].counters.offered > Int(sequence)
        }
        for _ in 0..<20 { bench.server.each { _ in } }
        #expect(bodies.withLock { !$0.isEmpty && !$0.contains { $0.contains("\"n\":\(sequence + 1)}") } })
        bench.stop()
    }

    @Test func withdrawalsThatPileUpShareAScan() throws {
        let bench = try leased(until: 0, Lock(0))
        bench.offer(0..<5_000)
        // A scan of these lanes takes far longer than posting a withdrawal does.
        for keyHandle in UInt64(0)..<1_000 { #expect(bench.service.withdraw(keyHandles: [keyHandle])) }
        expectSoon("all are withdrawn") { bench.service.statistics().loops[0].counters.withdrawn == 1_000 }
        #expect(bench.service.statistics().loops[0].counters.scans < 1_000)
        bench.stop()
    }

    @Test func withdrawnOffersAreNeitherSentNorReported() throws {
        let seen = Lock(0)
        let bench = try leased(until: 0, seen)
        bench.offer(0..<30)
        #expect(bench.service.withdraw(keyHandles: Array(10..<20)))
        // Offered after the withdrawal: the key has come back.
        bench.offer(15..<16, sequence: 1)
        bench.service.lease(SendingLease(untilBootMilliseconds: .distantFuture))
        expectSoon("the others arrive") { bench.acceptedCount == 21 }
        expectSoon("the figures say so") { bench.service.statistics().loops[0].counters.withdrawn == 10 }
        #expect(bench.reports.withLock { $0.count } == 21)
        #expect(seen.withLock { $0 } == 21)
        bench.stop()
    }

    @Test(arguments: [false, true]) func whatWaitsInAConnectionOutlastsNeitherTheLeaseNorAPause(pauses: Bool) throws {
        var options = ServerOptions()
        options.connectionWindow = 65_535
        let isHeld = Lock(false)
        let seen = Lock(0)
        let bench = try ServiceBench(options: options) { turn in
            for request in turn.requests {
                seen.withLock { $0 += 1 }
                turn.respond(request)
            }
        }
        bench.offer(0..<1)
        expectSoon("the connection is proven") { bench.acceptedCount == 1 }
        // While the server reads nothing, no more than its window can leave.
        isHeld.withLock { $0 = true }
        bench.server.each { _ in
            let deadline = Clock.bootMilliseconds() + 20_000
            while isHeld.withLock({ $0 }), Clock.bootMilliseconds() < deadline { sched_yield() }
        }
        let batch = (1..<200).map { number in
            var item = bench.item(keyHandle: UInt64(number))
            item.payload = Array(#"{"aps":{"event":"update","content-state":{"n":""#.utf8)
            item.payload += [UInt8](repeating: UInt8(ascii: "x"), count: 3_000) + Array(#""}}}"#.utf8)
            return LaneOffer(SharedItem(item), destination: bench.destination(number))
        }
        #expect(bench.service.offer(batch).isEmpty)
        expectSoon("they are on the connection") { bench.service.statistics().apps[0].requests == 200 }
        var lease = SendingLease(untilBootMilliseconds: pauses ? .distantFuture : 0)
        if pauses { lease.pausedApps = [0] }
        bench.service.lease(lease)
        isHeld.withLock { $0 = pauses }
        expectSoon("the connection is closed") { bench.service.statistics().apps[0].heldBack == 1 }
        isHeld.withLock { $0 = false }
        let app = bench.service.statistics().apps[0]
        #expect(app.unprocessed > 100)
        for _ in 0..<20 { bench.server.each { _ in } }
        #expect(seen.withLock { $0 } < 60)
        bench.service.lease(SendingLease(untilBootMilliseconds: .distantFuture))
        // A pause gives the pushes back to the core.
        if !pauses { expectSoon("all arrive in the end") { bench.acceptedCount == 200 } }
        bench.stop()
    }
}
