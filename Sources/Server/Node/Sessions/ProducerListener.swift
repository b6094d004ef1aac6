internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonGateway
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// Ingest: reads the ZeroMQ requests of producers and admins into the gateway, and sends responses over ZeroMQ or HTTP.
///
/// Watches the connections of producers and admins: ends their sessions when they close, and cuts those for which
/// libzmq buffers too much. `QuotaTracker` decides what is too much.
///
/// Invariants:
/// - No request is read, over either transport, until `startGate` has opened.
/// - A closed connection's session ends only after its last messages were read, or when the gateway would refuse those
///   as late.
final class ProducerListener {
    /// The longest and the shortest interval between checks of libzmq's buffers. Checks are more frequent while some
    /// connection has sent no message, because nothing else can notice what such a connection does.
    private static let connectionPollMilliseconds: Int64 = 100
    private static let strangerPollMilliseconds: Int64 = 10
    /// A call of `receive` reads no more messages once it has this many bytes.
    private static let stepBytes: Int = 128 << 10

    private let port: ProducerPort
    private let web: HTTPBridge?
    private let allowList: AllowList?
    /// Each producer's resource use and limits on this node.
    private let quotaTracker: Lock<QuotaTracker>
    private let core: NodeCore
    private let log: Logger
    /// The version of the certificate allow-list against which the sessions' roles were last checked.
    private var judgedGeneration: UInt64 = 0
    /// The allow-list for the batch that is being read.
    private var allowed: AllowList.Snapshot?
    private var connectionsPolledAt: BootTime = .zero
    /// The closed connections whose last messages may still be unread, and whose sessions are kept for those.
    private var closed: Set<UInt64> = []
    /// Decides when the loop begins to read callers' requests.
    private var startGate: StartGate
    /// Whether the last wait let the producers' messages accumulate into a batch.
    private var isBatching = false
    private var sender: ResponseSender

    init(
        port: ProducerPort, web: HTTPBridge?, allowList: AllowList?, quotaTracker: Lock<QuotaTracker>, core: NodeCore,
        log: Logger,
        startedAtMilliseconds: BootTime
    ) {
        self.port = port
        sender = ResponseSender(port: port)
        self.web = web
        self.allowList = allowList
        self.quotaTracker = quotaTracker
        self.core = core
        self.log = log
        startGate = StartGate(startedAtMilliseconds: startedAtMilliseconds)
    }

    func use(_ settings: Settings) { quotaTracker.withLock { $0.use(ListenerLimits.byName(settings.producers)) } }

    func close() {
        flush()
        port.close()
    }

    // MARK: Requests

    /// Whether the node has begun to read requests, over either transport.
    func acceptsRequests(now: Moment) -> Bool { startGate.opens(core, now: now) }

    /// Returns for how many milliseconds the next wait should leave the producers' requests unread, so that they form a
    /// batch. Nil if `until` has passed or the node is not serving.
    func gather(until: BootTime, isServing: Bool, now: Moment) -> Int? {
        isBatching = until > now.boot && isServing
        return isBatching ? Int(until - now.boot) : nil
    }

    /// Prepares to read requests from the producers' socket in this turn; returns false if none should be read now.
    func beginBatch(isReadable: Bool, _ gateway: inout Gateway, now: Moment) -> Bool {
        // Let requests keep accumulating only while no connection needs attention, because a connection's messages must
        // be read before it is checked or its session is ended.
        if isBatching, now.boot < gateway.batching.until, !isPollDue(now), port.isCalm { return false }
        guard startGate.opens(core, now: now), isReadable || isBatching else {
            followConnections(&gateway, now: now)
            return false
        }
        allowed = allowList?.snapshot
        judgeAgain(allowed, &gateway)
        return true
    }

