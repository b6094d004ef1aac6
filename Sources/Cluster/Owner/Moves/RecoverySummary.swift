/// What a node found when it started or took shards over.
public struct RecoverySummary: Hashable, Sendable {
    /// Shards that were adopted.
    public var shards = 0
    /// Names with a record.
    public var records = 0
    /// Records whose newest event was not settled and is sent again.
    public var unsettled = 0
    /// Settled records that are sent again quietly, because another owner sent them within the last minute.
    public var reasserted = 0
    /// Unsettled records that lose their alert, also beside the newest, because it may have rung.
    public var quieted = 0
    /// Important events that waited beside a newer one.
    public var importants = 0
    /// Push-to-start events that may have been sent and are not sent again.
    public var startsUnknown = 0
    /// Starts on devices that are remembered.
    public var starts = 0
    /// Tokens in quarantine.
    public var tokensQuarantined = 0
    /// Registered tokens.
    public var tokens = 0
    /// Tokens that were registered and had not yet been sent the state.
    public var tokensBehind = 0
    /// Rows that could not be read.
    public var rowsUnreadable = 0

    /// All zero.
    public init() {}

    /// Adds what another adoption found.
    public mutating func add(_ other: RecoverySummary) {
        shards += other.shards
        records += other.records
        unsettled += other.unsettled
        reasserted += other.reasserted
        quieted += other.quieted
        importants += other.importants
        startsUnknown += other.startsUnknown
        starts += other.starts
        tokensQuarantined += other.tokensQuarantined
        tokens += other.tokens
        tokensBehind += other.tokensBehind
        rowsUnreadable += other.rowsUnreadable
    }
}
