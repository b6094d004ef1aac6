/// A single request from a producer to a node. Each retry is a new attempt.
struct Attempt: Sendable {
    /// What it asks for.
    enum Wish: Sendable, Hashable {
        case publish(EventMark)
        case register(phone: Int)
        /// Unregisters a phone's token.
        case unregister(phone: Int)
        case channel(producer: Int)
        /// Registers a push-to-start token.
        case device(Int)
        /// Unregisters a push-to-start token.
        case deviceLeaves(Int)
        /// Registers a token for ordinary notifications.
        case ordinary(device: Int)
        /// Asks what became of an event, or of one half of an event for two names.
        case status(EventMark)
        case fan(Int, Fan.Request)
        /// Asks for the start records of an activity.
        case records(producer: Int)
    }

    var wish: Wish
    /// The node that it was sent to, and the run that took it in.
    var entry: Int
    var entryRun: Int
    var sentAt: Int64
    /// The connection that it went over, once it was read.
    var line: UInt64 = 0
    var hasResponse = false
}
