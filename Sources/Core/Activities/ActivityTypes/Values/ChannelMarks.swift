/// What protects a channel from its app's settings. A mark stays until the channel is deleted. Raw values are stored.
package struct ChannelMarks: OptionSet, Hashable, Sendable {
    /// The channel gets no automatic end, and only a request deletes it.
    package static let permanent = ChannelMarks(rawValue: 1)
    /// Another system created the channel, so installed apps may have its ID built in. `delete_channels_after_ms`
    /// applies only after an end that its backend has published.
    package static let adopted = ChannelMarks(rawValue: 2)

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }
}
