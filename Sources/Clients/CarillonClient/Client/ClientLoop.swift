import Codes
import Loops
import Messaging
import Wire

/// What the client's thread runs: the socket to one node, and the session machine. Lives on that thread only.
final class ClientLoop {
    private static let tickMilliseconds: Int64 = 50
    private static let reopenMilliseconds: Int64 = 250
    private static let receiveBudget = 1024
    /// Less than CURVE's WELCOME command.
    private static let keyCheckFrameBytes: Int64 = 100
    /// After how long a wait at a node's limit is announced.
    private static let noticeableMilliseconds: Int64 = 3000

    private let context: MessagingContext
    private let settings: ProducerSettings
    private let shared: ClientShared
    private let session: ClientSession
    private let resolver: NameResolver
    /// For each node of the settings, what is known of its host name; nil if it needs no look-up.
    private var named: [NamedNode?]
    private var connection: Connection?
    private var attempt: Attempt = .ordinary
    private var node = 0
    private var openAt: Int64 = 0
    private var tickedAt: Int64 = 0
    private var isDone = false
    /// Nil once it has been called.
    private var whenLimited: (@Sendable () -> Void)?

    private var commands: [ClientCommand] = []
    private var answers: [NameResolver.Answer] = []
    private var results: [PublishResult] = []
    private var receipts: [EventReport] = []
    private var buffer: Multipart = .unpacking
    /// Whether the node that has answered the last `hello` takes `PackedFrames`.
    private var packs: Bool = false
    /// The messages of this turn that wait to be sent together; nil unless that node takes a `JoinedFrame`.
    private var joined: JoinedFrame?
    /// What the client is doing to get a connection. Only one with a `LimitWait` leaves `ordinary`.
    private enum Attempt {
        case ordinary
        /// The node has closed a handshake, which it does both for a wrong server key and at a limit. The next socket
        /// finds out which: it takes no frame as long as the node's proof of its key, and so hangs up first if that
        /// comes. It never presents the client's key, so it uses up nothing.
        case checkingKey
        /// The key was right, so the client stays away as if the node were holding its handshake.
        case turnedAway
    }

    /// A socket with what belongs to it.
    private struct Connection {
        let socket: Socket
        let monitor: SocketMonitor
        let poll: SocketPoll
        let woken: SocketPoll.Place
        /// The address that was dialed for a host name.
        let address: Endpoint?
    }

    init(context: MessagingContext, settings: ProducerSettings, shared: ClientShared) {
        self.context = context
        self.settings = settings
        self.shared = shared
        resolver = NameResolver(settings.lookUp, wakeup: shared.mailbox.wakeup)
        named = settings.nodes.map { Endpoint(named: $0.endpoint).map(NamedNode.init) }
        session = ClientSession(
            name: settings.name, nodes: settings.nodes.count,
            patience: ClientSession.Patience(
                answerMilliseconds: settings.answerMilliseconds, resendMilliseconds: settings.resendMilliseconds,
                connectMilliseconds: settings.connectMilliseconds,
                silenceMilliseconds: settings.silenceMilliseconds, absentMilliseconds: settings.absentMilliseconds),
            now: Clock.bootMilliseconds())
        session.limitWait = settings.limitPolicy.map { LimitWait($0, answerMilliseconds: settings.answerMilliseconds) }
        whenLimited = settings.whenLimited
    }

    /// Runs until the session is closed.
    func run() {
        var isBusy = true
        while !isDone {
            wait(isBusy: isBusy)
            isBusy = turn()
        }
        resolver.stop()
        connection?.monitor.stop()
        connection?.socket.close()
        // What was handed over at the last moment gets its result too.
        shared.mailbox.close()
        _ = takeCommands(Clock.bootMilliseconds(), isLast: true)
        perform(Clock.bootMilliseconds())
        deliver()
        shared.end(session.statistics)
    }

    private func wait(isBusy: Bool) {
        let isQuiet = session.isIdle && session.phase == .open && !session.isClosing
        let limit = isBusy ? 0 : isQuiet ? 1000 : Int(Self.tickMilliseconds)
        guard let connection else {
            let poll = SocketPoll()
            let woken = poll.add(shared.mailbox.wakeup)
            poll.wait(milliseconds: limit)
            if poll.isReadable(woken) { shared.mailbox.wakeup.clear() }
            return
        }
        connection.poll.wait(milliseconds: limit)
        if connection.poll.isReadable(connection.woken) { shared.mailbox.wakeup.clear() }
    }

