internal import CLinux
internal import CNGHTTP2
public import Codes
internal import Loops

/// One HTTP/2 connection over TLS, as a client.
///
/// The owner polls `descriptor` for reading, and for writing while `wantsWrite` holds, and calls `ready` when it is
/// ready. It calls `flush` once at the end of each turn of its loop, so that the turn's requests and acknowledgments
/// leave in a few large writes. Events are appended to the caller's array. The owner enforces all timeouts, including
/// that of connecting, with `cancel` and `close`. After `closed`, it removes `descriptor` from its poller and releases
/// the connection.
///
/// Invariants:
/// - Every tag that `submit` accepts is reported exactly once, as `response` or `streamFailed`, before `closed`.
/// - `closed` is reported at most once, and no event follows it.
/// - A connection that ends with open requests is reset, so the kernel cannot deliver them later.
///
/// Threads: everything on one loop thread. Nothing blocks.
public final class ClientConnection {
    let channel: TLSChannel
    let options: ClientOptions
    let session: OpaquePointer
    private let input: UnsafeMutableRawBufferPointer
    // The exclusivity checks are off for these properties, because they cost 2 % of a request's CPU time. nghttp2's
    // callbacks access them, but always on the connection's own thread.
    @exclusivity(unchecked) var table: SlotTable<ClientSlot>
    @exclusivity(unchecked) var events: [ClientEvent] = []

    /// nghttp2's last error message about the peer's frames. `ownVerdict` is the error code of a GOAWAY that we sent.
    var lastViolation = ""
    var ownVerdict: ErrorCode?
    /// The ID of the stream that was looked up last, or 0 for none. `recentSlot` caches that stream's index in `table`.
    @exclusivity(unchecked) var recentStream: Int32 = 0
    @exclusivity(unchecked) var recentSlot = 0
    /// The index in `table` of the request whose last body bytes nghttp2 has just read, or -1 if there is none.
    @exclusivity(unchecked) var endingSlot = -1
    var pingSent: Int64 = 0
    var isDraining = false
    /// Events raised by `submit` and `cancel`, which have no `into:` array. The next call with one reports them.
    private var deferred: [ClientEvent] = []
    private let context: TLSClientContext
    private var isOver = false
    private var isPreparing = true
    private var hasMoreInput = false
    private var lastStreamID: Int32 = 0
    var encoder = HeaderEncoder()
    private var block = HeadersFrameWriter()

    /// The number of requests that were submitted and have had neither a `response` nor a `streamFailed` event.
    public internal(set) var openStreams = 0
    /// How many concurrent streams the peer allows, capped at `ClientOptions.maxOpenStreams`. Until the peer's SETTINGS
    /// arrive, it is `ClientOptions.initialStreams`.
    public internal(set) var peerMaxConcurrentStreams: Int
    /// The socket, for a poller to watch. It stays open until this object is deallocated.
    public var descriptor: Int32 { channel.descriptor }
    /// Whether the caller should also poll `descriptor` for writing: output is blocked, or unread input needs another
    /// call of `ready`.
    public var wantsWrite: Bool { !isOver && (channel.isBlocked || hasMoreInput) }
    /// Whether the TCP connection was ever established.
    public var isHeard: Bool { channel.isHeard }
    /// The proxy has accepted the connection, but has not responded to CONNECT yet.
    package var awaitsTunnel: Bool { channel.phase == .tunneling }
    /// Whether the TLS handshake and ALPN are done and the connection has not closed since.
    public var isEstablished: Bool { !isPreparing && !isOver }
    /// Whether the connection has ended and reported `ClientEvent.closed`.
    public var isClosed: Bool { isOver }

    /// Whether `submit` would accept a request now: the connection is established, is below the peer's stream limit,
    /// has had no GOAWAY and has stream IDs left.
    public var canSubmit: Bool {
        isEstablished && !isDraining && openStreams < peerMaxConcurrentStreams
            && lastStreamID <= options.maxStreamID &- 2
    }

    /// Whether stream identifiers have run out: the connection must be replaced.
    public var isExhausted: Bool { lastStreamID > options.maxStreamID &- 2 }

