/// The mesh encoding of the bootstrap configuration.
extension BootstrapConfiguration {
    /// The maximum number of voters in a cluster.
    public static let votersMax = 15
    /// The number of 64-bit words in `shardSeed`.
    public static let shardSeedWords = 2
    /// The version of the format that `encoded` writes.
    private static let form: UInt8 = 1

    /// Encodes the configuration for storage: a format version, followed by the mesh encoding.
    public func encoded() -> [UInt8] { encoded(form: Self.form) }

    /// Decodes the output of `encoded`. Invalid input gives a fault and never traps.
    public static func decode(_ bytes: [UInt8]) -> Result<BootstrapConfiguration, WireFault> {
        decode(bytes, form: form, field: "charter")
    }
}

extension BootstrapConfiguration: MeshCoded {
    static var blank: Self { Self(cluster: .none, name: "", shardSeed: [], voters: []) }

    mutating func code(_ coder: inout Coder) {
        cluster.code(&coder)
        coder.text(&name, limit: Member.nameBytesMax)
        coder.list(&shardSeed, limit: Self.shardSeedWords, smallest: 8, blank: 0) { $1.field(&$0) }
        coder.require(shardSeed.count == Self.shardSeedWords)
        coder.list(&voters, limit: Self.votersMax, smallest: 18)
    }
}

extension BootstrapConfiguration.Voter: MeshCoded {
    static var blank: Self { Self(id: .none, name: "") }

    mutating func code(_ coder: inout Coder) {
        id.code(&coder)
        coder.text(&name, limit: Member.nameBytesMax)
    }
}
