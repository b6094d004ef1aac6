/// The phrases that differ for Android devices and FCM.
enum AndroidWords {
    static let notificationsOff: String = """
        The user can allow them in the app's notification settings. The app must then register with \
        `activities_enabled` true.
        """
    static let deadToken: String = """
        FCM retires a token when the app is uninstalled, its data is cleared or it gets a new token. The app must \
        register its current `fcm_token`.
        """
    static let unknownToken: String = """
        No device has this FCM token. It was never registered, was replaced, or was removed because FCM reported it \
        as unregistered. Search for the user, and check that the app registers every new token.
        """
    static let caveats: [String] = [
        "FCM does not confirm delivery. The phone may be offline or in Doze, and a force-stopped app gets no messages.",
        "Android shows nothing while the app's notifications or their channel are turned off.",
    ]

    static func foreignToken(app: String) -> String {
        "Compare the project of `fcm_key_file` in `[app.\(app)]` with `google-services.json` in the Android app."
    }

    /// Explains one of FCM's error reasons, with advice; nil if `reason` is not one of them.
    static func reason(_ reason: String) -> String? {
        switch reason {
        case "UNREGISTERED": deadToken
        case "INVALID_TOKEN": "The token is incomplete or not an FCM token. The app must register its current one."
        case "SENDER_ID_MISMATCH": "The token belongs to another Firebase project. Check `fcm_key_file`."
        case "THIRD_PARTY_AUTH_ERROR", "APNS_AUTH_ERROR": "The token belongs to an iOS or web app, not to Android."
        case "DEVICE_QUOTA_EXCEEDED": "FCM is throttling a device. Carillon retries with the newest state."
        case "QUOTA_EXCEEDED", "RESOURCE_EXHAUSTED":
            "FCM is throttling a device or the project. If many devices are affected, lower `fcm_per_minute`."
        case "PROJECT_QUOTA_EXCEEDED":
            "The Firebase project has reached its quota. Check that `fcm_per_minute` does not exceed it."
        case "INVALID_ARGUMENT": "FCM rejected the message as invalid. Run `carillon doctor`."
        case "UNAVAILABLE", "INTERNAL": "FCM is unavailable. Carillon retries."
        case "too-large-for-fcm": "The event exceeds FCM's 4,096 bytes. Shorten the state or the alert."
        case "fcm-not-configured": "Set `fcm_key_file` for the app on every node."
        default: settingsAdvice(reason)
        }
    }

    /// Advice on what to check if `reason` means that FCM refuses the app's service account; otherwise nil.
    static func settingsAdvice(_ reason: String) -> String? {
        guard ["PERMISSION_DENIED", "UNAUTHENTICATED", "NOT_FOUND"].contains(reason) else { return nil }
        return
            "Check that the service account in `fcm_key_file` may send, and that its project has the FCM API enabled."
    }

    /// Describes the state of a start, with advice, for a device that is or may be Android. Nil if the wording for iOS
    /// in `Words.start` applies.
    static func start(_ state: String, on platform: Platform) -> (fact: String, advice: String)? {
        guard platform != .ios else { return nil }
        let isAndroid: Bool = platform == .android
        switch state {
        case "sending": return ("The start is being sent to \(platform.service).", "")
        case "refused":
            return ("\(platform.service) rejected the start.", "The app must register its token again.")
        case "joined" where isAndroid, "pending" where isAndroid: return ("FCM accepted the start.", "")
        case "unknown" where isAndroid:
            return ("The response to the start was lost.", "Carillon repeats the start, and the phone shows one card.")
        case "limited" where isAndroid:
            return (Words.start(state).fact, "Start less often, or raise `limits.starts_per_device_hour`.")
        case "no-start-token":
            let ios: String = isAndroid ? "" : " On iOS, register the token from `pushToStartTokenUpdates`."
            return (
                "The device had no \(isAndroid ? "FCM" : "push-to-start or FCM") token when the start was due.",
                deadToken + ios
            )
        case "activities-off":
            let what: String = isAndroid ? "the app's notifications are" : "Live Activities or notifications are"
            return (
                "The start was not sent because \(what) turned off on the device.",
                isAndroid ? notificationsOff : Words.start(state).advice
            )
        default: return nil
        }
    }
}
