/// The mesh encoding of the voter set.
extension VoterSet {
    /// Most voters.
    public static let votersMax = BootstrapConfiguration.votersMax
    /// Most learners.
    public static let learnersMax = 4096
    /// Number of the byte form that `encoded` writes.
    private static let form: UInt8 = 1

    /// The set's bytes, which are the payload of `LogEntry.Kind.voters`: a form number, then what mesh frames carry.
    public func encoded() -> [UInt8] { encoded(form: Self.form) }

    /// Reads the bytes of `encoded`. Total: any bytes give a set or a fault.
    public static func decode(_ bytes: [UInt8]) -> Result<VoterSet, WireFault> {
        decode(bytes, form: form, field: "voters")
    }
}

extension VoterSet: MeshCoded {
    static var blank: Self { Self(voters: []) }

    mutating func code(_ coder: inout Coder) {
        coder.list(&voters, limit: Self.votersMax, smallest: NodeID.byteCount)
        coder.list(&learners, limit: Self.learnersMax, smallest: NodeID.byteCount)
        // The initialiser sorts both lists.
        if coder.isReading { self = Self(voters: voters, learners: learners) }
    }
}
