internal import CLinux
internal import CMicroHTTP
import Loops

/// Suspends new TLS connections while they wait for their client.
///
/// libmicrohttpd retries every unfinished handshake in every run, and reports that it is busy meanwhile. A phone's
/// round trip takes tens of milliseconds, so the thread would never sleep, and each run would cost more with each
/// waiting phone.
///
/// Threads: the server's, outside of the library's runs except for `add` and `remove`.
final class TLSHandshakes {
    /// Watches the suspended connections.
    let poller = Poller()
    /// The libmicrohttpd connections that have not begun a request and are not suspended, by descriptor.
    private var running: [Int32: OpaquePointer] = [:]
    private var suspended: [Int32: OpaquePointer] = [:]

    func add(_ descriptor: Int32, _ connection: OpaquePointer) { running[descriptor] = connection }

    /// Stops tracking a connection. Call it when its first request begins or it closes, which a suspended one cannot.
    func remove(_ descriptor: Int32) { running[descriptor] = nil }

    /// Suspends the tracked connections that have nothing to read and nothing left to write.
    func suspendWaiting() {
        guard !running.isEmpty else { return }
        var sockets: [pollfd] = running.keys.map { pollfd(fd: $0, events: Int16(POLLIN | POLLOUT), revents: 0) }
        guard poll(&sockets, nfds_t(sockets.count), 0) > 0 else { return }
        for socket in sockets where socket.revents == Int16(POLLOUT) {
            guard let connection = running[socket.fd], crl_http_waits_to_read(connection) != 0,
                poller.addIfPossible(socket.fd, tag: UInt64(socket.fd))
            else { continue }
            MHD_suspend_connection(connection)
            running[socket.fd] = nil
            suspended[socket.fd] = connection
        }
    }

    /// Resumes the suspended connections that have input or were shut down.
    func resumeReady() {
        guard !suspended.isEmpty else { return }
        poller.wait(milliseconds: 0) { resume(Int32($0.tag)) }
    }

    /// Resumes every suspended connection, as libmicrohttpd requires before it is stopped.
    func resumeAll() { for descriptor in suspended.keys { resume(descriptor) } }

    private func resume(_ descriptor: Int32) {
        guard let connection = suspended.removeValue(forKey: descriptor) else { return }
        poller.remove(descriptor)
        MHD_resume_connection(connection)
        running[descriptor] = connection
    }
}
