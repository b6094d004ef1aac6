import CarillonDelivery
import CarillonPrimitives
package import Wire

/// The source of a request, to which its response is returned.
enum Caller: Hashable {
    /// A session of this node, by its serial.
    case session(UInt32)
    /// Another node, on behalf of a session of its own.
    case peer(PeerCall)
    /// One half of an event for a channel and an activity that have different owners; see `JointTable`.
    case joint(UInt64, Half)
    /// The gateway itself, for events that wait for this channel; see `NewChannels`.
    case newChannel(Key)
    /// The gateway itself, which polls the status of the event with this number in `MovedEvents`.
    case movedEvent(UInt64)
    /// The gateway itself, which asks a split activity or one of its partitions for its share of a request.
    case part(PartsCall, index: Int)
    /// The gateway itself, which collects the response in this `Step` and then continues a caller's request.
    case step(Step)

    enum Half: Hashable {
        case channel
        case activity
    }
}

/// Identifies a request that another node has forwarded, so that the response can be addressed.
package struct PeerCall: Hashable, Sendable {
    /// The forwarding node.
    package let node: NodeID
    /// Identifies the run of the forwarding node, so that no response goes to it after a restart.
    package let generation: UInt64
    let request: UInt64
    let session: UInt64
}

/// The caller's details that accompany a request while it is routed.
struct Call {
    let caller: Caller
    /// The name in the caller's certificate or token; empty without authentication.
    let user: [UInt8]
    /// How many nodes have forwarded the request before this one, or the special value `detour`.
    var hops: UInt8 = 0
    /// The command to write to the audit log once the response is known.
    var audited: AuditedCommand?
    /// Warnings and notes to add to the event's ack. They stay on the producer's node when the event is forwarded.
    var warnings: [WireFinding] = []

    /// The shard of the partition that the request is addressed to, or `Shard.registry` for the split activity itself.
    /// Nil if no part has been chosen.
    var part: UInt16?
    /// The earliest time at which the request can have reached the cluster; nil for a request of the gateway's own.
    var since: BootTime?
    /// What the event log records of the request; nil unless its caller has a session on this node.
    var subject: RequestSubject?

    /// A special value of `hops`: the caller's node cannot reach the destination and asks the receiver to relay the
    /// request.
    static let detour: UInt8 = 0x80
    var isOnDetour: Bool { hops == Self.detour }
}

/// What the node remembers of a request until it is answered.
struct PendingRequest {
    enum Kind {
        case publish
        case get
        case status
        case register(instance: UInt32?)
        case activity
        case forget
        case cards
        case schedule
        /// One node's part of a page of this app's activities.
        case listing(app: UInt16)
        indirect case channel(ChannelRequest)
        case recovery
        case reload
        case document
        case devices(DeviceCall)
        case transfer(TransferCall)

        /// Whether the request is read-only, and so may be forwarded a second time.
        var isQuestion: Bool {
            switch self {
            case .get, .status, .activity, .listing, .document: true
            case .devices(let call): call.isReadOnly
            case .transfer(let call): call.isReadOnly
            case .channel(let request): request.action == .list || request.action == .show
            case .publish, .register, .forget, .cards, .schedule, .recovery, .reload: false
            }
        }

        /// Whether the response waits until enough replicas have the shard's changes. That may never happen, so it
        /// needs a timeout.
        var waitsForReplicas: Bool {
            switch self {
            case .publish, .get, .status, .register, .activity, .forget, .cards, .schedule, .devices, .transfer: true
            case .listing: true
            case .channel, .recovery, .reload, .document: false
            }
        }
    }

    let sequence: Int64
    let kind: Kind
    /// The value of `Gateway.nanoseconds` when the request was received, for measuring latency.
    let takenAtNanoseconds: Int64
    var caller = Caller.session(0)
    /// The name in the caller's certificate or token; empty without authentication.
    var user: [UInt8] = []
    /// The command to write to the audit log once the response is known; nil if the request is not audited.
    var audited: AuditedCommand?
    /// Lint warnings to add to the event's ack.
    var warnings: [WireFinding] = []
    /// What the event log records of the request; nil unless its caller has a session on this node.
    var subject: RequestSubject?
    /// When this node gives up waiting for its own core.
    var deadline = BootTime.distantFuture
}

/// Pending requests by origin, the ID that the core returns with its reply.
///
/// An origin has the session's serial in its upper half (0 for forwarded requests and the gateway's own), then one bit
/// for whether receipts are wanted, then the request's serial. The origin alone therefore says which session gets a
/// receipt, even after the request has left the table.
///
/// A request leaves the table exactly once, by `remove` or `takeLate`. The table has no limit of its own: the credit of
/// sessions, here and on forwarding nodes, bounds it.
struct RequestTable {
    /// How long a shard's owner, on this node or another, may take to respond, in milliseconds.
    static let timeoutMilliseconds: Int64 = 5000
    /// The least time between two searches for late requests, in milliseconds, since each reads the whole table.
    private static let searchMilliseconds: Int64 = 100

    private var pending = NumberMap<PendingRequest>()
    private var searchAt = BootTime.distantFuture
    private var lastSerial: UInt32 = 0
    private static let receiptsBit: UInt64 = 1 << 31

    var count: Int { pending.count }
    /// When `takeLate` may next find a request.
    var nextDeadline: BootTime? { pending.isEmpty || searchAt == .distantFuture ? nil : searchAt }

    mutating func add(_ request: PendingRequest, session: UInt32, receipts: Bool = false) -> UInt64 {
        lastSerial = (lastSerial &+ 1) & 0x7FFF_FFFF
        let origin = UInt64(session) << 32 | (receipts ? Self.receiptsBit : 0) | UInt64(lastSerial)
        assert(pending[origin] == nil, "two pending requests have one origin")
        pending.set(request, for: origin)
        searchAt = min(searchAt, request.deadline)
        return origin
    }

    mutating func remove(_ origin: UInt64) -> PendingRequest? { pending.remove(origin) }

    func user(of origin: UInt64) -> [UInt8] { pending[origin]?.user ?? [] }

    /// Removes and returns the requests whose deadline has passed.
    mutating func takeLate(now: BootTime) -> [PendingRequest] {
        guard now >= searchAt else { return [] }
        let late = pending.all.filter { $0.value.deadline <= now }.map { $0.key }.sorted().compactMap { remove($0) }
        searchAt = max(
            pending.all.lazy.map { $0.value.deadline }.min() ?? .distantFuture, now + Self.searchMilliseconds)
        return late
    }

    static func session(of origin: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: origin >> 32) }
    static func wantsReceipts(_ origin: UInt64) -> Bool { origin & receiptsBit != 0 }
}
