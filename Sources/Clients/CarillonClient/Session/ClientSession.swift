import Codes
import Wire

/// The producer's side of the protocol as a state machine: sessions, credit, repetition, time-outs.
///
/// Pure: what happens comes in with the time, in milliseconds that never step; what is to be done goes out as effects.
/// The rules are those of Docs/Protocol/Producer.md 7.
final class ClientSession {
    /// The session's time-outs.
    struct Patience {
        var answerMilliseconds: Int64
        var resendMilliseconds: Int64
        var connectMilliseconds: Int64
        var silenceMilliseconds: Int64 = 3000
        var absentMilliseconds: Int64?
    }

    enum Phase: Equatable {
        /// No authenticated connection.
        case connecting(since: Int64)
        /// `hello` is sent.
        case greeting(sequence: Int64, since: Int64)
        /// `ready` has come.
        case open
        /// `bye` is sent.
        case leaving(since: Int64)
        /// Nothing is done any more.
        case closed
    }

    /// What was sent for a target and may still be unanswered.
    struct TargetTrack {
        /// The highest number sent.
        var newestSent: Int64 = -1
        /// The highest number acknowledged.
        var newestAcknowledged: Int64 = -1
        /// The events without a revision that were sent again after a lost session, with the version of each that was
        /// acknowledged.
        var resent: [Int64: Int64?] = [:]
        /// How many are unanswered.
        var unanswered = 0
        private var sentCount = 0
        /// The unanswered events that may begin an instance, each with the `sentCount` before it; the oldest first.
        private(set) var beginnings: [(sequence: Int64, sentBefore: Int)] = []
        /// The highest number of such an event that was acknowledged.
        private(set) var newestBegun: Int64 = -1

        /// Whether the node will still recognise every event that may be sent again, if this one is sent now.
        func hasRoom(for publish: Publish) -> Bool {
            let sinceBeginning = sentCount - (beginnings.first?.sentBefore ?? sentCount)
            return max(unanswered, sinceBeginning) < HeldSubmissions.unansweredMax
                || publish.revision != nil && beginnings.isEmpty && !publish.mayBeginInstance
        }

        mutating func noteSent(_ publish: Publish) {
            if publish.mayBeginInstance { beginnings.append((publish.sequence, sentCount)) }
            newestSent = publish.sequence
            unanswered += 1
            sentCount += 1
        }

        mutating func noteResult(_ sequence: Int64) {
            unanswered -= 1
            if !beginnings.isEmpty { beginnings.removeAll { $0.sequence == sequence } }
        }

        mutating func noteAck(_ sequence: Int64, version: Int64, isRepeat: Bool) {
            newestAcknowledged = max(newestAcknowledged, sequence)
            if beginnings.contains(where: { $0.sequence == sequence }) { newestBegun = max(newestBegun, sequence) }
            guard !resent.isEmpty else { return }
            if resent[sequence] != nil { resent[sequence] = version }
            // An event that is stored for the first time is newer than all before it.
            if !isRepeat { resent = resent.filter { $0.key >= sequence } }
        }

        /// Whether the last event, which the node already had as `version`, may have been overwritten by an earlier one
        /// that had been lost and was sent again.
        func mayBeDisplaced(_ sequence: Int64, version: Int64) -> Bool {
            sequence == newestSent && resent.contains { $0.key < sequence && $0.value ?? .max > version }
        }
    }

    /// A publish to be sent again.
    struct Retry {
        /// When to resend it.
        let at: Int64
        let sequence: Int64
        /// What the caller is told if it cannot be sent again after all.
        let refusal: Refusal
    }

    let patience: Patience
    let name: String
    /// How many nodes there are to choose from.
    let nodes: Int
    var phase: Phase
    var credit = ProducerCredit()
    /// The capabilities of this session's node.
    var nodeCapabilities: [String] = []
    var frameBytesMax: Int?
    var statistics = ProducerStatistics()

