/// Translates the keywords in the nodes' documents into phrases for people.
enum Words {
    /// Why a name waits, to be read after a colon.
    static func delay(_ word: String) -> String {
        switch word {
        case "key-interval": "a name is sent at most once a second"
        case "channel-budget": "the channel's budget is used up, and comes back little by little"
        case "app-budget": "the app's budget is used up, and others are before it"
        case "not-before": "its producer asked for a later time"
        case "withheld": "its producer may not publish it any more"
        case "start-tokens": "the push-to-start tokens are still being read, or tried again after a refusal"
        case "turn": "its turn comes at once"
        case "no-token": "there is no token to send it to"
        case "no-lease": "its node has no lease, and may not send"
        case "disk": "the disk of its node takes no writes"
        case "copies": "not enough other nodes have it yet"
        case "shard-moves": "its shard is on its way to another node"
        case "lanes-full": "more is on its way to APNs than there is room for"
        case "apns-trouble": "APNs cannot be reached, or wants to be asked again later"
        case "no-channel": "it waits for a channel, because APNs knows none for it"
        case "apns-answer": "APNs has it, and has not answered yet"
        default: word
        }
    }

    /// What became of an event.
    static func outcome(_ word: String) -> String {
        switch word {
        case "accepted": "on its way"
        case "deferred": "waits for APNs"
        case "apns_accepted": "taken by APNs"
        case "superseded": "replaced by a newer one"
        case "expired": "too old before its turn"
        case "failed": "refused"
        case "unknown": "sent, but the answer was lost"
        default: word
        }
    }

    /// Translates the text of a trace step, which may have the form `outcome: reason`.
    static func step(_ text: String) -> String {
        let parts = text.split(separator: ":", maxSplits: 1)
        let words = outcome(String(parts.first ?? ""))
        return (parts.count > 1 ? "\(words):\(parts[1])" : words).capitalisedFirst
    }

    /// What a refusal of APNs means.
    static func reason(_ reason: String) -> String {
        switch reason {
        case "BadDeviceToken":
            "No token of this environment: debug builds bring sandbox tokens, others production ones."
        case "DeviceTokenNotForTopic": "A token of another app than the configured bundle ID."
        case "Unregistered": "The activity is over on the phone, or the app is gone. The token gets nothing more."
        case "ExpiredToken": "The token is too old. The app brings a new one when it runs."
        case "TooManyRequests": "Too much for one phone or channel. It is sent again later."
        case "TooManyProviderTokenUpdates": "The provider token was made too often."
        case "ExpiredProviderToken": "The provider token is too old: look at the clock of the node."
        case "InvalidProviderToken": "Key, key ID or team ID are not right together."
        case "TopicDisallowed": "The key may not send for this bundle ID."
        case "PayloadTooLarge": "More than Apple takes: 4 KiB, or 5 KiB for a channel."
        case "PayloadEmpty": "There was no payload."
        case "BadChannelId", "ChannelNotRegistered":
            "Apple does not know the channel. Another one is made for its name."
        case "ServiceUnavailable", "InternalServerError", "Shutdown": "Trouble at Apple's. It is sent again."
        case "BadExpirationDate", "BadPriority", "BadTopic", "MissingTopic": "A header that Apple does not take."
        default: "Apple's documentation has this reason."
        }
    }

    /// What to compare when APNs puts a state off because of the app's settings; nil for other reasons.
    static func settingsAdvice(_ deferral: String) -> String? {
        // A note about Retry-After may follow the reason.
        switch deferral.prefix(while: { $0 != " " }) {
        case "TopicDisallowed", "TopicMismatch", "FeatureNotEnabled", "Forbidden":
            "Compare the app's bundle_id and team_id with Apple's developer account, and see what the key may do there."
        case "InvalidProviderToken", "MissingProviderToken", "BadEnvironmentKeyIdInToken", "BadCertificate",
            "BadCertificateEnvironment":
            "Compare the app's key_file, key_id, team_id and environment with Apple's developer account."
        default: nil
        }
    }

    /// Describes the state of a push-to-start on one phone, with advice.
    static func start(_ state: String) -> (fact: String, advice: String) {
        switch state {
        case "sending": ("The start is on its way to APNs.", "")
        case "pending": ("APNs took the start, and the app has not reported an update token yet.", Self.noToken)
        case "overdue": ("APNs took the start, but no update token ever came.", Self.noToken)
        case "unknown":
            (
                "The answer to the start was lost. It is not sent a second time, because it would show twice.",
                "Publish a new instance if the phone shows nothing."
            )
        case "joined": ("The activity was started, and its app has reported the update token.", "")
        case "channel": ("APNs took the start. The activity follows a channel.", "")
        case "refused": ("APNs refused the start.", "Let the app register its push-to-start token again.")
        case "limited":
            (
                "The phone had as many starts as it may have in an hour, so this one was not sent.",
                "Start less often, or raise starts_per_device_hour: Apple has a limit of its own, and tells nobody."
            )
        case "no-start-token":
            (
                "There is no push-to-start token of this phone for the attributes type.",
                "Let the app observe pushToStartTokenUpdates and register what comes."
            )
        case "dismissed": ("The user took the activity off the screen.", "Nothing more is sent to it.")
        case "ended": ("The activity has ended on the phone.", "")
        default: (state, "")
        }
    }

    private static let noToken = """
        If this is so for many phones, look at their iOS version: after an upgrade, tokens can be dead without a word. \
        The app has to observe pushTokenUpdates also when it is woken in the background.
        """
}
