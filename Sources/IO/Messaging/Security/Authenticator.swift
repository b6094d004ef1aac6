internal import CLinux
public import Codes
import Loops

/// The ZAP handler (ZeroMQ RFC 27) of a context: lets a CURVE client in when its public key is in the allow-list of the
/// socket's domain, and tells the socket its name as `User-Id`.
///
/// Start it before any server socket binds. Its thread also looks every second whether the directories have changed.
public final class Authenticator: Sendable {
    /// The access rules for the sockets of one ZAP domain.
    public struct Domain: Sendable {
        let name: [UInt8]
        let allowList: AllowList
        let roles: Set<Certificate.Role>
        let allows: @Sendable (Certificate, UInt64) -> Bool
        /// Why a certificate of the allow-list is refused all the same. Its client retries if the code is retryable.
        package var objection: @Sendable (Certificate) -> Code? = { _ in nil }
        /// Which limit has made `allows` refuse this certificate just now, for the log.
        package var limitReached: @Sendable (Certificate) -> (name: String, text: String)? = { _ in nil }

        /// Allows certificates in `allowList` that have one of `roles`. `allows` is called on the handler's thread with
        /// the certificate and the connection number, and returns false to refuse a connection over a limit.
        public init(
            _ name: String, _ allowList: AllowList, roles: Set<Certificate.Role> = Set(Certificate.Role.allCases),
            allows: @escaping @Sendable (Certificate, UInt64) -> Bool = { _, _ in true }
        ) {
            self.name = Array(name.utf8)
            self.allowList = allowList
            self.roles = roles
            self.allows = allows
        }
    }

    /// Counts of the handler's decisions and reloads.
    public struct Statistics: Sendable, Equatable {
        /// Handshakes let in.
        public var accepted: UInt64 = 0
        /// Handshakes refused because the key is not in the allow-list, its role is wrong, or the ZAP domain is
        /// unknown.
        public var refused: UInt64 = 0
        /// Handshakes with a valid key that `Domain.allows` refused, for example because of too many connections.
        public var tooMany: UInt64 = 0
        /// Requests that were not valid ZAP 1.0.
        public var malformed: UInt64 = 0
        /// How often an allow-list was reloaded because its certificate files had changed.
        public var reloads: UInt64 = 0
        /// How often a directory of certificates could not be read.
        public var reloadFaults: UInt64 = 0
    }

    private struct State {
        var statistics = Statistics()
        var connections: UInt64 = 0
        var reloadAsked = false
        var stopped = false
    }

    private static let scanMilliseconds = 1000

    private let domains: [Domain]
    private let report: @Sendable (Fault) -> Void
    private let whenRefused: @Sendable (RefusedConnection) -> Void
    private let thread = LoopThread(name: "zap")
    private let state = Lock(State())

    /// Starts a ZAP handler with a single domain on its own thread. Throws if `context` already has a handler.
    public convenience init(
        context: MessagingContext, allowList: AllowList, domain: String = Security.domain
    ) throws(Fault) {
        try self.init(context: context, domains: [Domain(domain, allowList)])
    }

    /// Starts a handler for several domains. `report` is called for each rejected certificate file, at the start and
    /// whenever a directory changes. `whenRefused` is called for each refused connection. Both may run on any thread.
    public init(
        context: MessagingContext, domains: [Domain], report: @escaping @Sendable (Fault) -> Void = { _ in },
        whenRefused: @escaping @Sendable (RefusedConnection) -> Void = { _ in }
    ) throws(Fault) {
        self.domains = domains
        self.report = report
        self.whenRefused = whenRefused
        for domain in domains { domain.allowList.snapshot.faults.forEach(report) }
        let bound = Lock<Result<Void, Fault>?>(nil)
        let signal = Wakeup()
        thread.start { [self] in
            do throws(Fault) {
                var options = SocketOptions()
                options.framesMax = 16
                let socket = try Socket(.router, context: context, options: options)
                try socket.bind("inproc://zeromq.zap.01")
                bound.withLock { $0 = .success(()) }
                signal.signal()
                run(socket)
            } catch {
                bound.withLock { $0 = .failure(error) }
                signal.signal()
            }
        }
        let poll = SocketPoll()
        _ = poll.add(signal)
        while bound.withLock({ $0 == nil }) { poll.wait(milliseconds: -1) }
        if case .failure(let fault) = bound.withLock({ $0 }) {
            thread.join()
            throw fault
        }
    }

    /// The current counts.
    public var statistics: Statistics { state.withLock { $0.statistics } }

