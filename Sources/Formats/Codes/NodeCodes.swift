extension Code {
    /// The configuration has no section for this node.
    public static let unknownNode = Code(
        "CRL-N200", "unknown-node", "The node is not in the configuration.",
        "Use the name of a [node.NAME] section, or add one.", exit: .config)
    /// The system gave no random bytes.
    public static let noRandomness = Code(
        "CRL-N201", "no-randomness", "The system's random number generator is unavailable.",
        "Check that getrandom is allowed in this container.", exit: .internalError)

    /// The stored data probably needs more memory than the node may use. It is an estimate, so the node starts anyway.
    public static let dataExceedsMemory = Code(
        "CRL-N286", "data-exceeds-memory", "The node's data probably does not fit in its memory limit.",
        "Keep the data directory. Raise the limit with docker run --memory, CARILLON_MEMORY in Compose, "
            + "resources.limits.memory in Kubernetes or MemoryMax= in systemd, or use a larger machine.",
        exit: .config)

    /// The cluster has not been bootstrapped yet.
    public static let clusterNotMade = Code(
        "CRL-N202", "cluster-not-made", "The cluster is waiting for all voters to connect before it bootstraps.",
        "Start all nodes in [cluster] voters, then run carillon status.", retryable: true, exit: .temporary)

    /// No member has this name, or it was already removed.
    public static let unknownMember = Code(
        "CRL-N203", "unknown-member", "The cluster has no member with this name.", "Run carillon members to list them.")
    /// A member cannot be removed, because it is running or was a few seconds ago.
    public static let memberLives = Code(
        "CRL-N204", "member-lives", "The member is running, or was a few seconds ago.",
        "Run carillon node drain and stop the node first. If it has just stopped, retry in a few seconds.",
        retryable: true, exit: .temporary)
    /// A member was not removed, because it may hold the only current replicas of some shards.
    public static let memberNeeded = Code(
        "CRL-N205", "member-needed", "This member may hold the only current replicas of some shards.",
        "Restart it, or pass --accept-loss to discard its data.")
    /// A cluster cannot be recovered from this data directory.
    public static let nothingToRecover = Code(
        "CRL-N206", "nothing-to-recover", "The data directory has no usable cluster log.",
        "Recover from another node's data directory.", exit: .data)
    /// `cluster recover` was refused because another node still runs. Recovering would create a second coordinator.
    public static let clusterLives = Code(
        "CRL-N207", "cluster-lives", "Another node of the cluster is still running.",
        "Stop all nodes first. Otherwise the cluster would split in two and send outdated states.", exit: .temporary)
    /// A node was asked to leave, but had to exit while the cluster still needed it.
    public static let notLeft = Code(
        "CRL-N208", "not-left",
        "The node stopped before it finished leaving the cluster. Shards may still need its replicas.",
        "Keep its data directory. Restart it, and send SIGUSR1 again once carillon status reports healthy.",
        exit: .temporary)

    /// A drain or a change of weight was refused, and nothing was changed.
    public static let placementRefused = Code(
        "CRL-N209", "placement-refused", "The shards cannot be moved as requested.",
        "Nothing was changed. Fix the cause and repeat the command.")
    /// A command stopped waiting for shards to move.
    public static let movesUnfinished = Code(
        "CRL-N210", "moves-unfinished", "The shards have not finished moving.",
        "Run carillon rebalance to see the progress. A timeout does not stop the moves.", retryable: true,
        exit: .temporary)

    /// `--url` does not lead to a node's HTTP API.
    public static let urlUnusable = Code(
        "CRL-N211", "url-unusable", "The cluster cannot be reached at this URL.",
        "Use the address of the HTTP API. For a private certificate authority, pass --ca-file.",
        exit: .config)

    /// The codes of area N from 200 on: starting a node, and the commands that administer a cluster.
    static let nodeCodes: [Code] = [
        dataExceedsMemory,
        unknownNode, noRandomness, clusterNotMade, unknownMember, memberLives, memberNeeded, nothingToRecover,
        clusterLives, notLeft, placementRefused, movesUnfinished, urlUnusable,
    ]
}
