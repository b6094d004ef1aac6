import CarillonPrimitives

/// Reads and classifies the responses of FCM's HTTP v1 API.
package enum FCMClassifier {
    /// This and the next four reasons are Carillon's own. FCM has no error code for an invalid token or for a device's
    /// or project's quota, and reveals them only in an error's message or details.
    package static let invalidToken: String = "INVALID_TOKEN"
    package static let deviceQuota: String = "DEVICE_QUOTA_EXCEEDED"
    package static let projectQuota: String = "PROJECT_QUOTA_EXCEEDED"
    package static let tooLarge: String = "too-large-for-fcm"
    package static let notConfigured: String = "fcm-not-configured"
    /// The FCM errors that say that a token belongs to another Firebase project, or to an iOS or web app.
    package static let foreignTokenReasons: [String] = [otherProject, "THIRD_PARTY_AUTH_ERROR", "APNS_AUTH_ERROR"]
    package static let otherProject: String = "SENDER_ID_MISMATCH"

    private static let quotaWaitMilliseconds: Int64 = 60_000

    /// Parses an FCM response. Its reason is `invalidToken`, `deviceQuota` or `projectQuota` if the body shows that, or
    /// else FCM's error code or Google's general status. A 429 without `Retry-After` gets a wait of one minute.
    package static func read(status: UInt16, body: [UInt8], retryAfterMilliseconds: Int64?) -> ProviderResponse {
        let error = GoogleError(body)
        var reason: String? = error.code
        if status == 400, error.blamesToken { reason = invalidToken }
        if status == 429 { reason = error.blamesDevice ? deviceQuota : error.blamesProject ? projectQuota : reason }
        return ProviderResponse(
            status: status, reason: reason.map { Reason($0) },
            retryAfterMilliseconds: retryAfterMilliseconds ?? (status == 429 ? quotaWaitMilliseconds : nil))
    }

    /// Classifies a response. None counts against its connection, because FCM does not close connections over errors.
    package static func classify(_ response: ProviderResponse) -> Verdict {
        let (reaction, pace): (Reaction, Verdict.Pace) = reaction(to: response)
        return Verdict(response: response, reaction: reaction, burden: .none, closesConnection: false, pace: pace)
    }

    private static func reaction(to response: ProviderResponse) -> (Reaction, Verdict.Pace) {
        if (200..<300).contains(response.status) { return (.accepted, .never) }
        let reason: String = response.reason?.text ?? ""
        if reason == "UNREGISTERED" || reason == invalidToken || foreignTokenReasons.contains(reason) {
            return (.dropToken(sinceMilliseconds: nil), .never)
        }
        switch response.status {
        case 400, 413: return (.fix, .never)
        case 401: return (.signAgain, .immediately)
        case 403, 404: return (.configuration(.topic), .configuration)
        case 408, 425, 429: return (.later(milliseconds: response.waitMilliseconds), .throttled)
        case 300..<500: return (.unclear, .serverError)
        default: return (.later(milliseconds: response.waitMilliseconds), .serverError)
        }
    }
}

extension LaneSettings {
    /// The lane settings for FCM. Google asks for at least 10 s before a retry, and for no retry after an hour. The
    /// backoffs begin at 20 s, because jitter can halve them.
    package static func fcm(lanesMax: Int) -> LaneSettings {
        var settings = LaneSettings(lanesMax: lanesMax)
        settings.timestampAgeMaxMilliseconds = 3_600_000
        settings.replay = BackOff(baseMilliseconds: 20_000, maxMilliseconds: 60_000)
        settings.throttled = settings.replay
        settings.serverError = BackOff(baseMilliseconds: 20_000, maxMilliseconds: 900_000)
        settings.trialMilliseconds = 10_000
        settings.provider = .fcm
        return settings
    }
}
