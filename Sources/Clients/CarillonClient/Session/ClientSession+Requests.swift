import Codes
package import Wire

/// A request other than `publish`.
struct ClientRequest: Sendable {
    /// The caller's number in `ClientWaiters`.
    let waiter: UInt64
    /// The message with its number.
    let message: ProducerMessage
    /// When the caller must have a result.
    var deadline: Int64
    /// Whether it was sent in this session.
    var isSent = false
    /// The earliest time to resend, as requested by the node.
    var notBefore: Int64 = 0
    /// The latest retryable refusal.
    var refusal: Refusal?
    /// When it was first sent in this session.
    var firstSentAt: Int64?
    /// How many nodes the client has left because of it.
    var nodesLeft: Int = 0
    /// The devices and tokens that it changes.
    var footprint: DeviceOrder.Footprint?
}

extension ClientSession {
    /// A request is handed over; `make` builds it with its number.
    func request(waiter: UInt64, deadline: Int64, _ make: (Int64) -> ProducerMessage) {
        guard !isClosing, phase != .closed else {
            effects.append(.response(waiter, .failure(Refusal(Fault(.clientClosed)))))
            return
        }
        let sequence = takeRequestNumber()
        let message = make(sequence)
        requests[sequence] = ClientRequest(
            waiter: waiter, message: message, deadline: deadline, footprint: DeviceOrder.Footprint(message))
        if case .forget(let forget) = message {
            gate.add(forget: sequence, of: forget.target.name) { waiting.all + held.waiting + pending.values }
        }
    }

    /// Sends the requests that are due and that no earlier change conflicts with.
    func sendRequests(_ now: Int64) {
        guard !requests.isEmpty, !isLeavingForRequest else { return }
        var sent = requests.values.reduce(0) { $0 + ($1.isSent ? 1 : 0) }
        guard sent < requests.count, sent < Self.requestsMax else { return }
        var earlier = EarlierChanges()
        var order = DeviceOrder()
        for (sequence, request) in requests.sorted(by: { $0.key < $1.key }) {
            guard sent < Self.requestsMax else { return }
            let isInOrder = order.add(request.footprint)
            guard earlier.add(request.message), isInOrder, !request.isSent, request.notBefore <= now else { continue }
            if case .forget(let forget) = request.message, !gate.allows(forget: sequence, of: forget.target.name) {
                continue
            }
            sent += 1
            requests[sequence]?.isSent = true
            requests[sequence]?.firstSentAt = request.firstSentAt ?? now
            effects.append(.send(request.message))
        }
    }

    /// Handles a refusal. The request is retried if the node gives a retry time before the deadline. After
    /// `no-answer` it may have been carried out already; repeating it undoes nothing, because conflicting changes wait.
    func refuseRequest(_ nack: Nack, _ sequence: Int64, _ now: Int64) {
        guard let request = requests[sequence], let wait = nack.retryMilliseconds, now + wait < request.deadline else {
            return finishRequest(sequence, .failure(Refusal(nack)))
        }
        requests[sequence]?.isSent = false
        requests[sequence]?.notBefore = now + wait
        requests[sequence]?.refusal = Refusal(nack)
        // This node may be cut off from the others. A request gets its turn at every node before its deadline, and
        // then stays at the last.
        let stay: Int64 = min(patience.silenceMilliseconds, patience.answerMilliseconds / Int64(nodes + 1))
        if nack.mayBeServedElsewhere, request.nodesLeft < nodes - 1, now - (request.firstSentAt ?? now) >= stay {
            requests[sequence]?.nodesLeft += 1
            isLeavingForRequest = true
        }
    }

    /// Changes nodes once every request in flight has its response, so that none is carried out twice.
    func leaveForRequest(_ now: Int64) {
        // A node that has just been cut off holds a request for seconds before it notices. An admin's pause cannot wait
        // for that, and is safe to repeat.
        for (sequence, request) in requests where request.isSent && request.nodesLeft < nodes - 1 {
            guard case .placement = request.message, now - (request.firstSentAt ?? now) >= patience.silenceMilliseconds
            else { continue }
            requests[sequence]?.isSent = false
            requests[sequence]?.nodesLeft += 1
            isLeavingForRequest = true
        }
        guard isLeavingForRequest, !requests.values.contains(where: \.isSent) else { return }
        loseSession()
        phase = .connecting(since: now)
        statistics.movesLeft += 1
        effects.append(.changeNode)
    }

    /// A response that is no `nack`.
    func takeResponse(_ message: GatewayMessage) {
        guard let sequence = message.sequence, requests[sequence] != nil else {
            statistics.unexpected += 1
            return
        }
        finishRequest(sequence, .success(message))
    }

    func finishRequest(_ sequence: Int64, _ result: Result<GatewayMessage, Refusal>) {
        guard let request = requests.removeValue(forKey: sequence) else {
            statistics.unexpected += 1
            return
        }
        effects.append(.response(request.waiter, result))
        if case .forget(let forget) = request.message {
            waiting.merge(gate.remove(forget: sequence, of: forget.target.name))
        }
    }

    func expireRequests(_ now: Int64) {
        guard !requests.isEmpty else { return }
        for (sequence, request) in requests.sorted(by: { $0.key < $1.key }) where request.deadline <= now {
            finishRequest(sequence, .failure(request.refusal ?? timeOut(now)))
        }
    }
}

extension Nack {
    /// Whether the cause may lie with the node that was asked, or with its connections to the others.
    package var mayBeServedElsewhere: Bool { [.shardMoves, .noCoordinator, .noAnswer, .notStored].contains(known) }
}
