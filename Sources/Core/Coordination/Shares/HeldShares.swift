package import CarillonPrimitives
import Wire

/// A cluster-wide rate limit: an app's `cluster_per_second`, or the quota of a Firebase project. For a project, `app`
/// is the index of its first app.
package struct Ceiling: Hashable, Sendable {
    let app: UInt16
    let name: String
    let perSecond: Double
    let provider: PushProvider

    /// Creates a ceiling. `perSecond` must be above 0.
    package init(app: UInt16, name: String, perSecond: Double, provider: PushProvider = .apns) {
        self.app = app
        self.name = name
        self.perSecond = perSecond
        self.provider = provider
    }
}

/// A node's side of the cluster-wide rate limits (ceilings): the demand that it sends with its lease requests, and the
/// shares that it has been granted.
package struct HeldShares {
    /// If a share shrinks by more than this (5 % of the rate limit), the node confirms that with an immediate lease
    /// request, because another node is waiting for the freed part.
    private static let noticeableParts = Int(BudgetShare.whole) / 20

    /// The configured cluster-wide rate limits.
    package var ceilings: [Ceiling] = [] { didSet { update() } }
    /// How many members the cluster has.
    package var members: Int = 1 { didSet { update() } }
    /// The requests per second that this node could send, by provider and app index. `urgent` and `starts` are the
    /// parts of `all` that have priority; see `WantedShare`.
    package var demand: ByProvider<[(all: Double, urgent: Double, starts: Double)]> = ByProvider { _ in [] }
    /// This node's share of each cluster-wide rate limit, which applies while it holds its lease.
    package private(set) var current: [CeilingShare] = []

    private var appliedRequest: UInt64 = 0
    /// The shares from the latest lease, by ceiling name, in parts of `BudgetShare.whole`; nil before the first lease.
    private var granted: [String: Int]?

    func request(holdsLease: Bool) -> BudgetDemand {
        guard !ceilings.isEmpty else { return BudgetDemand() }
        let wanted: [BudgetShare] = ceilings.flatMap { ceiling -> [BudgetShare] in
            func parts(_ rate: Double) -> Int { Int(min(1, rate / ceiling.perSecond) * Double(BudgetShare.whole)) }
            let rate = demand[ceiling.provider].dropFirst(Int(ceiling.app)).first ?? (all: 0, urgent: 0, starts: 0)
            return WantedShare(all: parts(rate.all), urgent: parts(rate.urgent), starts: parts(rate.starts))
                .entries(for: ceiling.name)
        }
        let held = ceilings.map { BudgetShare(app: $0.name, parts: UInt32(parts(of: $0))) }
        return BudgetDemand(appliedRequest: appliedRequest, held: holdsLease ? held : [], wanted: wanted)
    }

    /// Adopts the shares granted for lease request number `request`, unless those of a later request came first.
    /// Returns true if a share shrank so much that the next lease request should confirm that at once.
    mutating func apply(_ shares: [BudgetShare], request: UInt64) -> Bool {
        guard request > appliedRequest else { return false }
        let before = ceilings.map(parts)
        appliedRequest = request
        granted = Dictionary(shares.map { ($0.app, min(Int($0.parts), ShareLedger.pool)) }, uniquingKeysWith: max)
        update()
        return zip(before, ceilings).contains { $0 - parts(of: $1) > Self.noticeableParts }
    }

    /// This node's granted share of a ceiling, in parts of `BudgetShare.whole`; 0 before the first lease. If the lease
    /// has none, because the ceiling is new, all members take equal shares.
    private func parts(of ceiling: Ceiling) -> Int {
        granted.map { $0[ceiling.name] ?? ShareLedger.pool / max(1, members) } ?? 0
    }

    private mutating func update() {
        let guaranteed = (Int(BudgetShare.whole) - ShareLedger.pool) / max(1, members)
        current = ceilings.map { ceiling in
            let fraction = Double(guaranteed + parts(of: ceiling)) / Double(BudgetShare.whole)
            return CeilingShare(
                app: ceiling.app, clusterPerSecond: ceiling.perSecond, fraction: fraction, provider: ceiling.provider,
                members: members)
        }
    }
}
