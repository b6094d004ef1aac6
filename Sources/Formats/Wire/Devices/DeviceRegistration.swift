/// Creates or changes a device. A nil field stays as it is, and an empty one is cleared.
public struct DeviceRegistration: Hashable, Sendable {
    /// Your ID for the user; empty for a device without one.
    public var user: String
    /// Your ID for the device, unique for its user.
    public var device: String
    /// The iOS version, such as `18.2`.
    public var osVersion: String?
    /// A language tag, such as `de` or `pt-BR`.
    public var language: String?
    /// Whether the user allows Live Activities: `ActivityAuthorizationInfo.areActivitiesEnabled`.
    public var activitiesEnabled: Bool?
    /// Whether the user allows frequent updates: `ActivityAuthorizationInfo.frequentPushesEnabled`.
    public var frequentUpdates: Bool?
    /// Replaces the topics that the device follows.
    public var topics: [String]?
    /// Topics to follow as well.
    public var addTopics: [String]
    /// Topics to stop following.
    public var removeTopics: [String]
    /// The push-to-start token.
    public var startToken: PushToken?
    /// The type that `startToken` starts; empty for all types.
    public var attributesType: String
    /// The token for ordinary notifications.
    public var ordinaryToken: PushToken?
    /// The APNs environment of the tokens given here or, without any, of those that the device has.
    public var environment: TokenEnvironment?

    /// Describes the changes to one device.
    public init(
        user: String = "", device: String, osVersion: String? = nil, language: String? = nil, topics: [String]? = nil,
        addTopics: [String] = [], removeTopics: [String] = [], startToken: PushToken? = nil,
        attributesType: String = "", ordinaryToken: PushToken? = nil, environment: TokenEnvironment? = nil
    ) {
        (self.user, self.device, self.osVersion, self.language) = (user, device, osVersion, language)
        (self.topics, self.addTopics, self.removeTopics) = (topics, addTopics, removeTopics)
        (self.startToken, self.attributesType, self.ordinaryToken) = (startToken, attributesType, ordinaryToken)
        self.environment = environment
    }

    package var line: [UInt8] {
        var json = HeaderWriter(capacity: 384)
        json.text("user", user)
        json.text("device", device)
        if let osVersion { json.string("os_version", osVersion) }
        if let language { json.string("language", language) }
        if let activitiesEnabled { json.json("activities_enabled", String(activitiesEnabled)) }
        if let frequentUpdates { json.json("frequent_updates", String(frequentUpdates)) }
        if let topics { json.strings("topics", topics, omitsEmpty: false) }
        json.strings("add_topics", addTopics)
        json.strings("remove_topics", removeTopics)
        if let startToken { json.string("start_token", startToken.digits) }
        json.text("attributes_type", attributesType)
        if let ordinaryToken { json.string("ordinary_token", ordinaryToken.digits) }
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

    /// Describes one token.
    public init(_ token: PushToken, user: String = "", device: String = "", environment: TokenEnvironment? = nil) {
        (self.token, self.user, self.device, self.environment) = (token, user, device, environment)
    }

    package var line: [UInt8] {
        var json = HeaderWriter(capacity: 256)
        json.string("token", token.digits)
        json.text("environment", environment?.rawValue ?? "")
        json.text("user", user)
        json.text("device", device)
        json.finish()
        return json.bytes
    }
}
