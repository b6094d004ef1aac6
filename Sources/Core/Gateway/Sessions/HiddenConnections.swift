package import CarillonPrimitives

/// Finds the CURVE keys behind *hidden* connections, which chose a routing identity and have delivered no message.
///
/// If the identity was already in use, libzmq never frees the connection or the data that came over it. A limit per
/// minute would only slow that leak, so each key has a limit for the lifetime of the process. The listener can count
/// hidden connections but cannot tell whose they are, so each increase of the count is charged to all keys that had
/// silent connections in the meantime.
package struct HiddenConnections: Sendable {
    private struct Account {
        /// How many of the CURVE key's connections, open or closed, have delivered no message.
        var silent = 0
        /// How many of the hidden connections may have been this CURVE key's.
        var charged = 0
        /// How many hidden connections were certainly this CURVE key's, because they sent a message after being
        /// counted.
        var proven = 0
        /// When `charged` last rose.
        var chargedAt: BootTime?

        var count: Int { proven + min(silent, charged) }
    }

    /// How many hidden connections a CURVE key is always allowed, even if its `connections` limit is lower. Fewer could
    /// shut out a producer that was merely idle during an attack.
    static let limitMin = 64
    /// How many connections without a message make the listener count the hidden ones. Counts are batched because each
    /// uses up one of libzmq's generated identities, which helps an attacker that has claimed a later one.
    private static let batch = 8
    /// How long a new connection may go without a message before it counts towards `batch`.
    private static let graceMilliseconds: Int64 = 1_000

    /// For how long `recentCount` reports a key after its last charge.
    private static let reportMilliseconds: Int64 = 3_600_000

    private var accounts: [String: Account] = [:]
    /// The connections without a message that no call of `counted` has covered yet, oldest first.
    private var uncounted: [(connection: UInt64, key: String, at: BootTime)] = []
    private var highestCount = 0

    /// Whether the CURVE key's suspected and proven hidden connections exceed both `connections` and `limitMin`.
    func hasTooMany(_ key: String, connections: Int) -> Bool {
        guard let account = accounts[key] else { return false }
        return account.count > max(connections, Self.limitMin)
    }

    /// The count that `hasTooMany` judges, or 0 if it has not risen for an hour, as after the client was corrected.
    func recentCount(of key: String, now: BootTime) -> Int {
        guard let account = accounts[key], let at = account.chargedAt, now - at < Self.reportMilliseconds else {
            return 0
        }
        return account.count
    }

    mutating func opened(_ connection: UInt64, with key: String, now: BootTime) {
        accounts[key, default: Account()].silent += 1
        uncounted.append((connection, key, now))
    }

    /// Notes the first message of a connection.
    package mutating func noteReceived(_ connection: UInt64, with key: String) {
        accounts[key]?.silent -= 1
        uncounted.removeAll { $0.connection == connection }
    }

    /// Charges a CURVE key for a connection that sent a message after it was counted as hidden. Such a connection
    /// lowers the next count, so it could otherwise be used repeatedly to mask a hidden connection of another key.
    package mutating func noteHidden(with key: String) { accounts[key]?.proven += 1 }

    /// Whether the listener should count its hidden connections now, and pass the result to `counted`.
    package func isCountDue(now: BootTime) -> Bool {
        uncounted.count >= Self.batch && now - uncounted[Self.batch - 1].at >= Self.graceMilliseconds
    }

    /// Takes the listener's count of hidden connections. Any rise above the highest count so far is charged to each
    /// CURVE key that has connections in `uncounted`, at most one for each such connection.
    package mutating func counted(_ count: Int, now: BootTime) {
        let rise = max(0, count - highestCount)
        highestCount += rise
        for (key, own) in Dictionary(grouping: uncounted, by: { $0.key }) {
            accounts[key]?.charged += min(rise, own.count)
            if rise > 0 { accounts[key]?.chargedAt = now }
        }
        // The handshakes of the newest connections may have finished after the count, so the next count covers them
        // too.
        uncounted.removeAll { now - $0.at >= Self.graceMilliseconds }
    }
}
