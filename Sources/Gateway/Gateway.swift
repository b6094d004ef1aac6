public import Cluster
import Codes
import Delivery
import LiveActivity
import Wire

/// Who is asking, and who answers him: sessions, rights, credit, limits, the way to the owner of a name and back,
/// receipts. Pure: messages and time come in, effects go out; it owns neither sockets nor clocks, and it looks at the
/// node's core only to find out who answers.
///
/// A caller is a caller, whatever door he came through. A door decodes what it reads and hands in a `ProducerMessage`
/// for a connection; what goes back to that connection comes out as an effect. Call `takeEffects` after every call, or
/// after some: they are in order.
public struct Gateway {
    /// What holds at the moment; `use` changes it.
    var settings: GatewaySettings
    private var apps: [[UInt8]: UInt16]
    var sessions: SessionTable
    var allowances: [String: Allowance] = [:]
    var requests = RequestTable()
    var forwards = ForwardTable()
    var joints = JointTable()
    var receiptRoutes = ReceiptRoutes()
    var newChannels = NewChannels()
    /// Which living members this node does not reach.
    public var gaps = MeshGaps()
    var backpressure: Backpressure
    /// The placement by which requests were handed on.
    var forwardPlacement: UInt64 = 0
    var forwardSweepAt: Int64 = 0
    var effects: [GatewayEffect] = []
    /// Counts since the start.
    public internal(set) var counters = GatewayCounters()
    /// Whether new events are taken; a node that stops refuses them and finishes what is under way.
    public var takesEvents = true
    /// What the shell's finest clock shows. It comes back with `served`, and nothing is decided by it.
    public var nanoseconds: Int64 = 0

    /// Begins without sessions.
    public init(_ settings: GatewaySettings) {
        self.settings = settings
        apps = Self.indices(of: settings.apps)
        sessions = SessionTable(capacity: settings.sessionsMax)
        backpressure = Backpressure(waitingMax: settings.waitingMax, fullCredit: settings.credit)
    }

    private static func indices(of apps: [String]) -> [[UInt8]: UInt16] {
        Dictionary(apps.enumerated().map { (Array($1.utf8), UInt16($0)) }, uniquingKeysWith: { first, _ in first })
    }

    /// Gives what is to be done since the last time, and keeps the memory of `list` for the next.
    public mutating func takeEffects(into list: inout [GatewayEffect]) {
        list.removeAll(keepingCapacity: true)
        swap(&effects, &list)
    }

    // MARK: What holds

    /// Takes apps, rights, limits and schemas of a configuration that was read again. Open sessions keep their places.
    public mutating func use(_ settings: GatewaySettings) {
        self.settings = settings
        apps = Self.indices(of: settings.apps)
        for (user, allowance) in allowances { allowance.use(settings.limits(of: user)) }
    }

    /// The list of those who are let in has changed. `role` says what somebody is by now, by his credential; nil:
    /// nobody. Whoever lost his role hears it with his next request.
    public mutating func judgeAgain(_ role: (String) -> Role?) {
        for serial in sessions.serials {
            guard let session = sessions[serial] else { continue }
            session.role = role(session.credential)
        }
    }

    /// The index of an app by its name's bytes.
    func appIndex(_ name: ArraySlice<UInt8>) -> UInt16? {
        if apps.count == 1, let only = apps.first { return only.key.elementsEqual(name) ? only.value : nil }
        return apps[Array(name)]
    }

    /// What a producer may have here; also asked where a request was handed on to, because the owner keeps the names.
    func limits(of user: [UInt8]) -> CallerLimits { settings.limits(of: String(decoding: user, as: UTF8.self)) }

    /// What somebody may ask in a time, shared by all his sessions.
    mutating func allowance(of user: String) -> Allowance {
        if let known = allowances[user] { return known }
        let new = Allowance(settings.limits(of: user))
        allowances[user] = new
        return new
    }

    // MARK: Connections

    /// Whether a connection has a session.
    public mutating func hasSession(_ connection: UInt64) -> Bool { sessions.session(of: connection) != nil }

    /// A connection has ended, and its session with it.
    public mutating func ended(_ connection: UInt64) {
        if let session = sessions.session(of: connection) { sessions.close(session) }
    }

    /// Tells every session where else to go: the node stops.
    public mutating func sendAway(_ core: borrowing NodeCore) {
        let own = core.record?.id
        let others = core.state.present.map(\.member).filter { $0.id != own && !$0.producers.isEmpty }
        let goAway = GoAway(
            reason: "the node stops", endpoints: others.prefix(16).map(\.producers), afterMilliseconds: 1000)
        for serial in sessions.serials {
            guard let session = sessions[serial] else { continue }
            answer(.goAway(goAway), to: session.connection)
        }
    }

    /// Tells every session when its credit changes; a turn that changes nothing costs a comparison. `waiting`: answers
    /// that wait for disks.
    public mutating func adjustCredit(waiting: Int) {
        guard backpressure.observe(waiting: waiting) else { return }
        counters.creditChanges += 1
        for serial in sessions.serials {
            guard let session = sessions[serial], session.credit.change(to: backpressure.credit) else { continue }
            answer(.credit(backpressure.credit), to: session.connection)
        }
    }

    // MARK: Figures

    /// Open sessions.
    public var sessionCount: Int { sessions.count }
    /// Requests that were taken and not answered.
    public var requestCount: Int { requests.count }
    /// Those of them that other nodes are to answer.
    public var forwardCount: Int { forwards.count }
    /// What each session may have unanswered now.
    public var credit: Int { backpressure.credit }
    /// When a request that was handed on is given up next, in milliseconds since boot.
    public var nextDeadline: Int64? { forwards.nextDeadline }
}

/// What the gateway counts.
public struct GatewayCounters: Hashable, Sendable {
    /// Messages of all connections.
    public var messages: UInt64 = 0
    /// Events in them, alone or in batches.
    public var events: UInt64 = 0
    /// Those that could not be read.
    public var undecodable: UInt64 = 0
    /// Batches.
    public var batches: UInt64 = 0
    /// Events refused for what they say.
    public var refused: UInt64 = 0
    /// Events beyond their session's credit.
    public var overCredit: UInt64 = 0
    /// Sessions ended because their certificate does not count any more.
    public var revoked: UInt64 = 0
    /// Changes of the credit.
    public var creditChanges: UInt64 = 0
    /// Receipts for sessions that are gone.
    public var receiptsLost: UInt64 = 0
    /// Requests handed on to other nodes.
    public var forwards: UInt64 = 0
    /// Of these, requests that a third node was to bring to where they are answered.
    public var detours: UInt64 = 0
    /// Requests that other nodes have handed on.
    public var forwardsTaken: UInt64 = 0
    /// Of these, requests whose caller may not ask for that by this node's configuration.
    public var forwardsNotAllowed: UInt64 = 0
    /// Requests handed on and given up.
    public var forwardsUnanswered: UInt64 = 0
    /// Requests that could not be sent to their node.
    public var forwardsUnsent: UInt64 = 0
    /// Answers after that.
    public var forwardsLate: UInt64 = 0
    /// Answers to another request than the one that was handed on, and unasked messages that are no receipts.
    public var forwardsMisanswered: UInt64 = 0
    /// Requests and answers meant for an earlier run.
    public var forwardsMisaddressed: UInt64 = 0

    /// All zero.
    public init() {}
}