    /// Runs one turn of the loop. Returns whether there was any work.
    private func turn() -> Bool {
        let now = Clock.bootMilliseconds()
        if session.phase != .open { resolve(now) }
        if connection == nil, attempt != .turnedAway, now >= openAt, named[node]?.problem == nil { open(now) }
        // What was handed over before the wish to end is taken first, so that it is still sent.
        let deadline = shared.mustEndBy
        var isBusy = takeCommands(now, isLast: deadline != nil)
        if let deadline { session.close(by: deadline) }
        isBusy = readMonitor(now) || isBusy
        isBusy = receive(now) || isBusy
        if now - tickedAt >= Self.tickMilliseconds {
            tickedAt = now
            watchAdmission(now)
            session.tick(now: now)
            shared.publish(session.statistics)
        }
        session.pump(now: now)
        perform(now)
        deliver()
        return isBusy
    }

    // MARK: The connection

    /// Takes the resolver's answers, asks again when that is due, and leaves an address that the name has lost.
    private func resolve(_ now: Int64) {
        resolver.take(into: &answers)
        for response in answers { named[Int(response.number)]?.resolved(response.result) }
        named[node]?.askIfDue(now: now) { [resolver, node] in resolver.ask($0, number: UInt64(node)) }
        session.noteLookUp(named[node]?.problem, now: now)
        if let name = named[node], !name.isConnected { followName(now) }
    }

    /// Hangs up if another address of the node's name is to be dialed now.
    private func followName(_ now: Int64) {
        guard let dialed = connection?.address, let name = named[node], dialed != name.address else { return }
        hangUp(now)
        if !name.isExhausted { openAt = now }
    }

    private func open(_ now: Int64) {
        openAt = now + Self.reopenMilliseconds
        do throws(Fault) {
            let address = settings.nodes[node]
            var options: SocketOptions = try Self.options(settings, address)
            if attempt == .checkingKey { options.frameBytesMax = Self.keyCheckFrameBytes }
            let socket = try Socket(.dealer, context: context, options: options)
            let resolved = named[node]?.address
            let tellsRedials = settings.absentMilliseconds != nil || resolved != nil
            let monitor = try SocketMonitor(socket, context: context, tellsRedials: tellsRedials)
            try socket.connect(resolved?.description ?? address.endpoint)
            let poll = SocketPoll()
            _ = poll.add(socket)
            _ = monitor.add(to: poll)
            let woken = poll.add(shared.mailbox.wakeup)
            connection = Connection(socket: socket, monitor: monitor, poll: poll, woken: woken, address: resolved)
        } catch {
            if let address = named[node]?.address { named[node]?.leave(address) }
            node = (node + 1) % settings.nodes.count
        }
    }

    static func options(_ settings: ProducerSettings, _ address: ProducerSettings.Node) throws(Fault) -> SocketOptions {
        var options = SocketOptions()
        options.lingerMilliseconds = 500
        options.sendHighWater = 100_000
        options.frameBytesMax = Int64(ProducerProtocol.statusBytesMax)
        if settings.nodes.count > 1 {
            // The kernel must stop retransmitting to a node that was left. Its limit is a little longer than the
            // session's, which would otherwise first try to connect to the same node again. A busy node is not hit,
            // because its kernel and libzmq's thread go on taking what is sent.
            options.retransmitMilliseconds = Int32(clamping: max(settings.silenceMilliseconds, 2000) + 500)
        }
        if let serverKey = address.serverKey {
            guard let certificate = settings.certificate else {
                throw Fault(.certificateNoSecret, "the node has a server key, so a certificate is needed")
            }
            options.security = .client(certificate: certificate, serverKey: serverKey)
        }
        return options
    }

    private func changeNode(_ now: Int64) {
        if let dialed = connection?.address { named[node]?.leave(dialed) }
        hangUp(now)
        node = (node + 1) % settings.nodes.count
    }

    private func hangUp(_ now: Int64) {
        connection?.monitor.stop()
        // The session sends everything unanswered to the next node. A late copy at this one could undo newer changes.
        connection?.socket.abandon()
        connection = nil
        attempt = .ordinary
        session.disconnected(now: now)
    }

    private func watchAdmission(_ now: Int64) {
        guard session.limitWait != nil, attempt == .turnedAway || connection?.monitor.isAwaitingAdmission == true
        else { return }
        session.awaitAdmission(now: now)
        if session.limitWait?.milliseconds ?? 0 >= Self.noticeableMilliseconds { whenLimited.take()?() }
    }

