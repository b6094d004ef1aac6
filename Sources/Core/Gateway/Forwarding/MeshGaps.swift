package import CarillonPrimitives

/// Tracks live members that this node has had no connection to for a while. A third node may still reach them.
package struct MeshGaps {
    /// How long a member must be disconnected before requests to it are relayed. It is long enough for a dead member to
    /// be declared dead, and for a broken connection to be reopened.
    static let timeoutMilliseconds: Int64 = 3_000
    private static let everyMilliseconds: Int64 = 500

    /// When each member was first seen disconnected, by name.
    private var since: [String: BootTime] = [:]
    private var pollAt = BootTime.distantPast

    /// Whether it is time to check again which members are connected.
    package func isDue(now: BootTime) -> Bool { now >= pollAt }

    /// Records which live members are disconnected now, by name. All others count as connected.
    package mutating func check(_ names: [String], now: BootTime) {
        pollAt = now + Self.everyMilliseconds
        since = Dictionary(names.map { ($0, since[$0] ?? now) }, uniquingKeysWith: min)
    }

    /// Whether this live member has been disconnected for at least `timeoutMilliseconds`.
    package func contains(_ name: String, now: BootTime) -> Bool {
        since[name].map { now - $0 >= Self.timeoutMilliseconds } ?? false
    }

    /// Whether a live member was connected at the last check.
    func isConnected(_ name: String) -> Bool { since[name] == nil }

    /// Whether any live member has been disconnected for `timeoutMilliseconds`.
    func areThere(now: BootTime) -> Bool { since.values.contains { now - $0 >= Self.timeoutMilliseconds } }
}
