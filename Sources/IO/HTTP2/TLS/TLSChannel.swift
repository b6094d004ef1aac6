internal import CLinux
internal import COpenSSL
package import Codes

/// One non-blocking TLS socket: it connects, performs the handshake, and moves plaintext in records of 16 KiB.
///
/// Plaintext is staged, then encrypted into an output buffer, and then written to the kernel.
///
/// Invariants:
/// - `bytesWritten <= encrypted <= staged`. All three count plaintext bytes since the start.
/// - No byte beyond `bytesWritten` has left the process. Bytes before it may or may not have.
/// - The descriptor stays open until `deinit`, so that an owner can still remove it from its poller.
///
/// Threads: one loop thread.
package final class TLSChannel {
    enum Phase { case connecting, tunneling, handshaking, open, closed }

    package let descriptor: Int32
    package let place: String
    private(set) var phase: Phase
    /// Whether the TCP connection was ever established.
    private(set) var isHeard: Bool
    /// Whether the caller should poll for writing, because the socket's buffer was full or TCP is still connecting.
    package private(set) var isBlocked: Bool
    /// The total number of plaintext bytes passed to `stage` on this connection.
    private(set) var staged: UInt64 = 0
    /// An upper bound on the plaintext bytes that have left the process: the value of `encrypted` when the kernel last
    /// accepted data.
    private(set) var bytesWritten: UInt64 = 0

    private let acceptsMissingALPN: Bool
    private let ssl: OpaquePointer
    private let output: UnsafeMutablePointer<OutputBuffer>
    private let staging: UnsafeMutablePointer<UInt8>
    /// The CONNECT exchange with a proxy, which precedes the TLS handshake. Nil without a proxy, or once it is done.
    private var tunnel: ProxyTunnel?
    private var stagedCount = 0
    private var encrypted: UInt64 = 0
    package static let recordSize = 16_384

    /// Takes ownership of `descriptor`. A client passes the `serverName` that the peer's certificate must match, and a
    /// server passes nil.
    init(
        _ context: OpaquePointer, descriptor: Int32, place: String, serverName: String?, phase: Phase,
        acceptsMissingALPN: Bool = false, tunnel: ProxyTunnel? = nil
    ) throws(Fault) {
        self.descriptor = descriptor
        self.acceptsMissingALPN = acceptsMissingALPN
        self.place = place
        self.tunnel = tunnel
        self.phase = phase
        isHeard = phase != .connecting
        isBlocked = phase == .connecting
        output = .allocate(capacity: 1)
        output.initialize(to: OutputBuffer())
        staging = .allocate(capacity: Self.recordSize)
        guard let made = SSL_new(context), let input = BIO_new_socket(descriptor, BIO_NOCLOSE),
            let sink = makeOutput(output)
        else { preconditionFailure("out of memory") }
        ssl = made
        SSL_set_bio(made, input, sink)
        if let serverName {
            SSL_set_connect_state(made)
            try expect(serverName)
        } else {
            SSL_set_accept_state(made)
        }
    }

    /// Takes over a connection that a server has accepted.
    package convenience init(
        _ context: OpaquePointer, accepted descriptor: Int32, place: String, acceptsMissingALPN: Bool
    ) throws(Fault) {
        try self.init(
            context, descriptor: descriptor, place: place, serverName: nil, phase: .handshaking,
            acceptsMissingALPN: acceptsMissingALPN)
    }

    deinit {
        SSL_free(ssl)
        output.pointee.bytes.deallocate()
        output.deallocate()
        staging.deallocate()
        CLinux.close(descriptor)
    }

    /// Requires the server's certificate to match `serverName`, a DNS name or an IP address. Only a DNS name is also
    /// sent as SNI (RFC 6066 3).
    private func expect(_ serverName: String) throws(Fault) {
        let parameters = SSL_get0_param(ssl)
        if X509_VERIFY_PARAM_set1_ip_asc(parameters, serverName) == 1 { return }
        ERR_clear_error()
        guard SSL_set1_host(ssl, serverName) == 1, crl_ssl_set_server_name(ssl, serverName) == 1 else {
            throw Fault(.wrongServerName, "not a host name", at: serverName)
        }
    }

    // MARK: Opening

    /// Advances the connect and the handshake as far as possible without blocking. Returns true once the channel is
    /// open.
    package func advance() throws(Fault) -> Bool {
        switch phase {
        case .open: return true
        case .closed: return false
        case .connecting:
            try finishConnect()
            if let tunnel { output.pointee.append(tunnel.request) }
            phase = .tunneling
            fallthrough
        case .tunneling:
            guard try openTunnel() else { return false }
            phase = .handshaking
            return try shakeHands()
        case .handshaking:
            return try shakeHands()
        }
    }

    private func finishConnect() throws(Fault) {
        var code: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length)
        if code != 0 { throw Fault(.connectFailed, systemError(code), at: place) }
        isHeard = true
    }

    /// Returns true once the proxy has opened the tunnel, or if there is no proxy.
    private func openTunnel() throws(Fault) -> Bool {
        while var pending = tunnel {
            do throws(Fault) { try send() } catch { throw pending.failure("closed the connection") }
            let count: Int = recv(descriptor, staging, Self.recordSize, 0)
            if count < 0, crl_errno() == EAGAIN { return false }
            guard count > 0 else { throw pending.failure("closed the connection") }
            tunnel = try pending.receive(UnsafeBufferPointer(start: staging, count: count)) ? nil : pending
        }
        return true
    }

    private func shakeHands() throws(Fault) -> Bool {
        ERR_clear_error()
        let result = SSL_do_handshake(ssl)
        let error = SSL_get_error(ssl, result)
        if result == 1 {
            phase = .open
            try send()
            try checkProtocol()
            return true
        }
        switch error {
        case SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE:
            try send()
            return false
        case SSL_ERROR_SSL:
            let fault = handshakeFault(ssl, at: place)
            // Send the TLS alert that OpenSSL has already buffered, which tells the peer why the handshake failed.
            try? send()
            throw fault
        default:
            let reason = crl_errno() == 0 ? "closed by the peer" : systemError()
            throw Fault(.tlsFailed, "during the handshake: \(reason)", at: place)
        }
    }

    private func checkProtocol() throws(Fault) {
        if acceptsMissingALPN, negotiatedProtocol.isEmpty { return }
        guard negotiatedProtocol == "h2" else {
            throw Fault(.noHTTP2, negotiatedProtocol.isEmpty ? "no ALPN answer" : negotiatedProtocol, at: place)
        }
    }

    var negotiatedProtocol: String {
        var name: UnsafePointer<UInt8>?
        var length: UInt32 = 0
        SSL_get0_alpn_selected(ssl, &name, &length)
        return String(decoding: UnsafeBufferPointer(start: name, count: Int(length)), as: UTF8.self)
    }

    /// The peer's certificate in DER, empty when it showed none.
    package var peerCertificate: [UInt8] {
        guard let certificate = SSL_get1_peer_certificate(ssl) else { return [] }
        defer { X509_free(certificate) }
        var output: UnsafeMutablePointer<UInt8>?
        let count = i2d_X509(certificate, &output)
        guard count > 0, let output else { return [] }
        defer { CRYPTO_free(output, nil, 0) }
        return Array(UnsafeBufferPointer(start: output, count: Int(count)))
    }

    package var info: ConnectionInfo {
        ConnectionInfo(
            tlsVersion: String(cString: SSL_get_version(ssl)),
            cipher: String(cString: SSL_CIPHER_get_name(SSL_get_current_cipher(ssl))),
            applicationProtocol: negotiatedProtocol)
    }

    // MARK: Reading

    package enum Read { case bytes(Int), nothing, end }

    /// Decrypts received bytes into `buffer`, at most one TLS record, without blocking.
    package func read(into buffer: UnsafeMutableRawBufferPointer) throws(Fault) -> Read {
        ERR_clear_error()
        let count = SSL_read(ssl, buffer.baseAddress, Int32(buffer.count))
        if count > 0 { return .bytes(Int(count)) }
        switch SSL_get_error(ssl, count) {
        case SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE: return .nothing
        case SSL_ERROR_ZERO_RETURN: return .end
        case SSL_ERROR_SYSCALL: throw Fault(.connectionLost, systemError(), at: place)
        default: throw readFault()
        }
    }

    /// Classifies a failed read. It checks for handshake errors too, because a TLS 1.3 server rejects a client
    /// certificate only after the client's handshake is done.
    private func readFault() -> Fault {
        if Int32(truncatingIfNeeded: ERR_peek_error() & 0x7f_ffff) == SSL_R_UNEXPECTED_EOF_WHILE_READING {
            ERR_clear_error()
            return Fault(.connectionLost, "closed by the peer without a TLS close_notify", at: place)
        }
        let fault = handshakeFault(ssl, at: place)
        return fault.code == .tlsFailed ? Fault(.connectionLost, fault.detail, at: place) : fault
    }

    // MARK: Writing

    /// Whether the output buffer is sure to have room for one more HTTP/2 frame.
    package var hasRoom: Bool { output.pointee.room >= 2 * OutputBuffer.record }

    /// Queues plaintext for sending, and encrypts each TLS record that it fills. Call it only while `hasRoom` is true,
    /// and with at most one HTTP/2 frame.
    package func stage(_ bytes: UnsafePointer<UInt8>, _ count: Int) throws(Fault) {
        var rest = count
        var from = bytes
        while rest > 0 {
            let taken = min(rest, Self.recordSize - stagedCount)
            (staging + stagedCount).update(from: from, count: taken)
            stagedCount += taken
            staged += UInt64(taken)
            from += taken
            rest -= taken
            if stagedCount == Self.recordSize { try encrypt() }
        }
    }

    private func encrypt() throws(Fault) {
        guard stagedCount > 0, output.pointee.room >= OutputBuffer.record else { return }
        ERR_clear_error()
        let written = SSL_write(ssl, staging, Int32(stagedCount))
        guard written == stagedCount else {
            throw Fault(.connectionLost, "writing: \(tlsErrorText())", at: place)
        }
        encrypted += UInt64(stagedCount)
        stagedCount = 0
    }

    /// Encrypts what is staged and hands as much as possible to the kernel.
    package func flush() throws(Fault) {
        try encrypt()
        try send()
    }

    /// Hands encrypted bytes to the kernel until it takes no more.
    package func send() throws(Fault) {
        isBlocked = phase == .connecting
        while output.pointee.count > 0 {
            let start = output.pointee.bytes + output.pointee.start
            let sent = CLinux.send(descriptor, start, output.pointee.count, Int32(MSG_NOSIGNAL))
            if sent > 0 {
                output.pointee.consume(sent)
                bytesWritten = encrypted
            } else if crl_errno() == EAGAIN {
                isBlocked = true
                return
            } else if crl_errno() != EINTR {
                throw Fault(.connectionLost, systemError(), at: place)
            }
        }
    }

    /// Whether the kernel holds bytes that are unsent or not yet acknowledged.
    var hasUndelivered: Bool { phase == .open && crl_undelivered(descriptor) > 0 }

    /// Resets the connection, which discards what is buffered here and in the kernel. Otherwise the kernel would keep
    /// delivering for minutes, and old messages would arrive after newer ones of other connections.
    func abandon() {
        guard phase != .closed else { return }
        ERR_clear_error()
        phase = .closed
        isBlocked = false
        cutSocket(descriptor)
    }

    /// Sends the buffered bytes and a TLS close_notify as far as the socket accepts them, and shuts it down.
    package func close() {
        guard phase != .closed else { return }
        if phase == .open {
            ERR_clear_error()
            try? flush()
            SSL_shutdown(ssl)
            try? send()
        }
        ERR_clear_error()
        phase = .closed
        isBlocked = false
        setLinger(descriptor, discards: false)
        shutdown(descriptor, Int32(SHUT_RDWR))
    }
}

/// Ends a TCP connection at once with a reset; the kernel forgets what it still had to send (connect(2), AF_UNSPEC).
private func cutSocket(_ descriptor: Int32) {
    var nowhere = sockaddr()
    nowhere.sa_family = sa_family_t(AF_UNSPEC)
    withUnsafePointer(to: &nowhere) {
        _ = connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr>.size))
    }
}

/// Sets SO_LINGER. With `discards`, closing the socket resets the connection and drops undelivered data, even when the
/// process is killed.
func setLinger(_ descriptor: Int32, discards: Bool) {
    var option = linger(l_onoff: discards ? 1 : 0, l_linger: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &option, socklen_t(MemoryLayout<linger>.size))
}

/// The parameters negotiated in a TLS handshake.
public struct ConnectionInfo: Sendable, Hashable {
    /// For example `TLSv1.3`.
    public let tlsVersion: String
    /// OpenSSL's name of the cipher suite.
    public let cipher: String
    /// The ALPN result, `h2`; empty where a server takes clients without ALPN.
    public let applicationProtocol: String
}
