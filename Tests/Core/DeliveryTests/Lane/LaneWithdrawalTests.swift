import CarillonRandomness
import LiveActivity
import Testing

@testable import CarillonDelivery

@Suite struct LaneWithdrawalTests {
    @Test func whatWaitsIsForgottenWithoutAReport() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        bench.offer(item(2))
        bench.table.withdraw(keyHandles: [1], now: bench.now)
        #expect(bench.send() == nil)
        bench.wait(60_000)
        #expect(bench.reports().isEmpty)
        #expect(bench.table.count == 0)
        #expect(bench.table.counters.withdrawn == 2)
    }

    @Test func whatIsUnderWayHoldsItsLaneAndSaysNothing() throws {
        for end in 0..<4 {
            var bench = LaneBench()
            bench.offer(item(1))
            let flight = try bench.sent()
            bench.table.withdraw(keyHandles: [1], now: bench.now)
            // The key is back with a new count: it waits for the request that is out.
            bench.offer(item(1, at: bench.now))
            #expect(bench.send() == nil)
            switch end {
            case 0: bench.respond(flight.id)
            case 1: bench.fail(flight.id, .unprocessed)
            case 2: bench.fail(flight.id, .unknown)
            default: bench.respond(flight.id, 403, "ExpiredProviderToken")
            }
            #expect(bench.reports().isEmpty)
            let next = try bench.sent()
            #expect(next.item.sequence == 1 && !next.item.quiet)
            bench.respond(next.id)
            #expect(bench.reports() == ["1: accepted"])
        }
    }

    @Test func aRefusalForNowStillSlowsTheDestination() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let flight = try bench.sent()
        bench.offer(item(7, keyHandle: 2))
        bench.table.withdraw(keyHandles: [1], now: bench.now)
        bench.respond(flight.id, 429, "TooManyRequests")
        #expect(bench.send() == nil)
        bench.wait(2_000)
        #expect(bench.send()?.item.sequence == 7)
        #expect(bench.reports().isEmpty)
    }

    @Test func aDeadDestinationIsStillToldToOthers() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let flight = try bench.sent()
        bench.offer(item(7, keyHandle: 2))
        bench.table.withdraw(keyHandles: [1], now: bench.now)
        bench.respond(flight.id, 400, "ChannelNotRegistered")
        #expect(bench.reports().count == 1)
    }

    @Test func whatRestsIsForgotten() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let flight = try bench.sent()
        bench.respond(flight.id, 429, "TooManyRequests")
        #expect(bench.reports().count == 1)
        bench.table.withdraw(keyHandles: [1], now: bench.now)
        bench.wait(60_000)
        #expect(bench.send() == nil)
        #expect(bench.reports().isEmpty)
        #expect(bench.table.nextDeadline == nil && bench.table.count == 0)
    }

    @Test func othersAreLeftAlone() throws {
        var bench = LaneBench()
        for number in 1...5 { bench.offer(item(1, keyHandle: UInt64(number)), to: channel(number)) }
        bench.table.withdraw(keyHandles: [2, 4, 99], now: bench.now)
        var left: [UInt64] = []
        while let request = bench.send() { left.append(request.item.keyHandle) }
        #expect(left == [1, 3, 5])
    }

    @Test func mergedWithdrawalsScanOnceAndCoverOnlyEarlierOffers() {
        var bench = LaneBench()
        for number in 1...3 { bench.offer(item(1, keyHandle: UInt64(number)), to: channel(number)) }
        var withdrawals = Withdrawals()
        withdrawals.add([1, 2], position: 4)
        withdrawals.add([2], position: 6)
        withdrawals.add([3], position: 9)
        withdrawals.run(upTo: 8, on: bench.table, now: bench.now)
        #expect(bench.table.counters.scans == 1 && bench.table.counters.withdrawn == 2)
        let covered = [UInt64(1), 2, 3].map { keyHandle in
            (UInt64(3)..<8).filter { withdrawals.covers(keyHandle: keyHandle, at: $0) }
        }
        #expect(covered == [[3], [3, 4, 5], []])
        // The last withdrawal has waited for an offer that was still in the mailbox.
        withdrawals.run(upTo: 9, on: bench.table, now: bench.now)
        #expect(withdrawals.covers(keyHandle: 3, at: 8) && !withdrawals.covers(keyHandle: 2, at: 8))
        withdrawals.run(upTo: 10, on: bench.table, now: bench.now)
        #expect(bench.table.counters.scans == 2 && bench.table.counters.withdrawn == 3)
    }

    @Test func anEndThatWasForgottenFencesNothing() throws {
        var bench = LaneBench()
        bench.offer(item(9, event: .end))
        let flight = try bench.sent()
        bench.respond(flight.id)
        bench.table.withdraw(keyHandles: [1], now: bench.now)
        _ = bench.reports()
        bench.offer(item(2, at: bench.now))
        #expect(bench.send()?.item.sequence == 2)
        #expect(bench.reports().isEmpty)
    }

    /// Offers, requests, outcomes and withdrawals in any order: what was withdrawn is never reported, what was not is
    /// reported once, and no destination ever has two requests.
    @Test(arguments: UInt64(1)...30) func anyOrder(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var bench = LaneBench()
        var open: [UInt64: Set<UInt64>] = [:]
        var flights: [(id: SendID, destination: Destination)] = []
        var sequence: UInt64 = 0
        func look(_ bench: inout LaneBench) {
            for effect in bench.effects {
                switch effect {
                case .send(let id, let destination, _):
                    #expect(!flights.contains { $0.destination == destination }, "seed \(seed)")
                    flights.append((id, destination))
                case .report(let report):
                    #expect(open[report.keyHandle]?.contains(report.sequence) == true, "seed \(seed)")
                    if report.isFinal { open[report.keyHandle]?.remove(report.sequence) }
                }
            }
            bench.effects = []
        }
        for step in 0..<600 {
            let keyHandle = UInt64(random.below(6))
            switch step < 500 ? random.below(8) : 6 + random.below(2) {
            case 0..<3:
                sequence += 1
                open[keyHandle, default: []].insert(sequence)
                bench.offer(
                    item(sequence, important: random.once(in: 4), keyHandle: keyHandle, at: bench.now),
                    to: channel(Int(keyHandle) % 3))
            case 3 where random.once(in: 3):
                bench.table.withdraw(keyHandles: [keyHandle, keyHandle &+ 1], now: bench.now)
                open[keyHandle] = nil
                open[keyHandle &+ 1] = nil
            case 4, 5: bench.wait(random.below(3_000))
            case 6:
                bench.table.dispatch(
                    LaneGroup(app: 0, broadcast: true), atMost: 2, now: bench.now)
                bench.effects += bench.table.takeEffects()
            default:
                guard !flights.isEmpty else { continue }
                let flight = flights.remove(at: Int(random.below(Int64(flights.count))))
                switch step < 500 ? random.below(5) : 9 {
                case 0: bench.fail(flight.id, .unprocessed)
                case 1: bench.fail(flight.id, .unknown)
                case 2: bench.respond(flight.id, 429, "TooManyRequests")
                default: bench.respond(flight.id)
                }
            }
            look(&bench)
        }
        for _ in 0..<50 {
            bench.wait(10_000)
            look(&bench)
            bench.table.dispatch(LaneGroup(app: 0, broadcast: true), atMost: 9, now: bench.now)
            bench.effects += bench.table.takeEffects()
            look(&bench)
            for flight in flights { bench.respond(flight.id) }
            flights = []
            look(&bench)
        }
        let isAllReported = open.values.allSatisfy { $0.isEmpty }
        #expect(isAllReported, "seed \(seed): \(open)")
    }
}
