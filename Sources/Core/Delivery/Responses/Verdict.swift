public import CarillonPrimitives

/// How to react to a response (Docs/APNs.md 3.4).
public enum Reaction: Hashable, Sendable {
    /// Done: 2xx, or a delete of a channel that is gone already.
    case accepted
    /// The request is invalid, through our bug or the producer's, and will never succeed.
    case fix
    /// Refused for an unknown reason. The request is retried, unless a newer item waits.
    case unclear
    /// Forget the token, unless it was registered after `sinceMilliseconds`, if APNs gave that time.
    case dropToken(sinceMilliseconds: WallTime?)
    /// Sign a new provider token, at most once in 20 minutes, and use a new connection. For FCM, fetch a new access
    /// token.
    case signAgain
    /// Send the request again on another connection.
    case reconnect
    /// The credentials, capability or `apns-topic` (the bundle ID) are wrong, and an operator must act.
    case configuration(Configuration)
    /// Retry with backoff, and wait at least `milliseconds` if the peer asked for that.
    case later(milliseconds: Int64?)
    /// The channel is gone. Stop sending, and create it again if it is still wanted.
    case channelGone
    /// The app has reached APNs' limit of 10,000 channels. Unused ones must be deleted before another is created.
    case channelLimit

    /// What a wrong configuration affects.
    public enum Configuration: Hashable, Sendable {
        /// Nothing can be sent with these credentials.
        case credentials
        /// APNs refuses this `apns-topic` (the bundle ID), or a feature for it. The credentials may work for others.
        case topic
    }
}

/// Everything that follows from one response, for the lane, the pool and the operator.
public struct Verdict: Hashable, Sendable {
    /// How much a response counts against its connection. APNs allows fewer streams after errors, and closes a
    /// connection that has many.
    public enum Burden: UInt8, Sendable {
        /// The response does not count, as for a success or a 410, which Apple does not treat as an error.
        case none
        /// The response counts as one error.
        case error
        /// The response counts as four errors, because APNs closes a connection sooner over bad device tokens.
        case heavy
    }

    /// Whether the lane retries the request, and after which backoff.
    public enum Pace: UInt8, Sendable {
        /// Do not retry: the request has succeeded, or never will.
        case never
        /// Retry at once. The request was not processed, so it keeps its alert.
        case immediately
        /// Retry after `LaneSettings.throttled`, which begins at about a second. Used mainly for a 429 or refused
        /// credentials.
        case throttled
        /// Retry after `LaneSettings.serverError`, which grows from seconds to the 15 minutes that Apple suggests.
        case serverError
        /// Retry after `LaneSettings.configuration`, about a minute or more, because an operator has to fix something.
        case configuration
    }

    /// The response that was classified.
    public var response: ProviderResponse
    /// What to do with the request and its destination.
    public var reaction: Reaction
    /// How much it counts against the connection.
    public var burden: Burden
    /// Whether the connection must take no further requests and be closed.
    public var closesConnection: Bool
    /// Whether the lane retries the request, and after which backoff.
    public var pace: Pace

    /// Whether the same request may succeed later without being changed.
    public var retryable: Bool { pace != .never }
    /// Whether the request succeeded.
    public var isAccepted: Bool { if case .accepted = reaction { true } else { false } }
    /// Whether APNs accepted or rejected the request on its merits, which shows that the connection works.
    public var isServed: Bool {
        switch reaction {
        case .accepted, .dropToken, .channelGone, .fix, .unclear, .channelLimit: true
        case .later, .signAgain, .reconnect, .configuration: false
        }
    }
    /// Whether APNs accepted the provider token. Only then may a connection carry more than one stream.
    public var provesCredentials: Bool {
        if response.status == 200 { return true }
        guard response.status != 401, response.status != 403, response.status < 500, response.status >= 200 else {
            return false
        }
        return reaction != .signAgain && response.reason?.text != "TooManyProviderTokenUpdates"
    }
}
