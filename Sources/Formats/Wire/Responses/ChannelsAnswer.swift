public import LiveActivity

/// A broadcast channel as the cluster's channel catalog describes it.
public struct ChannelDescription: Hashable, Sendable {
    /// The lifecycle state of a channel.
    public enum State: String, Sendable, CaseIterable {
        /// APNs has been asked to create the channel, and has not confirmed it yet.
        case creating
        /// The channel can be published to.
        case active
        /// APNs is being asked to delete it.
        case deleting
        /// The channel has been deleted.
        case deleted
        /// APNs refused the request for the channel. `reason` says why.
        case failed
        /// The catalog has the channel, but APNs does not.
        case missing
        /// APNs has the channel, but no name in the catalog refers to it.
        case unknown
    }

    /// Our name for the channel. For an `unknown` channel, its former name if it had one, or else empty.
    public var channel: String
    /// The channel's lifecycle state, such as `creating` or `active`.
    public var state: State
    /// The base64 APNs channel ID, to which an app subscribes. Empty until APNs has created the channel.
    public var channelID: String
    /// What APNs keeps for offline devices; meaningless for an `unknown` channel.
    public var storage: StoragePolicy
    /// Why the channel is in the state `failed`, or another note for an operator; empty if there is none.
    public var reason: String
    /// Whether the channel is exempt from automatic ends and deletion.
    public var isPermanent: Bool = false
    /// Whether another system created the channel. Releases before 0.10 did not record that.
    public var isAdopted: Bool = false

    /// Makes a description.
    public init(channel: String, state: State, channelID: String, storage: StoragePolicy, reason: String = "") {
        self.channel = channel
        self.state = state
        self.channelID = channelID
        self.storage = storage
        self.reason = reason
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        state = try header.requireWord("state", State.self)
        let isUnknown = state == .unknown
        channel =
            isUnknown
            ? try header.text("channel", limit: Key.nameBytesMax)
            : try header.requireText("channel", limit: Key.nameBytesMax)
        channelID = try header.text("channel_id", limit: ProducerProtocol.channelIDBytesMax)
        storage = isUnknown ? .none : try header.requireWord("storage", StoragePolicy.self, spelling: \.word)
        reason = try header.text("reason")
        isPermanent = try header.flag("permanent")
        isAdopted = try header.flag("adopted")
    }

    func write(_ header: inout HeaderWriter) {
        header.text("channel", channel)
        header.string("state", state.rawValue)
        header.text("channel_id", channelID)
        if state != .unknown { header.string("storage", storage.word) }
        header.text("reason", reason)
        header.flag("permanent", isPermanent)
        header.flag("adopted", isAdopted)
    }
}

/// `channel`: the response to every `channel` request.
public struct ChannelsAnswer: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "channel"

    /// The sequence number of the request that this responds to.
    public var sequence: Int64
    /// The action of the request that this responds to.
    public var action: ChannelRequest.Action
    /// The app.
    public var app: String
    /// One channel, or up to 500 sorted bytewise: by name for `list`, by ID for `reconcile`.
    public var channels: [ChannelDescription]
    /// Whether more channels follow this page.
    public var more: Bool
    /// For `reconcile`: how many create requests APNs has left unanswered since the coordinator started. Up to that
    /// many of the channels in the state `unknown` may have been created by this cluster.
    public var unansweredCreates: Int

    /// Makes the message.
    public init(
        sequence: Int64, action: ChannelRequest.Action, app: String, channels: [ChannelDescription],
        more: Bool = false, unansweredCreates: Int = 0
    ) {
        self.sequence = sequence
        self.action = action
        self.app = app
        self.channels = channels
        self.more = more
        self.unansweredCreates = unansweredCreates
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        action = try header.requireWord("action", ChannelRequest.Action.self)
        app = try header.requireText("app", limit: Key.appBytesMax)
        channels = try header.objects(
            "channels", entries: ProducerProtocol.channelsPerAnswerMax, ChannelDescription.init)
        more = try header.flag("more")
        unansweredCreates = Int(try header.count("unanswered_creates"))
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.string("action", action.rawValue)
        header.string("app", app)
        header.objects("channels", channels) { $1.write(&$0) }
        header.flag("more", more)
        header.count("unanswered_creates", Int64(unansweredCreates))
    }
}