    /// Handed over, not yet sent.
    var waiting = SubmissionQueue()
    /// Publishes held until earlier ones for the same names are answered.
    var held = HeldSubmissions()
    /// Sent and unanswered in this session, or to be sent again, by number.
    var pending: [Int64: Submission] = [:]
    /// Numbers to be sent again before anything new, in order, after the session was lost.
    var resends: [Int64] = []
    /// Refused for overload, or unanswered for long.
    var retries: [Retry] = []
    var targets: [Target: TargetTrack] = [:]
    var nextPublish: Int64 = 1
    /// When the last ack came, and the latest time at which an acknowledged publish was sent.
    var lastAck: (at: Int64, sentAt: Int64) = (.min, .min)

    var requests: [Int64: ClientRequest] = [:]
    /// Whether a request needs another node. No more are sent to this one.
    var isLeavingForRequest: Bool = false
    /// Orders `forget` requests and publishes.
    var gate = ForgetGate()
    var nextRequest = ClientSession.firstRequest
    var isClosing = false
    var closeDeadline: Int64 = 0
    var failuresInARow = 0
    /// Nil if the client does not wait out a node's limits on connections.
    var limitWait: LimitWait?
    /// When to leave a node that has sent `goaway`.
    var leaveAt: Int64?
    /// Since when no TCP connection can be made.
    private var absentSince: Int64?
    /// Why the node has no address to dial.
    private var lookUpProblem: Fault?
    /// When the node last sent a message, or when no answer was outstanding.
    private var heardAt: Int64 = 0
    /// When a publish was last acknowledged, or when none was pending.
    private var progressAt: Int64 = 0
    /// Until this time, `watchMoves` does not change nodes again.
    private var staysUntil: Int64 = 0
    /// The names that this node refuses because it cannot reach their owner, with the time of the first refusal.
    var unserved: [Target: Int64] = [:]
    static let unservedMax = 1000
    /// The number of the outstanding `ping`; any message from the node clears it.
    private var pinged: Int64?

    /// Publishes are numbered from 1, other requests from here on, so that a `nack` tells which it is for.
    static let firstRequest: Int64 = 1 << 52
    /// Most other requests that may be unanswered; well below `ProducerProtocol.unansweredRequestsMax`.
    static let requestsMax = 32
    /// Handshakes that may fail in a row before callers are told: one may hit a node that is just being restarted.
    static let failuresMax = 3
    /// The retry delay while a shard moves, if the node gives none.
    static let moveMilliseconds: Int64 = 100
    /// How long to wait for outstanding answers after `goaway`.
    static let leaveMilliseconds: Int64 = 2000
    /// What the caller has not taken yet.
    var effects: [ClientEffect] = []

    init(name: String, nodes: Int = 1, patience: Patience, now: Int64) {
        self.name = name
        self.nodes = nodes
        self.patience = patience
        phase = .connecting(since: now)
    }

    /// Returns what is to be done, in order, and forgets it.
    func takeEffects() -> [ClientEffect] {
        defer { effects = [] }
        return effects
    }

    /// Whether every publish and request has its result.
    var isIdle: Bool { waiting.isEmpty && held.isEmpty && pending.isEmpty && requests.isEmpty }

    // MARK: Connections

    /// A connection is authenticated.
    func connected(now: Int64) {
        guard phase != .closed else { return }
        limitWait?.reset()
        loseSession()
        greet(now)
    }

    /// Handles a lost connection. Callers are not told yet, because a reconnect may follow at once.
    func disconnected(now: Int64) {
        guard phase != .closed else { return }
        limitWait?.endAttempt()
        if case .connecting = phase { return }
        loseSession()
        phase = .connecting(since: now)
    }

    /// An attempt to make a TCP connection has ended.
    func noteDial(hasResponse: Bool, now: Int64) { absentSince = hasResponse ? nil : absentSince ?? now }

    /// Records why the node has no address to dial; nil if it has one. A failed look-up counts like a refused dial.
    func noteLookUp(_ problem: Fault?, now: Int64) {
        guard problem != lookUpProblem else { return }
        lookUpProblem = problem
        absentSince = problem == nil || problem == Refusal.lookUpPending.fault ? nil : now
    }

