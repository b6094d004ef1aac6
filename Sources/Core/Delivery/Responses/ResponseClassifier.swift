/// Decides how to react to a response of APNs, by the table of Docs/APNs.md 3.4: first by reason, and by status where
/// the reason is missing or unknown.
public enum ResponseClassifier {
    /// The longest `retry-after` that is honored: an hour. APNs may block a sender that comes back too early; the
    /// bound only keeps an absurd value from silencing a destination for good.
    public static let retryAfterMillisecondsMax: Int64 = 3_600_000

    /// Our own reason, not Apple's: the payload does not match its layout, so the timestamp cannot be inserted.
    public static let layoutMismatch = "LayoutMismatch"

    /// Returns how the lane and the pool should react to a response. Every status and every reason has a verdict.
    public static func classify(_ operation: Operation, _ response: ProviderResponse) -> Verdict {
        if (200..<300).contains(response.status) { return verdict(response, .accepted, .none) }
        if let reason = response.reason, let known = byReason(operation, reason.text, response) { return known }
        return byStatus(operation, response)
    }

    private static func byReason(_ operation: Operation, _ reason: String, _ response: ProviderResponse) -> Verdict? {
        switch reason {
        // Apple documents ChannelNotRegistered for a channel that is already gone, but sends this.
        case "BadPath" where operation == .deleteChannel: channel(operation, response)
        case "BadCollapseId", "BadExpirationDate", "BadMessageId", "BadPriority", "BadTopic", "DuplicateHeaders",
            "InvalidPushType", "MissingDeviceToken", "MissingTopic", "PayloadEmpty", "MissingChannelId", "BadChannelId",
            "BadRequestParams", "BadRequestPayload", "MissingPushType", "BadPath", "MethodNotAllowed",
            "PayloadTooLarge", layoutMismatch:
            verdict(response, .fix)
        case "BadDeviceToken": token(operation, response, .heavy)
        case "DeviceTokenNotForTopic": token(operation, response, .error)
        case "ExpiredToken", "Unregistered": token(operation, response, .none)
        case "ChannelNotRegistered": channel(operation, response)
        case "CannotCreateChannelConfig": verdict(response, .channelLimit)
        case "TopicDisallowed", "BroadcastFeatureNotEnabled", "FeatureNotEnabled", "TopicMismatch":
            verdict(response, .configuration(.topic), pace: .configuration)
        // Apple says never to retry `Forbidden`, so this verdict has no retry pace.
        case "Forbidden": verdict(response, .configuration(.topic))
        // Lanes wait only briefly: the pool stops sending anyway, and they should be ready when it resumes.
        case "InvalidProviderToken", "MissingProviderToken":
            verdict(response, .configuration(.credentials), pace: .throttled)
        case "BadCertificate", "BadCertificateEnvironment", "BadEnvironmentKeyIdInToken":
            verdict(response, .configuration(.credentials), closes: true, pace: .throttled)
        case "ExpiredProviderToken": verdict(response, .signAgain, closes: true, pace: .immediately)
        case "IdleTimeout": verdict(response, .reconnect, .none, closes: true, pace: .immediately)
        case "UnrelatedKeyIdInToken": verdict(response, .reconnect, closes: true, pace: .immediately)
        case "TooManyRequests", "TooManyProviderTokenUpdates": later(response, .throttled)
        case "InternalServerError", "ServiceUnavailable": later(response, .serverError)
        // The request was not processed and a new connection meets another server, so a short wait is enough.
        case "Shutdown":
            verdict(response, .reconnect, .none, closes: true, pace: .throttled)
        default: nil
        }
    }

    private static func byStatus(_ operation: Operation, _ response: ProviderResponse) -> Verdict {
        switch response.status {
        case 401, 403: return verdict(response, .configuration(.topic), pace: .configuration)
        case 408, 425, 429: return later(response, .throttled)
        case 410: return operation.namesToken ? token(operation, response, .none) : channel(operation, response)
        case 421: return verdict(response, .reconnect, closes: true, pace: .immediately)
        case 413: return verdict(response, .fix)
        // The fault may be in the event or in a server on the way, so the event is retried.
        case 300..<500: return verdict(response, .unclear, pace: .serverError)
        // 5xx and invalid status codes count as server errors.
        default: return later(response, .serverError)
        }
    }

    private static func verdict(
        _ response: ProviderResponse, _ reaction: Reaction, _ burden: Verdict.Burden = .error, closes: Bool = false,
        pace: Verdict.Pace = .never
    ) -> Verdict {
        Verdict(response: response, reaction: reaction, burden: burden, closesConnection: closes, pace: pace)
    }

    private static func later(_ response: ProviderResponse, _ pace: Verdict.Pace) -> Verdict {
        verdict(response, .later(milliseconds: response.waitMilliseconds), .error, pace: pace)
    }

    /// The verdict for a response that says that a token is dead: `dropToken`, or `fix` if the request had no token.
    private static func token(_ operation: Operation, _ response: ProviderResponse, _ burden: Verdict.Burden) -> Verdict
    {
        guard operation.namesToken else { return verdict(response, .fix) }
        return verdict(response, .dropToken(sinceMilliseconds: response.sinceMilliseconds), burden)
    }

    private static func channel(_ operation: Operation, _ response: ProviderResponse) -> Verdict {
        switch operation {
        case .deleteChannel: verdict(response, .accepted)
        case .broadcast, .readChannel: verdict(response, .channelGone)
        case .device, .start, .createChannel, .listChannels: verdict(response, .fix)
        }
    }
}
