/// Creates or changes a device. A nil field stays as it is, and an empty one is cleared.
public struct DeviceRegistration: Hashable, Sendable {
    /// Your ID for the user; empty for a device without one.
    public var user: String
    /// Your ID for the device, unique for its user.
    public var device: String
    package var traits = DeviceTraits()
    /// Replaces the topics that the device follows.
    public var topics: [String]?
    /// Topics to follow as well.
    public var addTopics: [String]
    /// Topics to stop following.
    public var removeTopics: [String]
    /// Topics to stop following, and whose cards end.
    public var endTopics: [String] = []
    /// Topics whose cards update without alerts.
    public var muteTopics: [String] = []
    /// Topics that alert again.
    public var unmuteTopics: [String] = []
    /// The push-to-start token.
    public var startToken: PushToken?
    /// The type that `startToken` starts; empty for all types.
    public var attributesType: String
    /// The token for ordinary notifications.
    public var ordinaryToken: PushToken?
    /// An Android device's token. A device that has APNs tokens ignores it, unless `osVersion` is like `Android 15`.
    public var fcmToken: FCMToken?
    /// The APNs environment of the tokens in this registration. If it has none, this applies to the device's stored
    /// tokens.
    public var environment: TokenEnvironment?

    /// Describes the changes to one device.
    public init(
        user: String = "", device: String, osVersion: String? = nil, language: String? = nil, topics: [String]? = nil,
        addTopics: [String] = [], removeTopics: [String] = [], startToken: PushToken? = nil,
        attributesType: String = "", ordinaryToken: PushToken? = nil, environment: TokenEnvironment? = nil
    ) {
        self.user = user
        self.device = device
        self.topics = topics
        self.addTopics = addTopics
        self.removeTopics = removeTopics
        self.startToken = startToken
        self.attributesType = attributesType
        self.ordinaryToken = ordinaryToken
        self.environment = environment
        self.osVersion = osVersion
        self.language = language
    }

    package var line: [UInt8] {
        var json = HeaderWriter(capacity: 384)
        json.text("user", user)
        json.text("device", device)
        traits.write(to: &json)
        if let topics { json.strings("topics", topics, omitsEmpty: false) }
        json.strings("add_topics", addTopics)
        json.strings("remove_topics", removeTopics)
        json.strings("end_topics", endTopics)
        json.strings("mute_topics", muteTopics)
        json.strings("unmute_topics", unmuteTopics)
        if let startToken { json.string("start_token", startToken.digits) }
        json.text("attributes_type", attributesType)
        if let ordinaryToken { json.string("ordinary_token", ordinaryToken.digits) }
        if let fcmToken { json.string("fcm_token", fcmToken.bytes) }
        json.text("environment", environment?.rawValue ?? "")
        json.finish()
        return json.bytes
    }
}

/// An update token in a batch.
public struct TokenRegistration: Hashable, Sendable {
    /// The update token.
    public var token: PushToken
    /// The token's APNs environment. With nil, a known token keeps its own and a new one uses the app's.
    public var environment: TokenEnvironment?
    /// Your ID for the user. Sign-out finds the token by its user and device.
    public var user: String
    /// Your ID for the device.
    public var device: String
    /// The `run` of `put` that the token's card belongs to; empty if unknown.
    public var run: String = ""

    /// Describes one token.
    public init(_ token: PushToken, user: String = "", device: String = "", environment: TokenEnvironment? = nil) {
        self.token = token
        self.user = user
        self.device = device
        self.environment = environment
    }

    package var line: [UInt8] {
        var json = HeaderWriter(capacity: 256)
        json.string("token", token.digits)
        json.text("environment", environment?.rawValue ?? "")
        json.text("user", user)
        json.text("device", device)
        json.text("run", run)
        json.finish()
        return json.bytes
    }
}
