/// Identifies a caller's connection.
public struct Connection: Hashable, Sendable {
    /// The connection's number, unique across all doors of the node.
    public let number: UInt64
    /// The routing bytes that the door needs to send to this connection.
    public let route: [UInt8]

    /// Makes a connection identifier.
    public init(number: UInt64, route: [UInt8] = []) {
        self.number = number
        self.route = route
    }
}

/// The role that a certificate or token grants.
public enum Role: String, Sendable, CaseIterable {
    case producer
    case reader
    case admin
}

/// The caller on a connection, as authenticated by its door.
public struct Visitor: Sendable {
    /// The name in the credential; empty only without authentication.
    public var user: String
    /// The name and its proof, by which `Gateway.judgeAgain` looks up the role.
    public var credential: String
    /// The caller's role; nil if the caller is not allowed.
    public var role: Role?
    /// The remote address without a port; empty if unknown.
    public var address: String

    /// Makes a visitor.
    public init(user: String, credential: String, role: Role?, address: String = "") {
        self.user = user
        self.credential = credential
        self.role = role
        self.address = address
    }
}

/// A caller's identity, for the audit log.
public struct Who: Hashable, Sendable {
    /// The name in the credential.
    public let user: String
    /// The credential.
    public let credential: String
    /// The role's name; empty if there is none.
    public let role: String
    /// The remote address; empty if unknown.
    public let address: String
    /// The node that forwarded the request and vouches for the caller; empty if the caller authenticated here.
    public var through = ""
}
