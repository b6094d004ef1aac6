internal import Codes
public import LiveActivity

/// `channel`: creates, deletes, shows or lists an app's broadcast channels. The response is a `ChannelsAnswer`.
public struct ChannelRequest: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "channel"

    /// The operation that a `ChannelRequest` asks for.
    public enum Action: String, Sendable, CaseIterable {
        /// Creates the channel, or returns the existing one.
        case create
        /// Deletes the channel at APNs and forgets its name.
        case delete
        /// Lists channels of an app by name.
        case list
        /// Shows one channel.
        case show
        /// Lists the channels that only APNs or only the cluster's catalog has, and changes nothing. For admins only.
        case reconcile
        /// Deletes, by ID, a channel that exists at APNs but has no name in the catalog. Admin.
        case discard
        /// Gives a channel back an APNs ID that it had before. Admin.
        case restore

        /// Whether the action is about one channel, so that the request must give its name.
        var isNamed: Bool {
            switch self {
            case .create, .delete, .show, .restore: true
            case .list, .reconcile, .discard: false
            }
        }
    }

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The operation to perform.
    public var action: Action
    /// The name of the app whose channels the request is about.
    public var app: String
    /// The channel's name; empty for `list`, `reconcile` and `discard`.
    public var channel: String
    /// A base64 APNs channel ID: the one to `discard` or `restore` or, for `create`, an existing channel that an admin
    /// wants to adopt. Otherwise empty.
    public var channelID: String
    /// For `create`: what APNs keeps for offline devices. Nil uses the app's default.
    public var storage: StoragePolicy?
    /// The page begins after this channel name (for `list`) or channel ID (for `reconcile`), in byte order. Empty for
    /// the first page.
    public var after: String
    /// For `list` and `reconcile`: the page size, from 1 to 500. Nil means 500.
    public var limit: Int?
    /// The APNs environment of the device that will subscribe, or nil. The request is refused if the app's channels are
    /// in the other one.
    public var environment: TokenEnvironment?
    /// For `create`: exempts the channel, new or existing, from automatic ends and deletion. False changes nothing.
    public var isPermanent: Bool = false
    /// Whether `channelID` comes from an export in which the channel was not adopted, so that this is no adoption.
    package var isImported: Bool = false

    /// Whether it adopts an existing APNs channel instead of creating one.
    package var isAdoption: Bool { action == .create && !channelID.isEmpty }

    /// Creates the request. `CarillonProducer` assigns `sequence` when it sends it.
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

    var traits: RequestTraits {
        let (right, audit): (Right, RequestTraits.Audit) =
            switch action {
            case .create: (isAdoption ? .administer : .publish, .always)
            case .delete: (.publish, .always)
            case .list, .show: (.publish, .never)
            case .reconcile: (.administer, .never)
            case .discard, .restore: (.administer, .always)
            }
        // The weight is high because the coordinator looks through all channels of the app.
        return RequestTraits(
            "channel \(action.rawValue)", right: right, scope: .channels(self), weight: 500,
            dependsOnOrder: [.create, .delete, .discard, .restore].contains(action), audit: audit)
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
        if action == .create { isPermanent = try header.flag("permanent") }
        if !channelID.isEmpty { isImported = try header.flag("imported") }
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
        header.flag("imported", isImported)
        header.flag("permanent", isPermanent)
        // An older node must refuse it, not create an ordinary channel.
        header.flag("strict", isPermanent)
    }
}
