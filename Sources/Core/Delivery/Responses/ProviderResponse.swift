public import CarillonPrimitives

/// What came back for one request, already read from headers and body by the shell.
public struct ProviderResponse: Hashable, Sendable {
    /// The HTTP status.
    public var status: UInt16
    /// `reason` of the body; nil when there was none or it could not be read.
    public var reason: Reason?
    /// The `retry-after` header in milliseconds; nil if absent. Apple does not document it, but it is honored.
    public var retryAfterMilliseconds: Int64?
    /// `timestamp` of a 410 body: when APNs knew the token was dead.
    public var sinceMilliseconds: WallTime?

    /// Makes a response.
    public init(
        status: UInt16, reason: Reason? = nil, retryAfterMilliseconds: Int64? = nil, sinceMilliseconds: WallTime? = nil
    ) {
        self.status = status
        self.reason = reason
        self.retryAfterMilliseconds = retryAfterMilliseconds
        self.sinceMilliseconds = sinceMilliseconds
    }

    /// How long to wait because of `retry-after`, capped at an hour; nil if the response had no such header.
    var waitMilliseconds: Int64? {
        retryAfterMilliseconds.map { min(max($0, 0), ResponseClassifier.retryAfterMillisecondsMax) }
    }

    /// Apple's reason, or `HTTP <status>` when none came.
    public var text: String { reason?.text ?? "HTTP \(status)" }

    /// `text`, followed by the time until which a `retry-after` is honored, so that operators see why nothing is sent.
    public func text(now: Moment) -> String {
        guard let asked = waitMilliseconds, asked > 0 else { return text }
        let end = now.wall + asked
        let second = Int(end.seconds % 86_400)
        let time = [second / 3600, second / 60 % 60, second % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
        return "\(text) with Retry-After, backing off until \(time.joined(separator: ":")) UTC"
    }

    /// `text(now:)`, always including the HTTP status.
    func named(now: Moment) -> String { (reason == nil ? "" : "\(status) ") + text(now: now) }
}
