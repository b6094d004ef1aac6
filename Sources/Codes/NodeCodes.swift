extension Code {
    /// No section of this name.
    public static let unknownNode = Code(
        "CRL-N200", "unknown-node", "The configuration has no node of this name.",
        "Use a name of a [node.NAME] section, or add one.", exit: .config)
    /// The system gave no random bytes.
    public static let noRandomness = Code(
        "CRL-N201", "no-randomness", "The system gives no random bytes.",
        "Check that getrandom is allowed in this container.", exit: .internalError)

    /// Nobody has made the cluster yet.
    public static let clusterNotMade = Code(
        "CRL-N202", "cluster-not-made", "The cluster is not made yet: its voters have not all met.",
        "Start all nodes of [cluster] voters and see carillon status.", retryable: true, exit: .temporary)

    /// Nobody of this name, or it was removed already.
    public static let unknownMember = Code(
        "CRL-N203", "unknown-member", "The cluster has no member of this name.", "See carillon members.")
    /// Only who does not answer can be removed from outside.
    public static let memberLives = Code(
        "CRL-N204", "member-lives", "This member answers, or did some seconds ago.",
        "Let a living node leave with SIGUSR1, which loses nothing; try again some seconds after it was stopped.",
        retryable: true, exit: .temporary)
    /// Removing it would make a loss final.
    public static let memberNeeded = Code(
        "CRL-N205", "member-needed", "Shards wait for copies that only this member may have.",
        "Start it again, or accept the loss with --accept-loss.")
    /// The directory cannot be the beginning of anything.
    public static let nothingToRecover = Code(
        "CRL-N206", "nothing-to-recover", "This data directory has no log of a cluster from which it could go on.",
        "Take the directory of another node.", exit: .data)
    /// Two coordinators would send at once.
    public static let clusterLives = Code(
        "CRL-N207", "cluster-lives", "Another node of the cluster answers.",
        "Stop all nodes first: a second cluster of the same nodes would send old states.", exit: .temporary)
    /// A node was asked to leave, and had to end before the cluster could do without it.
    public static let notLeft = Code(
        "CRL-N208", "not-left", "The node has stopped, but is still a member: shards may count on its copies.",
        "Keep its data directory. Start it, and send SIGUSR1 again when carillon status is healthy.", exit: .temporary)

    /// Area N, beginning with 200: what a node may say beside its core.
    static let nodeCodes: [Code] = [
        unknownNode, noRandomness, clusterNotMade, unknownMember, memberLives, memberNeeded, nothingToRecover,
        clusterLives, notLeft,
    ]
}
