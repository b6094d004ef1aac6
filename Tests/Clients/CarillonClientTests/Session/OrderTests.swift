import CarillonRandomness
import Codes
import Testing
import Wire

@testable import CarillonClient

/// Events without a revision, against a node that refuses some, loses some and drops its connection: whenever the
/// caller is told that a name's last event is stored, that event is the name's newest.
@Suite struct OrderTests {
    /// The owner of one name, which knows its last 16 events. An event's number is its ID.
    private struct Owner {
        private(set) var recent: [(event: Int64, version: Int64)] = []

        mutating func accept(_ event: Int64) -> Ack {
            let known = recent.first { $0.event == event }
            let version = known?.version ?? (recent.last?.version ?? 0) + 1
            if known == nil { recent = recent.suffix(15) + [(event, version)] }
            return Ack(sequence: event, instance: 1, epoch: 1, version: version, copies: 1, repeated: known != nil)
        }
    }

    @Test func aSuccessOfTheLastEventIsTrue() throws {
        var successes = 0
        for seed in 1...2000 as ClosedRange<UInt64> {
            guard let (last, newest) = try run(seed: seed) else { continue }
            successes += 1
            try #require(newest == last, "seed \(seed)")
        }
        #expect(successes > 1000)
    }

    /// The last event and the owner's newest; nil if the caller was told that the last one has failed.
    private func run(seed: UInt64) throws -> (last: Int64, newest: Int64?)? {
        var dice = SplitMix64(seed: seed)
        var (driver, owner) = (SessionDriver(), Owner())
        driver.open(credit: 100)
        let last = 2 + dice.below(20)
        var submitted: Int64 = 0
        var (requests, responses): ([Int64], [GatewayMessage]) = ([], [])
        for _ in 0..<2000 where submitted < last || !driver.session.isIdle {
            requests += driver.sent()
            switch dice.below(20) {
            case 0..<5 where submitted < last:
                submitted += 1
                driver.submit(try event(Int(submitted)), tag: UInt64(submitted))
            case 5..<11 where !requests.isEmpty: responses.append(response(requests.removeFirst(), &owner, &dice))
            case 11..<16 where !responses.isEmpty: driver.receive(responses.removeFirst())
            case 19:
                (requests, responses) = ([], [])
                driver.session.disconnected(now: driver.now)
                driver.open(credit: 100)
            default: driver.pass(dice.below(30))
            }
        }
        return driver.results().contains("\(last)") ? (last, owner.recent.last?.event) : nil
    }

    private func response(_ event: Int64, _ owner: inout Owner, _ dice: inout SplitMix64) -> GatewayMessage {
        let fate = dice.below(8)
        guard fate > 0 else { return .nack(Nack(.shardMoves, sequence: event, retryMilliseconds: 100)) }
        let ack = fate == 1 ? nil : owner.accept(event)
        guard let ack, fate > 2 else { return .nack(Nack(.noAnswer, sequence: event, retryMilliseconds: 100)) }
        return .ack(ack)
    }
}
