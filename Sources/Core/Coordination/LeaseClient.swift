package import CarillonPrimitives
package import Wire

/// How long leases last and how they are renewed, in milliseconds.
package struct LeaseSettings: Hashable, Sendable {
    /// The interval between lease requests.
    package var heartbeatMilliseconds: Int64
    /// A margin for clock drift that a member subtracts from its lease, in addition to 5 % of the lease.
    package var marginMilliseconds: Int64
    /// How long beyond one heartbeat the coordinator may stay silent before the voters are asked in turn instead.
    package var timeoutMilliseconds: Int64

    package init(heartbeatMilliseconds: Int64 = 300, marginMilliseconds: Int64 = 50, timeoutMilliseconds: Int64 = 450) {
        self.heartbeatMilliseconds = heartbeatMilliseconds
        self.marginMilliseconds = marginMilliseconds
        self.timeoutMilliseconds = timeoutMilliseconds
    }
}

/// An action or event that `LeaseClient` passes to its caller.
package enum LeaseEffect: Hashable, Sendable {
    /// Send the message on the control plane, or deliver it locally if it is addressed to this node.
    case send(CoordinationMessage, to: NodeID)
    /// The lease was renewed until this time.
    case renewed(until: BootTime)
    /// The coordinator refused a lease. The current lease stays valid until it expires.
    case refused(LeaseRefusal)
}

