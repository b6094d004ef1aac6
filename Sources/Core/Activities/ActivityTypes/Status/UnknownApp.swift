/// Counts of the stored data of an app that is missing from this node's configuration. The data is kept, but not
/// served.
package struct UnknownApp: Hashable, Sendable {
    /// The app's name.
    package var name: String
    /// The app's keys that have an event, in the shards that this node owns.
    package var keyCount = 0
    /// The app's update tokens in the shards that this node owns, plus its device tokens in the whole cluster.
    package var tokens = 0
    /// The app's channels in the whole cluster.
    package var channels = 0
    /// Keys whose newest event has no outcome, has not expired, and became due within the last hour.
    package var unsent = 0

    package init(name: String) { self.name = name }
}
