import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// Grants and refuses leases.
extension Coordinator {
    /// The shortest interval between two notices about the same member's clock, in milliseconds.
    private static let clockNoticeMilliseconds: Int64 = 60_000

    /// How long a member's clock must stay wrong before that is logged, in milliseconds.
    private static let clockUncertaintyMilliseconds: Int64 = 500

    /// Responds to a node's lease request.
    func requested(
        _ request: UInt64, member: Member, demand: BudgetDemand, state: ClusterState, lastIndex: UInt64,
        clock: ClockWatch.Judgment, now: BootTime
    ) {
        guard let known = state.members[member.id] else {
            remember(stranger: member, now)
            return refuse(request, member.id, .notEnrolled)
        }
        guard !known.isRemoved else { return refuse(request, member.id, .removed) }
        guard isLatestRun(of: member, known) else { return }
        if case .off(let offset) = clock, !settings.mutant.injectsBug(.clockRuleDropped) {
            asks[member.id] = Ask(member: member, received: now, isRefused: true)
            noticeClock(of: member, offset: offset, now: now)
            return refuse(request, member.id, .clockOff)
        }
        asks[member.id] = Ask(member: member, received: now)
        guard
            member.incarnation.generation == known.generation || settings.mutant.injectsBug(.leaseNotBoundToGeneration)
        else {
            nextReconcile = now
            return refuse(request, member.id, .notEnrolled)
        }
        guard clock != .unknown || settings.mutant.injectsBug(.clockRuleDropped) else {
            return refuse(request, member.id, .tooEarly)
        }
        guard !withheld.contains(member.id), !delaysFirstLease(of: member, state, now: now) else {
            asks[member.id]?.isRefused = true
            return refuse(request, member.id, .tooEarly)
        }
        assert(isActive, "only the leader grants leases")
        leases[member.id] = Lease(
            generation: member.incarnation.generation, until: now + settings.grantMilliseconds)
        let granted = shares.grant(
            demand, request: request, to: member, lease: now..<now + settings.grantMilliseconds,
            members: state.present.map(\.member.id))
        effects.append(
            .send(
                .lease(
                    request: request, term: term, milliseconds: UInt32(clamping: settings.leaseMilliseconds),
                    index: settings.mutant.injectsBug(.leaseBeforeState) ? 0 : lastIndex, shares: granted),
                to: member.id))
    }

    /// Records the wall time in a lease request that is otherwise ignored, because its sender counts as dead.
    package func noteClock(of node: NodeID, wallMilliseconds: WallTime, isProven: Bool, now: Moment) {
        guard isActive else { return }
        clocks.record(node, wallMilliseconds: wallMilliseconds, isProven: isProven, now: now.boot)
    }

    /// Whether `member` is the latest known run of its node. If so, also drops any lease of an earlier run, since the
    /// new run proves that one to be over.
    private func isLatestRun(of member: Member, _ known: EnrolledMember) -> Bool {
        if settings.mutant.injectsBug(.leaseNotBoundToGeneration) { return true }
        let generation = member.incarnation.generation
        let latest = max(known.generation, asks[member.id]?.member.incarnation.generation ?? 0)
        guard generation >= latest else { return false }
        if let lease = leases[member.id], lease.generation < generation { leases[member.id] = nil }
        return true
    }

    private func remember(stranger member: Member, _ now: BootTime) {
        let isNew = asks[member.id] == nil
        guard !isNew || asks.count < ClusterState.membersMax + Self.strangersMax else { return }
        asks[member.id] = Ask(member: member, received: now)
        if isNew { nextReconcile = now }
    }

    private func refuse(_ request: UInt64, _ node: NodeID, _ reason: LeaseRefusal) {
        effects.append(.send(.leaseRefused(request: request, term: term, reason), to: node))
    }

    private func noticeClock(of member: Member, offset: Int64, now: BootTime) {
        // A single delayed request looks like a slow clock, so only a lasting offset is reported.
        guard clocks.clock(of: member.id, now: now)?.offForMilliseconds ?? 0 >= Self.clockUncertaintyMilliseconds else {
            return
        }
        if let last = clockNotices[member.id], now - last < Self.clockNoticeMilliseconds { return }
        clockNotices[member.id] = now
        effects.append(.notice(.clockOff(name: member.name, milliseconds: offset)))
    }
}
