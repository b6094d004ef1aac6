public import Codes

/// The three APNs environments, which share no tokens or channels (Docs/APNs.md 1.1).
public enum PushEnvironment: String, Sendable, CaseIterable {
    /// Carillon's own simulator.
    case simulator
    /// Apple's development environment.
    case sandbox
    /// Apple's production environment.
    case production
}

/// `[app.NAME]`: one bundle ID in one environment with its credentials.
public struct AppSettings: Sendable, Hashable {
    /// The app's name: what producers call it.
    public var name = ""
    /// The bundle ID; `apns-topic` is made from it.
    public var bundleID = ""
    /// The APNs environment that the app's events are sent to.
    public var environment = PushEnvironment.simulator
    /// Apple's team ID, `iss` of the provider token.
    public var teamID = ""
    /// Apple's key ID, `kid` of the provider token.
    public var keyID = ""
    /// The key's file, PKCS 8 in PEM. Empty when `key` is set.
    public var keyFile = ""
    /// The key itself, from `CARILLON_APP_NAME_KEY`.
    public var key: Secret?
    /// The schema of its types; empty: events are not compared with types.
    public var schemaFile = ""
    /// Which type an event is of: `*`, `NAME` or `PREFIX=NAME`; the first that fits.
    public var attributesTypes = ["*"]
    /// Whether every channel of the app at APNs is this cluster's.
    public var exclusiveChannels = false
    /// Milliseconds after its `end` at which a channel is deleted at APNs; 0: never.
    public var deleteChannelsAfterMilliseconds = 0

    /// With every default.
    public init() {}
}

extension AppSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .text("bundle_id", \.bundleID, .bundleID, "The app's bundle ID; apns-topic is made from it.", required: true),
        .word(
            "environment", \.environment,
            "Where it is delivered. Tokens and channels of one environment mean nothing in another.", required: true),
        .text("team_id", \.teamID, .tenCharacters, "Apple's team ID, `iss` of the provider token.", required: true),
        .text("key_id", \.keyID, .tenCharacters, "Apple's key ID, `kid` of the provider token.", required: true),
        .path(
            "key_file", \.keyFile,
            """
            Path of the APNs key (.p8). Required unless CARILLON_APP_NAME_KEY holds the key itself, which takes \
            precedence. Both accept PEM, PEM on one line or with escaped line breaks, and base64. The simulator \
            creates its key at its first start.
            """, optional: true),
        .path(
            "schema_file", \.schemaFile,
            """
            The app's types, as `carillon schema FILE.swift` prints them. Events whose content state or attributes a \
            phone could not decode are then refused at once. Empty: they are not compared.
            """, optional: true),
        .list(
            "attributes_types", \.attributesTypes, of: .attributesType,
            """
            Which type of schema_file an event is of, the first that fits: "NAME" for all events, "PREFIX=NAME" for \
            names that begin so. "*" is the one type of the file; when it has several, only a start, which names its \
            own, is compared.
            """),
        .boolean(
            "exclusive_channels", \.exclusiveChannels,
            """
            Whether nobody else makes channels for this app in this environment. Then, when the answer to a create \
            was lost and APNs has exactly one channel that no name has, the name gets that one instead of another.
            """),
        .integer(
            "delete_channels_after_ms", \.deleteChannelsAfterMilliseconds, 0...2_592_000_000,
            """
            Time after its end, and after the last `create` of its name, at which a channel is deleted at APNs for \
            ever, because an app may have 10,000. 0: only when somebody deletes it. Give phones that are offline the \
            time to get the end: APNs keeps it for 8 hours.
            """),
    ]
}
