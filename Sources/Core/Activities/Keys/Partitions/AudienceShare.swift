package import CarillonActivityTypes
package import CarillonPrimitives

/// What a key knows as one part of a split activity: as the activity itself, or as one of its partitions.
package final class AudienceShare {
    package let split: AudienceSplit
    /// The shard of the partition that this key is; nil if the key is the activity itself.
    package let part: UInt16?
    /// The totals of the split's other parts, as last reported. A partition learns only their token count.
    package var others = AudienceTotals()
    /// For a partition: whether its activity's timeline has an entry to come. Nil until the activity has said so.
    package var hasPendingEntry: Bool?
    /// For a partition: when an app last registered a card of its own. The activity stores the consequence.
    package var appCardAt: WallTime?
    /// The outcome and tally of each event that has settled in this part. They are kept for the activity to add up,
    /// because a key's `RecentEvents` has no tallies.
    package private(set) var results: [EventReference: EventResult] = [:]
    /// Whether the key is queued for `SplitTable.takeChanged`.
    var hasChanged: Bool = false
    /// Whether the change that is queued for `SplitTable.takeChanged` concerns more than the key's counts of tokens and
    /// cards.
    var hasNews: Bool = false

    /// For the activity itself: the starts that have settled in its own part. They are kept because `PartitionFeed` may
    /// not be tracking them yet.
    private var settledStarts: [StoredEvent] = []

    init(_ split: AudienceSplit, part: UInt16?) {
        self.split = split
        self.part = part
    }

    /// Whether this is the activity itself, and all its devices belong to its partitions.
    package var isEmpty: Bool { part == nil && split.residents.isEmpty }

    package func includes(_ home: UInt32) -> Bool { split.includes(home, in: part) }

    func record(_ result: EventResult, of event: EventReference) { results[event] = result }

    func noteSettled(_ event: StoredEvent) { if part == nil, event.isStart { settledStarts.append(event) } }

    package func takeSettledStarts() -> [StoredEvent] {
        defer { settledStarts = [] }
        return settledStarts
    }

    package func keepResults(of events: [EventReference]) {
        guard results.count > events.count else { return }
        let kept = Set<EventReference>(events)
        results = results.filter { kept.contains($0.key) }
    }
}

extension KeyState {
    /// How many tokens the other parts of a split activity have for the instance `asked`. 0 unless that is the newest.
    package func otherTokenCount(of asked: UInt32) -> Int { asked == instance ? share?.others.tokenCount ?? 0 : 0 }

    /// How many tokens the instance `asked` has in all parts of the activity together, as far as this part knows.
    package func wholeTokenCount(of asked: UInt32) -> Int {
        subscribers.tokenCount(of: asked) + otherTokenCount(of: asked)
    }
}