    /// Starts to connect to `address`; the certificate must be valid for `serverName` (a DNS name or an IP address).
    ///
    /// Throws `connect-failed` when the attempt fails at once; otherwise failures arrive with `closed`.
    public init(
        context: TLSClientContext, serverName: String, address: SocketAddress, options: ClientOptions = ClientOptions()
    ) throws(Fault) {
        let socket = try connectSocket(address, options)
        self.context = context
        channel = try TLSChannel(
            context.context, descriptor: socket, place: "\(serverName) at \(address)", serverName: serverName,
            phase: .connecting, tunnel: options.tunnel)
        self.options = options
        let limit = max(1, min(options.maxOpenStreams, 100_000))
        peerMaxConcurrentStreams = min(options.initialStreams, limit)
        table = SlotTable(limit: limit) { ClientSlot() }
        session = makeClientSession(options)
        input = .allocate(byteCount: TLSChannel.recordSize, alignment: 16)
        nghttp2_session_set_user_data(session, Unmanaged.passUnretained(self).toOpaque())
    }

    deinit {
        nghttp2_session_del(session)
        destroyTable()
        input.deallocate()
        block.destroy()
    }

    private func destroyTable() {
        for index in 0..<table.capacity { table.slots[index].values.deallocate() }
        table.destroy()
    }

    private static let slotsKept: Int = 128

    /// Shrinks the slot table after a burst of requests has grown it. Does nothing while a stream is open.
    package func trim() {
        guard table.isEmpty, table.capacity > Self.slotsKept else { return }
        destroyTable()
        table = SlotTable(limit: table.limit) { ClientSlot() }
        recentStream = 0
        recentSlot = 0
        endingSlot = -1
    }

    // MARK: Turns of the loop

    /// Advances the handshake, writes pending output and reads what has arrived, appending the events to `target`. Call
    /// it when the poller reports `descriptor` as ready.
    public func ready(readable: Bool, writable: Bool, into target: inout [ClientEvent]) {
        collect(into: &target) { () throws(Fault) in
            if isPreparing {
                guard try channel.advance() else { return }
                try open()
            }
            if writable { try pump() }
            try receive()
        }
    }

    /// Writes the queued frames to the socket. Call it once per turn of the loop, after `ready` and `submit`.
    public func flush(into target: inout [ClientEvent]) {
        guard isEstablished else { return }
        collect(into: &target) { () throws(Fault) in try pump() }
    }

    /// Ends the connection now. Reports an outcome for every open request, and then `closed(nil)`.
    ///
    /// With no open request, TLS is shut down cleanly. Otherwise the connection is reset as by `abandon`, so that a
    /// request that the caller has given up on cannot arrive later.
    public func close(into target: inout [ClientEvent]) {
        collect(into: &target) { finish(nil) }
    }

    /// Resets the connection and discards all unsent data. Open requests fail as `unprocessed` if they had not been
    /// sent in full, and otherwise as `unknown`. Then `closed(nil)` is reported.
    public func abandon(into target: inout [ClientEvent]) {
        collect(into: &target) {
            channel.abandon()
            finish(nil)
        }
    }

    /// Whether requests are open and the kernel has bytes that the peer has not acknowledged.
    public var hasUndeliveredRequests: Bool { !isOver && openStreams > 0 && channel.hasUndelivered }

    /// Whether the last byte of some open request has not left the process yet. This scans all open requests.
    public var hasUnsentRequests: Bool {
        guard !isOver else { return false }
        return (0..<table.capacity).contains { index in
            let slot = table.slots + index
            return slot.pointee.inUse && !slot.pointee.reported && !slot.pointee.answered
                && slot.pointee.endPosition > channel.bytesWritten
        }
    }

    /// Lends the caller's array to the callbacks while `body` runs, and closes the connection if `body` throws.
    private func collect(into target: inout [ClientEvent], _ body: () throws(Fault) -> Void) {
        guard !isOver else { return }
        swap(&events, &target)
        if !deferred.isEmpty {
            events.append(contentsOf: deferred)
            deferred.removeAll()
        }
        do throws(Fault) { try body() } catch { finish(error) }
        swap(&events, &target)
    }

    private func open() throws(Fault) {
        isPreparing = false
        submitClientSettings(session, options)
        events.append(.connected(channel.info))
        try pump()
    }

    /// Most bytes read in one turn, so that one peer cannot hold up the loop.
    private static let readBudget = 4 << 20

