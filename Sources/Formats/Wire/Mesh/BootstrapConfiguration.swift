/// A cluster's identity and founding parameters, created at bootstrap and identical on all its nodes.
public struct BootstrapConfiguration: Hashable, Sendable {
    /// The cluster's ID: 16 random bytes, which every mesh frame carries.
    public var cluster: NodeID
    /// `[cluster] name` at bootstrap.
    public var name: String
    /// The two 64-bit words that seed the hash from keys to shards. They are not secret.
    public var shardSeed: [UInt64]
    /// The first voters with their names.
    public var voters: [Voter]

    /// A founding voter.
    public struct Voter: Hashable, Sendable {
        /// The voter's node ID.
        public var id: NodeID
        /// The voter's name in the configuration.
        public var name: String

        /// Makes a voter.
        public init(id: NodeID, name: String) {
            self.id = id
            self.name = name
        }
    }

    /// Makes a bootstrap configuration.
    public init(cluster: NodeID, name: String, shardSeed: [UInt64], voters: [Voter]) {
        self.cluster = cluster
        self.name = name
        self.shardSeed = shardSeed
        self.voters = voters
    }
}
