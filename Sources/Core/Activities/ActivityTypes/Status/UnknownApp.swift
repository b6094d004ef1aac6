/// What a node keeps of an app that its configuration lacks. None of it is served.
package struct UnknownApp: Hashable, Sendable {
    /// The app's name.
    package var name: String
    /// Keys with an event, in the shards that the node owns.
    package var keyCount = 0
    /// Update tokens in those shards, and the device tokens of the whole cluster.
    package var tokens = 0
    /// Channels of the whole cluster.
    package var channels = 0
    /// Keys whose newest event has no outcome, has not expired, and became due within the last hour.
    package var unsent = 0

    /// Creates the counts of an app, all zero.
    package init(name: String) { self.name = name }
}
