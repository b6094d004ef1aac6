import CarillonCluster
import CarillonPrimitives
import Wire

/// A group of requests that the gateway makes on a caller's behalf, and the continuation to run once all have
/// responses.
final class Step: Hashable {
    typealias Next = (inout Gateway, [GatewayMessage], NodeCore, Moment) -> Void

    let next: Next
    private(set) var responses: [GatewayMessage] = []
    private let count: Int

    init(awaiting count: Int, then next: @escaping Next) {
        self.count = count
        self.next = next
    }

    /// Records a response, and returns whether all awaited responses have now arrived.
    func collect(_ response: GatewayMessage) -> Bool {
        responses.append(response)
        return responses.count == count
    }

    static func == (left: Step, right: Step) -> Bool { left === right }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension Gateway {
    /// Runs the continuations of the completed steps, in the order of their completion.
    mutating func takeSteps(_ core: NodeCore, now: Moment) {
        while let step = completeSteps.removeFirst() { step.next(&self, step.responses, core, now) }
    }
}

extension [GatewayMessage] {
    /// The refusal to report for several responses, if any. A permanent one is preferred, so that the caller does not
    /// retry in vain.
    var refusal: Nack? {
        let all: [Nack] = compactMap { if case .nack(let nack) = $0 { nack } else { nil } }
        return all.first { $0.retryMilliseconds == nil } ?? all.first
    }
}
