import CarillonClockLiterals
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// Requests that are read after their sender has gone.
@Suite struct LateMessageTests {
    private let node = LoneNode()
    private let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
    private let hello: ProducerMessage = .hello(Hello(sequence: 1, client: "test"))
    private let request = Connection(number: 7, isLockstep: true)
    private let dealer = Connection(number: 8)

    init() { node.change { $0.feedsEventLog = true } }

    private func event(_ name: String, state: Int = 1) throws -> ProducerMessage {
        .publish(
            Publish(
                sequence: 2, target: try #require(Target(app: "shop", kind: .activity, name: name)),
                id: try #require(EventID("e")),
                payload: Array(#"{"aps":{"event":"update","content-state":{"n":\#(state)}}}"#.utf8)))
    }

    private func isStored(_ name: String) throws -> Bool {
        node.newestEventID(of: try #require(Target(app: "shop", kind: .activity, name: name)).name) != nil
    }

    @Test func theyAreCarriedOutAndCounted() throws {
        node.submit(leftovers: [try event("match/1")], of: scores, on: request, age: 2500)
        node.submit(leftovers: [hello, try event("match/2"), try event("match/3")], of: scores, on: dealer)
        #expect(try ["match/1", "match/2", "match/3"].allSatisfy(isStored))
        #expect(node.gateway.takeAccepted().map(\.count) == [3])
        #expect(node.loggedRefusals.isEmpty && node.gateway.sessionCount == 0)
    }

    @Test func theyHaveOnlyTheirSendersRightsAndEveryRefusalIsLogged() throws {
        let revoked = Principal(user: "scores", credential: "scores#former", role: nil)
        node.submit(leftovers: [try event("order/1")], of: scores, on: request)
        node.submit(leftovers: [try event("match/1")], of: revoked, on: request)
        node.submit(leftovers: [try event("match/2")], of: scores, on: dealer)
        #expect(try !["order/1", "match/1", "match/2"].contains(where: isStored))
        for state in 1...2 { node.submit(leftovers: [try event("match/3", state: state)], of: scores, on: request) }
        #expect(
            node.loggedRefusals == [
                "scores not-allowed order/1", "scores not-allowed match/1", "scores hello-required match/2",
                "scores reused-id match/3",
            ])
    }

    @Test func thoseThatMayHaveBeenOvertakenAreLoggedAsRefused() throws {
        node.submit(leftovers: [try event("match/1")], of: scores, on: request, age: 2501)
        node.submit(leftovers: [hello, try event("match/2")], of: scores, on: dealer, wasCut: true)
        node.standStill(milliseconds: 2100)
        node.submit(leftovers: [hello, try event("match/3")], of: scores, on: dealer)
        #expect(try !["match/1", "match/2", "match/3"].contains(where: isStored))
        #expect(node.loggedRefusals == (1...3).map { "scores sender-gone match/\($0)" })
    }

    @Test func aNewConnectionDoesNotInheritTheSessionOfItsNumber() {
        _ = node.submit(hello, scores)
        node.change { $0.endSession(before: Connection(number: 1)) }
        #expect(node.gateway.hasSession(1))
        node.change { $0.endSession(before: Connection(number: 1, route: [9])) }
        #expect(!node.gateway.hasSession(1))
    }
}
