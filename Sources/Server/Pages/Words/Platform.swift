/// The platform that a statement is about.
enum Platform: Hashable {
    case ios, android
    /// The platform is mixed or unknown: an audience that may have both, or a device without a token in an app that
    /// serves both.
    case either

    /// Reads the `platform` field of a node's document. Without it, the platform is iOS.
    init(reported word: String?) {
        switch word {
        case nil, "ios": self = .ios
        case "android": self = .android
        default: self = .either
        }
    }

    /// Infers the platform from the spelling of a reason for a refusal or a retry: FCM writes `SENDER_ID_MISMATCH`, and
    /// APNs `BadDeviceToken`. Returns nil for a reason that both can have, such as a timeout.
    init?(ofReason reason: String) {
        let word: Substring = reason.split(separator: " ").first { $0.first?.isLetter == true } ?? ""
        if reason.lowercased().contains("fcm") || word.count > 5 && word.allSatisfy({ $0.isUppercase || $0 == "_" }) {
            self = .android
        } else if word.first?.isUppercase == true, word.contains(where: \.isLowercase) {
            self = .ios
        } else {
            return nil
        }
    }

    var service: String { self == .ios ? "APNs" : self == .android ? "FCM" : "APNs or FCM" }
    /// The push service's name for a heading: "APNs", "FCM", or "APNs and FCM".
    var services: String { self == .either ? "APNs and FCM" : service }
    var name: String { self == .ios ? "iOS" : self == .android ? "Android" : "OS" }

    /// Whether `reason`, from a refusal or a retry, comes from the other platform's push service, and so cannot affect
    /// a device of this platform.
    func isSpared(by reason: String) -> Bool { self != .either && Platform(ofReason: reason) ?? self != self }
}
