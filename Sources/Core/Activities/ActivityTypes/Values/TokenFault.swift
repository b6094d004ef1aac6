import CarillonDelivery

/// Why a token is in quarantine: APNs reports the wrong environment or topic, which deleting the token would not fix
/// (Docs/APNs.md 3.4), or has reported many tokens dead at once. The token is kept and shown, but not sent to until it
/// is registered again or `TokenTrials` retries it.
package enum TokenFault: UInt8, Hashable, Sendable, CaseIterable {
    /// 400 `BadDeviceToken`: the token is invalid, or belongs to the other environment.
    case wrongEnvironment = 1
    /// 400 `DeviceTokenNotForTopic`: a token of another app. FCM's tokens of another project count too.
    case wrongTopic = 2
    /// 410: dead. Kept only as long as it may be one of many that died at once.
    case dead = 3
    /// The token is of the app's other environment, which is unreachable or refuses the key.
    case environmentUnavailable = 4

    /// The fault that a provider's response indicates; nil if it indicates none, as for a dead token.
    package init?(status: UInt16, reason: String) {
        if FCMClassifier.foreignTokenReasons.contains(reason) {
            self = .wrongTopic
            return
        }
        guard status == 400, let fault = Self.allCases.first(where: { $0.refusal == reason }) else { return nil }
        self = fault
    }

    /// The reason that APNs gives with 400; nil for a dead token.
    package var refusal: String? {
        switch self {
        case .wrongEnvironment: "BadDeviceToken"
        case .wrongTopic: "DeviceTokenNotForTopic"
        case .dead, .environmentUnavailable: nil
        }
    }

    /// The fault's name in the protocol, the log and the counters.
    package var name: String {
        switch self {
        case .wrongEnvironment: "wrong-environment"
        case .wrongTopic: "wrong-topic"
        case .dead: "dead"
        case .environmentUnavailable: "environment-unavailable"
        }
    }
}

/// What an unregistering app says about its activity.
package enum ActivityEnd: UInt8, Hashable, Sendable {
    /// The user took the activity off the screen.
    case dismissed
    /// The activity ended.
    case ended
}
