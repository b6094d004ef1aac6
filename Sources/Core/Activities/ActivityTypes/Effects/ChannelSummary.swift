package import LiveActivity

/// A channel as callers see it.
package struct ChannelSummary: Hashable, Sendable {
    /// The name.
    package var name: String
    /// Apple's channel ID in base64; nil until APNs has given one.
    package var channelID: [UInt8]?
    /// The channel's storage policy.
    package var policy: StoragePolicy
    /// The channel's lifecycle state.
    package var state: ChannelState
    /// How many times APNs has lost this name's channel, so that a new one was created.
    package var replacements: UInt32
    /// Whether APNs has refused to send to the channel, and its management host has yet to say if it is lost.
    package var isSuspected = false
}

/// Where APNs and the catalogue differ, as operators see it.
package struct ChannelComparison: Hashable, Sendable {
    /// One channel that only one side has.
    package struct Difference: Hashable, Sendable {
        /// Apple's ID.
        package var channelID: [UInt8]
        /// The catalogue's live channel that APNs lacks; nil when the channel exists only at APNs.
        package var known: ChannelSummary?
        /// The name that this channel used to belong to, if any. Devices may still follow it.
        package var formerlyOf: String?

        /// Makes a difference.
        package init(channelID: [UInt8], known: ChannelSummary? = nil, formerlyOf: String? = nil) {
            self.channelID = channelID
            self.known = known
            self.formerlyOf = formerlyOf
        }
    }

    /// All differences, in the order of their IDs' bytes.
    package var differences: [Difference]
    /// The creates with an unknown outcome since this coordinator took office. Up to that many of the unknown channels
    /// may be ours.
    package var unansweredCreates: Int

    /// Makes a comparison.
    package init(differences: [Difference], unansweredCreates: Int) {
        self.differences = differences
        self.unansweredCreates = unansweredCreates
    }
}

/// The lifecycle state of a channel. Raw values are stored: never renumber.
package enum ChannelState: UInt8, Sendable, CaseIterable {
    /// The channel is being created. This is stored before APNs is asked, so that a restart knows that it may exist.
    case intended = 1
    /// In use.
    case live = 2
    /// To be deleted; stored before APNs is asked.
    case deleting = 3
    /// APNs refused to create it.
    case failed = 4
    /// APNs has lost it, and another is being created. The entry keeps the ID of the lost one meanwhile.
    case replacing = 5

    /// The state's name in the protocol and on the command line.
    package var name: String {
        switch self {
        case .intended: "intended"
        case .live: "live"
        case .deleting: "deleting"
        case .failed: "failed"
        case .replacing: "replacing"
        }
    }
}