    private func receive() throws(Fault) {
        var total = 0
        hasMoreInput = false
        while !isOver {
            switch try channel.read(into: input) {
            case .nothing: return
            case .end: return peerEnded()
            case .bytes(let count):
                let used = crl_nghttp2_mem_recv(session, input.assumingMemoryBound(to: UInt8.self).baseAddress, count)
                if used < 0 { throw violation(used) }
                total += count
            }
            if total >= Self.readBudget {
                // OpenSSL may hold input that epoll cannot see, so `wantsWrite` is set to get another call of `ready`.
                hasMoreInput = true
                return
            }
        }
    }

    private func pump() throws(Fault) {
        while !isOver {
            if !channel.hasRoom {
                try channel.send()
                guard channel.hasRoom else { return }
            }
            endingSlot = -1
            var bytes: UnsafePointer<UInt8>?
            let count = crl_nghttp2_mem_send(session, &bytes)
            if count < 0 { throw violation(count) }
            guard count > 0, let bytes else { break }
            try stage(bytes, count)
        }
        try channel.flush()
        if nghttp2_session_want_read(session) == 0, nghttp2_session_want_write(session) == 0 {
            finish(ownVerdict.map { Fault(.protocolViolation, "\($0) \(lastViolation)", at: channel.place) })
        } else if isDraining, openStreams == 0, !channel.isBlocked {
            finish(nil)
        }
    }

    /// Passes a frame to TLS and records how much of its request is staged. In a HEADERS frame, our header block
    /// replaces nghttp2's.
    private func stage(_ frame: UnsafePointer<UInt8>, _ count: Int) throws(Fault) {
        switch frame[3] {
        case FrameType.headers where count >= Self.frameHeader:
            guard let slot = slot(of: streamID(of: frame)), let template = slot.pointee.template else { break }
            write(frame, template, slot)
            try channel.stage(block.bytes, block.count)
            slot.pointee.begun = true
            if frame[4] & FrameFlag.endStream != 0 { slot.pointee.endPosition = channel.staged }
            return
        case FrameType.data where endingSlot >= 0:
            // nghttp2 gives out a DATA frame in the same call in which it reads its content.
            try channel.stage(frame, count)
            table.slots[endingSlot].endPosition = channel.staged
            endingSlot = -1
            return
        case FrameType.goAway where count >= Self.frameHeader + 8:
            let code = (13..<17).reduce(UInt32(0)) { $0 << 8 | UInt32(frame[$1]) }
            if code != 0 { ownVerdict = ErrorCode(rawValue: code) }
        default: break
        }
        try channel.stage(frame, count)
    }

    private func write(
        _ frame: UnsafePointer<UInt8>, _ template: RequestTemplate, _ slot: UnsafeMutablePointer<ClientSlot>
    ) {
        block.begin(frame)
        encoder.encode(template, values: slot.pointee.values, lengths: slot.pointee.lengths, into: &block)
        block.setFrameLength()
    }

    private static let frameHeader = 9

    private func streamID(of frame: UnsafePointer<UInt8>) -> Int32 {
        Int32(frame[5] & 0x7f) << 24 | Int32(frame[6]) << 16 | Int32(frame[7]) << 8 | Int32(frame[8])
    }

    private func violation(_ code: Int) -> Fault {
        let text = lastViolation.isEmpty ? nghttp2Text(code) : lastViolation
        return Fault(.protocolViolation, text, at: channel.place)
    }

    private func peerEnded() {
        let orderly = isDraining && openStreams == 0
        finish(orderly ? nil : Fault(.connectionLost, "closed by the peer", at: channel.place))
    }

    /// Ends the connection, reports an outcome for every open request, and then reports `closed(fault)`.
    private func finish(_ fault: Fault?) {
        guard !isOver else { return }
        isOver = true
        if openStreams == 0 { channel.close() } else { channel.abandon() }
        for index in 0..<table.capacity where table.slots[index].inUse {
            settle(index, left: table.slots[index].endPosition <= channel.bytesWritten, .noError)
        }
        events.append(.closed(fault))
    }

    // MARK: Requests

