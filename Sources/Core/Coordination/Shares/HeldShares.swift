package import CarillonPrimitives
import Wire

/// The `cluster_per_second` of one app, or the quota of a Firebase project under the index of its first app.
package struct Ceiling: Hashable, Sendable {
    let app: UInt16
    let name: String
    let perSecond: Double
    let provider: PushProvider

    /// Makes a ceiling; `perSecond` is above 0.
    package init(app: UInt16, name: String, perSecond: Double, provider: PushProvider = .apns) {
        (self.app, self.name, self.perSecond, self.provider) = (app, name, perSecond, provider)
    }
}

/// The member's side of cluster ceilings: what it asks for with its lease, and the shares that it has got.
package struct HeldShares {
    /// A reduction by more than this is confirmed at once, because another node is waiting for the freed share.
    private static let noticeableParts: Int = Int(BudgetShare.whole) / 20

    /// The apps that have a ceiling.
    package var ceilings: [Ceiling] = [] { didSet { update() } }
    /// How many members the cluster has.
    package var members: Int = 1 { didSet { update() } }
    /// The requests per second that this node could use, and its parts as in `WantedShare`, by app index.
    package var demand: ByProvider<[(all: Double, urgent: Double, starts: Double)]> = ByProvider { _ in [] }
    /// What this node may send while it holds its lease.
    package private(set) var current: [CeilingShare] = []

    private var appliedRequest: UInt64 = 0
    /// Nil before the first lease.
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

    /// Takes the shares of a lease, unless a later one came first. Returns true if they should be confirmed at once.
    mutating func apply(_ shares: [BudgetShare], request: UInt64) -> Bool {
        guard request > appliedRequest else { return false }
        let before = ceilings.map(parts)
        appliedRequest = request
        granted = Dictionary(shares.map { ($0.app, min(Int($0.parts), ShareLedger.pool)) }, uniquingKeysWith: max)
        update()
        return zip(before, ceilings).contains { $0 - parts(of: $1) > Self.noticeableParts }
    }

    /// A lease has no share if the coordinator runs 0.2 or the ceiling is new. The members then use equal parts.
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
