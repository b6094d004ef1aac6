import CarillonPrimitives
import Wire

/// The state of one connection of a caller, from its `hello` on. It is a class, so that it is looked up once for each
/// message and then passed along.
final class Session {
    /// The session's number on this node, which `SessionTable.open` assigns; 0 until then.
    fileprivate(set) var serial: UInt32 = 0
    /// The connection that the session belongs to and responses go to. Messages are matched by connection, and so by
    /// its certificate, because another caller could claim the same socket identity.
    let connection: Connection
    /// Identifies the caller's certificate or token, by which `Gateway.judgeAgain` looks up its role.
    let credential: String
    /// The name in the credential; empty only when the node is insecure.
    let user: String
    /// `user` in UTF-8, the form in which the core names a producer.
    let userBytes: [UInt8]
    /// The caller's current role; nil once its credential is revoked.
    var role: Role?
    /// The remote address without a port; empty if unknown.
    var address: String
    /// The rate limit shared by all sessions of this caller.
    let allowance: Allowance
    var credit: NodeCredit
    /// When the last request arrived.
    var heardAtMilliseconds: BootTime
    /// The `seq` of a `bye` that waits for the responses to earlier requests.
    var bye: Int64?
    /// Whether requests that change state are refused until the caller sends `hello` again. Set after the node was
    /// paused.
    var mustGreet = false
    /// Whether its listener has no `hello`, and calls `Gateway.greet` with every request instead.
    var isGreetedByListener = false
    var refusals = RecentRefusals()

    init(
        _ principal: Principal, connection: Connection, allowance: Allowance, credit: NodeCredit,
        heardAtMilliseconds: BootTime
    ) {
        self.connection = connection
        credential = principal.credential
        user = principal.user
        userBytes = Array(principal.user.utf8)
        role = principal.role
        address = principal.address
        self.allowance = allowance
        self.credit = credit
        self.heardAtMilliseconds = heardAtMilliseconds
    }
}

extension Session {
    /// Whether the caller opens the session with `hello`, and repeats that when asked.
    var sendsHello: Bool { !isGreetedByListener && !connection.isLockstep }
    var hasUnansweredRequests: Bool { credit.unanswered + credit.unansweredRequests > 0 }

    /// Whether the session may open even if the table is full, which holds for authenticated readers and admins.
    fileprivate var hasReservedPlace: Bool { role != .producer && !user.isEmpty }
}

/// The sessions of a node. When full, the table evicts the producer session that has been silent longest, if that
/// exceeds `silentMilliseconds`.
///
/// ### Invariants
/// - A connection has at most one session. Every open session is in `sessions`, `byConnection` and `byUser`.
/// - Open sessions have distinct serials. None is 0, which in a request's ID (see `RequestTable`) means that the
///   request has no session here.
/// - The table exceeds `capacity` only for authenticated readers and admins, and never evicts them to stay within it.
final class SessionTable {
    /// A session that is silent for longer may be evicted for a new one, in milliseconds.
    static let silentMilliseconds: Int64 = 60_000

    /// When a caller is at its session limit, its session that has been silent for longer than this may be evicted.
    static let lostMilliseconds: Int64 = 10_000

    private var sessions: [UInt32: Session] = [:]
    private var byConnection: [UInt64: Session] = [:]
    /// Each caller's sessions in the order in which they were opened.
    private var byUser: [[UInt8]: [Session]] = [:]
    /// Caches the last lookup, since consecutive messages often come from one session.
    private var last: Session?
    private var lastSerial: UInt32 = 0
    let capacity: Int

    init(capacity: Int) { self.capacity = capacity }

    var count: Int { sessions.count }
    var serials: [UInt32] { sessions.keys.sorted() }

    /// The session of a connection.
    func session(of connection: UInt64) -> Session? {
        if let last, last.connection.number == connection { return last }
        guard let found = byConnection[connection] else { return nil }
        last = found
        return found
    }

    subscript(serial: UInt32) -> Session? {
        if let last, last.serial == serial { return last }
        return sessions[serial]
    }

    /// Opens a session, replacing any on the same connection; false if the table is full and none can be evicted.
    func open(_ session: Session, now bootMilliseconds: BootTime) -> Bool {
        if let former = byConnection[session.connection.number] { close(former) }
        if !session.hasReservedPlace, sessions.count >= capacity, !closeSilent(now: bootMilliseconds) { return false }
        repeat { lastSerial = lastSerial &+ 1 } while lastSerial == 0 || sessions[lastSerial] != nil
        sessions[lastSerial] = session
        byConnection[session.connection.number] = session
        byUser[session.userBytes, default: []].append(session)
        session.serial = lastSerial
        return true
    }

    /// Whether a caller may open another session. At the limit, evicts one that has been silent for a while, since its
    /// network may be gone. Sessions that are `isGreetedByListener` have their listener's limits, and are left alone.
    func makeRoom(for session: Session, most: Int, now bootMilliseconds: BootTime) -> Bool {
        guard sessions.count >= most else { return true }
        let others = (byUser[session.userBytes] ?? []).filter {
            $0.connection != session.connection && !$0.isGreetedByListener
        }
        guard others.count >= most else { return true }
        guard let silent = others.min(by: { $0.heardAtMilliseconds < $1.heardAtMilliseconds }),
            bootMilliseconds - silent.heardAtMilliseconds > Self.lostMilliseconds
        else { return false }
        close(silent)
        return true
    }

    func close(_ session: Session) {
        guard sessions.removeValue(forKey: session.serial) != nil else { return }
        byConnection[session.connection.number] = nil
        byUser[session.userBytes]?.removeAll { $0 === session }
        if byUser[session.userBytes]?.isEmpty == true { byUser[session.userBytes] = nil }
        last = nil
    }

    /// A producer's most recently active session, for receipts of events whose own connection is gone.
    func newest(user: [UInt8]) -> Session? {
        byUser[user]?.reversed().lazy.filter { !$0.connection.isLockstep }.max {
            $0.heardAtMilliseconds < $1.heardAtMilliseconds
        }
    }

    private func closeSilent(now: BootTime) -> Bool {
        let producers = sessions.values.filter { !$0.hasReservedPlace }
        guard let oldest = producers.min(by: { $0.heardAtMilliseconds < $1.heardAtMilliseconds }),
            now - oldest.heardAtMilliseconds > Self.silentMilliseconds
        else { return false }
        close(oldest)
        return true
    }
}
