import CarillonDelivery

/// Why a token is in quarantine. Either APNs reports the wrong environment or topic, which deleting the token would not
/// fix (Docs/APNs.md 3.4), or it reports the token dead, which may be a fault at APNs. The token is kept and listed,
/// but not sent to until it is registered again or `TokenTrials` retries it.
package enum TokenFault: UInt8, Hashable, Sendable, CaseIterable {
    /// 400 `BadDeviceToken`: the token is invalid, or belongs to the other environment.
    case wrongEnvironment = 1
    /// 400 `DeviceTokenNotForTopic`: a token of another app. FCM's tokens of another project count too.
    case wrongTopic = 2
    /// 410: APNs reports the token dead. It is kept for a while, in case many tokens die at once because of a fault at
    /// APNs.
    case dead = 3
    /// The token belongs to the app's other APNs environment, which is unreachable or rejects the app's credentials.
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

    /// The reason in APNs' 400 response that indicates this fault; nil for `dead` and `environmentUnavailable`.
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

/// What happened to the card, as the app reports when it unregisters the update token.
package enum ActivityEnd: UInt8, Hashable, Sendable {
    /// The user took the activity off the screen.
    case dismissed
    /// The activity ended.
    case ended
}
