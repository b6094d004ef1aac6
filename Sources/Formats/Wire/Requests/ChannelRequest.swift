internal import Codes
public import LiveActivity

/// `channel`: asks for a channel by name, or about channels. The response is `channel`.
public struct ChannelRequest: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "channel"

    /// What is to be done.
    public enum Action: String, Sendable, CaseIterable {
        /// Creates the channel, or returns the existing one.
        case create
        /// Deletes the channel at APNs and forgets its name.
        case delete
        /// Lists channels of an app by name.
        case list
        /// Shows one channel.
        case show
        /// Lists where APNs and the catalogue differ; changes nothing. Admin.
        case reconcile
        /// Deletes, by ID, a channel that exists at APNs but has no name in the catalogue. Admin.
        case discard
        /// Gives a channel back an APNs ID that it had before. Admin.
        case restore

        /// Whether it is about the channel of one name.
        var isNamed: Bool {
            switch self {
            case .create, .delete, .show, .restore: true
            case .list, .reconcile, .discard: false
            }
        }
    }

    /// Echoed by the response.
    public var sequence: Int64
    /// What is to be done.
    public var action: Action
    /// The app.
    public var app: String
    /// The channel's name; empty for `list`, `reconcile` and `discard`.
    public var channel: String
    /// For `discard` and `restore`: Apple's ID, base64. For `create`: an existing channel to adopt, as an admin.
    public var channelID: String
    /// For `create`; nil: the app's default.
    public var storage: StoragePolicy?
    /// For `list`: names after this one, in the order of their bytes; for `reconcile`: IDs; empty: from the first.
    public var after: String
    /// For `list` and `reconcile`: at most so many, 1…500; nil: 500.
    public var limit: Int?
    /// The environment of the device that is to subscribe. The request is refused if the app's channels are not there.
    public var environment: TokenEnvironment?

    /// Whether it adopts an existing APNs channel instead of creating one.
    package var isAdoption: Bool { action == .create && !channelID.isEmpty }

    /// Makes the message; `CarillonProducer` sets the number itself.
    public init(
        sequence: Int64 = 0, action: Action, app: String, channel: String = "", channelID: String = "",
        storage: StoragePolicy? = nil, after: String = "", limit: Int? = nil
    ) {
        self.sequence = sequence
        self.action = action
        self.app = app
        self.channel = channel
        self.channelID = channelID
        self.storage = storage
        self.after = after
        self.limit = limit
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        action = try header.requireWord("action", Action.self)
        app = try header.requireText("app", limit: Key.appBytesMax)
        channel = action.isNamed ? try header.requireText("channel", limit: Key.nameBytesMax) : ""
        channelID =
            action == .discard || action == .restore
            ? try header.requireText("channel_id", limit: ProducerProtocol.channelIDBytesMax) : ""
        if action == .create { channelID = try header.text("channel_id", limit: ProducerProtocol.channelIDBytesMax) }
        // APNs only accepts base64 IDs, so retrying with any other ID would be futile.
        guard Base64.isValid(Array(channelID.utf8)) else {
            throw header.fault("channel_id", "must be base64 with padding")
        }
        let storage = try header.text("storage", limit: 16)
        guard let known = storage.isEmpty ? .some(nil) : StoragePolicy(word: storage).map(Optional.some) else {
            throw header.fault("storage", "must be none or newest")
        }
        self.storage = known
        after = try header.text(
            "after", limit: action == .reconcile ? ProducerProtocol.channelIDBytesMax : Key.nameBytesMax)
        limit = try header.integer("limit", in: 1...Int64(ProducerProtocol.channelsPerAnswerMax)).map { Int($0) }
        environment = try header.environment()
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.string("action", action.rawValue)
        header.string("app", app)
        header.text("channel", channel)
        header.text("channel_id", channelID)
        if let storage { header.string("storage", storage.word) }
        header.text("after", after)
        header.text("environment", environment?.rawValue ?? "")
        header.integer("limit", limit.map { Int64($0) })
    }
}
