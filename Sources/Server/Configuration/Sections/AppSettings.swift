package import Codes

/// The three APNs environments, which share no tokens or channels (Docs/APNs.md 1.1).
package enum PushEnvironment: String, Sendable, CaseIterable {
    /// Carillon's own simulator.
    case simulator
    /// Apple's development environment.
    case sandbox
    /// Apple's production environment.
    case production
}

/// `[app.NAME]`: one bundle ID in one environment with its credentials.
package struct AppSettings: Sendable, Hashable {
    /// The name by which producers refer to the app.
    package var name = ""
    /// The bundle ID; `apns-topic` is made from it.
    package var bundleID = ""
    /// The APNs environment that the app's events are sent to.
    package var environment = PushEnvironment.simulator
    /// Apple's team ID, `iss` of the provider token.
    package var teamID = ""
    /// Apple's key ID, `kid` of the provider token.
    package var keyID = ""
    /// The path of the APNs signing key (.p8), PKCS 8 in PEM. Empty when `key` is set.
    package var keyFile = ""
    /// The text of the APNs signing key, from `CARILLON_APP_NAME_KEY`; nil if `keyFile` is used.
    package var key: Secret?
    /// The ID, path and text of a second APNs key, for sandbox tokens of a production app or the reverse. All are empty
    /// or nil if one key serves both environments.
    package var otherKeyID: String = ""
    package var otherKeyFile: String = ""
    package var otherKey: Secret?
    /// The Firebase service account's JSON key: its path, or its text from an environment variable. Neither is set if
    /// the app does not send to Android.
    package var fcmKeyFile: String = ""
    package var fcmKey: Secret?
    package var sendsToAndroid: Bool { fcmKey != nil || !fcmKeyFile.isEmpty }
    /// Whether Android messages go to Google although `environment` is the simulator.
    package var fcmToGoogle: Bool = false
    package var simulatesAndroid: Bool { sendsToAndroid && environment == .simulator && !fcmToGoogle }
    /// The quota of the app's Firebase project, in messages per minute.
    package var fcmPerMinute: Int = 600_000
    /// The path of the file from `carillon schema` that describes the app's Swift types. If it is empty, payloads are
    /// not checked against them.
    package var schemaFile = ""
    /// Rules that choose an event's type in the schema: `*`, `NAME` or `PREFIX=NAME`. The first match wins.
    package var attributesTypes = ["*"]
    /// Seconds from an event to its default `stale-date`; 0: none.
    package var staleAfterSeconds: Int = 3_600
    /// Seconds from an end event to its default `dismissal-date`. 0 dismisses immediately, and -1 adds no such date.
    package var dismissAfterSeconds: Int = -1
    /// Seconds without an event after which Carillon ends an activity; 0: never.
    package var endAfterIdleSeconds: Int = 28_800
    /// Whether neither the file nor a variable has set `endAfterIdleSeconds`.
    package var isIdleEndBuiltIn: Bool = true
    /// Seconds for which APNs stores a start for an offline phone; 0 uses the 8 hours of other events.
    package var startExpirationSeconds: Int = 1_800
    /// The keys that verify the JWTs of phones, as `ALGORITHM=FILE`.
    package var phoneKeys: [String] = []
    /// Whether each start's attributes get a `carillon` object with the activity's name, instance and generation.
    package var identifyCards: Bool = true
    /// The name of a string attribute of each start, to whose value the activity's name, instance and generation are
    /// also appended; empty for none.
    package var cardAttribute: String = ""
    /// Whether `identifyCards` is set, or implied by renewal, `cardAttribute` or sending to Android.
    package var tracksCards: Bool {
        identifyCards || renewAfterMilliseconds > 0 || !cardAttribute.isEmpty || sendsToAndroid
    }
    /// The age in milliseconds at which a card is renewed; 0: never.
    package var renewAfterMilliseconds: Int = 0
    /// Whether only this cluster creates channels for the app at APNs.
    package var exclusiveChannels = false
    /// Whether the last channels are kept for large audiences.
    package var reservesChannels: Bool = true
    /// Whether an event with the ID and payload of an earlier run's is sent.
    package var reusesEventIDs: Bool = false
    /// Milliseconds after its `end` at which a channel is deleted at APNs; 0: never.
    package var deleteChannelsAfterMilliseconds = 0
    /// The most pushes per second for this app from all nodes together; 0 uses the value in `[budget.app]`.
    package var clusterPerSecond: Double = 0

    /// Creates the default settings.
    package init() {}

    /// The values of `stale_after_s`, `dismiss_after_s`, `end_after_idle_s` and `start_expiration_s`; empty if all four
    /// are turned off.
    package var lifecycleValues: [Int] {
        let values: [Int] = [staleAfterSeconds, dismissAfterSeconds, endAfterIdleSeconds, startExpirationSeconds]
        return values == [0, -1, 0, 0] ? [] : values
    }
}

