public import Cluster

/// The parameters of a run other than its seed.
public struct SimulationOptions: Sendable {
    /// Nodes of the cluster, 1 to 9.
    public var nodes = 5
    /// How long faults are on, in milliseconds of the world.
    public var chaosMilliseconds: Int64 = 60_000
    /// How long the world then has to come to rest.
    public var restMilliseconds: Int64 = 60_000
    /// Names that are published to.
    public var names = 12
    /// A bug to plant in the cluster, to test that the checks detect it; nil for none.
    public var mutant: Mutant?
    /// Which faults the world may do; nil: a subset chosen by the seed.
    public var faults: FaultKinds?
    /// The scripted fault scenario; nil lets the seed choose.
    public var plan: NemesisPlan?
    /// Gets a line for everything that happens; nil: none is made.
    public var trace: (@Sendable (String) -> Void)?

    /// Five nodes, a minute of faults chosen by the seed, no mutant.
    public init() {}
}
