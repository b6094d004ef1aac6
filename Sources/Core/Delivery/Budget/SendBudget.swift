package import CarillonPrimitives

/// The rate limits of a node's apps. Every request is charged here as it leaves, whatever caused it.
///
/// All sending threads of a node use one budget, through a `SendBudgetAccess`.
package struct SendBudget: Sendable {
    package let provider: PushProvider
    /// Maps an app to the app whose budget it uses, because the two share a Firebase project.
    package var payers: [UInt16: UInt16] = [:]
    /// The number of nodes among which each app's `cluster_per_second` is divided.
    private(set) var members: Int = 1
    private let settings: AdmissionSettings
    private var apps: [AppBudget] = []

    /// Creates full budgets. No `cluster_per_second` applies until `use` passes in a lease.
    package init(_ settings: AdmissionSettings, provider: PushProvider = .apns) {
        self.settings = settings
        self.provider = provider
    }

    /// Applies this node's shares of `cluster_per_second`, which come with its lease. An app without a share has no
    /// cluster-wide limit.
    package mutating func use(_ lease: SendingLease, now: BootTime) {
        let shares: [CeilingShare] = lease.shares.filter { $0.provider == provider }
        members = shares.first?.members ?? members
        for share in shares { _ = index(of: share.app, now) }
        let byApp: [Int: CeilingShare] = Dictionary(shares.map { (Int($0.app), $0) }) { first, _ in first }
        for app in apps.indices {
            apps[app].use(byApp[app], until: lease.untilBootMilliseconds, now: now)
        }
    }

    /// The request rate that each app could use on this node now, by app index.
    package mutating func measureDemand(now: BootTime) -> [SendDemand] {
        apps.indices.map { apps[$0].measureDemand(now: now) }
    }

    /// An app's limits and how much of them it uses.
    package mutating func usage(of app: UInt16, now: BootTime) -> BudgetUsage { self[app, now].usage(now: now) }

    subscript(app: UInt16, now: BootTime) -> AppBudget {
        mutating get { apps[index(of: app, now)] }
        _modify { yield &apps[index(of: app, now)] }
    }

    private mutating func index(of app: UInt16, _ now: BootTime) -> Int {
        let app: UInt16 = payers.isEmpty ? app : payers[app] ?? app
        while apps.count <= Int(app) { apps.append(AppBudget(settings.app(UInt16(apps.count)), now: now)) }
        return Int(app)
    }
}

/// The requests per second that one app could use on one node.
package struct SendDemand: Hashable, Sendable {
    package let perSecond: Double
    /// The rate that the waiting alerts, ends and important events alone could use.
    package let urgentPerSecond: Double
    /// The rate that the waiting Android starts alone could use.
    package let startsPerSecond: Double
}

/// Exclusive access to a node's `SendBudget`.
package protocol SendBudgetAccess: AnyObject {
    /// Runs `body` while no other thread uses the budget.
    func withBudget<Result: Sendable>(_ body: (inout SendBudget) -> Result) -> Result
}

/// A `SendBudget` whose senders all run on one thread, as in the simulation.
package final class UnlockedSendBudget: SendBudgetAccess {
    private var budget: SendBudget

    /// Creates a `SendBudget` in which every app has its full burst.
    package init(_ settings: AdmissionSettings, provider: PushProvider = .apns) {
        budget = SendBudget(settings, provider: provider)
    }

    /// Runs `body` with the budget.
    package func withBudget<Result: Sendable>(_ body: (inout SendBudget) -> Result) -> Result { body(&budget) }
}

/// A snapshot of one app's rate limits on one node, and of how much of them it uses.
package struct BudgetUsage: Hashable, Sendable {
    /// The node's share of `cluster_per_second`: 0 after its lease has expired, and nil if the app has no such limit.
    package var sharePerSecond: Double?
    /// The reduced rate after 429 responses; nil if the rate is not reduced.
    package var throttledPerSecond: Double?
    /// The limit in force: the lowest of `sharePerSecond`, `throttledPerSecond` and the `per_second` setting.
    package var limitPerSecond: Double = 0
    /// Requests in the last full second.
    package var usedPerSecond: Int = 0
    /// Requests that are ready and wait for the budget.
    package var waiting: Int = 0
    /// How often 429 responses have lowered the rate.
    package var slowdowns: Int = 0

    /// All zero.
    package init() {}
}
