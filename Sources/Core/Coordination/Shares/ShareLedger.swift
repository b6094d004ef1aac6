import CarillonPrimitives
import Wire

/// The coordinator's record of the shares of `cluster_per_second` that it has granted with leases.
///
/// A share counts until its lease expires or its node confirms a later one, so the shares in use never add up to more
/// than `pool`.
struct ShareLedger {
    /// The 95 % of a cluster-wide rate limit that is divided by demand, in parts of `BudgetShare.whole`. Every member
    /// may use an equal part of the other 5 % without a grant.
    static let pool = Int(BudgetShare.whole) / 100 * 95
    /// The most unconfirmed grants that are tracked separately for a node. Further ones are merged into the last.
    private static let grantsMax: Int = 16

    private struct Grant {
        var request: UInt64
        var until: BootTime
        var parts: [String: Int]
    }

    private struct Holder {
        let generation: UInt64
        var wanted: [String: WantedShare] = [:]
        var grants: [Grant] = []
        /// Whether the node has confirmed a grant from this coordinator, and so no longer uses an earlier
        /// coordinator's.
        var isKnown: Bool = false

        func mayUse(_ app: String) -> Int { grants.reduce(0) { max($0, $1.parts[app] ?? 0) } }
    }

    private var holders: [NodeID: Holder] = [:]
    /// Until this time, shares granted by an earlier coordinator may still be in use, so no share may grow.
    private var uncertainUntil: BootTime

    init(formerLeasesEnd: BootTime = .distantPast) { uncertainUntil = formerLeasesEnd }

    /// Grants and records a member's shares for one lease request. `lease` is the time for which the coordinator counts
    /// that lease as held.
    mutating func grant(
        _ demand: BudgetDemand, request: UInt64, to member: Member, lease: Range<BootTime>,
        members: @autoclosure () -> [NodeID]
    ) -> [BudgetShare] {
        guard !demand.wanted.isEmpty else { return [] }
        let now = lease.lowerBound
        expire(now)
        var holder = takeHolder(member)
        if holder.grants.contains(where: { $0.request == demand.appliedRequest }) { holder.isKnown = true }
        holder.grants.removeAll { $0.request < demand.appliedRequest }
        holder.wanted = WantedShare.byApp(demand.wanted)
        if now < uncertainUntil, holder.isKnown,
            members().allSatisfy({ $0 == member.id || holders[$0]?.isKnown == true })
        {
            uncertainUntil = .distantPast
        }
        let held = Self.byApp(demand.held)
        let shares: [BudgetShare] = holder.wanted.sorted { $0.key < $1.key }.map { app, wanted in
            let free = holders.values.reduce(Self.pool) { $0 - $1.mayUse(app) }
            let due = now < uncertainUntil ? held[app] ?? 0 : fairShare(of: app, wanted)
            return BudgetShare(app: app, parts: UInt32(clamping: min(due, free)))
        }
        var grant = Grant(request: request, until: lease.upperBound, parts: Self.byApp(shares))
        if holder.grants.count >= Self.grantsMax, let last = holder.grants.popLast() {
            grant.request = max(request, last.request)
            grant.parts.merge(last.parts, uniquingKeysWith: max)
        }
        holder.grants.append(grant)
        holders[member.id] = holder
        return shares
    }

    /// The share of an app's `pool` that is due to the node whose demand is `own`, by max-min fairness among all
    /// holders. Urgent requests are served first, then starts, then the rest. Each class leaves a sixteenth to those
    /// below, as in the lanes of one node. What no node wants is divided equally, to absorb sudden load.
    private func fairShare(of app: String, _ own: WantedShare) -> Int {
        let all: [WantedShare] = [own] + holders.values.compactMap { $0.wanted[app] }
        let urgent: [Int] = Self.divide(Self.pool / 16 * 15, among: all.map(\.urgent))
        var left: Int = urgent.reduce(Self.pool, -)
        let starts: [Int] = Self.divide(left / 16 * 15, among: all.map(\.starts))
        left = starts.reduce(left, -)
        let rest: [Int] = Self.divide(left, among: all.indices.map { all[$0].all - urgent[$0] - starts[$0] })
        return urgent[0] + starts[0] + rest[0] + rest.reduce(left, -) / all.count
    }

    /// Divides `parts` by max-min fairness: every demand is met, up to the highest common cap that fits.
    private static func divide(_ parts: Int, among demands: [Int]) -> [Int] {
        var left: Int = parts
        for (served, demand) in demands.sorted().enumerated() {
            let level: Int = left / (demands.count - served)
            guard demand <= level else { return demands.map { min($0, level) } }
            left -= demand
        }
        return demands
    }

    /// Removes and returns the record of a member's demand and grants. A member that has restarted gets an empty one,
    /// since its earlier process uses no shares.
    private mutating func takeHolder(_ member: Member) -> Holder {
        let generation = member.incarnation.generation
        if let known = holders.removeValue(forKey: member.id), known.generation == generation { return known }
        return Holder(generation: generation)
    }

    private mutating func expire(_ now: BootTime) {
        holders = holders.compactMapValues { holder in
            var holder = holder
            holder.grants.removeAll { $0.until <= now }
            return holder.grants.isEmpty ? nil : holder
        }
    }

    private static func byApp(_ shares: [BudgetShare]) -> [String: Int] {
        Dictionary(shares.map { ($0.app, Int($0.parts)) }, uniquingKeysWith: max)
    }
}
