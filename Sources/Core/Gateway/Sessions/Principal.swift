/// Identifies a caller's connection.
package struct Connection: Hashable, Sendable {
    /// The connection's number, unique across all listeners of the node.
    package let number: UInt64
    /// The routing bytes that the listener needs to send to this connection.
    package let route: [UInt8]
    /// Whether the caller reads exactly one response after each request, as a ZeroMQ REQ socket does. It needs no
    /// `hello`, and gets nothing unasked.
    package let isLockstep: Bool

    /// Makes a connection identifier.
    package init(number: UInt64, route: [UInt8] = [], isLockstep: Bool = false) {
        self.number = number
        self.route = route
        self.isLockstep = isLockstep
    }
}

/// The role that a certificate or token grants.
package enum Role: String, Sendable, CaseIterable {
    case producer
    case reader
    case admin
}

/// The caller on a connection, as authenticated by its listener.
package struct Principal: Sendable {
    /// The name in the credential; empty only without authentication.
    package var user: String
    /// Identifies the certificate or token, by which `Gateway.judgeAgain` looks up the role.
    package var credential: String
    /// The caller's role; nil if the caller is not allowed.
    package var role: Role?
    /// The remote address without a port; empty if unknown.
    package var address: String

    package init(user: String, credential: String, role: Role?, address: String = "") {
        self.user = user
        self.credential = credential
        self.role = role
        self.address = address
    }
}

/// A caller's identity, for the audit log.
package struct Who: Hashable, Sendable {
    /// The name in the credential.
    package let user: String
    package let credential: String
    /// The role's name; empty if there is none.
    package let role: String
    /// The remote address; empty if unknown.
    package let address: String
    /// The node that forwarded the request and vouches for the caller; empty if the caller authenticated here.
    package var through = ""
}
