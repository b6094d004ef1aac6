package import CarillonCluster
package import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Sits between callers and the cluster: it manages sessions, rights, credit and limits, routes requests to the owner
/// of a key, and returns responses and receipts. It is pure: messages and time come in, effects go out. It owns neither
/// sockets nor clocks, and only reads the node's core.
///
/// All listeners are treated alike. A listener decodes its input and passes in a `ProducerMessage` for a connection;
/// responses come out as effects. Effects accumulate in order, so `takeEffects` may follow one call or several.
///
/// ### Invariants
/// - A request that was passed to the core or to another node is in `requests`, under an ID called its *origin*.
///   Responding removes it, so a reply that comes after a timeout is dropped and no caller gets two responses.
/// - Every origin in `forwards` is also in `requests`.
/// - A routed request of a session holds one unit of that session's *credit* (its limit on unanswered requests) until
///   it gets its response.
/// - A caller's rights are checked on its own node, and again on each node to which its request is forwarded.
/// - `stage` only advances.
///
/// All but the rights are asserted where the state changes. A reload can change those while a request waits, so
/// `DeviceRightsTests` and `ActivityRequestTests` check them instead.
package struct Gateway {
    /// The node counts as paused if two calls of `noteTime` are further apart than this. It is less than producers wait
    /// before they try another node.
    private static let standstillMilliseconds: Int64 = 2000
    /// For how long after a pause of the node its listeners without `hello`, such as the HTTP API, refuse changes,
    /// while their queues drain.
    static let staleRequestsMilliseconds: Int64 = 500
    /// How long a request that `mayUndoLaterOne` may take to reach its owner before it is refused. Producers try
    /// another node after 3 s or more.
    static let waitMillisecondsMax: Int64 = 2500

    /// The current settings; `use` replaces them.
    var settings: GatewaySettings
    private var apps: [[UInt8]: UInt16]
    let sessions: SessionTable
    var allowances: [String: Allowance] = [:]
    var requests = RequestTable()
    var forwards = ForwardTable()
    var joints = JointTable()
    var completeSteps = FIFO<Step>()
    var receiptRoutes = ReceiptRoutes()
    var movedEvents = MovedEvents()
    var newChannels = NewChannels()
    var waitingDeletions = FIFO<WaitingDeletion>()
    /// How many deletions of each channel have yet to go to the coordinator.
    var heldDeletions: [Key: Int] = [:]
    var waitingListings = FIFO<WaitingListing>()
    var listRelay = ListRelay()
    var phoneQueue: PhoneQueue
    /// The live members to which this node has no connection. Requests for them go through a relay.
    package var gaps = MeshGaps()
    /// Decides when a listener leaves messages unread for a moment under steady load, so that it reads more at once.
    package var batching: Batching
    var backpressure: Backpressure
    /// The placement version that forwarded requests were last checked against.
    var forwardPlacement: UInt64 = 0
    var forwardSweepAt: BootTime = .zero
    private var notedAt: BootTime?
    /// Until when requests are assumed to have been queued during a pause.
    private(set) var staleRequestsUntil = BootTime.distantPast
    /// When the message that `receive` is handling reached this node.
    var arrivedAt: BootTime = .zero
    /// Whether to emit `refused`, and to count events for `takeAccepted`.
    package var feedsEventLog: Bool = false
    /// What the message that `receive` is handling is about, and its caller; nil without `feedsEventLog`.
    var handled: (subject: RequestSubject, user: String)?
    var effects: [GatewayEffect] = []
    /// The messages, refusals and forwards that were counted since the gateway was created.
    package internal(set) var counters = GatewayCounters()
    /// The stage of the node's shutdown.
    package internal(set) var stage = Stage.serving {
        willSet { assert(newValue >= stage, "the shutdown goes back from \(stage) to \(newValue)") }
    }
    /// The shell's high-resolution clock. It is only echoed in `served`, to measure latency, and affects no decision.
    package var nanoseconds: Int64 = 0

    /// Creates a gateway with no sessions.
    package init(_ settings: GatewaySettings) {
        self.settings = settings
        apps = Self.indices(of: settings.apps)
        sessions = SessionTable(capacity: settings.sessionsMax)
        batching = Batching(milliseconds: settings.gatherMilliseconds, measureMilliseconds: 400)
        phoneQueue = PhoneQueue(gatherMilliseconds: settings.gatherMilliseconds)
        backpressure = Backpressure(waitingMax: settings.waitingMax, fullCredit: settings.credit)
    }

    private static func indices(of apps: [String]) -> [[UInt8]: UInt16] {
        Dictionary(apps.enumerated().map { (Array($1.utf8), UInt16($0)) }, uniquingKeysWith: { first, _ in first })
    }

    /// Moves the pending effects into `list`, replacing its contents. The memory of `list` is reused for later effects.
    package mutating func takeEffects(into list: inout [GatewayEffect]) {
        assert(forwards.count <= requests.count, "a forwarded request is no longer pending")
        if !list.isEmpty { list.removeAll(keepingCapacity: true) }
        swap(&effects, &list)
    }

    // MARK: Settings

    /// Applies the apps, rights, limits and schemas of a reloaded configuration. Open sessions stay open.
    package mutating func use(_ settings: GatewaySettings) {
        self.settings = settings
        apps = Self.indices(of: settings.apps)
        for (user, allowance) in allowances { allowance.use(settings.limits(of: user)) }
    }

    /// Updates every session's role after the credentials have changed. `role` maps a credential to its current role,
    /// or to nil if it is revoked. A revoked caller is refused on its next request.
    package mutating func judgeAgain(_ role: (String) -> Role?) {
        for serial in sessions.serials {
            guard let session = sessions[serial] else { continue }
            session.role = role(session.credential)
        }
    }

    /// The index of an app by its name's bytes.
    func appIndex(_ name: ArraySlice<UInt8>) -> UInt16? {
        if apps.count == 1, let only = apps.first { return only.key.elementsEqual(name) ? only.value : nil }
        return apps[Array(name)]
    }

    /// The limits configured for the caller named `user`. They also apply to forwarded requests, because keys are
    /// counted on their owner.
    func limits(of user: [UInt8]) -> CallerLimits { settings.limits(of: String(decoding: user, as: UTF8.self)) }

    /// The rate limit that all sessions of the caller named `user` share.
    mutating func allowance(of user: String) -> Allowance {
        if let known = allowances[user] { return known }
        let new = Allowance(settings.limits(of: user))
        allowances[user] = new
        return new
    }

    // MARK: Connections

    /// Whether a connection has a session.
    package func hasSession(_ connection: UInt64) -> Bool { sessions.session(of: connection) != nil }

    /// Closes the session of a connection that has ended, if it has one.
    package mutating func ended(_ connection: UInt64) {
        if let session = sessions.session(of: connection) { sessions.close(session) }
    }

    /// Updates the credit (how many publishes a session may have unanswered), and tells the sessions of a change.
    /// `waiting` is the number of responses that wait for disk writes. A call that changes nothing is cheap.
    package mutating func adjustCredit(waiting: Int) {
        guard backpressure.observe(waiting: waiting) else { return }
        counters.creditChanges += 1
        for serial in sessions.serials {
            guard let session = sessions[serial], !session.isGreetedByListener,
                session.credit.change(to: backpressure.credit)
            else { continue }
            if !session.connection.isLockstep { respond(.credit(backpressure.credit), to: session.connection) }
        }
    }

    // MARK: Time

    /// Detects that the node was paused. Call it before messages are taken, and at least once a second.
    ///
    /// A request that was queued during a pause may come from a caller that has since moved to another node, and would
    /// overwrite its newer state. Producers must therefore send `hello` again, and those that are still connected then
    /// resend their unanswered requests in order. Listeners without `hello` refuse changes until their queues have
    /// drained.
    package mutating func noteTime(_ now: Moment) {
        defer { notedAt = now.boot }
        guard let notedAt, now.boot - notedAt > Self.standstillMilliseconds else { return }
        for serial in sessions.serials { sessions[serial]?.mustGreet = true }
        staleRequestsUntil = now.boot + Self.staleRequestsMilliseconds
    }

    /// Refuses a change that has waited here for so long that its caller may have moved to another node. Returns nil if
    /// it may proceed, which it always may in a cluster of one.
    func refusal(ofWaiting request: ProducerMessage, since: BootTime, _ core: NodeCore, now: Moment) -> Nack? {
        guard now.boot - since > Self.waitMillisecondsMax, request.mayUndoLaterOne else { return nil }
        guard core.present.count > 1 || core.members.count > 1 else { return nil }
        return Self.outdated(request.sequence, because: "The request was queued on \(settings.node) for too long")
    }

    /// Makes the retryable refusal for a delayed request that a newer request of its caller may have overtaken.
    static func outdated(_ sequence: Int64, because reason: String) -> Nack {
        Nack(
            .overloaded, sequence: sequence, detail: "\(reason), so a newer request may have overtaken this one",
            retryMilliseconds: staleRequestsMilliseconds)
    }

    /// Handles everything that is due or has timed out, such as waits for a new channel, for another node, or for the
    /// replication of this node's own writes. Call it once per turn, and carry out its effects before the core's
    /// `endTurn`.
    package mutating func watch(_ core: NodeCore, now: Moment) {
        watchForwards(core, now: now)
        watchPhones(core, now: now)
        watchDeletions(core, now: now)
        watchListings(core, now: now)
        takeSteps(core, now: now)
        watchNewChannels(core, now: now)
        relayLists(core, now: now)
        askAboutMovedEvents(core, now: now)
        for request in requests.takeLate(now: now.boot) {
            counters.late += 1
            refuse(request, Fault(.noAnswer, "Too few replicas confirmed the write; run `carillon status`"))
        }
    }

    /// When `watch` next has work.
    package var nextDeadline: BootTime? {
        guard completeSteps.isEmpty else { return .zero }
        let batches: BootTime = min(listRelay.deadline ?? .distantFuture, phoneQueue.deadline ?? .distantFuture)
        let next: BootTime = min(
            requests.nextDeadline ?? .distantFuture, forwards.nextDeadline ?? .distantFuture, batches,
            waitingDeletions.first?.askAt ?? .distantFuture, waitingListings.first?.askAt ?? .distantFuture)
        return next == .distantFuture ? nil : next
    }

    // MARK: Metrics

    /// The number of open sessions.
    package var sessionCount: Int { sessions.count }
    /// The number of pending requests, excluding the gateway's own queries about moved events.
    package var requestCount: Int {
        requests.count + phoneQueue.count + waitingDeletions.count + waitingListings.count - movedEvents.askedCount
    }
    /// The number of requests that were forwarded to other nodes and wait for a response.
    package var forwardCount: Int { forwards.count }
    /// How many publishes each session may currently have unanswered.
    package var credit: Int { backpressure.credit }
}

