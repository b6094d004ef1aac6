package import LiveActivity

/// What callers are told about a channel when they create, show or list it.
package struct ChannelSummary: Hashable, Sendable {
    package var name: String
    /// Apple's channel ID in base64; nil until APNs has given one.
    package var channelID: [UInt8]?
    package var policy: StoragePolicy
    package var state: ChannelState
    /// How many times APNs has lost this name's channel, so that a new one was created. 0 while one of the lost
    /// channels is back and gets the events too.
    package var replacements: UInt32
    /// Whether APNs has refused a push because it does not know the channel, and the coordinator has yet to confirm the
    /// loss with APNs' channel management API.
    package var isSuspected = false
    package var marks: ChannelMarks = []
    /// In the response to an adoption: what the app's settings will do to the channel, if anything.
    package var warning: String?
}

/// The differences between an app's channels at APNs and those in the catalog, as reported to an operator.
package struct ChannelComparison: Hashable, Sendable {
    /// A channel that exists only at APNs, or only in the catalog.
    package struct Difference: Hashable, Sendable {
        /// Apple's ID of the channel.
        package var channelID: [UInt8]
        /// The catalog's entry for a live channel that APNs lacks; nil if the channel exists only at APNs.
        package var known: ChannelSummary?
        /// The name that this channel used to belong to, if any. Devices may still follow it.
        package var formerlyOf: String?

        package init(channelID: [UInt8], known: ChannelSummary? = nil, formerlyOf: String? = nil) {
            self.channelID = channelID
            self.known = known
            self.formerlyOf = formerlyOf
        }
    }

    /// All differences, sorted by the bytes of their channel IDs.
    package var differences: [Difference]
    /// How many requests to create a channel have had no usable response from APNs since this coordinator was elected.
    /// Up to that many of the channels that exist only at APNs may have been created by this cluster.
    package var unansweredCreates: Int

    package init(differences: [Difference], unansweredCreates: Int) {
        self.differences = differences
        self.unansweredCreates = unansweredCreates
    }
}

/// The lifecycle state of a channel. Raw values are stored: never renumber.
package enum ChannelState: UInt8, Sendable, CaseIterable {
    /// The channel is being created. This is stored before APNs is asked, so that a restart knows that it may exist.
    case intended = 1
    /// The channel exists at APNs and gets the name's events.
    case live = 2
    /// The channel is being deleted. This state is stored before APNs is asked to delete it.
    case deleting = 3
    /// APNs refused to create the channel.
    case failed = 4
    /// APNs has lost the channel, and another is being created. Meanwhile `ChannelEntry.channelID` is still the lost
    /// one's.
    case replacing = 5
}
