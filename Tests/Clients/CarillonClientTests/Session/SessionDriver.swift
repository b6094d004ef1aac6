import Codes
import Wire

@testable import CarillonClient

/// The session machine, driven by hand with a clock of our own.
struct SessionDriver {
    var session: ClientSession
    private var taken: [ClientEffect] = []
    /// Everything that was wanted and that no test has picked yet.
    var effects: [ClientEffect] {
        get { taken + session.effects }
        set {
            _ = session.takeEffects()
            taken = newValue
        }
    }
    var now: Int64 = 1000

    init(nodes: Int = 1, absentMilliseconds: Int64? = nil) {
        session = ClientSession(
            name: "t", nodes: nodes,
            patience: ClientSession.Patience(
                answerMilliseconds: 10_000, resendMilliseconds: 3000, connectMilliseconds: 3000,
                absentMilliseconds: absentMilliseconds),
            now: 1000)
    }

    mutating func open(credit: Int = 10) {
        session.connected(now: now)
        ready(credit: credit)
    }

    mutating func ready(credit: Int = 10) {
        guard case .greeting(let sequence, _) = session.phase else { return }
        receive(.ready(Ready(sequence: sequence, node: "n", software: "s", credit: credit)))
    }

    mutating func receive(_ message: GatewayMessage) {
        session.receive(message, now: now)
        session.pump(now: now)
    }

    mutating func submit(_ event: Publish, tag: UInt64) {
        session.submit(Submission(publish: event, ticket: .tag(tag), deadline: now + 10_000))
        session.pump(now: now)
    }

    mutating func ack(_ sequence: Int64) {
        receive(.ack(Ack(sequence: sequence, instance: 1, epoch: 1, version: 1, copies: 1)))
    }

    mutating func nack(_ code: Code, _ sequence: Int64, retry: Int64? = nil) {
        receive(.nack(Nack(code, sequence: sequence, retryMilliseconds: retry)))
    }

    mutating func pass(_ milliseconds: Int64) {
        now += milliseconds
        session.tick(now: now)
        session.pump(now: now)
    }

    /// Numbers of the publishes sent since the last call.
    mutating func sent() -> [Int64] {
        extract { if case .send(.publish(let publish)) = $0 { publish.sequence } else { nil } }
    }

    /// Results since the last call: the tag, and the code unless acknowledged.
    mutating func results() -> [String] {
        extract { effect in
            guard case .settle(.tag(let tag), let result) = effect else { return nil }
            if case .failure(let refusal) = result { return "\(tag) \(refusal.fault.code.slug)" }
            return "\(tag)"
        }
    }

    mutating func commands() -> [String] {
        extract { effect in
            switch effect {
            case .send(.hello): "hello"
            case .send(.bye): "bye"
            case .send(.ping): "ping"
            case .changeNode: "change"
            case .close: "close"
            default: nil
            }
        }
    }

    private mutating func extract<Value>(_ pick: (ClientEffect) -> Value?) -> [Value] {
        defer { effects.removeAll { pick($0) != nil } }
        return effects.compactMap(pick)
    }
}
