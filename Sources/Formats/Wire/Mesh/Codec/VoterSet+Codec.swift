/// The mesh encoding of the voter set.
extension VoterSet {
    /// The maximum number of Raft voters.
    public static let votersMax = BootstrapConfiguration.votersMax
    /// The maximum number of Raft learners, the members that get the log but do not vote.
    public static let learnersMax = 4096
    /// The version of the format that `encoded` writes.
    private static let form: UInt8 = 1

    /// Encodes the set as the payload of `LogEntry.Kind.voters`: a format version, followed by the mesh encoding.
    public func encoded() -> [UInt8] { encoded(form: Self.form) }

    /// Decodes the output of `encoded`. Invalid input gives a fault and never traps.
    public static func decode(_ bytes: [UInt8]) -> Result<VoterSet, WireFault> {
        decode(bytes, form: form, field: "voters")
    }
}

extension VoterSet: MeshCoded {
    static var blank: Self { Self(voters: []) }

    mutating func code(_ coder: inout Coder) {
        coder.list(&voters, limit: Self.votersMax, smallest: NodeID.byteCount)
        coder.list(&learners, limit: Self.learnersMax, smallest: NodeID.byteCount)
        // Rebuild the set through `init`, which sorts the decoded voters and learners.
        if coder.isReading { self = Self(voters: voters, learners: learners) }
    }
}
