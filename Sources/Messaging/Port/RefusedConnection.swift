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
/// all connections of a socket, so no event comes between the two. A peer that speaks another protocol causes only a
/// disconnect, and is recognised because no handshake has succeeded since it was accepted.
struct HandshakeWatch {
    private enum Reason {
        case known(Code)
        /// Not worth logging, or reported in more detail by the ZAP handler.
        case other
    }

    private struct Guest {
        let address: String
        let successesBefore: UInt64
    }

    private let endpoint: String
    private var guests: [Int32: Guest] = [:]
    private var successes: UInt64 = 0
    private var reason: Reason?

    /// For the socket that listens at `endpoint`.
    init(_ endpoint: String) { self.endpoint = endpoint }

    /// Processes an event and returns the refused connection, if any. Pass the peer's `address` for `accepted`.
    mutating func note(_ event: SocketMonitor.Event, from address: String = "") -> RefusedConnection? {
        switch event {
        case .accepted(let descriptor): guests[descriptor] = Guest(address: address, successesBefore: successes)
        case .handshakeSucceeded: successes += 1
        case .handshakeFailed(.wrongServerKey): reason = .known(.serverKeyWrong)
        case .handshakeFailed(.otherMechanism): reason = .known(.encryptionDiffers)
        case .handshakeFailed(.brokenOff), .handshakeRefused: reason = .other
        case .disconnected(let descriptor):
            defer { reason = nil }
            guard let guest = guests.removeValue(forKey: descriptor) else { return nil }
            switch reason {
            case .known(let code): return refused(guest, code)
            case nil where guest.successesBefore == successes: return refused(guest, .notZeroMQ)
            case .other, nil: return nil
            }
        case .listening, .connected: break
        }
        return nil
    }

    private func refused(_ guest: Guest, _ code: Code) -> RefusedConnection {
        RefusedConnection(address: guest.address, key: nil, name: "", fault: Fault(code, at: endpoint))
    }
}
