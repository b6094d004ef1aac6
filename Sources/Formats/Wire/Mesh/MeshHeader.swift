/// The header at the start of every mesh frame.
public struct MeshHeader: Hashable, Sendable {
    /// Major version of the mesh protocol; frames of another one are refused.
    public static let major: UInt8 = 2
    /// The highest minor version that this program speaks; fields of higher ones are skipped.
    public static let minor: UInt8 = 11
    /// The minor version of the previous release, which a node can be configured to speak. Frames of a lower one are
    /// refused.
    public static let previousMinor: UInt8 = 10

    /// The minor version of the mesh protocol in which this frame is written.
    public var minor: UInt8
    /// The cluster's identity; all zero from a node that belongs to none yet.
    public var cluster: NodeID
    /// The sending node. The receiver checks it against the certificate's name.
    public var sender: NodeID
    /// The sender's generation, which identifies its run.
    public var generation: UInt64
    /// The node that the frame is for; all zero when the sender knows only an address.
    public var target: NodeID
    /// The generation of the target that the sender expects; 0 matches any.
    public var targetGeneration: UInt64
    /// The Carillon release that the sender runs. Nil in the header of a refused frame that does not say it.
    public var release: ProgramVersion?
    /// How much more data the sender has memory for, in MiB. `UInt16.max` means at least that much, or unknown.
    public var roomMebibytes: UInt16 = .max
    /// The sender's `SettingsOutline.digest`.
    package var outlineDigest: UInt32 = 0

    /// Makes a header.
    public init(
        minor: UInt8 = MeshHeader.minor, cluster: NodeID, sender: NodeID, generation: UInt64,
        target: NodeID = .none, targetGeneration: UInt64 = 0
    ) {
        self.minor = minor
        self.cluster = cluster
        self.sender = sender
        self.generation = generation
        self.target = target
        self.targetGeneration = targetGeneration
        release = .current
    }
}

extension MeshHeader {
    /// The minor version in which a node that speaks `own` writes to `peer`, or to a seed if that is nil.
    ///
    /// It is the lower of the two, so that the peer gets exactly the layout of its release. Gossip can tell of a member
    /// that is older than the previous release, but no layout of such a release is written.
    package static func minor(speaking own: UInt8, to peer: Member?) -> UInt8 {
        max(min(own, peer?.minor ?? own), previousMinor)
    }

    /// Whether the sender speaks a version below the previous release's. Only its header can be read.
    package var isTooOld: Bool { minor < Self.previousMinor }

    /// What the sender runs, such as `Carillon 0.9.0 with mesh protocol 2.9`.
    package var software: String {
        let version: String = "mesh protocol \(Self.major).\(minor)"
        return release.map { "Carillon \($0) with \(version)" } ?? version
    }
}

extension NodeID {
    /// The all-zero ID, which stands for no node or no cluster.
    public static let none = NodeID(high: 0, low: 0)
}
