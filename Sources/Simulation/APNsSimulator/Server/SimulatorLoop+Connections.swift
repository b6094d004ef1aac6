internal import CLinux
internal import CarillonHTTP2
import CarillonHTTP2Server
internal import CarillonSimulatedAPNs
internal import Codes
internal import Loops

/// Serves the HTTP/2 connections: passes their requests to `SimulatedAPNs` and carries out its effects.
extension SimulatorLoop {
    enum Provider {
        case apns, fcm
    }

    /// One client.
    struct Connection {
        let http: ServerConnection
        let listener: ListenerKind
        let openedAt: Int64
        /// Whose rules govern the connection; nil before its first request.
        var provider: Provider?
        /// The last `authorization` field and the result of verifying it.
        var authorization: [UInt8] = []
        var credential = Credential.missing
        /// How many answers of this connection are in the `ResponseQueue`.
        var pending = 0
        /// With the illness `crawl`, when the last queued answer is due, in milliseconds since boot.
        var busyUntil: Int64 = 0
        /// When GOAWAY was sent; nil: not yet.
        var leavingSince: Int64?
        /// The deadline for sending a postponed GOAWAY, in milliseconds since boot.
        var owesSince = Int64.max
        var wantsWrite = false
    }

    private static let connectionsMax = 4096
    private static let handshakeMilliseconds: Int64 = 10_000
    private static let lingerMilliseconds: Int64 = 5_000
    private static let owingMilliseconds: Int64 = 100

    /// The limits observed at Apple (Docs/APNs.md 1.3). The body limit fits FCM's largest data, fully escaped.
    private var options: ServerOptions {
        var options = ServerOptions()
        options.maxConcurrentStreams = world.rules.streamsAtFirst
        options.maxBodyBytes = 32 << 10
        options.maxHeaderBytes = 8_000
        return options
    }

    func accept(from listener: CarillonHTTP2.Listener, _ kind: ListenerKind) {
        do throws(Fault) {
            while let descriptor = try listener.accept() {
                guard connections.count < Self.connectionsMax else {
                    close(descriptor)
                    continue
                }
                let http = try ServerConnection(context: context, accepted: descriptor, options: options)
                lastConnection += 1
                connections[lastConnection] = Connection(
                    http: http, listener: kind, openedAt: Clock.bootMilliseconds())
                // An ignored connection is never polled; `sweepConnections` closes it when its handshake times out.
                guard !world.ignores(connection: lastConnection, on: kind) else { continue }
                if !poller.addIfPossible(http.descriptor, tag: Tag.connection(lastConnection)) {
                    forget(lastConnection)
                }
            }
        } catch {
            // Out of descriptors. Stop accepting until the next sweep, by which time other connections may have closed.
            poller.remove(listener.descriptor)
            pausedListeners.insert(kind)
        }
    }

    func serveConnection(_ number: UInt64, _ readiness: Poller.Readiness) {
        guard let http = connections[number]?.http else { return }
        events.removeAll(keepingCapacity: true)
        http.ready(readable: readiness.readable, writable: readiness.writable, into: &events)
        touched.insert(number)
        handleEvents(number)
    }

    private func handleEvents(_ number: UInt64) {
        var batch: [ServerEvent] = []
        swap(&batch, &events)
        for event in batch {
            switch event {
            case .connected:
                guard let connection = connections[number] else { continue }
                open(number, connection)
            case .request(let request): handle(request, number)
            case .streamClosed, .goAway: break
            case .closed: forget(number)
            }
        }
        batch.removeAll(keepingCapacity: true)
        if events.isEmpty { swap(&batch, &events) }
        carryOut()
    }

    private func open(_ number: UInt64, _ connection: Connection) {
        let now = Clock.wallMilliseconds()
        let shown = connection.http.clientCertificate
        guard !shown.isEmpty else {
            return world.open(connection: number, on: connection.listener, nowMilliseconds: now)
        }
        world.open(
            connection: number, on: connection.listener, certificate: certificates.judge(shown), nowMilliseconds: now,
            into: &effects)
    }

    private func handle(_ request: ServerRequest, _ number: UInt64) {
        if Self.isForGoogle(request), connections[number]?.listener == .send { return handleFCM(request, number) }
        if connections[number]?.provider != .apns, let connection = connections[number] {
            if connection.provider == .fcm { open(number, connection) }
            connections[number]?.provider = .apns
        }
        var fields = RequestFields()
        fields.method = String(decoding: request.method, as: UTF8.self)
        fields.path = String(decoding: request.path, as: UTF8.self)
        for (name, value) in request.headers.fields { fields.add(name, value) }
        let credential = credential(fields.authorization, number)
        world.handle(
            Request(
                id: RequestID(connection: number, stream: request.stream), fields: fields, credential: credential,
                body: request.body, bodyLength: request.body.count + (request.bodyTooLarge ? 1 : 0)),
            nowMilliseconds: Clock.wallMilliseconds(), into: &effects)
        isChanged = true
    }

    /// Reuses the previous verdict if the token is unchanged, as it usually is. The comparison takes constant time.
    private func credential(_ authorization: String?, _ number: UInt64) -> Credential {
        guard let authorization else { return .missing }
        let bytes = Array(authorization.utf8)
        if let connection = connections[number], connection.authorization.count == bytes.count,
            isEqualInConstantTime(connection.authorization, bytes)
        {
            return connection.credential
        }
        let credential = verifier.judge(authorization)
        connections[number]?.authorization = bytes
        connections[number]?.credential = credential
        return credential
    }

    // MARK: - Effects