    /// Passes up to `step` requests to the gateway.
    func receive(atMost step: Int, _ gateway: inout Gateway, now: Moment) -> ReadStep {
        var lines = 0
        let emptyAt: BootTime = min(BootTime(milliseconds: port.emptyAt), now.boot)
        let count = port.receive(budget: step, bytesMax: Self.stepBytes) { message in
            gateway.nanoseconds = Clock.monotonicNanoseconds()
            let connection = Connection(
                number: message.connection, route: message.identity, isLockstep: message.isFromRequestSocket)
            let request = ProducerMessage.decode(message.frames)
            if case .success(.devices(let devices)) = request { lines += ProducerMessage.devices(devices).lineCost }
            if allowList == nil { gateway.endSession(before: connection) }
            switch message.sender {
            case .connected, .uncertain:
                // A sender that may still be there gets a late change refused in a response, and can repeat it.
                let since: BootTime? = message.sender == .uncertain ? emptyAt : nil
                gateway.receive(request, from: connection, core: core, since: since, now: now) {
                    principal(message, allowed)
                }
            case .gone, .cut:
                let leftover = LateMessage(
                    of: principal(message, allowed), since: emptyAt, wasCut: message.sender == .cut)
                gateway.receive(request, from: connection, as: leftover, core, now: now)
                closed.insert(connection.number)
            }
        }
        // The items of batch requests, and the rest of a joined frame, count against the budget too. They are rounded
        // down to a multiple of `step`, because the budget checks its deadline only at such multiples.
        let further: Int = lines + max(0, count - step)
        return ReadStep(cost: min(count, step) + further - further % step, hasMore: count >= step)
    }

    /// Finishes this turn's reading of requests.
    func endBatch(_ total: ReadStep, _ gateway: inout Gateway, now: Moment) {
        if !total.hasMore || isPollDue(now) { followConnections(&gateway, now: now) }
        gateway.batching.took(total.cost, isAll: !total.hasMore, now: now.boot)
    }

    /// Makes the gateway recheck its sessions' roles when the allow list has changed.
    private func judgeAgain(_ allowed: AllowList.Snapshot?, _ gateway: inout Gateway) {
        guard let allowed, allowed.generation != judgedGeneration else { return }
        judgedGeneration = allowed.generation
        gateway.judgeAgain { web?.role(of: $0) ?? CertificateStatus(of: $0, in: allowed).role }
    }

    /// The sender of a message, with the role that its key has now.
    private func principal(_ message: Multipart, _ allowed: AllowList.Snapshot?) -> Principal {
        Principal(
            user: Certificate.name(ofUserID: message.userID), credential: message.userID,
            role: CertificateStatus(of: message.userID, in: allowed).role,
            address: port.address(of: message.connection))
    }

    // MARK: Responses

    /// Sends a message to the caller with this identity, over HTTP or ZeroMQ. It may wait until `flush`.
    func send(_ response: Response, to identity: [UInt8], isReceipt: Bool = false) {
        guard let isSent = web?.send(response, to: identity) else {
            return sender.send(response.frames, to: identity, isReceipt: isReceipt)
        }
        sender.count(receipts: isReceipt ? 1 : 0, isSent: isSent)
    }

    /// Call it before the thread sleeps.
    func flush() { sender.flush() }

    var receipts: UInt64 { sender.receipts.sent }
    var receiptsDropped: UInt64 { sender.receipts.dropped }

    func noteOverLimit(_ user: String, _ limit: CallerLimit) { quotaTracker.withLock { $0.refused(user, limit) } }

    // MARK: Connections

    /// The current interval between runs of `watchConnections`, in milliseconds. It is normally 100. While a connection
    /// has sent no message it is 10 to 100, rising with the number of connections, which make a check more expensive.
    var connectionPollPause: Int64 {
        let counts = port.connectionCounts
        guard counts.unheard > 0 else { return Self.connectionPollMilliseconds }
        return min(max(Self.strangerPollMilliseconds, Int64(counts.open / 10)), Self.connectionPollMilliseconds)
    }

    private func isPollDue(_ now: Moment) -> Bool { now.boot >= connectionsPolledAt + connectionPollPause }

