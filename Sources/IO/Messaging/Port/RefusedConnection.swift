public import Codes

/// A refused connection and the reason, for the node's log.
public struct RefusedConnection: Sendable, Equatable {
    /// The peer's address without a port; empty if the connection closed before it could be read.
    public let address: String
    /// The key that the peer presented; nil if the handshake did not get that far.
    public let key: PublicKey?
    /// The name of the key's certificate; empty if the key is unknown.
    public let name: String
    /// What was wrong, and what to do.
    public let fault: Fault
}

/// Detects connections that were refused before presenting a key. It must get every monitor event, in order.
///
/// libzmq reports a handshake failure without naming the connection, and then the disconnect. One I/O thread carries
/// all connections of a socket, so no event comes between the two. A peer that speaks another protocol or has the wrong
/// socket type causes only a disconnect. It is recognized because no handshake on the socket has succeeded or been
/// refused since it was accepted.
struct HandshakeWatch {
    private struct Guest {
        let address: String
        let verdictsBefore: UInt64
    }

    private let endpoint: String
    private let wrongKey: Code
    private var guests: [Int32: Guest] = [:]
    /// The number of handshakes that succeeded or that the ZAP handler refused. Those connections may close at any
    /// later time.
    private var verdicts: UInt64 = 0
    private var reason: Code?

    /// Creates a watch for the socket that listens at `endpoint`, which is named in the faults. `wrongKey` is the
    /// code for a peer that expects another key.
    init(_ endpoint: String, wrongKey: Code = .serverKeyWrong) {
        self.endpoint = endpoint
        self.wrongKey = wrongKey
    }

    /// Takes the next monitor event. Returns a refusal if it is the disconnect of a connection that failed before
    /// presenting a key, and otherwise nil. With an `accepted` event, pass the peer's `address`.
    mutating func observe(_ event: SocketMonitor.Event, from address: String = "") -> RefusedConnection? {
        switch event {
        case .accepted(let descriptor): guests[descriptor] = Guest(address: address, verdictsBefore: verdicts)
        case .handshakeSucceeded, .handshakeRefused: verdicts += 1
        case .handshakeFailed(.wrongServerKey): reason = wrongKey
        case .handshakeFailed(.otherMechanism): reason = .encryptionDiffers
        case .handshakeFailed(.brokenOff): reason = reason ?? .handshakeBrokenOff
        case .disconnected(let descriptor):
            defer { reason = nil }
            guard let guest = guests.removeValue(forKey: descriptor) else { return nil }
            if let reason { return refused(guest, reason) }
            if guest.verdictsBefore == verdicts { return refused(guest, .notZeroMQ) }
        case .listening, .connected, .redialing: break
        }
        return nil
    }

    private func refused(_ guest: Guest, _ code: Code) -> RefusedConnection {
        RefusedConnection(address: guest.address, key: nil, name: "", fault: Fault(code, at: endpoint))
    }
}
