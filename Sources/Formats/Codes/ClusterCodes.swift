extension Code {
    /// A stored row cannot be read back.
    public static let rowUnreadable = Code(
        "CRL-N100", "row-unreadable", "A stored row is unreadable and was skipped.",
        "Check the disk. The row is restored from another replica. On a single node, publish the latest state again.")
    /// A stored row was written by a newer version.
    public static let rowTooNew = Code(
        "CRL-N101", "row-too-new", "A stored row was written by a newer version of Carillon.",
        "Run the version that wrote it, or a newer one.")
    /// A row of a kind that this version does not know.
    public static let rowUnknown = Code(
        "CRL-N102", "row-unknown", "A stored row has a type that this version does not recognize.",
        "Run the version that wrote it, or a newer one.")
    /// A peer speaks a mesh protocol from before the previous release, or a running cluster is below the floor.
    public static let peerTooOld = Code(
        "CRL-N103", "peer-too-old",
        "A node is older than Carillon 0.10, or holds its cluster at an older feature level. This release cannot run "
            + "beside it.", upgradeAdvice)

    /// The ways on for a cluster that cannot be upgraded to this release node by node.
    static let upgradeAdvice: String =
        "Upgrade all nodes to 0.10 first, or stop all nodes and upgrade them together. If they run 0.10 already, "
        + "remove mesh_protocol = \"previous\", and start or remove stopped members. See Docs/Upgrading.md."

    /// The codes of area N below 200: stored rows and peers' messages that a node cannot read.
    static let clusterCodes: [Code] = [rowUnreadable, rowTooNew, rowUnknown, peerTooOld]
}
