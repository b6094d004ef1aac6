/// A cluster node's description of itself: its identity, addresses and status. All but the ID may change when it
/// restarts.
public struct Member: Hashable, Sendable {
    /// Longest name and zone in bytes.
    public static let nameBytesMax = 64
    /// Longest endpoint in bytes.
    public static let endpointBytesMax = 255

    struct Texts: Hashable {
        var name, zone, control, data, producers: String
    }

    /// A reference-counted box for a member's strings. Members are copied for every message, and copying one reference
    /// is cheaper than copying five strings.
    private final class SharedTexts: Hashable, Sendable, CustomStringConvertible {
        let texts: Texts

        init(_ texts: Texts) { self.texts = texts }

        static func == (left: SharedTexts, right: SharedTexts) -> Bool { left === right || left.texts == right.texts }
        func hash(into hasher: inout Hasher) { hasher.combine(texts) }
        var description: String { "\(texts)" }
    }

    private var shared: SharedTexts
    var texts: Texts {
        get { shared.texts }
        set { shared = SharedTexts(newValue) }
    }

    /// The node's ID.
    public var id: NodeID
    /// Which run of the node this describes, and how often that run has refuted a suspicion that it is dead.
    public var incarnation: Incarnation
    /// The node's name in the configuration and in its certificate.
    public var name: String {
        get { shared.texts.name }
        set { texts.name = newValue }
    }
    /// The node's failure domain, such as an availability zone; empty if none is configured.
    public var zone: String {
        get { shared.texts.zone }
        set { texts.zone = newValue }
    }
    /// The node's share of the shards relative to other nodes. The default is 100, and a node with 0 takes none.
    public var weight: UInt16
    /// The node's ZeroMQ endpoint for control messages, as `tcp://HOST:PORT`.
    public var control: String {
        get { shared.texts.control }
        set { texts.control = newValue }
    }
    /// The node's ZeroMQ endpoint for replication and forwarded requests, as `tcp://HOST:PORT`.
    public var data: String {
        get { shared.texts.data }
        set { texts.data = newValue }
    }
    /// The node's ZeroMQ endpoint for producers, as `goaway` messages and status reports list it.
    public var producers: String {
        get { shared.texts.producers }
        set { texts.producers = newValue }
    }
    /// The highest minor version of the mesh protocol that the node speaks.
    public var minor: UInt8
    /// Whether the node wants to hand off its shards and leave, permanently or until its next start.
    public var isDraining: Bool
    /// The node reaches its peers but not APNs. Other nodes should own its shards meanwhile.
    public var isCutOff: Bool
    /// The state of the node's disk. While it cannot write, other nodes should own its shards.
    public var disk = DiskState.well
    /// The node cannot replicate its changes, because its peers' data ports do not respond. Others should own its
    /// shards.
    public var isStranded = false
    /// Whether a peer refused this member within the last 30 s because another process has its name, and the member has
    /// found no living peer since. Only `join` carries this.
    public var isDuplicate = false
    /// A counter that the node increases while it runs, and stores in its data directory. If the node later starts from
    /// a directory with a lower value than the cluster's log records, that directory is an outdated copy.
    public var mark: UInt32 = 0

    /// Whether the node cannot serve its shards, because it cannot reach APNs, replicate or write to its disk.
    public var isHindered: Bool { isCutOff || isStranded || disk != .well }

    /// The node is leaving permanently: its replicas move to other nodes, and then it is removed. This is encoded as
    /// draining with weight 0, which `drain` produces in no other case.
    public var isLeaving: Bool { isDraining && weight == 0 }

    /// Marks the member as draining: permanently (which sets `weight` to 0), or until its next start. A temporary drain
    /// does nothing if `weight` is already 0, because the member has no shards and would then appear to be `isLeaving`.
    public mutating func drain(forGood: Bool) {
        if forGood { weight = 0 }
        isDraining = forGood || weight > 0
    }

    /// Makes a member.
    public init(
        id: NodeID, incarnation: Incarnation, name: String, zone: String = "", weight: UInt16 = 100, control: String,
        data: String, producers: String = "", minor: UInt8 = 0, isDraining: Bool = false,
        isCutOff: Bool = false
    ) {
        self.id = id
        self.incarnation = incarnation
        shared = SharedTexts(Texts(name: name, zone: zone, control: control, data: data, producers: producers))
        self.weight = weight
        self.minor = minor
        self.isDraining = isDraining
        self.isCutOff = isCutOff
    }

    /// Whether a byte is a valid value of `marks`.
    public static func areMarks(_ byte: UInt8) -> Bool { byte < 128 && DiskState(rawValue: byte >> 2 & 7) != nil }

    /// The member's status packed into one byte, for mesh frames and the coordinator's log: `isDraining` in bit 0,
    /// `isCutOff` in bit 1, `disk` in bits 2 to 4, `isStranded` in bit 5 and `isDuplicate` in bit 6.
    public var marks: UInt8 {
        get {
            let low: UInt8 = (isDraining ? 1 : 0) | (isCutOff ? 2 : 0)
            let high: UInt8 = (isStranded ? 32 : 0) | (isDuplicate ? 64 : 0)
            return low | disk.rawValue << 2 | high
        }
        set {
            isDraining = newValue & 1 != 0
            isCutOff = newValue & 2 != 0
            disk = DiskState(rawValue: newValue >> 2 & 7) ?? .failing
            isStranded = newValue & 32 != 0
            isDuplicate = newValue & 64 != 0
        }
    }
}

/// A node's state in the failure detector. Raw values are on the wire: never renumber.
public enum MemberState: UInt8, Hashable, Sendable, CaseIterable {
    /// The node responds to probes.
    case alive = 1
    /// A probe went unanswered. The node may refute the suspicion.
    case suspect = 2
    /// The node did not refute the suspicion in time. This state is not final.
    case dead = 3
    /// The node announced that it is leaving.
    case left = 4

    /// The name shown on the command line.
    public var name: String {
        switch self {
        case .alive: "alive"
        case .suspect: "suspect"
        case .dead: "dead"
        case .left: "left"
        }
    }
}

/// One piece of gossip.
public enum MemberUpdate: Hashable, Sendable {
    /// The member is alive in this incarnation, and this is how it describes itself.
    case alive(Member)
    /// The node `by` reports that this incarnation of `node` is suspect, is dead or has left. The state is never
    /// `alive`.
    case verdict(MemberState, node: NodeID, incarnation: Incarnation, by: NodeID)

    /// The node that this is about.
    public var node: NodeID {
        switch self {
        case .alive(let member): member.id
        case .verdict(_, let node, _, _): node
        }
    }

    /// The incarnation of the node that this update is about.
    public var incarnation: Incarnation {
        switch self {
        case .alive(let member): member.incarnation
        case .verdict(_, _, let incarnation, _): incarnation
        }
    }
}
