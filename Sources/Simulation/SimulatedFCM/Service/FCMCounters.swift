/// What the simulated FCM has counted since its start or the last reset.
package struct FCMCounters: Hashable, Sendable {
    /// Send requests, whatever their outcome.
    package var requests: Int = 0
    package var accepted: Int = 0
    /// Valid requests with `validate_only`, which do not count as accepted.
    package var validated: Int = 0
    /// Refused send requests, by `errorCode` or else by Google's status name.
    package var refused: [String: Int] = [:]
    package var tokenRequests: Int = 0
    package var accessTokens: Int = 0
    package var delivered: Int = 0
    /// Delivered messages that were not well-formed messages from Carillon.
    package var unreadable: Int = 0
    /// Messages whose `ttl` passed while the phone was offline.
    package var expired: Int = 0
    /// Messages that were dropped because an offline phone had too many.
    package var discarded: Int = 0
    /// The most authenticated requests in any 60 s, including refused ones.
    package var projectPeak: Int = 0
    /// The most messages to one device in any 60 s, including those that its quota refused.
    package var devicePeak: Int = 0

    package init() {}
}
