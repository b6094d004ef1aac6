/// What an HTTP listener has counted since the node started.
package struct ListenerCounts: Sendable {
    package var open: Int = 0
    package var accepted: Int = 0
    /// How many idle connections were closed to make room for new ones.
    package var evicted: Int = 0
    /// Connections that were closed at a limit before their request had a response.
    package var refused: Int = 0
    /// How many responses were sent, by HTTP status.
    package var responses: [Int: Int] = [:]
    /// The last refusal of a client at a connection or load limit: its reason, and its time in milliseconds since boot.
    package private(set) var lastTurnedAway: (reason: String, at: Int64)?

    package init() {}

    mutating func noteTurnedAway(_ reason: String, now: Int64) { lastTurnedAway = (reason, now) }
}
