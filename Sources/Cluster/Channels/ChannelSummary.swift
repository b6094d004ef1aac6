public import LiveActivity

/// A channel as callers see it.
public struct ChannelSummary: Hashable, Sendable {
    /// The name.
    public var name: String
    /// Apple's channel ID in base64; nil until APNs has given one.
    public var channelID: [UInt8]?
    /// The channel's storage policy.
    public var policy: StoragePolicy
    /// The channel's lifecycle state.
    public var state: ChannelState
    /// How often APNs had lost the channel of this name, so that another was made.
    public var replacements: UInt32
    /// Whether APNs has refused to send to the channel, and its management host has yet to say if it is lost.
    public var isDoubted = false
}

/// Where APNs and the catalogue differ, as operators see it.
public struct ChannelComparison: Hashable, Sendable {
    /// One channel that only one side has.
    public struct Difference: Hashable, Sendable {
        /// Apple's ID.
        public var channelID: [UInt8]
        /// The catalogue's live channel that APNs lacks; nil when the channel exists only at APNs.
        public var known: ChannelSummary?
        /// The name that this channel used to belong to, if any. Devices may still follow it.
        public var formerlyOf: String?

        /// Makes a difference.
        public init(channelID: [UInt8], known: ChannelSummary? = nil, formerlyOf: String? = nil) {
            self.channelID = channelID
            self.known = known
            self.formerlyOf = formerlyOf
        }
    }

    /// All differences, in the order of their IDs' bytes.
    public var differences: [Difference]
    /// How many creates were not answered since the coordinator began: so many of the unknown channels may be ours.
    public var unansweredCreates: Int

    /// Makes a comparison.
    public init(differences: [Difference], unansweredCreates: Int) {
        self.differences = differences
        self.unansweredCreates = unansweredCreates
    }
}

/// The lifecycle state of a channel. Raw values are stored: never renumber.
public enum ChannelState: UInt8, Sendable, CaseIterable {
    /// Wanted; stored before APNs is asked, so that a restart knows that a channel may exist.
    case intended = 1
    /// In use.
    case live = 2
    /// To be deleted; stored before APNs is asked.
    case deleting = 3
    /// APNs refused to make it.
    case failed = 4
    /// APNs has lost it, and another is being made; stored with the ID of the lost one.
    case replacing = 5

    /// The state's name in the protocol and on the command line.
    public var name: String {
        switch self {
        case .intended: "intended"
        case .live: "live"
        case .deleting: "deleting"
        case .failed: "failed"
        case .replacing: "replacing"
        }
    }
}
