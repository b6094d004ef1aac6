internal import CarillonCluster
internal import CarillonConfiguration

/// The mistakes in the setup that a node has found.
struct SetupFacts {
    struct Address {
        let node: String
        /// The control endpoint that the node advertises.
        let listed: String
        /// The IP address from which it connects.
        let source: String?
    }

    var weakSecrets: [WeakSecret] = []
    var isClockUnset: Bool = false
    /// Whether this process has created the cluster, which has had no coordinator yet and so holds no data.
    var awaitsFirstElection: Bool = false
    /// Running peers that have never answered at their address.
    var misaddressed: [Address] = []
    /// This node's control endpoint, if its peers evidently cannot reach it there.
    var wrongOwnAddress: String?
    /// The peers that run as members of another cluster.
    var foreignPeers: [String] = []
    /// The processes that run on a former volume of a member, which may be this one.
    var formerVolumes: [FormerVolume] = []
    /// Whether a seed has refused this node as a member of another cluster.
    var isRefusedAsForeign: Bool = false
    /// For each name that two processes use, the IP address from which the waiting one connects.
    var duplicateSources: [String: String] = [:]
}