    /// Updates `quotaTracker` with the connections that have opened or closed, and ends the sessions of the closed
    /// ones. Suspends a producer that has set a forbidden routing ID.
    private func followConnections(_ gateway: inout Gateway, now: Moment) {
        port.takeChanges { change in
            switch change {
            case .heard(let connection):
                quotaTracker.withLock {
                    $0.noteReceived(connection.number, of: Certificate.name(ofUserID: connection.userID))
                    $0.hidden.noteReceived(connection.number, with: connection.userID)
                }
            case .wasHidden(let connection): quotaTracker.withLock { $0.hidden.noteHidden(with: connection.userID) }
            case .hidden(let count): quotaTracker.withLock { $0.hidden.counted(count, now: now.boot) }
            case .ended(let connection):
                quotaTracker.withLock { $0.ended(Certificate.name(ofUserID: connection.userID)) }
                closed.insert(connection.number)
            case .claimed(let connection):
                let user = Certificate.name(ofUserID: connection.userID)
                log.warning("producer suspended: routing ID not allowed", ["user": .string(user)])
                quotaTracker.withLock { $0.suspend(user, now: now.boot) }
            }
        }
        endClosedSessions(&gateway, now: now)
    }

    private func endClosedSessions(_ gateway: inout Gateway, now: Moment) {
        guard !closed.isEmpty,
            port.checkIsEmpty() || Gateway.isLeftoverLate(since: BootTime(milliseconds: port.emptyAt), now: now)
        else {
            return
        }
        // Without certificates, a new connection may have the number of a closed one.
        for number in closed where !port.isOpen(number) { gateway.ended(number) }
        closed.removeAll()
    }

    /// Closes connections whose certificate was revoked, and those that use too much memory.
    func watchConnections(now: Moment) {
        guard isPollDue(now) else { return }
        connectionsPolledAt = now.boot
        guard startGate.isOpen else { return }
        if quotaTracker.withLock({ $0.hidden.isCountDue(now: now.boot) }) { port.countHidden() }
        let allowed = allowList?.snapshot
        var connections: [QuotaTracker.Connection] = []
        for load in port.loads() {
            if let userID = load.connection?.userID, !CertificateStatus(of: userID, in: allowed).keepsConnection {
                log.notice("connection closed: key revoked", ["user": .string(name(userID))])
                port.cut(load.descriptor)
                continue
            }
            connections.append(
                QuotaTracker.Connection(
                    descriptor: load.descriptor, name: (load.connection?.userID).map(name),
                    acceptedAt: BootTime(milliseconds: load.acceptedAt), waitingBytes: load.waitingBytes))
        }
        for descriptor in quotaTracker.withLock({ $0.excess(connections, now: now.boot) }) {
            port.cut(descriptor)
        }
    }

    /// The names of the callers whose CURVE key `QuotaTracker` has blocked, unless that key has since been revoked.
    private var shutOutNames: [String] {
        quotaTracker.withLock { $0.shutOut }.filter { allowList?.snapshot.role(of: $0) != nil }.map(name)
    }

    private func name(_ userID: String) -> String { Certificate.name(ofUserID: userID) }

    // MARK: Status

    var statistics: ProducerPort.Statistics { port.statistics }
    var reports: [QuotaTracker.Report] { quotaTracker.withLock { $0.reports } }

    var httpListeners: [ListenerReading] { web?.readings ?? [] }

    func addFacts(to facts: inout NodeFacts, now: Moment) {
        web?.addFacts(to: &facts, now: now)
        facts.shutOut = shutOutNames
        facts.connectionLimits = quotaTracker.withLock { $0.limitedProducers(now: now.boot) }
        facts.hiddenConnections = quotaTracker.withLock { $0.hiddenSuspects(now: now.boot) }
        facts.floods = quotaTracker.withLock { $0.recentFloods(now: now.boot) }
    }
}