    /// Queues a request, which is not sent before `flush`. Returns false if the connection cannot accept it now (see
    /// `canSubmit`).
    ///
    /// `tag` comes back with the outcome; the caller keeps tags unique among its open requests.
    public func submit(_ request: borrowing ClientRequest, tag: UInt64) -> Bool {
        guard canSubmit else { return false }
        guard request.totalValueCount <= ClientRequest.maxValueBytes else {
            deferred.append(.streamFailed(tag: tag, .unprocessed))
            return true
        }
        guard let index = table.acquire() else { return false }
        let slot = table.slots + index
        slot.pointee.start(tag: tag, template: request.template, body: request.body)
        slot.pointee.keepValues(request)
        var provider = crl_nghttp2_data_provider()
        provider.source.ptr = streamData(index)
        provider.read_callback = readClientBody
        let id = withMethod(request.template) { method in
            request.body.isEmpty
                ? crl_nghttp2_submit_request(session, method, 1, nil, streamData(index))
                : crl_nghttp2_submit_request(session, method, 1, &provider, streamData(index))
        }
        guard id > 0 else {
            slot.pointee.clear()
            table.release(index)
            return false
        }
        slot.pointee.streamID = id
        lastStreamID = id
        openStreams += 1
        return true
    }

    /// Calls `body` with the `:method` field, the only header that nghttp2 is given: it needs it to validate the
    /// response. `stage` later substitutes the real header block.
    private func withMethod(_ template: RequestTemplate, _ body: (UnsafePointer<nghttp2_nv>) -> Int32) -> Int32 {
        let method = template.pseudo[0]
        return method.name.withUnsafeBufferPointer { name in
            method.value.withUnsafeBufferPointer { value in
                var entry = field(name, value)
                entry.flags = FieldFlag.noCopy
                return body(&entry)
            }
        }
    }

    /// Cancels the request with this tag. A later event reports its outcome: the response if that was already complete,
    /// `unprocessed` if the request had not been sent, or else `unknown(CANCEL)`.
    public func cancel(tag: UInt64) {
        guard isEstablished else { return }
        for index in 0..<table.capacity where table.slots[index].inUse && table.slots[index].tag == tag {
            let slot = table.slots + index
            nghttp2_submit_rst_stream(session, FrameFlag.none, slot.pointee.streamID, ErrorCode.cancel.rawValue)
            guard !slot.pointee.begun, !slot.pointee.reported else { continue }
            // The unsent request is reported at once, because nghttp2 may hold its stream for a long time if the peer
            // has lowered its stream limit.
            slot.pointee.reported = true
            openStreams -= 1
            deferred.append(.streamFailed(tag: tag, .unprocessed))
        }
    }

    /// Queues a PING, whose acknowledgment is reported as `pong`. Only the latest PING's acknowledgment counts.
    public func ping() {
        guard isEstablished else { return }
        pingSent = Clock.monotonicNanoseconds()
        withUnsafeBytes(of: pingSent) { bytes in
            _ = nghttp2_submit_ping(session, FrameFlag.none, bytes.assumingMemoryBound(to: UInt8.self).baseAddress)
        }
    }

    /// Closes gracefully: refuses new requests, sends GOAWAY, and ends the connection once all open requests have an
    /// outcome.
    public func shutdown() {
        guard isEstablished, !isDraining else { return }
        isDraining = true
        nghttp2_submit_goaway(session, FrameFlag.none, 0, ErrorCode.noError.rawValue, nil, 0)
    }
}

/// A non-blocking socket that has begun to connect.
private func connectSocket(_ address: SocketAddress, _ options: ClientOptions) throws(Fault) -> Int32 {
    let type = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
    let opened = socket(address.family, type, 0)
    guard opened >= 0 else { throw Fault(.connectFailed, systemError(), at: address.description) }
    setSocketOption(opened, Int32(IPPROTO_TCP), TCP_NODELAY)
    if let size = options.maxSegmentBytes {
        var size = Int32(clamping: size)
        setsockopt(opened, Int32(IPPROTO_TCP), TCP_MAXSEG, &size, socklen_t(MemoryLayout<Int32>.size))
    }
    // A killed process must not leave requests in the kernel, which could arrive after another node's newer ones.
    setLinger(opened, discards: true)
    let result = address.withSockaddr { connect(opened, $0, $1) }
    guard result == 0 || crl_errno() == EINPROGRESS else {
        let reason = systemError()
        close(opened)
        throw Fault(.connectFailed, reason, at: address.description)
    }
    return opened
}
