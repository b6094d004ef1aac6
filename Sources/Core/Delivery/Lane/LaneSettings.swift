package import CarillonPrimitives

/// The limits and backoffs of a lane table.
public struct LaneSettings: Hashable, Sendable {
    /// Most lanes in memory; beyond it idle ones go first, then offers come back as `overloaded`. 1 to 2^24 - 1.
    /// The last tenth is kept for apps that have less than an equal share.
    public var lanesMax: Int
    /// Oldest timestamp that may be sent, in milliseconds (timestamp rule S2).
    public var timestampAgeMaxMilliseconds: Int64
    /// How long a lane without work remembers its failures, in milliseconds, so that its back-off goes on growing
    /// when the core offers the same state with a fresh timestamp.
    public var lingerMilliseconds: Int64
    /// How many lost responses in a row get a quick replay; further replays back off as after 5xx.
    public var replaysMax: Int
    /// How often an unprocessed item goes out again at once, before its lane backs off.
    public var immediateRetriesMax: Int
    /// The backoff after a lost response.
    public var replay: BackOff
    /// The backoff after APNs has left an item unprocessed more than `immediateRetriesMax` times.
    public var unprocessed: BackOff
    /// The backoff after a 429 or refused credentials.
    public var throttled: BackOff
    /// The backoff after a 5xx. Apple suggests 15 minutes, which is too long for live state, so it only grows to that.
    public var serverError: BackOff
    /// The backoff after a refusal that only an operator can fix.
    public var configuration: BackOff
    /// While lanes that share a connection pool (an `LaneGroup`) back off after a 5xx, one of them retries early at
    /// this interval. If it succeeds, the others retry too.
    public var trialMilliseconds: Int64
    /// The interval between early retries of one lane per `LaneGroup` (group of lanes) after a refusal, such as of the
    /// credentials or bundle ID. It is longer than `trialMilliseconds`, so as not to look like an attack.
    public var refusedTrialMilliseconds: Int64
    /// How long an `LaneGroup` (group of lanes) must have had only failures for a success to count as the end of an
    /// outage.
    public var problemMillisecondsMin: Int64
    /// The longest backoff after a 5xx for a lane that has a newer item to send.
    public var newsWaitMilliseconds: Int64
    /// Whether tokens that APNs has not accepted yet use separate connections (`LaneGroup.Trust`).
    public var provesTokens = false
    /// The provider to which all lanes of the table send.
    package var provider: PushProvider = .apns

    /// Creates the default settings. Apple publishes no backoff except 15 minutes after a 5xx, so the rest are ours.
    public init(lanesMax: Int = 200_000) {
        self.lanesMax = lanesMax
        timestampAgeMaxMilliseconds = 10_000
        lingerMilliseconds = 10_000
        replaysMax = 3
        immediateRetriesMax = 3
        replay = BackOff(baseMilliseconds: 500, maxMilliseconds: 5_000)
        unprocessed = BackOff(baseMilliseconds: 100, maxMilliseconds: 5_000)
        throttled = BackOff(baseMilliseconds: 1_000, maxMilliseconds: 60_000)
        serverError = BackOff(baseMilliseconds: 1_000, maxMilliseconds: 900_000)
        configuration = BackOff(baseMilliseconds: 60_000, maxMilliseconds: 900_000)
        trialMilliseconds = 2_000
        refusedTrialMilliseconds = 15_000
        problemMillisecondsMin = 1_000
        newsWaitMilliseconds = 15_000
    }
}

/// What a lane table counted since it was made.
public struct LaneCounters: Hashable, Sendable {
    /// Items offered.
    public var offered = 0
    /// Requests handed out, including retries.
    public var sent = 0
    /// Requests that repeat an item whose response was lost.
    public var replayed = 0
    /// Requests that repeat an item which was certainly not processed or was refused for now.
    public var retried = 0
    /// Items that a newer one replaced.
    public var superseded = 0
    /// Items that expired before they were sent.
    public var expired = 0
    /// Items given back for a fresh timestamp.
    public var stale = 0
    /// Offers turned away because the table had no room for their app.
    public var overloaded = 0
    /// Items dropped without a report because this node no longer owns their key.
    public var withdrawn = 0
    /// How many times `LaneTable.withdraw` scanned all lanes.
    public var scans = 0
    /// Idle lanes forgotten early to make room.
    public var evicted = 0
    /// Responses and failures that were ignored because their request was not in flight.
    public var ignored = 0

    /// All zero.
    public init() {}
}
