internal import CLinux
import Codes
import Loops

/// Tests whether a node accepts the shared node key.
///
/// A node with another key just closes the connection, and so does a port mapping with nothing behind it. The probe
/// tells them apart by ZeroMQ's greeting.
package struct SharedKeyProbe: Sendable {
    private static let timeoutMilliseconds: Int64 = 2_000

    private let certificate: Certificate
    private let serverKeys: @Sendable () -> [PublicKey]
    private let context: MessagingContext

    /// Nil unless the nodes share a key.
    package init?(_ mesh: MeshPort) {
        guard let security = mesh.settings.security, let name = security.sharedName else { return nil }
        serverKeys = { security.allowList.snapshot.certificates(of: name).map(\.publicKey) }
        certificate = security.certificate
        context = mesh.context
    }

    /// Whether a node is listening at `endpoint`, and refuses the key. Blocks for some seconds.
    package func isRefused(at endpoint: String) -> Bool {
        guard let place = try? Endpoint(peer: endpoint),
            let address = (try? SystemResolver.addresses(of: place.host, port: UInt16(place.port)))?.first(
                where: Self.greets),
            let host = SystemResolver.numericHost(of: address)
        else { return false }
        let isRefused: Bool = Set([certificate.publicKey] + serverKeys()).allSatisfy { key in
            (try? breaksOffHandshake(at: place.at(host), serverKey: key)) == true
        }
        // The second greeting shows that the node has not stopped meanwhile.
        return isRefused && Self.greets(address)
    }

    private func breaksOffHandshake(at endpoint: Endpoint, serverKey: PublicKey) throws(Fault) -> Bool {
        var options = SocketOptions()
        options.security = .client(certificate: certificate, serverKey: serverKey)
        let socket = try Socket(.dealer, context: context, options: options)
        let monitor = try SocketMonitor(socket, context: context)
        defer {
            monitor.stop()
            socket.abandon()
        }
        let poll = SocketPoll()
        _ = monitor.add(to: poll)
        try socket.connect(endpoint.description)
        let deadline: Int64 = Clock.bootMilliseconds() + Self.timeoutMilliseconds
        while Clock.bootMilliseconds() < deadline {
            switch monitor.next() {
            case .handshakeSucceeded, .handshakeRefused: return false
            case .handshakeFailed: return true
            case nil: poll.wait(milliseconds: 100)
            default: break
            }
        }
        return false
    }

    private static func greets(_ address: [UInt8]) -> Bool {
        address.withUnsafeBytes { raw in
            let type = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
            let connection: Int32 = socket(Int32(raw.loadUnaligned(as: sa_family_t.self)), type, 0)
            guard connection >= 0 else { return false }
            defer { close(connection) }
            let pointer: UnsafePointer<sockaddr>? = raw.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            _ = connect(connection, pointer, socklen_t(raw.count))
            var watched = pollfd(fd: connection, events: Int16(POLLIN), revents: 0)
            var first: UInt8 = 0
            return poll(&watched, 1, Int32(timeoutMilliseconds)) == 1 && read(connection, &first, 1) == 1
                && first == 0xFF
        }
    }
}
