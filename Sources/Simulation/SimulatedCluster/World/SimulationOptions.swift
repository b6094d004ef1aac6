package import CarillonCoreTypes

/// The parameters of a run other than its seed.
package struct SimulationOptions: Sendable {
    /// Nodes of the cluster, 1 to 9.
    package var nodes = 5
    /// How long faults are on, in milliseconds of the world.
    package var chaosMilliseconds: Int64 = 60_000
    /// How long the world then has to come to rest.
    package var restMilliseconds: Int64 = 60_000
    /// Names that are published to.
    package var names = 12
    /// A bug to plant in the cluster, to test that the checks detect it; nil for none.
    package var mutant: Mutant?
    /// Which faults the world may do; nil: a subset chosen by the seed.
    package var faults: FaultKinds?
    /// The scripted fault scenario; nil lets the seed choose.
    package var plan: NemesisPlan?
    /// What the backends use, under one of `NemesisPlan.ofFaults`. Nil lets the seed choose, unless a plan is given.
    package var features: FeatureSet?
    /// The size from which audiences are split; nil lets the seed choose.
    package var splitThreshold: Int?
    /// Whether a story has Android phones; nil lets the seed choose.
    package var hasAndroid: Bool?
    /// Whether the limits of a turn are so small that a world reaches them; nil lets the seed choose.
    package var hasTightTurns: Bool?
    /// The minor version of the mesh protocol that nodes speak until they restart; nil lets the seed choose.
    package var firstMeshMinor: UInt8?
    /// Whether nodes wait for late members and resume stalled copies.
    package var isPatient: Bool = true
    /// Gets a line for everything that happens; nil: none is made.
    package var trace: (@Sendable (String) -> Void)?

    /// Five nodes, a minute of faults chosen by the seed, no mutant.
    package init() {}
}
