/// The mesh encoding of the bootstrap configuration.
extension BootstrapConfiguration {
    /// Most voters.
    public static let votersMax = 15
    /// Words of the shard seed.
    public static let shardSeedWords = 2
    /// Number of the byte form that `encoded` writes.
    private static let form: UInt8 = 1

    /// The bootstrap configuration's bytes, to be stored: a form number, then what mesh frames carry.
    public func encoded() -> [UInt8] { encoded(form: Self.form) }

    /// Reads the bytes of `encoded`. Total: any bytes give a bootstrap configuration or a fault.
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