    /// What a caller is told whose time has run out.
    func timeOut(_ now: Int64) -> Refusal {
        Refusal(limitWait?.explainsTimeOut(now: now) == true ? LimitWait.fault : lookUpProblem ?? Fault(.noAnswer))
    }

    /// A handshake failed; `refused` when the node said that the key is not allowed.
    func handshakeFailed(refused: Bool) {
        statistics.handshakesFailed += 1
        failuresInARow += 1
        let enough = refused ? nodes : max(nodes, Self.failuresMax)
        if failuresInARow >= enough {
            // A client with a `limitWait` has ruled the limit out.
            let limit: String = limitWait == nil ? " over `connections_per_minute`," : ""
            let causes: String = "wrong server key,\(limit) or not a Carillon node"
            failAll(Fault(.refusedConnection, refused ? "" : "the handshake failed: " + causes))
            failuresInARow = 0
        }
        if nodes > 1 { effects.append(.changeNode) }
    }

    private func greet(_ now: Int64) {
        let sequence = takeRequestNumber()
        phase = .greeting(sequence: sequence, since: now)
        effects.append(.send(.hello(Hello(sequence: sequence, client: name))))
    }

    /// Everything unanswered is to be sent again, in its order, in the next session.
    func loseSession() {
        credit.end()
        leaveAt = nil
        giveUpOvertakenRetries()
        retries.removeAll(keepingCapacity: true)
        resends = pending.keys.sorted()
        for sequence in resends { pending[sequence]?.isOut = false }
        unserved = [:]
        for key in requests.keys {
            requests[key]?.isSent = false
            requests[key]?.firstSentAt = nil
        }
        isLeavingForRequest = false
    }

    func takeRequestNumber() -> Int64 {
        defer { nextRequest += 1 }
        return nextRequest
    }

    // MARK: Messages

    /// A message of the node.
    func receive(_ message: GatewayMessage, now: Int64) {
        let asked = pinged
        heardAt = now
        pinged = nil
        switch message {
        case .ack(let ack):
            progressAt = now
            acknowledge(ack, now)
        case .nack(let nack): refuse(nack, now)
        case .receipt(let report):
            statistics.receipts += 1
            effects.append(.receipt(report))
        case .credit(let credit): if phase == .open, leaveAt == nil { self.credit.change(to: credit) }
        case .ready(let ready):
            progressAt = now
            open(ready)
        case .goAway:
            if phase == .open, nodes > 1, leaveAt == nil {
                credit.change(to: 0)
                leaveAt = now + Self.leaveMilliseconds
            }
        case .bye:
            if case .leaving = phase { finish() }
        case .pong(let sequence, _) where sequence == asked: break
        case .state, .outcome, .registered, .activity, .channel, .pong, .nodeStatus, .devices: takeResponse(message)
        }
    }

    private func open(_ ready: Ready) {
        guard case .greeting(ready.sequence, _) = phase else {
            statistics.unexpected += 1
            return
        }
        phase = .open
        // A look-up may have failed after the handshake, and none is made while the session is open.
        absentSince = nil
        lookUpProblem = nil
        failuresInARow = 0
        statistics.sessions += 1
        credit.begin(credit: ready.credit)
        nodeCapabilities = ready.capabilities
        frameBytesMax = ready.frameBytesMax
        effects.append(.opened(ready))
    }

    private func refuse(_ nack: Nack, _ now: Int64) {
        if nack.known == .helloRequired {
            // Everything in flight gets this answer; only the first of them finds the session open.
            guard phase == .open else { return }
            loseSession()
            greet(now)
            return
        }
        guard let sequence = nack.sequence else {
            statistics.unexpected += 1
            return
        }
        if case .greeting(sequence, _) = phase {
            // A node that is full does not speak for the others.
            failuresInARow += 1
            if nack.retryMilliseconds == nil || failuresInARow >= nodes {
                failAll(nack.fault)
                failuresInARow = 0
            }
            phase = .connecting(since: now)
            if nodes > 1 { effects.append(.changeNode) }
        } else if sequence >= Self.firstRequest {
            refuseRequest(nack, sequence, now)
        } else {
            refusePublish(nack, sequence, now)
        }
    }

    // MARK: Time

