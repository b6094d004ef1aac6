internal import CarillonAPI

/// Translates the keywords in the nodes' documents into phrases for people.
enum Words {
    /// Translates a key's `waits_for` keyword into the reason why its update is pending, as a phrase to follow a colon.
    static func delay(_ word: String, on platform: Platform = .ios) -> String {
        switch word {
        case "key-interval": "updates of one key are paced"
        case "channel-budget": "the channel has reached its rate limit"
        case "app-budget": "the app has reached its rate limit"
        case "app-paused": "an admin has paused the app"
        case "not-before": "it is scheduled for later"
        case "min-interval": "it waits for its `min_interval_s`"
        case "withheld": "its producer no longer has permission to publish it"
        case "start-tokens": "its node's copy of the device registry is behind, or rejected tokens are being retried"
        case "turn": "it is next in the queue"
        case "no-token": platform == .android ? "no device is subscribed" : "there is no active update token"
        case "no-lease": "its owner has no lease and cannot send"
        case "disk": "its owner cannot write to disk"
        case "copies": "too few replicas have stored it"
        case "shard-moves": "its shard is moving to another node"
        case "lanes-full": "the send queues are full"
        case "apns-trouble": "\(platform.service) is unreachable or has asked for a retry"
        case "no-channel": "its channel does not exist at APNs"
        case "apns-answer": "it is waiting for a response from \(platform.service)"
        default: word
        }
    }

    /// Translates an event's outcome, such as `apns_accepted`, into a phrase for people.
    static func outcome(_ word: String, on platform: Platform) -> String {
        switch word {
        case "accepted": "pending"
        case "deferred": "retrying"
        case "apns_accepted": "accepted by \(platform.service)"
        case "unknown": "outcome unknown"
        default: word
        }
    }

    /// Translates the text of a trace step, which may have the form `outcome: reason`.
    static func step(_ text: String, on platform: Platform) -> String {
        let parts = text.split(separator: ":", maxSplits: 1)
        let words = outcome(String(parts.first ?? ""), on: platform)
        return (parts.count > 1 ? "\(words):\(parts[1])" : words).capitalisedFirst
    }

    /// Translates the `reason` of a failed event into a phrase to follow a colon.
    static func failure(_ reason: String) -> String {
        switch reason {
        case "": "it was rejected"
        case "no-start-token": "no matching push-to-start token was registered (\(reason))"
        case "limited": "the device has reached its hourly limit of starts (\(reason))"
        case "refused": "no device could be started"
        case "no-follower": "no device was subscribed (\(reason))"
        case "dismissed": "the user dismissed the activity"
        default: "it was rejected (\(reason))"
        }
    }

    /// Classifies the reason for a refused push as `wrong-environment`, `wrong-topic`, `dead` or
    /// `environment-unavailable`. Nil if the token is not to blame.
    static func tokenFault(_ reason: String) -> String? {
        switch reason {
        case "BadDeviceToken": "wrong-environment"
        case "DeviceTokenNotForTopic": "wrong-topic"
        case "SENDER_ID_MISMATCH", "THIRD_PARTY_AUTH_ERROR", "APNS_AUTH_ERROR": "wrong-topic"
        case "Unregistered", "ExpiredToken", "UNREGISTERED", "INVALID_TOKEN": "dead"
        case "wrong-environment", "wrong-topic", "dead", "environment-unavailable": reason
        default: nil
        }
    }

    /// Explains an error reason from APNs or FCM, such as `BadDeviceToken`, with advice.
    static func reason(_ reason: String) -> String {
        knownReason(reason)
            ?? "See Docs/\(Platform(ofReason: reason) == .android ? "Android" : "APNs").md for this reason."
    }

    /// The same; nil for a reason that Apple and Google do not document.
    static func knownReason(_ reason: String) -> String? {
        switch reason {
        case "BadDeviceToken":
            "The token is incomplete or not valid in the app's `environment`. Xcode debug builds use sandbox tokens."
        case "environment-unavailable": "Pushes to the app's other environment are failing. See `carillon status`."
        case "DeviceTokenNotForTopic": "The token belongs to another app. Check `bundle_id`."
        case "Unregistered": "The activity has ended or the app was removed. The token is no longer used."
        case "ExpiredToken": "The token has expired. The app must register a new one."
        case "TooManyRequests": "APNs is throttling a token or channel. Carillon retries with backoff."
        case "TooManyProviderTokenUpdates": "The provider token was refreshed too often."
        case "ExpiredProviderToken": "The provider token has expired. Check the node's clock."
        case "InvalidProviderToken": "The key, `key_id` and `team_id` do not match. Run `carillon doctor`."
        case "TopicDisallowed": "The key is not allowed to send to this `bundle_id`."
        case "PayloadTooLarge": "The payload exceeds Apple's limit of 4 KiB, or 5 KiB for a channel."
        case "PayloadEmpty": "The payload was empty."
        case "BadChannelId", "ChannelNotRegistered":
            "The channel does not exist at APNs. Carillon creates a replacement with a new ID."
        case "ServiceUnavailable", "InternalServerError", "Shutdown": "APNs is unavailable. Carillon retries."
        case "BadExpirationDate", "BadPriority", "BadTopic", "MissingTopic": "APNs rejected a request header."
        case "BadCollapseId", "BadMessageId", "DuplicateHeaders", "InvalidPushType", "MissingPushType", "BadPath",
            "MissingDeviceToken", "MissingChannelId", "BadRequestParams", "BadRequestPayload", "MethodNotAllowed":
            "APNs found the request malformed. Run `carillon doctor`, and report a bug unless a proxy changes requests."
        case "IdleTimeout", "UnrelatedKeyIdInToken": "APNs no longer serves that connection. Carillon opens another."
        case "CannotCreateChannelConfig": "The app has Apple's maximum of 10,000 channels. Delete unused ones."
        case "LayoutMismatch": "Carillon could not insert the timestamp into the stored payload. Report this as a bug."
        default: AndroidWords.reason(reason) ?? settingsAdvice(reason)
        }
    }