    /// Makes the handler check its certificate directories for changes now, for example after SIGHUP. Returns at once.
    public func reloadSoon() {
        state.withLock { $0.reloadAsked = true }
        thread.wakeup.signal()
    }

    /// Ends the thread. From then on no new connection is let in. Call once, after the server sockets are closed.
    public func stop() {
        state.withLock { $0.stopped = true }
        thread.wakeup.signal()
        thread.join()
    }

    // MARK: The thread

    private func run(_ socket: Socket) {
        let poll = SocketPoll()
        _ = poll.add(socket)
        let woken = poll.add(thread.wakeup)
        var request = Multipart()
        var scannedAt = Clock.bootMilliseconds()
        while !state.withLock({ $0.stopped }) {
            poll.wait(milliseconds: Self.scanMilliseconds)
            if poll.isReadable(woken) { thread.wakeup.clear() }
            let now = Clock.bootMilliseconds()
            let asked = state.withLock { state in
                defer { state.reloadAsked = false }
                return state.reloadAsked
            }
            if asked || now - scannedAt >= Int64(Self.scanMilliseconds) {
                scannedAt = now
                scan()
            }
            while true {
                let result = socket.receive(into: &request)
                if result == .empty { break }
                if result == .received { respond(request, socket) } else { count(\.malformed) }
            }
        }
    }

    private func scan() {
        for domain in domains {
            do throws(Fault) {
                guard try domain.allowList.reload() else { continue }
                count(\.reloads)
                domain.allowList.snapshot.faults.forEach(report)
            } catch {
                count(\.reloadFaults)
            }
        }
    }

    private func count(_ counter: WritableKeyPath<Statistics, UInt64>) {
        state.withLock { $0.statistics[keyPath: counter] += 1 }
    }

    /// Answers one ZAP request. Its frames after the routing identity are: empty, version, request ID, domain, address,
    /// identity, mechanism and key.
    private func respond(_ request: Multipart, _ socket: Socket) {
        let frames = request.frames
        guard frames.count >= 7, frames[0].isEmpty, frames[1] == Array("1.0".utf8) else {
            count(\.malformed)
            return
        }
        let decision = decide(frames)
        count(decision.counter)
        if let refused = decision.refused { whenRefused(refused) }
        // The queue cannot be full, because the requesting session waits for exactly one response.
        _ = socket.send(
            [
                [], Array("1.0".utf8), frames[2], Array(decision.status.utf8), Array(decision.text.utf8),
                Array(decision.user.utf8), [],
            ],
            to: request.identity)
    }

    private struct Decision {
        let status: String
        let text: String
        /// The ZAP `User-Id`: the certificate's user ID and a unique connection number.
        var user = ""
        let counter: WritableKeyPath<Statistics, UInt64>
        var refused: RefusedConnection?
    }

    private func decide(_ frames: [[UInt8]]) -> Decision {
        guard frames.count == 8, frames[6] == Array("CURVE".utf8),
            let domain = domains.first(where: { $0.name == frames[3] }),
            let certificate = domain.allowList.snapshot.certificate(key: frames[7]),
            domain.roles.contains(certificate.role)
        else {
            return Decision(
                status: "400", text: "not allowed", counter: \.refused, refused: Self.refusal(frames, domains))
        }
        if let code = domain.objection(certificate) {
            return Decision(
                status: code.retryable ? "300" : "400", text: code.slug, counter: \.refused,
                refused: Self.refusal(of: certificate, frames, Fault(code)))
        }
        let number = state.withLock { state in
            state.connections += 1
            return state.connections
        }
        // With status 300, libzmq closes the connection silently, at once or when the handshake times out, and the
        // client's retries by itself. Any other refusal would stop it from reconnecting.
        guard domain.allows(certificate, number) else {
            let refused: RefusedConnection = Self.refusal(of: certificate, frames, atLimitOf: domain)
            return Decision(status: "300", text: "too many", counter: \.tooMany, refused: refused)
        }
        return Decision(status: "200", text: "OK", user: "\(certificate.userID) \(number)", counter: \.accepted)
    }

    /// Splits a ZAP `User-Id` (`Decision.user`) at its last space into the certificate's user ID and the connection
    /// number. The number is 0 if there is none.
    static func parse(_ text: String) -> (userID: String, connection: UInt64) {
        guard let space = text.utf8.lastIndex(of: UInt8(ascii: " ")),
            let number = UInt64(text[text.utf8.index(after: space)...])
        else { return (text, 0) }
        return (String(text[..<space]), number)
    }
}