extension AppSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .text(
            "bundle_id", \.bundleID, .bundleID,
            "The app's bundle ID, without .push-type.liveactivity. Carillon derives apns-topic from it.", required: true
        ),
        .word(
            "environment", \.environment,
            """
            The APNs environment: sandbox for Xcode builds, production for TestFlight and the App Store. Channels \
            exist only here. Tokens are sent here unless they are registered with the other `environment`.
            """, required: true),
        .text("team_id", \.teamID, .tenCharacters, "Your Apple Developer team ID.", required: true),
        .text("key_id", \.keyID, .tenCharacters, "The ID of the APNs key, as in AuthKey_ID.p8.", required: true),
        .path(
            "key_file", \.keyFile,
            """
            Path of the APNs key (.p8). Required unless CARILLON_APP_NAME_KEY holds the key itself, which takes \
            precedence. Both accept PEM, PEM on one line or with escaped line breaks, and base64. The simulator \
            creates its key at its first start.
            """, optional: true),
        .text(
            "other_environment_key_id", \.otherKeyID, .optionalTenCharacters,
            "The ID of a second APNs key, for tokens of the other environment. Empty uses key_id for both."),
        .path(
            "other_environment_key_file", \.otherKeyFile,
            "Path of that key, unless CARILLON_APP_NAME_OTHER_ENVIRONMENT_KEY holds the key itself.", optional: true),
        .path(
            "fcm_key_file", \.fcmKeyFile,
            """
            Path of the Firebase service account's JSON key, which turns on Android (Docs/Android.md) and implies \
            identify_cards. CARILLON_APP_NAME_FCM_KEY can hold the JSON or its base64 instead. The simulator creates \
            service-account.json beside its APNs key.
            """, optional: true),
        .boolean(
            "fcm_to_google", \.fcmToGoogle,
            "Send Android messages to Google even if `environment` is simulator, for an app without an Apple key."),
        .integer(
            "fcm_per_minute", \.fcmPerMinute, 60...1_000_000_000,
            "The Firebase project's quota of messages per minute. All nodes and apps together stay below it."),
        .path(
            "schema_file", \.schemaFile,
            """
            Schema written by `carillon schema FILE.swift`. Events whose content state or attributes the app could not \
            decode are rejected. Empty turns the check off.
            """, optional: true),
        .list(
            "attributes_types", \.attributesTypes, of: .attributesType,
            """
            Maps events to types in schema_file; the first match wins. "NAME" matches all events, and "PREFIX=NAME" \
            those whose name has that prefix. "*" selects the file's only type; if it has several, starts are \
            checked against the type that they name, and other events get a warning if they fit none.
            """),
        .integer(
            "stale_after_s", \.staleAfterSeconds, 0...2_592_000,
            "Starts and updates without a stale-date turn stale this long after they are accepted. 0 turns this off."),
        .integer(
            "dismiss_after_s", \.dismissAfterSeconds, -1...14_400,
            """
            An end without a dismissal-date removes the card after this time. 0 removes it immediately. With -1, iOS \
            keeps it for up to 4 hours.
            """),
        .integer(
            "end_after_idle_s", \.endAfterIdleSeconds, 0...2_592_000,
            """
            End an activity that has had no event for this long. 0 turns this off. Unless you set this, an update \
            event reopens such an activity. Your own channels end only if their events ask for it.
            """),
        .integer(
            "start_expiration_s", \.startExpirationSeconds, 0...2_592_000,
            "How long APNs stores a start without expires_at_ms for an offline phone. 0 means 8 hours."),
        .list(
            "phone_keys", \.phoneKeys, of: .any,
            """
            Keys that verify the JWTs of phones (Docs/Protocol/Phones.md), as "ALGORITHM=FILE": a secret for HS256, or \
            a PEM public key for ES256, RS256 or EdDSA. Empty refuses all phones of this app.
            """, optional: true),
        .boolean(
            "identify_cards", \.identifyCards,
            """
            Add a `carillon` object with the activity's name, instance and generation to the attributes of each start, \
            and start a phone again if it reports that it never got the card. CarillonKit needs this.
            """),
        .text(
            "card_attribute", \.cardAttribute, .cardAttribute,
            """
            Also append the card's identity to this string attribute of each start, for plugins with a fixed \
            attributes type (Docs/Guides/Plugins.md). Implies identify_cards.
            """),
        .integer(
            "renew_after_ms", \.renewAfterMilliseconds, 0...28_800_000,
            """
            Replace a card of this age by a quiet start, so that the activity outlasts the eight-hour limit of iOS. \
            Use 27000000 (7.5 hours). With 0, the cards of `put` and of devices that report their cards are renewed \
            after 7.5 hours. Other values imply identify_cards.
            """),
        .boolean(
            "reuse_event_ids", \.reusesEventIDs,
            """
            Let every run of a name use the same event IDs and payloads. A retry that comes over a \
            minute after its run's end is then sent to the next run, unless it has `instance`.
            """),
        .boolean(
            "reserve_channels", \.reservesChannels,
            """
            Keep the last 40% of the producer's and the app's channels for topic starts with at least 100 followers, \
            and for your own. Smaller audiences then get update tokens.
            """),
        .boolean(
            "exclusive_channels", \.exclusiveChannels,
            """
            Set this if only this cluster creates channels for the app in this environment. If a create response is \
            lost and APNs has exactly one unassigned channel, Carillon then adopts it instead of creating another.
            """),
        .integer(
            "delete_channels_after_ms", \.deleteChannelsAfterMilliseconds, 0...2_592_000_000,
            """
            Permanently delete a channel at APNs this long after its end event and its last `create`. 0 turns this \
            off. Apple allows 10,000 channels per app. Leave time for offline phones to get the end event, which APNs \
            stores for 8 hours. Permanent channels are exempt, and so are adopted ones until their backend ends them.
            """),
        .number(
            "cluster_per_second", \.clusterPerSecond, 0...100_000_000,
            "Ceiling on this app's pushes per second to APNs from all nodes. 0 uses the value in `[budget.app]`."),
    ]
}