    /// What to check when APNs or FCM defers a state because of the app's settings; nil for other reasons.
    static func settingsAdvice(_ deferral: String) -> String? {
        // A note about Retry-After may follow the reason.
        switch deferral.prefix(while: { $0 != " " }) {
        case "TopicDisallowed", "TopicMismatch", "Forbidden":
            "Check `bundle_id`, `team_id` and the key's permissions in your Apple developer account."
        case "InvalidProviderToken", "MissingProviderToken", "BadEnvironmentKeyIdInToken", "BadCertificate",
            "BadCertificateEnvironment":
            "Check `key_file`, `key_id`, `team_id` and `environment` against your Apple developer account."
        case "BroadcastFeatureNotEnabled", "FeatureNotEnabled":
            "Enable Broadcast Capability for the App ID in your Apple developer account."
        case let reason: AndroidWords.settingsAdvice(String(reason))
        }
    }

    static func start(_ state: String, on platform: Platform) -> (fact: String, advice: String) {
        AndroidWords.start(state, on: platform) ?? start(state)
    }

    /// The same for a start of `key`, whose app's settings may explain a missing update token.
    static func start(_ state: String, of key: KeyListRow) -> (fact: String, advice: String) {
        let words: (fact: String, advice: String) = start(state, on: key.platform)
        return words.advice == allowPrompt ? (words.fact, missingToken(of: key)) : words
    }

    static func missingToken(of key: KeyListRow) -> String {
        guard key.hasUnidentifiedCards else { return allowPrompt }
        return "`identify_cards` is off, so CarillonKit cannot tell which activity the card shows, and sends no "
            + "update token. Set `identify_cards = true` in [app.\(key.app)], reload, and start a new card. If your "
            + "app matches cards to activities itself: \(allowPrompt)"
    }

    /// Describes the state of a push-to-start on one phone, with advice.
    static func start(_ state: String) -> (fact: String, advice: String) {
        switch state {
        case "sending": ("The start is being sent to APNs.", "")
        case "pending":
            ("APNs accepted the start. The app has not registered an update token yet.", allowPrompt)
        case "overdue": ("APNs accepted the start, but the app did not register an update token.", allowPrompt)
        case "unknown":
            (
                "The response to the start was lost. The phone may or may not have the card.",
                "If the phone shows nothing, the app can start the activity itself and register its update token."
            )
        case "joined": ("The app registered an update token after the start.", "")
        case "channel": ("APNs accepted the start, which subscribes the activity to a channel.", "")
        case "refused": ("APNs rejected the start.", "The app must register its push-to-start token again.")
        case "limited":
            (
                "The start was not sent because the device has reached its hourly limit.",
                "Start less often, or raise `limits.starts_per_device_hour`. iOS also has an unpublished limit."
            )
        case "no-start-token":
            (
                "The device had no push-to-start token for this attributes type when the start was due.",
                Self.noStartToken
            )
        case "dismissed": ("The user dismissed the activity.", "It gets no more updates.")
        case "ended": ("The activity has ended on the phone.", "")
        case "signed-out":
            ("The user signed out, which ended the activity.", "Register the device again to restart it.")
        case "wanted":
            ("The start is waiting to be sent.", "It is scheduled or queued. `carillon budget` shows the rate limits.")
        case "activities-off":
            (
                "The start was not sent because Live Activities are turned off on the device.",
                "The user can turn them on in Settings. The app must then register with `activities_enabled` true."
            )
        default: (state, "")
        }
    }

    static let simulatorToken: String = """
        The simulator forgets its phones when it restarts: add one with `carillon apns-simulator add`. A real phone \
        needs the `environment` sandbox or production.
        """
    static let allowPrompt: String = """
        iOS withholds the token until the user taps Allow on the Lock Screen (Docs/Kit.md#the-allow-prompt). The app \
        must also observe `pushTokenUpdates` in the background.
        """
    private static let noStartToken: String = """
        Register the token from `pushToStartTokenUpdates` (iOS 17.2 or later) with the same user, device and \
        attributes type. A start with `fallback` sends an ordinary notification instead.
        """
}
