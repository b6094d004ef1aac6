/// Why `QuotaTracker` has refused a connection with a valid key. ZeroMQ cannot tell the client, so the node's log and
/// status must.
package enum HandshakeRefusal: Hashable, Sendable {
    /// The caller has too many open connections for this value of the setting.
    case connections(Int)
    /// The caller connects more often than this value of the setting allows.
    case connectionsPerMinute(Int)
    /// The caller is banned for so much longer.
    case suspended(seconds: Int64)
    /// The key has too many `HiddenConnections`.
    case keyBlocked

    /// The limit under which the metrics count it.
    package var limit: CallerLimit {
        switch self {
        case .connections: .connections
        case .connectionsPerMinute: .connectionsPerMinute
        case .suspended, .keyBlocked: .hostile
        }
    }

    /// The cause, as a sentence without its final period.
    package func text(of caller: String) -> String {
        switch self {
        case .connections(let value), .connectionsPerMinute(let value): limit.reached(by: caller, value: value)
        case .suspended(let seconds):
            "\(caller) is banned for another \(seconds) s, for unreadable data or a forbidden ZeroMQ routing ID"
        case .keyBlocked: "this key of \(caller) is blocked, because too many connections set their own routing ID"
        }
    }
}
