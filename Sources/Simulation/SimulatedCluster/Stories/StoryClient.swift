internal import Codes
internal import LiveActivity
internal import Wire

/// The client library of a story's backend, apps and operator. It repeats each request until it has a final response.
final class StoryClient {
    /// Builds a request with the given sequence number.
    typealias Message = (Int64) -> ProducerMessage?

    private struct Call {
        let message: Message
        let isAdmin: Bool
        let expected: [Code]
        let completion: (GatewayMessage) -> Void
        var sequence: Int64 = 0
        var retryAt: Int64 = 0
    }

    /// The world's time.
    var now: Int64 = 0
    /// How far the cluster's time may be from the world's.
    var clockError: Int64 = 0
    /// The first refusal that nobody expected.
    private(set) var problem: Checks.Problem?
    private var calls: [Call] = []
    private var lastSequence: Int64 = 0
    /// The attempts that travel together, by the first one's sequence number.
    private var bundles: [Int64: [Int64]] = [:]

    var isIdle: Bool { calls.isEmpty }

    /// `completion` gets the response, which is a refusal only if it has the code `expected`.
    func send(
        isAdmin: Bool = false, expected: Code? = nil, _ message: @escaping Message,
        completion: @escaping (GatewayMessage) -> Void = { _ in }
    ) {
        calls.append(
            Call(message: message, isAdmin: isAdmin, expected: expected.map { [$0] } ?? [], completion: completion))
    }

    func send(
        isAdmin: Bool = false, expecting codes: [Code], _ message: @escaping Message,
        completion: @escaping (GatewayMessage) -> Void
    ) {
        calls.append(Call(message: message, isAdmin: isAdmin, expected: codes, completion: completion))
    }

    /// Gives each request that is due a new sequence number, and returns those. With `batches`, the producer's requests
    /// travel together, and only the first one's number is returned.
    func takeDue(batches: Bool) -> [Int64] {
        var single: [Int64] = []
        var together: [Int64] = []
        for index in calls.indices where calls[index].retryAt <= now {
            lastSequence += 1
            calls[index].sequence = lastSequence
            calls[index].retryAt = now + World.waitsMilliseconds
            if batches, !calls[index].isAdmin { together.append(lastSequence) } else { single.append(lastSequence) }
        }
        guard let first = together.first else { return single }
        bundles[first] = together
        return single + [first]
    }

    /// The messages that travel under a number from `takeDue`, without the attempts that have timed out.
    func requests(_ sequence: Int64) -> [(message: ProducerMessage, isAdmin: Bool)] {
        guard let bundle = bundles.removeValue(forKey: sequence) else { return request(sequence).map { [$0] } ?? [] }
        var items: [ProducerMessage] = []
        var others: [ProducerMessage] = []
        for message in bundle.compactMap({ request($0)?.message }) {
            switch message {
            case .publish, .register: items.append(message)
            default: others.append(message)
            }
        }
        lastSequence += 1
        if !items.isEmpty { others.append(.batch(Batch(sequence: lastSequence, items: items))) }
        return others.map { ($0, false) }
    }

    private func request(_ sequence: Int64) -> (message: ProducerMessage, isAdmin: Bool)? {
        guard let call = calls.first(where: { $0.sequence == sequence }) else { return nil }
        return call.message(sequence).map { ($0, call.isAdmin) }
    }

    func receive(_ response: GatewayMessage) {
        guard let index = calls.firstIndex(where: { $0.sequence > 0 && $0.sequence == response.sequence }) else {
            return
        }
        guard let code = Self.refusal(in: response), !calls[index].expected.contains(code) else {
            return calls.remove(at: index).completion(response)
        }
        calls[index].retryAt = now + 300
        guard !code.retryable, code != .helloRequired else { return }
        problem = problem ?? (.responsesAreTrue, "request \(calls[index].sequence) is refused with \(code.slug)")
    }

    /// Why the request or one of its lines was refused.
    private static func refusal(in response: GatewayMessage) -> Code? {
        if case .nack(let nack) = response { return nack.known ?? .malformed }
        return response.devicesDocument.flatMap { BulkResult($0["lines"] ?? $0).errors.first?.fault.code }
    }
}
