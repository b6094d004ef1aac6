import CarillonCluster
import CarillonPrimitives
import Wire

/// Requests that the gateway makes on the way to a caller's response, and what it does once they are all answered.
final class Step: Hashable {
    typealias Next = (inout Gateway, [GatewayMessage], NodeCore, Moment) -> Void

    let next: Next
    private(set) var responses: [GatewayMessage] = []
    private let count: Int

    init(awaiting count: Int, then next: @escaping Next) { (self.count, self.next) = (count, next) }

    /// Returns whether the response was the last.
    func take(_ response: GatewayMessage) -> Bool {
        responses.append(response)
        return responses.count == count
    }

    static func == (left: Step, right: Step) -> Bool { left === right }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension Gateway {
    /// Goes on after the steps that are complete, in the order in which they became so.
    mutating func takeSteps(_ core: NodeCore, now: Moment) {
        while let step = completeSteps.removeFirst() { step.next(&self, step.responses, core, now) }
    }
}

extension [GatewayMessage] {
    /// The refusal that stands for several responses. A permanent one saves the caller from retrying in vain.
    var refusal: Nack? {
        let all: [Nack] = compactMap { if case .nack(let nack) = $0 { nack } else { nil } }
        return all.first { $0.retryMilliseconds == nil } ?? all.first
    }
}
