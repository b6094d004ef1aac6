/// One node's share of an app's cluster-wide rate limit, `cluster_per_second`. Shares are fractions, so the coordinator
/// can divide them without knowing the limit.
public struct BudgetShare: Hashable, Sendable {
    /// The value of `parts` that stands for all of `cluster_per_second`.
    public static let whole: UInt32 = 1_000_000
    /// The most apps in one message.
    static let appsMax: Int = 65_535

    /// The name of the app.
    public var app: String
    /// The share, in millionths of the app's `cluster_per_second`.
    public var parts: UInt32

    /// Makes a share.
    public init(app: String, parts: UInt32) {
        self.app = app
        self.parts = parts
    }
}

/// The part of a lease request that reports which shares of the apps' `cluster_per_second` limits the node holds and
/// wants.
public struct BudgetDemand: Hashable, Sendable {
    /// The number of the lease request whose granted shares the node now uses. The node ignores grants for earlier
    /// ones.
    public var appliedRequest: UInt64
    /// The shares that the node now uses; empty if the lease that granted them has expired.
    public var held: [BudgetShare]
    /// The shares that the node could use.
    public var wanted: [BudgetShare]

    /// Makes a demand; the default asks for nothing.
    public init(appliedRequest: UInt64 = 0, held: [BudgetShare] = [], wanted: [BudgetShare] = []) {
        self.appliedRequest = appliedRequest
        self.held = held
        self.wanted = wanted
    }
}

extension BudgetShare: MeshCoded {
    static var blank: Self { Self(app: "", parts: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.text(&app, limit: Key.appBytesMax)
        coder.field(&parts)
        coder.require(parts <= Self.whole)
    }
}

/// Codes the budget fields of lease requests and grants.
extension Coder {
    mutating func coded(shares: [BudgetShare]) -> [BudgetShare] {
        coded(shares, limit: BudgetShare.appsMax, smallest: 5)
    }

    mutating func coded(demand: BudgetDemand) -> BudgetDemand {
        BudgetDemand(
            appliedRequest: coded(demand.appliedRequest), held: coded(shares: demand.held),
            wanted: coded(shares: demand.wanted))
    }
}