    /// Does what the world asked for.
    func carryOut() {
        guard !effects.isEmpty else { return }
        var batch: [Effect] = []
        swap(&batch, &effects)
        for effect in batch {
            switch effect {
            case .response(let id, let response):
                let due = due(response, id)
                guard due > 0 else {
                    respond(response, to: id)
                    continue
                }
                connections[id.connection]?.pending += 1
                responses.add(.response(id, response), due: due)
            case .reset(let id, let isRefused):
                let code = isRefused ? ErrorCode.refusedStream : .internalError
                connections[id.connection]?.http.reset(stream: id.stream, code: code)
                touched.insert(id.connection)
            case .cut(let number):
                connections[number]?.http.close(into: &events)
                handleEvents(number)
            case .setMaxConcurrentStreams(let number, let count):
                guard let pending = connections[number]?.pending, pending > 0 else {
                    setStreams(number, count)
                    continue
                }
                responses.add(
                    .streams(connection: number, count), due: Clock.bootMilliseconds() + responseDelayMilliseconds)
            case .goAway(let number, let lastStream, let debugData):
                letResponsesOut(number)
                connections[number]?.http.goAway(
                    lastStreamID: lastStream == .max ? nil : lastStream, debugData: Array(debugData.utf8))
                connections[number]?.leavingSince = Clock.bootMilliseconds()
                touched.insert(number)
            }
        }
        batch.removeAll(keepingCapacity: true)
        swap(&batch, &effects)
    }

    /// When a response is to leave, in milliseconds since boot; 0: at once.
    private func due(_ response: SimulatedResponse, _ id: RequestID) -> Int64 {
        // Frame headers and the fields that every response has.
        let bytes = 60 + response.body.count
        let crawl = world.crawlMilliseconds(connection: id.connection, bytes: bytes)
        guard crawl > 0 else {
            return responseDelayMilliseconds > 0 ? Clock.bootMilliseconds() + responseDelayMilliseconds : 0
        }
        let due = max(connections[id.connection]?.busyUntil ?? 0, Clock.bootMilliseconds()) + crawl
        connections[id.connection]?.busyUntil = due
        return due
    }

    /// Sends a delayed answer or stream limit that is now due.
    func release(_ item: ResponseQueue.Item) {
        switch item {
        case .response(let id, let response): respond(response, to: id)
        case .streams(let number, let count): setStreams(number, count)
        }
    }

    private func setStreams(_ number: UInt64, _ count: Int) {
        letResponsesOut(number)
        connections[number]?.http.setMaxConcurrentStreams(count)
        touched.insert(number)
    }

    /// Flushes queued answers, because nghttp2 would send SETTINGS and GOAWAY ahead of them. Some clients ignore
    /// answers after a GOAWAY, and APNs raises the stream limit only after the first answer (Docs/APNs.md 1.3).
    private func letResponsesOut(_ number: UInt64) {
        guard let http = connections[number]?.http else { return }
        http.flush(into: &events)
        if !events.isEmpty { handleEvents(number) }
    }

    func respond(_ response: SimulatedResponse, to id: RequestID) {
        guard let http = connections[id.connection]?.http else { return }
        if let pending = connections[id.connection]?.pending, pending > 0 {
            connections[id.connection]?.pending = pending - 1
        }
        var headers = HeaderBlock()
        for field in response.fields { append(field, to: &headers) }
        // The result is ignored: false only means that the client has cancelled the stream.
        http.respond(stream: id.stream, status: response.status, headers: headers, body: response.body)
        touched.insert(id.connection)
    }

    /// Names are static so that none is copied per answer.
    private func append(_ field: SimulatedResponse.Field, to headers: inout HeaderBlock) {
        switch field.name {
        case "apns-id": headers.append("apns-id", field.value)
        case "apns-request-id": headers.append("apns-request-id", field.value)
        case "apns-unique-id": headers.append("apns-unique-id", field.value)
        case "apns-channel-id": headers.append("apns-channel-id", field.value)
        case "content-type": headers.append("content-type", field.value)
        case "retry-after": headers.append("retry-after", field.value)
        default: preconditionFailure("unknown answer field \(field.name)")
        }
    }

    /// Sends what was queued on every touched connection.
    func flush() {
        while let number = touched.popFirst() {
            guard let http = connections[number]?.http else { continue }
            http.flush(into: &events)
            if !events.isEmpty { handleEvents(number) }
            guard let connection = connections[number] else { continue }
            let wants = http.wantsWrite
            guard wants != connection.wantsWrite else { continue }
            connections[number]?.wantsWrite = wants
            poller.change(http.descriptor, tag: Tag.connection(number), writable: wants)
        }
    }

    // MARK: - Endings

    private func forget(_ number: UInt64) {
        guard let connection = connections.removeValue(forKey: number) else { return }
        poller.remove(connection.http.descriptor)
        world.close(connection: number)
    }

    /// Closes connections whose handshake has timed out or that linger after GOAWAY, and sets the deadline of postponed
    /// GOAWAYs.
    func sweepConnections(_ boot: Int64) {
        let owing = Set(world.connectionsOwingGoAway)
        for (number, connection) in connections {
            if owing.contains(number), connection.owesSince == .max {
                connections[number]?.owesSince = boot + Self.owingMilliseconds
            }
            let isStuck = !connection.http.isEstablished && boot - connection.openedAt > Self.handshakeMilliseconds
            let hasLingered =
                connection.pending == 0 && boot - (connection.leavingSince ?? boot) > Self.lingerMilliseconds
            guard isStuck || hasLingered else { continue }
            connection.http.close(into: &events)
            handleEvents(number)
        }
    }
}
