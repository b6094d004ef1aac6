import CarillonPrimitives
import LiveActivity

/// Reads and classifies the responses of FCM's HTTP v1 API.
package enum FCMClassifier {
    /// Reasons of our own. FCM gives the first three as `INVALID_ARGUMENT` or `QUOTA_EXCEEDED` with details.
    package static let invalidToken: String = "INVALID_TOKEN"
    package static let deviceQuota: String = "DEVICE_QUOTA_EXCEEDED"
    package static let projectQuota: String = "PROJECT_QUOTA_EXCEEDED"
    package static let tooLarge: String = "too-large-for-fcm"
    package static let notConfigured: String = "fcm-not-configured"
    /// The token is of another Firebase project, or of an iOS or web app.
    package static let foreignTokenReasons: [String] = [
        "SENDER_ID_MISMATCH", "THIRD_PARTY_AUTH_ERROR", "APNS_AUTH_ERROR",
    ]

    private static let quotaWaitMilliseconds: Int64 = 60_000

    /// The reason is FCM's own error code if there is one, and otherwise Google's general status.
    package static func read(status: UInt16, body: [UInt8], retryAfterMilliseconds: Int64?) -> APNsResponse {
        let error: JSONValue? = (try? JSONValue(parsing: body.span))?["error"]
        func detail(_ type: String) -> JSONValue? {
            error?["details"]?.array?.first { $0["@type"]?.string?.hasSuffix(type) == true }
        }
        var reason: String? = detail(".FcmError")?["errorCode"]?.string
        if status == 400, let request = detail(".BadRequest") {
            let fields: [String] = (request["fieldViolations"]?.array ?? []).compactMap { $0["field"]?.string }
            if !fields.isEmpty, fields.allSatisfy(["message.token", "message.fid"].contains) { reason = invalidToken }
        }
        if status == 429, let quota = detail(".QuotaFailure")?["violations"]?.array?.first {
            let words: [Substring] = ["subject", "description"].flatMap {
                (quota[$0]?.string ?? "").lowercased().split { !$0.isLetter }
            }
            reason = words.first != "project" && words.contains("device") ? deviceQuota : projectQuota
        }
        return APNsResponse(
            status: status, reason: (reason ?? error?["status"]?.string).map { Reason($0) },
            retryAfterMilliseconds: retryAfterMilliseconds ?? (status == 429 ? quotaWaitMilliseconds : nil))
    }

    /// FCM does not close connections over errors, so none is a burden.
    package static func classify(_ response: APNsResponse) -> Verdict {
        let (reaction, pace): (Reaction, Verdict.Pace) = reaction(to: response)
        return Verdict(response: response, reaction: reaction, burden: .none, closesConnection: false, pace: pace)
    }

    private static func reaction(to response: APNsResponse) -> (Reaction, Verdict.Pace) {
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
    /// Google asks for at least 10 s before a retry, and for none after an hour. Jitter can halve a wait.
    package static func fcm(lanesMax: Int) -> LaneSettings {
        var settings: LaneSettings = LaneSettings(lanesMax: lanesMax)
        settings.timestampAgeMaxMilliseconds = 3_600_000
        settings.replay = BackOff(baseMilliseconds: 20_000, maxMilliseconds: 60_000)
        settings.throttled = settings.replay
        settings.serverError = BackOff(baseMilliseconds: 20_000, maxMilliseconds: 900_000)
        (settings.trialMilliseconds, settings.provider) = (10_000, .fcm)
        return settings
    }
}
