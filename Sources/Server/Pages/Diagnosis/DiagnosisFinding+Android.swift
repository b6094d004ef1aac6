/// The findings that need a different wording for devices that are, or may be, Android.
extension DiagnosisFinding {
    /// The finding for a token with this quarantine reason on a device that is or may be Android. Nil if the wording
    /// for iOS applies.
    static func fcmRejection(_ quarantine: String, app: String, on platform: Platform) -> DiagnosisFinding? {
        switch (quarantine, platform) {
        case ("dead", .android):
            DiagnosisFinding(
                fact: "FCM reported that the device's token is no longer valid.", advice: AndroidWords.deadToken)
        case ("dead", .either):
            DiagnosisFinding(
                fact: "APNs or FCM reported that a token is no longer valid.",
                advice: "The app must register a new one."
            )
        case ("wrong-topic", .android):
            DiagnosisFinding(
                fact: "FCM rejected a token that belongs to another Firebase project, or not to an Android app.",
                advice: AndroidWords.foreignToken(app: app))
        case ("wrong-topic", .either):
            DiagnosisFinding(
                fact: "APNs or FCM rejected a token that belongs to another app or Firebase project.",
                advice: "For iOS, check `bundle_id`. \(AndroidWords.foreignToken(app: app))")
        default: nil
        }
    }

    /// The finding for a card whose owner reports `reason`, on a device that is or may be Android. Nil if the wording
    /// for iOS applies.
    static func androidCard(_ reason: String, of key: KeyListRow) -> DiagnosisFinding? {
        let isAndroid: Bool = key.platform == .android
        switch reason {
        case "token-lost" where !isAndroid && key.platform != .ios:
            return DiagnosisFinding(
                fact: "The card of \(key.link) gets no updates: the device's token is no longer registered.",
                advice: "APNs and FCM retire a token when the app is removed. The app must register a new one.")
        case "no-start-token" where key.platform != .ios:
            return DiagnosisFinding(
                fact: "The device has no valid \(isAndroid ? "FCM" : "push-to-start or FCM") token for \(key.link).",
                advice: Words.start(reason, on: key.platform).advice)
        case "token-lost" where isAndroid, "no-update-token" where isAndroid:
            return DiagnosisFinding(
                fact: "The card of \(key.link) gets no updates: its FCM token is no longer registered.",
                advice: AndroidWords.deadToken)
        case "awaiting-phone" where isAndroid:
            return DiagnosisFinding(
                isCause: false, fact: "The start of \(key.link) was sent to FCM. The phone has not confirmed the card.",
                advice: "It may be offline. It confirms the card when the app next runs.")
        case "start-lost" where isAndroid:
            return DiagnosisFinding(
                fact: "The start of \(key.link) has not reached the device's current FCM token.",
                advice: "Carillon repeats it. FCM discards the stored messages of a phone that is offline for long.")
        default: return nil
        }
    }
}
