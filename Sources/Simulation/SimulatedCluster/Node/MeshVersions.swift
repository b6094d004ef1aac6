internal import Wire

/// Which minor version of the mesh protocol each node of a world speaks. With the feature `older-nodes`, and in a
/// quarter of the seeds without features, all start on that of the previous release. A node is upgraded when it
/// restarts.
struct MeshVersions {
    /// The versions from which a rolling upgrade is supported.
    static let earlier: [UInt8] = [MeshHeader.previousMinor]

    /// Whether all nodes have had the newest version from the start.
    let beganOnNewest: Bool
    private var minors: [UInt8]
    private var dice: Dice

    init(seed: UInt64, nodes: Int, options: SimulationOptions, features: FeatureSet? = nil) {
        // A separate generator keeps this choice from changing the other random numbers.
        dice = Dice(seed: seed ^ 0x6a09_e667_bb67_ae85)
        // A hunt needs its mutant's rule to be in force, and some wait for the newest feature level.
        let isDrawn: Bool = dice.chance(perMille: 250) && options.mutant == nil
        let isOld: Bool = features?.contains(.olderNodes) ?? isDrawn
        let drawn: UInt8 = isOld ? Self.earlier[dice.below(Self.earlier.count)] : MeshHeader.minor
        minors = Array(repeating: options.firstMeshMinor ?? drawn, count: nodes)
        beganOnNewest = options.firstMeshMinor ?? drawn == MeshHeader.minor
    }

    subscript(node: Int) -> UInt8 { minors[node] }

    var areMixed: Bool { Set(minors).count > 1 }

    mutating func upgrade(_ node: Int) { minors[node] = MeshHeader.minor }

    /// Quick restarts of one node after the other. Half of the upgrades stop halfway.
    mutating func rollingUpgrade(before time: Int64) -> [(node: Int, at: Int64)] {
        guard minors.contains(where: { $0 < MeshHeader.minor }) else { return [] }
        let count: Int = dice.chance(perMille: 500) ? minors.count : (minors.count + 1) / 2
        let first: Int = dice.below(minors.count)
        return (0..<count).map {
            ((first + $0) % minors.count, 4_000 + time * Int64($0) / Int64(count + 1) + dice.below(3_000))
        }
    }

    /// A quick restart early among the faults, so that the versions mix. Nil if no node needs an upgrade.
    mutating func firstUpgrade(before time: Int64) -> (node: Int, at: Int64)? {
        guard minors.contains(where: { $0 < MeshHeader.minor }) else { return nil }
        return (dice.below(minors.count), dice.between(4_000, max(time, 5_000)))
    }
}
