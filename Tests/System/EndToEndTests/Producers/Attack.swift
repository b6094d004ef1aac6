import CLinux

/// Attacks with the key of the producer `scores`, or of another node.
enum Attack: String, CaseIterable {
    case none
    /// Requests as fast as they go.
    case pings
    /// Sessions whose connections are closed at once.
    case hellos
    /// Connections that say nothing.
    case idleConnections
    case names
    case tokens
    /// Starts for a user with many devices, each of which is remembered with each name.
    case starts
    case channels
    /// A message of which the last part never comes.
    case endlessMessages
    /// Connections that all have the same identity: libzmq reads only one of them.
    case twins
    /// The same with ever new connections, each of which sends too little to be cut.
    case smallTwins
    /// Connections with the identities that libzmq gives later.
    case claims
    /// With a node's key: a message without an end on the data plane.
    case endlessFromNode
    /// With a node's key: small messages as fast as they go, on the control plane.
    case floodFromNode

    var isNode: Bool { self == .endlessFromNode || self == .floodFromNode }

    /// The attacks to run: those in `CARILLON_ATTACKS="names claims"`, or all.
    static var chosen: [Attack] {
        let text = getenv("CARILLON_ATTACKS").map { String(cString: $0) } ?? ""
        let named = text.split(separator: " ").compactMap { Attack(rawValue: String($0)) }
        return named.isEmpty ? allCases : named
    }
}
