/// How much a start needs its channel. Due starts come before scheduled ones, and large audiences before small ones.
package struct ChannelNeed: Hashable, Sendable {
    /// How long before a scheduled start its channel is created.
    package static let leadMilliseconds: Int64 = 600_000
    private static let largeAudienceMin: Int = 100

    package let followers: Int
    package let isDue: Bool

    package init(followers: Int, isDue: Bool) {
        self.followers = followers
        self.isDue = isDue
    }

    package var isLarge: Bool { followers >= Self.largeAudienceMin }

    /// Its place in the coordinator's queue, where the highest goes first. It is above 0 and below `.max`.
    package var rank: UInt32 { UInt32(1 + min(followers, 1 << 30)) + (isDue ? 1 << 31 : 0) }

    /// The part of a limit that the start may fill. That of small audiences ends well below the limit's warning.
    package func share(of limit: Int, reserving: Bool) -> Int { reserving && !isLarge ? limit - limit / 5 * 2 : limit }
}

/// Why a topic start has given its iPhones update tokens. Raw values are in the funnel.
package enum NoChannel: String, Sendable {
    case limit, reserved, unavailable
}