    /// Call about every 100 ms: ends what has waited too long.
    func tick(now: Int64) {
        switch phase {
        case .connecting(let since) where now - since >= patience.connectMilliseconds:
            phase = .connecting(since: now)
            effects.append(.changeNode)
        case .greeting(_, let since) where now - since >= patience.connectMilliseconds:
            // The node's sockets can work while its core hangs.
            if nodes > 1 { effects.append(.changeNode) } else { greet(now) }
        case .closed: return
        default: break
        }
        if let leaveAt, now >= leaveAt || pending.isEmpty {
            self.leaveAt = nil
            effects.append(.changeNode)
        }
        if let absentSince, let patience = patience.absentMilliseconds, now - absentSince >= patience {
            failAll(lookUpProblem ?? Fault(.noAnswer, "nothing is listening on the node's port"))
        }
        watchSilence(now)
        watchMoves(now)
        leaveForRequest(now)
        // Requests expire first, because a `forget` releases the publishes behind it, which may be late too.
        expireRequests(now)
        expirePublishes(now)
    }

    /// Changes nodes if this one does not answer a ping, since a frozen node keeps its connection open. Also changes
    /// nodes if it answers but acknowledges no events, since it may be cut off from the cluster.
    private func watchSilence(_ now: Int64) {
        let isWaiting = !pending.isEmpty || requests.values.contains(where: \.isSent)
        guard phase == .open, nodes > 1, isWaiting else {
            heardAt = now
            progressAt = now
            pinged = nil
            return
        }
        if pending.isEmpty { progressAt = now }
        let isStuck = now - progressAt >= 2 * patience.silenceMilliseconds
        if isStuck || now - heardAt >= patience.silenceMilliseconds {
            heardAt = now
            progressAt = now
            pinged = nil
            statistics.silences += 1
            effects.append(.changeNode)
        } else if pinged == nil, 2 * (now - heardAt) >= patience.silenceMilliseconds {
            let sequence = takeRequestNumber()
            pinged = sequence
            effects.append(.send(.ping(sequence: sequence)))
        }
    }

    /// Changes nodes if this one keeps refusing a name. It may be cut off from just that name's owner, which another
    /// node may reach. Changes are spaced out, because they do not help if no node can serve the name.
    private func watchMoves(_ now: Int64) {
        guard phase == .open, nodes > 1, leaveAt == nil, now >= staysUntil,
            let oldest = unserved.values.min(), now - oldest >= patience.silenceMilliseconds
        else { return }
        staysUntil = now + 3 * patience.silenceMilliseconds
        statistics.movesLeft += 1
        effects.append(.changeNode)
    }

    /// Sends what may be sent: first what was lost, then what is due again, then what is new.
    func pump(now: Int64) {
        if phase == .open {
            sendRequests(now)
            resendLost(now)
            retryDue(now)
            sendNew(now)
        }
        if isClosing, phase != .closed { close(now) }
    }

    // MARK: Closing

    /// No more is handed over; ends when everything has its result, or at `deadline`.
    func close(by deadline: Int64) {
        isClosing = true
        closeDeadline = deadline
    }

    private func close(_ now: Int64) {
        if now >= closeDeadline { return finish() }
        guard isIdle else { return }
        switch phase {
        case .open:
            phase = .leaving(since: now)
            effects.append(.send(.bye(sequence: takeRequestNumber())))
        case .connecting: finish()
        case .greeting, .leaving, .closed: break
        }
    }

    private func finish() {
        failAll(Fault(.clientClosed))
        phase = .closed
        effects.append(.close)
    }

    private func failAll(_ fault: Fault) {
        let refusal = Refusal(fault)
        // Requests end first, because a `forget` releases the publishes behind it.
        for sequence in requests.keys.sorted() { finishRequest(sequence, .failure(refusal)) }
        for sequence in pending.keys.sorted() { settlePending(sequence, .failure(refusal)) }
        for submission in held.takeAll() { settle(submission, .failure(refusal)) }
        while let submission = waiting.popFirst() { settle(submission, .failure(refusal)) }
        resends.removeAll()
        retries.removeAll()
    }
}