    private func readMonitor(_ now: Int64) -> Bool {
        var isBusy = false
        while let event = connection?.monitor.next() {
            isBusy = true
            switch event {
            case .handshakeFailed where attempt == .checkingKey:
                if let dialed = connection?.address { named[node]?.leave(dialed) }
                hangUp(now)
                session.handshakeFailed(refused: false)
            case .disconnected where attempt == .checkingKey:
                hangUp(now)
                attempt = .turnedAway
            case .handshakeFailed(.brokenOff) where session.limitWait != nil && settings.nodes[node].serverKey != nil:
                hangUp(now)
                attempt = .checkingKey
                openAt = now
            case .handshakeSucceeded:
                named[node]?.connected()
                session.connected(now: now)
            case .disconnected:
                named[node]?.isConnected = false
                session.disconnected(now: now)
            case .handshakeFailed: session.handshakeFailed(refused: false)
            case .handshakeRefused: session.handshakeFailed(refused: true)
            case .redialing:
                if let dialed = connection?.address { named[node]?.leave(dialed) }
                if named[node]?.isExhausted ?? true { session.noteDial(hasResponse: false, now: now) }
                followName(now)
            case .connected: session.noteDial(hasResponse: true, now: now)
            case .listening, .accepted: break
            }
        }
        return isBusy
    }

    private func receive(_ now: Int64) -> Bool {
        guard let socket = connection?.socket else { return false }
        for taken in 0..<Self.receiveBudget {
            switch socket.receive(into: &buffer) {
            case .empty: return taken > 0
            case .tooManyFrames: session.statistics.unexpected += 1
            case .received:
                repeat {
                    switch GatewayMessage.decode(buffer.frames) {
                    case .success(let message): session.receive(message, now: now)
                    case .failure: session.statistics.unexpected += 1
                    }
                } while buffer.advance()
            }
        }
        return true
    }

    // MARK: Commands and effects

    private func takeCommands(_ now: Int64, isLast: Bool) -> Bool {
        guard isLast || session.waiting.count + session.gate.count < settings.queueCapacity else { return false }
        shared.mailbox.take(into: &commands)
        for command in commands {
            switch command {
            case .publish(let publish, let ticket, let deadline):
                session.submit(Submission(publish: publish, ticket: ticket, deadline: deadline))
            case .request(let waiter, let deadline, let make):
                session.request(waiter: waiter, deadline: deadline, make)
            }
        }
        return !commands.isEmpty
    }

    private func perform(_ now: Int64) {
        var wantsChange = false
        for effect in session.takeEffects() {
            switch effect {
            case .send(let message): send(message)
            case .settle(.tag(let tag), let result): results.append(PublishResult(tag: tag, result: result))
            case .settle(.waiter(let waiter), let result): shared.waiters.settle(waiter, result)
            case .response(let waiter, let result): shared.waiters.respond(waiter, result)
            case .receipt(let report): receipts.append(report)
            case .opened(let ready):
                packs = ready.capabilities.contains(ProducerProtocol.packedCapability)
                sendJoined()
                joined = ready.capabilities.contains(ProducerProtocol.joinedCapability) ? JoinedFrame() : nil
                shared.waiters.opened(ready)
            case .changeNode: wantsChange = true
            case .close: isDone = true
            }
        }
        sendJoined()
        if wantsChange { changeNode(now) }
    }

    /// A failed send can be ignored, because the session resends unanswered messages.
    private func send(_ message: ProducerMessage) {
        if case .hello = message {
            sendJoined()
            (packs, joined) = (false, nil)
        }
        let frames: [[UInt8]] = message.frames()
        if joined?.add(frames) == true { return }
        sendJoined()
        if joined?.add(frames) != true { _ = connection?.socket.send(packs ? PackedFrames.pack(frames) : frames) }
    }

    private func sendJoined() {
        guard let frame = joined, frame.count > 0 else { return }
        _ = connection?.socket.send([frame.bytes])
        joined = JoinedFrame()
    }

    private func deliver() {
        if !results.isEmpty {
            shared.onResults?(results)
            results.removeAll(keepingCapacity: true)
        }
        if !receipts.isEmpty {
            session.statistics.receiptsDropped += shared.deliver(receipts)
            receipts.removeAll(keepingCapacity: true)
        }
    }
}