/// What the gateway counts.
package struct GatewayCounters: Hashable, Sendable {
    /// Messages received from all callers' connections.
    package var messages: UInt64 = 0
    /// Events received from callers, alone or in batches.
    package var events: UInt64 = 0
    /// Messages and batch items that could not be decoded.
    package var undecodable: UInt64 = 0
    /// Batch messages received from callers.
    package var batches: UInt64 = 0
    /// Events refused before routing: for their app, rights, header or payload, or because the node is stopping.
    package var refused: UInt64 = 0
    /// Warnings returned with accepted events, by rule.
    package var warnings: [String: UInt64] = [:]
    /// Events refused because their session already had as many unanswered publishes as its credit allows.
    package var overCredit: UInt64 = 0
    /// Sessions closed because their certificate or token was revoked.
    package var revoked: UInt64 = 0
    /// How many times `Backpressure` lowered or restored the number of publishes that a session may have unanswered.
    package var creditChanges: UInt64 = 0
    /// Receipts that were dropped because their session is gone, or because polling for a moved event's outcome gave
    /// up.
    package var receiptsLost: UInt64 = 0
    /// Requests for this node's own shards that timed out, because too few replicas confirmed the write.
    package var late: UInt64 = 0
    /// Requests forwarded to other nodes.
    package var forwards: UInt64 = 0
    /// Forwarded requests that were sent through a relaying node.
    package var detours: UInt64 = 0
    /// Requests that other nodes have forwarded here.
    package var forwardsTaken: UInt64 = 0
    /// Requests from other nodes that were refused because this node's configuration does not allow them to their
    /// caller.
    package var forwardsNotAllowed: UInt64 = 0
    /// Requests from other nodes that were refused because a stalled link may have delayed them for seconds.
    package var forwardsOutdated: UInt64 = 0
    /// Forwarded requests that timed out, or whose shard moved or whose node stopped before they got a response.
    package var forwardsUnanswered: UInt64 = 0
    /// Requests that could not be sent to their node.
    package var forwardsUnsent: UInt64 = 0
    /// Responses that arrived after their forwarded request was given up.
    package var forwardsLate: UInt64 = 0
    /// Responses that did not match the forwarded request, and unsolicited messages other than receipts.
    package var forwardsMisanswered: UInt64 = 0
    /// Requests and responses addressed to another process, or sent by one that has since restarted.
    package var forwardsMisaddressed: UInt64 = 0

    /// All zero.
    package init() {}
}
