import Codes

/// Follows a client's attempts to connect while a node holds its handshakes back at a limit.
///
/// A node cannot say so, because after any explicit refusal libzmq would stop reconnecting for good. It proves its own
/// key, and then leaves the handshake unanswered or closes it. Nothing else looks like that: an unknown client key gets
/// a refusal, and a node that is frozen or has another key proves nothing.
package struct LimitWait: Sendable {
    /// How a client waits.
    package struct Policy: Sendable {
        /// For how long the limit may postpone the time-outs; with 0 they stay, and only name the limit.
        let patienceMilliseconds: Int64
        /// How long a handshake may be held before the client connects again.
        let retryMilliseconds: Int64

        package init(patienceMilliseconds: Int64, retryMilliseconds: Int64) {
            self.patienceMilliseconds = patienceMilliseconds
            self.retryMilliseconds = retryMilliseconds
        }
    }

    /// What the session does about a held handshake.
    struct Step: Equatable {
        /// Nothing times out before this.
        let deadline: Int64
        let redials: Bool
    }

    static let fault = Fault(
        .connectionHeld)
    /// The least time for the first handshake, which may only be slow, as over a VPN.
    private static let firstAttemptMilliseconds: Int64 = 1_200
    /// An accepted handshake rarely waits this long for its last message.
    private static let usualMilliseconds: Int64 = 150

    private let policy: Policy
    private let answerMilliseconds: Int64
    /// Since when the current handshake has been waiting.
    private var attemptSince: Int64?
    /// When a handshake was first and last seen held back, since the last session.
    private var held: (first: Int64, last: Int64)?

    init(_ policy: Policy, answerMilliseconds: Int64) {
        self.policy = policy
        self.answerMilliseconds = answerMilliseconds
    }

    /// For how long handshakes have been held back.
    var milliseconds: Int64 { held.map { $0.last - $0.first } ?? 0 }

    /// Whether the limit explains a time-out. If the node has since been silent for a whole time-out, it does not.
    func explainsTimeOut(now: Int64) -> Bool { held.map { now - $0.last < answerMilliseconds } ?? false }

    /// Call it at each tick at which the handshake is waiting for the node's verdict.
    mutating func observeWaiting(now: Int64) -> Step? {
        let since: Int64 = attemptSince ?? now
        attemptSince = since
        guard now - since >= Self.usualMilliseconds else { return nil }
        let first: Int64 = held?.first ?? since
        held = (first, now)
        // The pause grows, so that a node that is only slow gets time to finish a handshake.
        let pause: Int64 = policy.retryMilliseconds + (since - first) / 20
        let redials: Bool = now - since >= (since == first ? max(pause, Self.firstAttemptMilliseconds) : pause)
        return Step(deadline: min(now + answerMilliseconds, first + policy.patienceMilliseconds), redials: redials)
    }

    mutating func endAttempt() { attemptSince = nil }

    /// Starts afresh, after a handshake has succeeded or every caller has its result.
    mutating func reset() { held = nil }
}

extension ClientSession {
    /// Call it before a `tick` at which the node has proved its key, but not yet accepted the client's.
    func awaitAdmission(now: Int64) {
        guard case .connecting = phase else { return }
        if isIdle { limitWait?.reset() }
        guard let step = limitWait?.observeWaiting(now: now) else { return }
        for (sequence, request) in requests { requests[sequence]?.deadline = max(request.deadline, step.deadline) }
        for (sequence, event) in pending { pending[sequence]?.deadline = max(event.deadline, step.deadline) }
        waiting.postpone(until: step.deadline)
        // Another address with a wrong key, as during a rotation, must not end the wait.
        failuresInARow = 0
        guard step.redials else { return }
        phase = .connecting(since: now)
        effects.append(.changeNode)
    }
}
