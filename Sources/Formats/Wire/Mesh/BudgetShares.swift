/// A part of an app's `cluster_per_second`. Parts are relative, so the coordinator needs no settings to divide them.
public struct BudgetShare: Hashable, Sendable {
    /// The parts that make up the whole of `cluster_per_second`.
    public static let whole: UInt32 = 1_000_000
    /// The most apps in one message.
    static let appsMax: Int = 65_535

    /// The name of the app.
    public var app: String
    /// Millionths of the ceiling.
    public var parts: UInt32

    /// Makes a share.
    public init(app: String, parts: UInt32) { (self.app, self.parts) = (app, parts) }
}

/// What a lease request says about the apps that have a `cluster_per_second` limit.
public struct BudgetDemand: Hashable, Sendable {
    /// The lease request whose shares the node uses. It will never use those of an earlier one again.
    public var appliedRequest: UInt64
    /// Those shares; empty if their lease has expired.
    public var held: [BudgetShare]
    /// The shares that the node could use.
    public var wanted: [BudgetShare]

    /// Makes a demand; the default asks for nothing.
    public init(appliedRequest: UInt64 = 0, held: [BudgetShare] = [], wanted: [BudgetShare] = []) {
        (self.appliedRequest, self.held, self.wanted) = (appliedRequest, held, wanted)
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

/// Both fields exist from mesh protocol 2.2.
extension Coder {
    mutating func coded(shares: [BudgetShare]) -> [BudgetShare] {
        meshMinor >= 2 ? coded(shares, limit: BudgetShare.appsMax, smallest: 5) : []
    }

    mutating func coded(demand: BudgetDemand) -> BudgetDemand {
        guard meshMinor >= 2 else { return BudgetDemand() }
        return BudgetDemand(
            appliedRequest: coded(demand.appliedRequest), held: coded(shares: demand.held),
            wanted: coded(shares: demand.wanted))
    }
}
