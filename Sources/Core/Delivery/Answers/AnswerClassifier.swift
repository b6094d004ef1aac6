/// Turns an answer of APNs into what it calls for, by the table of Docs/APNs.md 3.4: first by reason, and by status
/// where the reason is missing or unknown.
public enum AnswerClassifier {
    /// The longest `retry-after` that is honoured: an hour. APNs may block a sender that comes back too early; the
    /// bound only keeps an absurd value from silencing a destination for good.
    public static let retryAfterMillisecondsMax: Int64 = 3_600_000

    /// Our own reason, not Apple's: the payload does not match its layout, so the stamp cannot be inserted.
    public static let layoutMismatch = "LayoutMismatch"

    /// What `answer` to `operation` calls for. Total: every status and every reason has a verdict.
    public static func classify(_ operation: Operation, _ answer: Answer) -> Verdict {
        if (200..<300).contains(answer.status) { return verdict(answer, .accepted, .none) }
        if let reason = answer.reason, let known = byReason(operation, reason.text, answer) { return known }
        return byStatus(operation, answer)
    }

    private static func byReason(_ operation: Operation, _ reason: String, _ answer: Answer) -> Verdict? {
        switch reason {
        // Apple documents ChannelNotRegistered for a channel that is already gone, but sends this.
        case "BadPath" where operation == .deleteChannel: channel(operation, answer)
        case "BadCollapseId", "BadExpirationDate", "BadMessageId", "BadPriority", "BadTopic", "DuplicateHeaders",
            "InvalidPushType", "MissingDeviceToken", "MissingTopic", "PayloadEmpty", "MissingChannelId", "BadChannelId",
            "BadRequestParams", "BadRequestPayload", "MissingPushType", "BadPath", "MethodNotAllowed",
            "PayloadTooLarge", layoutMismatch:
            verdict(answer, .fix)
        case "BadDeviceToken": token(operation, answer, .heavy)
        case "DeviceTokenNotForTopic": token(operation, answer, .error)
        case "ExpiredToken", "Unregistered": token(operation, answer, .none)
        case "ChannelNotRegistered": channel(operation, answer)
        case "CannotCreateChannelConfig": verdict(answer, .channelLimit)
        case "TopicDisallowed", "BroadcastFeatureNotEnabled", "FeatureNotEnabled", "TopicMismatch":
            verdict(answer, .configuration(.topic), pace: .configuration)
        // Apple: never retry.
        case "Forbidden": verdict(answer, .configuration(.topic))
        // Lanes wait only briefly: the pool stops sending anyway, and they should be ready when it resumes.
        case "InvalidProviderToken", "MissingProviderToken":
            verdict(answer, .configuration(.credentials), pace: .throttled)
        case "BadCertificate", "BadCertificateEnvironment", "BadEnvironmentKeyIdInToken":
            verdict(answer, .configuration(.credentials), closes: true, pace: .throttled)
        case "ExpiredProviderToken": verdict(answer, .signAgain, closes: true, pace: .immediately)
        case "IdleTimeout": verdict(answer, .reconnect, .none, closes: true, pace: .immediately)
        case "UnrelatedKeyIdInToken": verdict(answer, .reconnect, closes: true, pace: .immediately)
        case "TooManyRequests", "TooManyProviderTokenUpdates": later(answer, .throttled)
        case "InternalServerError", "ServiceUnavailable": later(answer, .serverError)
        // The request was not processed and a new connection meets another server, so a short wait is enough.
        case "Shutdown":
            verdict(answer, .reconnect, .none, closes: true, pace: .throttled)
        default: nil
        }
    }

    private static func byStatus(_ operation: Operation, _ answer: Answer) -> Verdict {
        switch answer.status {
        case 401, 403: return verdict(answer, .configuration(.topic), pace: .configuration)
        case 408, 425, 429: return later(answer, .throttled)
        case 410: return operation.namesToken ? token(operation, answer, .none) : channel(operation, answer)
        case 421: return verdict(answer, .reconnect, closes: true, pace: .immediately)
        case 413: return verdict(answer, .fix)
        // The fault may be in the event or in a server on the way, so the event is retried.
        case 300..<500: return verdict(answer, .unclear, pace: .serverError)
        // 5xx and invalid status codes count as server errors.
        default: return later(answer, .serverError)
        }
    }

    private static func verdict(
        _ answer: Answer, _ reaction: Reaction, _ burden: Verdict.Burden = .error, closes: Bool = false,
        pace: Verdict.Pace = .never
    ) -> Verdict {
        Verdict(answer: answer, reaction: reaction, burden: burden, closesConnection: closes, pace: pace)
    }

    private static func later(_ answer: Answer, _ pace: Verdict.Pace) -> Verdict {
        verdict(answer, .later(milliseconds: answer.waitMilliseconds), .error, pace: pace)
    }

    /// Drops the token. If the request had no token, the answer is treated as a bug of ours.
    private static func token(_ operation: Operation, _ answer: Answer, _ burden: Verdict.Burden) -> Verdict {
        guard operation.namesToken else { return verdict(answer, .fix) }
        return verdict(answer, .dropToken(sinceMilliseconds: answer.sinceMilliseconds), burden)
    }

    private static func channel(_ operation: Operation, _ answer: Answer) -> Verdict {
        switch operation {
        case .deleteChannel: verdict(answer, .accepted)
        case .broadcast, .readChannel: verdict(answer, .channelGone)
        case .device, .start, .createChannel, .listChannels: verdict(answer, .fix)
        }
    }
}
