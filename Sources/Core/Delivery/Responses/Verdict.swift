/// How to react to a response (Docs/APNs.md 3.4).
public enum Reaction: Hashable, Sendable {
    /// Done: 2xx, or a delete of a channel that is gone already.
    case accepted
    /// The request is invalid, through our bug or the producer's, and will never succeed.
    case fix
    /// Refused for an unknown reason. The request is retried, unless a newer item waits.
    case unclear
    /// Forget the token, unless it was registered after `sinceMilliseconds` (since 1970), if APNs gave that time.
    case dropToken(sinceMilliseconds: Int64?)
    /// Sign a new provider token, at most once in 20 minutes, and use a new connection.
    case signAgain
    /// Send the request again on another connection.
    case reconnect
    /// The credentials, capability or topic are wrong, and an operator must act.
    case configuration(Configuration)
    /// Retry with backoff, and wait at least `milliseconds` if the peer asked for that.
    case later(milliseconds: Int64?)
    /// The channel is gone. Stop sending, and create it again if it is still wanted.
    case channelGone
    /// The app has 10 000 channels: delete stale ones first.
    case channelLimit

    /// What a wrong configuration affects.
    public enum Configuration: Hashable, Sendable {
        /// Nothing can be sent with these credentials.
        case credentials
        /// This topic, or this feature for it, is not allowed; others may be.
        case topic
    }
}

/// Everything that follows from one response, for the lane, the pool and the operator.
public struct Verdict: Hashable, Sendable {
    /// How much a response counts against its connection: APNs allows fewer streams after errors and closes on many.
    public enum Burden: UInt8, Sendable {
        /// Not at all: for a success, and for 410, which Apple does not count as an error.
        case none
        /// As one error.
        case error
        /// As several: APNs closes a connection sooner over bad device tokens.
        case heavy
    }

    /// How the lane waits before it sends again.
    public enum Pace: UInt8, Sendable {
        /// Never: it is done or will not succeed.
        case never
        /// Retry at once. The request was not processed, so it keeps its alert.
        case immediately
        /// After seconds: for too many requests, and for refused credentials, which the pool also paces.
        case throttled
        /// After a server error: from seconds up to the 15 minutes that Apple names.
        case serverError
        /// An operator has to act on this topic: about a minute or more.
        case configuration
    }

    /// The response.
    public var response: ProviderResponse
    /// What to do.
    public var reaction: Reaction
    /// How much it counts against the connection.
    public var burden: Burden
    /// Whether the connection must take no further requests and be closed.
    public var closesConnection: Bool
    /// How the lane goes on.
    public var pace: Pace

    /// Whether the same request may succeed later without being changed.
    public var retryable: Bool { pace != .never }
    /// Whether APNs took it.
    public var isAccepted: Bool { reaction == .accepted }
    /// Whether APNs accepted or rejected the request on its merits, which shows that the connection works.
    public var isServed: Bool {
        switch reaction {
        case .accepted, .dropToken, .channelGone, .fix, .unclear, .channelLimit: true
        case .later, .signAgain, .reconnect, .configuration: false
        }
    }
    /// Whether APNs accepted the provider token. Only then may a connection carry more than one stream.
    public var provesCredentials: Bool {
        guard response.status != 401, response.status != 403, response.status < 500, response.status >= 200 else {
            return false
        }
        return reaction != .signAgain && response.reason?.text != "TooManyProviderTokenUpdates"
    }
}
