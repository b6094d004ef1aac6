import ActivityTypes
import Wire

/// Briefly holds events for channels that are not in this node's log yet, instead of refusing them. A producer may
/// learn from another node that a channel exists before this node has applied that entry.
struct EarlyEvents: Sendable {
    /// How long an event waits for its channel, in milliseconds: some heartbeats of the coordinator.
    static let patienceMilliseconds: Int64 = 1_000
    /// Most events that wait; each has some kilobytes.
    static let countMax = 1_000

    private struct Early: Sendable {
        let names: [Key]
        let until: Int64
        let event: OwnerInput
    }

    /// In the order in which they came.
    private var waiting: [Early] = []
    /// The names of all events that wait.
    private var names: Set<Key> = []

    /// When the oldest event times out, in milliseconds since boot.
    var nextDeadline: Int64? { waiting.first?.until }

    /// Whether an event has a name in common with one that waits, which it must not overtake.
    func holdsUp(_ event: OwnerInput) -> Bool { !names.isEmpty && !names.isDisjoint(with: event.publishedNames) }

    /// Lets an event wait; false when too many do.
    mutating func add(_ event: OwnerInput, now: Int64) -> Bool {
        guard waiting.count < Self.countMax else { return false }
        waiting.append(Early(names: event.publishedNames, until: now + Self.patienceMilliseconds, event: event))
        names.formUnion(event.publishedNames)
        return true
    }

    /// Removes and returns the events that have waited long enough, and those that wait neither for their channel nor
    /// behind another event.
    mutating func takeDue(now: Int64, lacksChannel: (OwnerInput) -> Bool) -> [OwnerInput] {
        var due: [OwnerInput] = []
        names = []
        waiting.removeAll { early in
            let isDue = early.until <= now || !lacksChannel(early.event) && names.isDisjoint(with: early.names)
            if isDue { due.append(early.event) } else { names.formUnion(early.names) }
            return isDue
        }
        return due
    }
}

extension OwnerInput {
    /// The key of a publish, or of its channel's half; nil for other inputs.
    var firstKey: Key? {
        switch self {
        case .publish(let event): event.key
        case .publishToBoth(let channel, _): channel.key
        default: nil
        }
    }

    fileprivate var publishedNames: [Key] {
        if case .publishToBoth(let channel, let activity) = self { return [channel.key.base, activity.key.base] }
        return firstKey.map { [$0.base] } ?? []
    }
}
