import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// The refusals and acknowledgments that the gateway reports to the event log.
@Suite struct EventLogFeedTests {
    private let node = LoneNode()
    private let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
    private let hello: ProducerMessage = .hello(Hello(sequence: 1, client: "test"))

    init() { node.change { $0.feedsEventLog = true } }

    private func event(_ sequence: Int64, _ name: String) throws -> ProducerMessage {
        .publish(
            Publish(
                sequence: sequence, target: try #require(Target(app: "shop", kind: .activity, name: name)),
                id: try #require(EventID("same")),
                payload: Array(#"{"aps":{"event":"update","content-state":{"n":\#(sequence)}}}"#.utf8)))
    }

    /// Has two events accepted, one refused by the gateway, and one refused by its owner.
    private func publishFourEvents() throws {
        #expect(node.submit(try event(2, "match/1")) == ["1/2 ack"])
        #expect(node.submit(try event(3, "match/2")) == ["1/3 ack"])
        #expect(node.submit(try event(4, "order/1")) == ["1/4 not-allowed"])
        #expect(node.submit(try event(5, "match/1")) == ["1/5 reused-id"])
    }

    @Test func callersWithoutASessionAreLogged() throws {
        _ = node.submit(try event(1, "match/1"), scores)
        _ = node.submit(hello, from: 2, Principal(user: "former", credential: "former#key", role: nil))
        #expect(node.loggedRefusals == ["scores hello-required match/1", "former not-allowed -"])
    }

    @Test func eachResponseOfASessionCountsOnce() throws {
        _ = node.submit(hello, scores)
        try publishFourEvents()
        #expect(node.loggedRefusals == ["scores not-allowed order/1", "scores reused-id match/1"])
        #expect(node.gateway.takeAccepted().map { "\($0.producer) \($0.count)" } == ["scores 2"])
        #expect(node.gateway.takeAccepted().isEmpty)
    }

    @Test(arguments: [true, false]) func onlyALaterEventSettlesARefusalOfTheSameTurn(isRefusalFirst: Bool) throws {
        _ = node.submit(hello, scores)
        let (good, bad): (Int64, Int64) = isRefusalFirst ? (3, 2) : (2, 3)
        let target = try #require(Target(app: "shop", kind: .activity, name: "match/1"))
        let malformed = Publish(
            sequence: bad, target: target, id: try #require(EventID("b")), payload: Array("{}".utf8))
        let messages: [ProducerMessage] = [try event(good, "match/1"), .publish(malformed)]
        _ = node.submit(together: isRefusalFirst ? messages.reversed() : messages)
        #expect(node.loggedRefusals.last == (isRefusalFirst ? "lint-failed is settled" : "lint-failed stands"))
    }

    @Test func refusalsOverHTTPAreLeftToTheListener() throws {
        _ = node.greet(scores)
        try publishFourEvents()
        #expect(node.loggedRefusals.isEmpty)
        #expect(node.gateway.takeAccepted().map(\.count) == [2])
    }
}
