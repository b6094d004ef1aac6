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
    /// A peer sends frames of an obsolete major version of the mesh protocol.
    public static let peerTooOld = Code(
        "CRL-N103", "peer-too-old", "Another node runs Carillon 0.1; its messages are dropped.",
        "Version 0.1 cannot join this cluster. Restart that node with this version and an empty data directory "
            + "(Docs/UpgradingOlder.md).")

    /// The codes of area N below 200: stored rows and peers' messages that a node cannot read.
    static let clusterCodes: [Code] = [rowUnreadable, rowTooNew, rowUnknown, peerTooOld]
}
