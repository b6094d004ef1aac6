import CarillonAPI
import Codes
import Testing
import Wire

@testable import CarillonWeb

/// HTTP requests during a handoff and a graceful stop.
@Suite struct HandoffTests {
    private func publish(_ client: RawHTTP) {
        client.request("POST", "/v1/apps/cricket/channels/a/events", ["Idempotency-Key: 1"], #"{"aps":{}}"#)
    }

    private func ack(_ number: Int64) -> GatewayMessage {
        .ack(Ack(sequence: number, instance: 1, epoch: 1, version: 1, copies: 2))
    }

    private func moves(_ number: Int64) -> GatewayMessage { .nack(Nack(.shardMoves, sequence: number)) }

    /// Three events for one channel, numbered from 1.
    private func events() throws -> [ProducerMessage] {
        let world = try WebServiceTests.World()
        defer { world.end() }
        return try (1...3).map { _ in
            let client = try world.client()
            publish(client)
            let event = try world.message().message
            world.say(ack(event.sequence))
            _ = try client.response()
            return event
        }
    }

    @Test func aRequestOutlastsAHandoffAndAStop() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let client = try world.client()
        publish(client)
        let number = try world.message().message.sequence
        world.service.finishRequests(withinMilliseconds: 0)
        world.say(moves(number))
        #expect(try world.message().message.sequence == number)
        world.say(ack(number))
        let response = try client.response()
        #expect(response.status == 202 && response.header.contains("Connection: close"))
        #expect(throws: (any Error).self) { try world.client() }
    }

    @Test func changesToOneKeyKeepTheirOrder() throws {
        let events = try events()
        var held = HeldRequests()
        let isHeld = held.hold(events[0], after: moves(1), arrivedAt: 0, now: 0)
        let isQueued = held.queue(events[2], now: 0)
        let early = held.release(unanswered: events, now: 100)
        #expect(isHeld && isQueued && early.due.isEmpty, "the second event is still in flight")

        var overtaken = held
        _ = overtaken.hold(events[1], after: ack(2), arrivedAt: 0, now: 150)
        let rest = overtaken.release(unanswered: [events[0], events[2]], now: 200)
        #expect(rest.due == [3] && rest.refused.map(\.sequence) == [1])

        _ = held.hold(events[1], after: moves(2), arrivedAt: 0, now: 150)
        var late = held
        let (inTime, expired) = (
            held.release(unanswered: events, now: 200), late.release(unanswered: events, now: 2000)
        )
        #expect(inTime.due == [1, 2, 3] && held.nextDeadline == nil)
        #expect(expired.due.isEmpty && expired.refused.count == 3)
    }
}
