internal import CarillonAPI
internal import CarillonHTTP2
internal import Codes
internal import Loops
internal import Wire

/// The thread that serves the HTTP API and the probes, each on its own listener. It reaches the core through a mailbox,
/// so slow clients cannot block the core. Phones get loops of their own, so that they cannot block producers.
actor WebLoop {
    private enum Tag: UInt64 {
        case woken
        case api
        case probes
    }

    /// The steps of a graceful stop.
    enum Stage: Sendable {
        case serving
        /// `/ready` fails and keep-alive is off, so that clients move to other nodes. Requests are still served.
        case leaving
        /// New connections are refused, and the requests on open ones are finished.
        case finishing
    }

    /// While finishing, a connection that was used this recently is expected to send another request.
    private static let activeMilliseconds: Int64 = 250
    /// The interval between checks for time-outs and changed files.
    private static let pollMilliseconds: Int64 = 1000
    /// The longest that the loop keeps sending pending responses when the node stops.
    private static let endMilliseconds: Int64 = 500

    nonisolated let thread: LoopThread
    nonisolated var unownedExecutor: UnownedSerialExecutor { thread.asUnownedSerialExecutor() }
    /// The mailbox for the core's responses. Closing it ends the loop.
    nonisolated let responses: Mailbox<ListenerResponse>
    nonisolated let stage = Lock<Stage>(.serving)
    /// Signalled when the stage is `finishing` and no request is left.
    nonisolated let finished = Wakeup()
    /// The counters of the listener for the API or for phones; nil without that listener.
    nonisolated let counts: Lock<ListenerCounts>?
    nonisolated let apiPort: UInt16?
    nonisolated let probePort: UInt16?
    nonisolated let phoneCertificate = Lock<WebService.CertificateState>((nil, nil))

    private let settings: WebSettings
    private let node: ListenerNode
    private let poller = Poller()
    private let api: APISite?
    private let probes: ProbeSite
    private let phones: PhoneSite?
    private let apiServers: [HTTPServer]
    private let probeServers: [HTTPServer]
    private var servers: [HTTPServer] { apiServers + probeServers }
    private var batch: [ListenerResponse] = []
    private var pollAt: Int64 = 0
    private var stopCheckAt: Int64 = .max
    /// When this thread next passes the phones' requests to the core. Each thread keeps its own time, so that the first
    /// to finish reading does not leave the others' requests for the next batch.
    private var batchDueAt: Int64 = 0
    /// Consecutive turns in which a server reported that it was busy although no descriptor was ready.
    private var restlessTurns = 0
    /// Turns since the process was last found to have a free descriptor.
    private var turnsUnchecked = 0
    /// Why the TLS certificate on disk is unusable; kept so that it is reported only once.
    private var identityFault: Fault?
    /// Whether this loop logs an unusable certificate. Only one of the loops that share a listener does.
    private let warnsOfIdentity: Bool
    /// The validity period of the TLS certificate in use, as last reported to the core, in milliseconds since 1970.
    private var validity: ClosedRange<Int64>?

    /// Creates a loop that serves the HTTP API on `listener`, the opened `settings.api`, and probes on
    /// `settings.probes`. With `phones`, it serves phones on `listener` instead of the API.
    init(
        _ settings: WebSettings, _ node: ListenerNode, listener: HTTPListener?,
        phones: (intake: PhoneIntake, thread: Int)? = nil
    ) throws(Fault) {
        thread = LoopThread(name: phones.map { "phones-\($0.thread)" } ?? "web")
        let phoneSite: PhoneSite? = phones.map { PhoneSite(node, $0.intake, thread: $0.thread) }
        self.phones = phoneSite
        warnsOfIdentity = (phones?.thread ?? 0) == 0
        self.settings = settings
        self.node = node
        probes = ProbeSite(node, phoneThread: phones?.thread)
        // The capacity must hold the responses to all batch items that `BatchLoad` admits, with room for receipts.
        responses = Mailbox(capacity: 1 << 17, wakeup: thread.wakeup)
        poller.add(thread.wakeup.descriptor, tag: Tag.woken.rawValue)
        if let listener {
            let wakeup: Wakeup = thread.wakeup
            let site: any HTTPHandler =
                phoneSite
                ?? APISite(node, settings.tokens.map { TokenDirectory($0, gate: node.credentials) }, wakeup: wakeup)
            apiServers = try Self.serve(
                listener, try Self.identity(settings), poller, .api, handler: ReadySite(probes, beside: site))
            counts = listener.counts
            api = site as? APISite
            apiPort = listener.port
        } else {
            api = nil
            apiServers = []
            apiPort = nil
            counts = nil
        }
        if let place = settings.probes {
            var limits = HTTPServer.Limits()
            limits.connections = 64
            limits.connectionsPerAddress = 16
            let listener = HTTPListener(try place.listen(), limits)
            probeServers = try Self.serve(listener, nil, poller, .probes, handler: probes)
            probePort = listener.port
        } else {
            probeServers = []
            probePort = nil
        }
    }

    private static func serve(
        _ listener: HTTPListener, _ identity: HTTPServer.Identity?, _ poller: Poller, _ tag: Tag,
        handler: any HTTPHandler
    ) throws(Fault) -> [HTTPServer] {
        try listener.sockets.map { socket throws(Fault) in
            try HTTPServer(socket, of: listener, identity, poller: poller, tag: tag.rawValue, handler: handler)
        }
    }

    private static func identity(_ settings: WebSettings) throws(Fault) -> HTTPServer.Identity? {
        guard let files = settings.identityFiles else { return nil }
        return try HTTPServer.Identity(certificateFile: files.certificate, keyFile: files.key)
    }

    nonisolated func start() {
        thread.start { [self] in assumeIsolated { $0.run() } }
    }

    private func run() {
        for server in servers { server.whenRefused = node.refused }
        var isBusy = false
        while !responses.isClosed {
            isBusy = turn(isBusy: isBusy)
            if let intake = phones?.intake { isBusy = gather(in: intake, isBusy: isBusy) }
        }
        api?.outcomes.stop()
        // Deliver the core's last responses before closing the connections.
        takeResponses()
        for server in servers { server.drain() }
        let end = Clock.bootMilliseconds() + Self.endMilliseconds
        repeat { isBusy = turn(isBusy: true) } while isBusy && Clock.bootMilliseconds() < end
        for server in servers { server.stop() }
    }

    /// Runs one turn. Returns whether the next turn should start without waiting.
    private func turn(isBusy: Bool) -> Bool {
        pauseWithoutDescriptors()
        var ready: [UInt64] = []
        // libmicrohttpd 0.9.75 reports that it is busy for as long as a TLS handshake cannot write, which any client
        // can cause. To avoid spinning, each turn pauses 2 ms after 64 busy turns in a row with no descriptor ready.
        let pause: Int64 = restlessTurns < 64 ? 0 : 2
        let wakeAt = min(pollAt, api?.held.nextDeadline ?? .max, api?.outcomes.nextDeadline ?? .max, stopCheckAt)
        let sleep = isBusy ? pause : max(0, wakeAt - Clock.bootMilliseconds())
        poller.wait(milliseconds: Int32(clamping: min(sleep, Self.pollMilliseconds))) { ready.append($0.tag) }
        api?.arrivals.beginTurn(now: Clock.bootMilliseconds())
        defer { api?.arrivals.endTurn(now: Clock.bootMilliseconds()) }
        restlessTurns = isBusy && ready.isEmpty ? restlessTurns + 1 : 0
        if ready.contains(Tag.woken.rawValue) { thread.wakeup.clear() }
        takeResponses()
        let now = Clock.bootMilliseconds()
        if now >= pollAt { check(now: now) }
        api?.releaseHeld(now: now)
        api?.outcomes.poll(now: now)
        followStage(now: now)
        var isBusyStill = false
        func run(_ servers: [HTTPServer], _ tag: Tag) {
            for server in servers where isBusy || server.isDue || ready.contains(tag.rawValue) {
                if server.run() { isBusyStill = true }
            }
        }
        run(apiServers, .api)
        run(probeServers, .probes)
        thread.runJobs()
        return isBusyStill
    }

    /// Passes the phones' queued requests to the core once all that have arrived are read, which takes several turns.
    /// While they are being batched, it sleeps between turns, so that one wake-up serves many sockets and responses.
    /// Returns whether the next turn should start without waiting.
    private func gather(in intake: PhoneIntake, isBusy: Bool) -> Bool {
        let now: Int64 = Clock.bootMilliseconds()
        if now >= batchDueAt + (isBusy ? intake.stepMilliseconds : 0) { batchDueAt = intake.flush(now: now) }
        guard !isBusy, batchDueAt > now else { return isBusy }
        Clock.sleep(milliseconds: min(batchDueAt - now, intake.stepMilliseconds))
        return true
    }

    private func followStage(now: Int64) {
        let stage: Stage = stage.withLock { $0 }
        guard stage != .serving else { return }
        probes.isStopping = true
        for server in apiServers { server.keepsAlive = false }
        guard stage == .finishing else { return }
        api?.outcomes.stop()
        for server in apiServers { server.stopListening() }
        stopCheckAt = now + 20
        if !apiServers.contains(where: { $0.isInUse(after: now - Self.activeMilliseconds) }) { finished.signal() }
    }

    /// Pauses while the process is out of descriptors. A listener that cannot accept its client stays readable, so the
    /// loop would spin.
    private func pauseWithoutDescriptors() {
        turnsUnchecked += 1
        guard turnsUnchecked > 256 else { return }
        if Wakeup.ifPossible() == nil { thread.wakeup.wait(milliseconds: 5) } else { turnsUnchecked = 0 }
    }

    private func takeResponses() {
        api?.schemas.finish()
        api?.console.simulator?.finish()
        responses.take(into: &batch)
        for response in batch {
            switch response {
            case .frames(let frames, let name):
                // An undecodable response from another node is dropped, and the request times out.
                guard case .success(let message) = GatewayMessage.decode(frames) else { continue }
                deliver(message, to: name)
            case .ack(let ack, let name): deliver(.ack(ack), to: name)
            case .pulse(let number, let isReady, let isLive): probes.handle(number, isReady: isReady, isLive: isLive)
            case .status(let number, let document): probes.handle(number, document)
            }
        }
        batch.removeAll(keepingCapacity: batch.count < 4096)
    }

    private func deliver(_ message: GatewayMessage, to name: String) {
        api?.handle(message, for: name)
        phones?.handle(response: message)
    }

    private func check(now: Int64) {
        pollAt = now + Self.pollMilliseconds
        api?.check(now: now)
        probes.check(now: now)
        phones?.check(now: now)
        for server in servers { server.check(now: now) }
        renewIdentity()
    }

    /// Loads a changed TLS certificate and key. Unusable ones are reported, and the previous pair stays in use.
    private func renewIdentity() {
        guard let apiServer = apiServers.first, settings.identityFiles != nil else { return }
        var fault: Fault?
        do throws(Fault) {
            if let identity = try Self.identity(settings) {
                for server in apiServers { try server.change(identity) }
            }
        } catch {
            fault = error
        }
        if phones != nil {
            let state: WebService.CertificateState = (apiServer.validity, fault)
            phoneCertificate.withLock { $0 = state }
        } else if apiServer.validity != validity, node.asked.post([.certificateValidity(apiServer.validity)]) {
            validity = apiServer.validity
        }
        guard fault != identityFault, phones != nil || node.asked.post([.identityFault(fault)]) else { return }
        identityFault = fault
        if let fault, warnsOfIdentity { node.warn(fault) }
    }
}

extension WebSettings.Place {
    /// Opens the port on each of the host's addresses. Only the first is required.
    func listen() throws(Fault) -> [Listener] {
        guard host == "*" else {
            let addresses: [String] = try LocalAddresses.of(host)
            let first = try Listener(host: addresses[0], port: port)
            return [first] + addresses.dropFirst().compactMap { try? Listener(host: $0, port: first.port) }
        }
        // Prefer a dual-stack socket, and fall back to IPv4.
        if let listener = try? Listener(host: "::", port: port) { return [listener] }
        return [try Listener(host: "0.0.0.0", port: port)]
    }
}