/// The member's side of leases: renews the lease with the coordinator, and tracks how long the node may act.
///
/// The lease must end here before it does for the coordinator. It is therefore counted from when the request was sent,
/// less a margin for clock drift. A grant takes effect only once this node has applied the log up to the grant's index,
/// so the node knows which shards it has lost before it acts. Only responses to outstanding requests of this run count,
/// and none from a lower term than `term`. `until` decreases only through `end` and `shorten`.
package final class LeaseClient {
    /// Most outstanding requests whose responses are still accepted.
    private static let requestsMax = 16
    /// The longest lease that can be configured, in milliseconds. A longer grant is cut to this.
    private static let lengthMax: Int64 = 60_000

    private struct Request: Hashable {
        var number: UInt64
        var sent: BootTime
        var node: NodeID
    }

    /// A lease that becomes valid once the log is applied up to `index`.
    private struct Grant: Hashable {
        var end: BootTime
        var index: UInt64
    }

    private let settings: LeaseSettings
    /// Grants that wait for the log to be applied, oldest first.
    private var grants: [Grant] = []
    private var requests: [Request] = []
    private var lastNumber: UInt64 = 0
    /// The highest term in a coordinator's response.
    package private(set) var term: UInt64 = 0
    private var nextRequest = BootTime.distantPast
    private var turn = 0
    /// When to give up on a silent coordinator and ask the voters in turn.
    private var coordinatorDeadline = BootTime.distantPast

    /// The length of the latest lease that was granted, in milliseconds.
    private var length: Int64 = 0
    /// After the coordinator has shortened its leases, when the earlier, longer ones have all expired.
    private var longerUntil = BootTime.distantPast

    /// The wait before asking again after a `notEnrolled` or `tooEarly` refusal, in milliseconds. It doubles each time,
    /// up to `heartbeatMilliseconds`.
    private var enrolmentPause: Int64 = 20

    /// When the lease ends; a past time when there is none.
    package private(set) var until = BootTime.distantPast
    /// This node's shares of the cluster-wide rate limits, which are granted with the lease.
    package var shares = HeldShares()
    /// The node that is believed to be the coordinator.
    package private(set) var coordinator: NodeID?
    /// The effects that `takeEffects` has not returned yet.
    package private(set) var effects: [LeaseEffect] = []

    /// Starts without a lease. Request numbers start at a random value, so that responses to an earlier run do not
    /// match.
    package init(settings: LeaseSettings, random: UInt64) {
        self.settings = settings
        lastNumber = random >> 1
    }

    /// Returns the pending effects in order, and clears them.
    package func takeEffects() -> [LeaseEffect] {
        defer { effects = [] }
        return effects
    }

    /// Whether the lease is valid at `now`.
    package func isHeld(at now: BootTime) -> Bool { now < until }

    /// How long the leases of other members may still last, in milliseconds, judging by those that this node has got.
    /// A coordinator grants by its own configuration, which differs from this node's while `lease_ms` is changed.
    package func longestLease(now: BootTime) -> Int64 { longerUntil > now ? max(length, longerUntil - now) : length }

    /// When `tick` is due.
    package var nextDeadline: BootTime { nextRequest }

    /// Records the leader that consensus reports, and makes a request due at once if it changed. Nil is ignored.
    package func know(coordinator: NodeID?, now: BootTime) {
        guard let coordinator, coordinator != self.coordinator else { return }
        follow(coordinator, now: now)
        nextRequest = now
    }

    /// Sends a request at the next tick, so that the coordinator soon learns of a changed description.
    package func hurry() { nextRequest = .distantPast }

    /// Drops the lease and all outstanding requests, as when the node stops. A later `tick` asks again.
    package func end() {
        until = BootTime.distantPast
        requests = []
        grants = []
    }

    /// Drops the lease after a clock jump and asks again at the next tick. The lease's age is unknown, and responses to
    /// earlier requests do not vouch for the new wall time.
    package func startAnew() {
        end()
        hurry()
    }

    /// Shortens the current lease and pending ones by the time for which the boot clock may have been paused.
    package func shorten(byMilliseconds milliseconds: Int64) {
        if until > .distantPast { until -= milliseconds }
        for index in requests.indices { requests[index].sent -= milliseconds }
        for index in grants.indices { grants[index].end -= milliseconds }
    }

    /// Activates the leases that were waiting for the log to be applied up to `index`.
    package func applied(upTo index: UInt64) {
        guard !grants.isEmpty else { return }
        let end = grants.reduce(BootTime.distantPast) { $1.index <= index ? max($0, $1.end) : $0 }
        grants.removeAll { $0.index <= index }
        guard end > until else { return }
        until = end
        effects.append(.renewed(until: end))
    }

    /// Sends a lease request when one is due. While the coordinator is unknown, `voters` are asked in turn.
    package func tick(me: Member, voters: [NodeID], wallMilliseconds: WallTime, isProven: Bool, now: BootTime) {
        guard now >= nextRequest else { return }
        nextRequest = now + settings.heartbeatMilliseconds
        if coordinator != nil, now >= coordinatorDeadline { coordinator = nil }
        guard let node = coordinator ?? nextVoter(of: voters) else { return }
        lastNumber &+= 1
        requests.append(Request(number: lastNumber, sent: now, node: node))
        if requests.count > Self.requestsMax { requests.removeFirst() }
        effects.append(
            .send(
                .leaseRequest(
                    request: lastNumber, me, wallMilliseconds: wallMilliseconds.milliseconds, isProven: isProven,
                    demand: shares.request(holdsLease: isHeld(at: now))),
                to: node))
    }

    private func nextVoter(of voters: [NodeID]) -> NodeID? {
        guard !voters.isEmpty else { return nil }
        turn = (turn + 1) % voters.count
        return voters.sorted()[turn]
    }

    private func follow(_ node: NodeID, now: BootTime) {
        coordinator = node
        coordinatorDeadline = now + settings.heartbeatMilliseconds + settings.timeoutMilliseconds
    }

    /// Handles a response. A granted lease becomes valid only through `applied`. Responses that match no request of
    /// this run, or come from an earlier term, are ignored.
    package func handle(_ message: CoordinationMessage, from node: NodeID, now: BootTime) {
        switch message {
        case .lease(let request, let term, let milliseconds, let index, let granted):
            guard let sent = removeRequest(request, from: node), accept(term) else { return }
            follow(node, now: now)
            if milliseconds < length { longerUntil = max(longerUntil, now + length) }
            length = min(Int64(milliseconds), Self.lengthMax)
            let end = sent + length - length / 20 - settings.marginMilliseconds
            if grants.count == Self.requestsMax { grants.removeFirst() }
            grants.append(Grant(end: end, index: index))
            if shares.apply(granted, request: request) { nextRequest = min(nextRequest, now + 1) }
        case .leaseRefused(let request, let term, let reason):
            guard removeRequest(request, from: node) != nil, accept(term) else { return }
            follow(node, now: now)
            // Retry soon: enrolment takes one log entry, and a new coordinator only needs to see a few more clocks.
            // Back off, because a node whose name is taken is never enrolled.
            if reason == .notEnrolled || reason == .tooEarly {
                nextRequest = min(nextRequest, now + enrolmentPause)
                enrolmentPause = min(2 * enrolmentPause, settings.heartbeatMilliseconds)
            }
            effects.append(.refused(reason))
        case .notCoordinator(let request, let other):
            guard removeRequest(request, from: node) != nil, coordinator == nil || coordinator == node else { return }
            guard other != .none, other != node else {
                coordinator = nil
                return
            }
            follow(other, now: now)
            nextRequest = min(nextRequest, now + settings.heartbeatMilliseconds / 4)
        case .bootstrapConfig, .leaseRequest, .progress, .handoff, .acceptLoss, .waiting, .channelLost, .channelOver,
            .channelWanted, .channelUnwanted, .channelSender, .tokenRefused, .tokenUsed, .served, .directoryAsked,
            .directoryKnown,
            .outline:
            return
        }
    }

    /// Removes the outstanding request with this number to `node`, and returns when it was sent; nil if there is none.
    private func removeRequest(_ number: UInt64, from node: NodeID) -> BootTime? {
        guard let index = requests.firstIndex(where: { $0.number == number && $0.node == node }) else { return nil }
        return requests.remove(at: index).sent
    }

    private func accept(_ term: UInt64) -> Bool {
        guard term >= self.term else { return false }
        self.term = term
        return true
    }
}
