/// What a `put` or an `end` did, and whether anybody watches the activity.
public struct PutReport: Hashable, Sendable {
    /// What the call did. Later releases may add values.
    public struct Result: RawRepresentable, Hashable, Sendable {
        /// The call began a run.
        public static let opened = Result(rawValue: "opened")
        /// The call differs from the previous one, or adds to the audience.
        public static let updated = Result(rawValue: "updated")
        /// The call repeats the previous one, which was sent again silently so that the cards do not turn stale.
        public static let refreshed = Result(rawValue: "refreshed")
        /// The call changed no card.
        public static let unchanged = Result(rawValue: "unchanged")
        /// The call ended the run.
        public static let ended = Result(rawValue: "ended")

        /// The word in the ack.
        public let rawValue: String

        /// Makes a result from its word.
        public init(rawValue: String) { self.rawValue = rawValue }
    }

    /// What the call did.
    public var result: Result
    /// The ID of the event that holds the activity's state.
    public var id: EventID
    /// An upper bound on the cards that show the activity.
    public var cards: Int
    /// Whether the activity has a card or may soon get one. A poller may stop once it is false.
    public var isWatched: Bool

    /// Makes a report.
    public init(result: Result, id: EventID, cards: Int, isWatched: Bool) {
        self.result = result
        self.id = id
        self.cards = cards
        self.isWatched = isWatched
    }

    /// Reads the fields of an ack; nil if it is that of a `publish`.
    init?(_ header: inout HeaderReader) throws(WireFault) {
        guard header.has("result") else { return nil }
        result = Result(rawValue: try header.requireText("result", limit: 32))
        id = try header.requireEventID()
        cards = Int(try header.count("cards"))
        isWatched = try header.flag("watched")
    }

    func write(_ header: inout HeaderWriter) {
        header.string("result", result.rawValue)
        header.string("id", id.bytes)
        header.integer("cards", Int64(cards))
        header.json("watched", isWatched ? "true" : "false")
    }
}
