internal import LiveActivity

/// The platform that a statement is about.
enum Platform: Hashable {
    case ios, android
    /// An audience that may have both, or a device without a token in an app that serves both.
    case either

    /// From a document's `platform`. Nodes before release 0.4 give none, and serve only iOS.
    init(of document: JSONValue) {
        switch document["platform"]?.string {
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
    /// The same for a heading, which covers both.
    var services: String { self == .either ? "APNs and FCM" : service }
    var name: String { self == .ios ? "iOS" : self == .android ? "Android" : "OS" }

    /// Whether only devices of the other platform can have this reason.
    func isSpared(by reason: String) -> Bool { self != .either && Platform(ofReason: reason) ?? self != self }
}

extension JSONValue {
    var isFCMToken: Bool { text("kind") == "fcm" }
    /// Whether this token gets the updates of an activity, as opposed to starts and notifications.
    var isSubscriber: Bool { text("kind") == "update" || self["is_subscriber"]?.bool == true }
}
