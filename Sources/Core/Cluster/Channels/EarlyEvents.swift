import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Briefly holds events for channels that are not in this node's log yet, instead of refusing them. A producer may
/// learn from another node that a channel exists before this node has applied that entry.
struct EarlyEvents: Sendable {
    /// How long an event waits for its channel, in milliseconds. It spans several heartbeats of the coordinator.
    static let timeoutMilliseconds: Int64 = 1_000
    /// Most events that may wait. Each takes a few kilobytes.
    static let countMax = 1_000

    private struct Early: Sendable {
        let keys: [Key]
        let until: BootTime
        let event: OwnerInput
    }

    /// The waiting events, in order of arrival.
    private var waiting: [Early] = []
    /// The keys of all waiting events.
    private var keys: Set<Key> = []

    /// When the oldest event times out.
    var nextDeadline: BootTime? { waiting.first?.until }

    /// Whether `event` must wait because it shares a key with a waiting event, which it must not overtake.
    func holdsUp(_ event: OwnerInput) -> Bool { !keys.isEmpty && !keys.isDisjoint(with: event.publishedKeys) }

    /// Adds an event to `waiting`. Returns false if `countMax` events are waiting already.
    mutating func add(_ event: OwnerInput, now: BootTime) -> Bool {
        guard waiting.count < Self.countMax else { return false }
        waiting.append(Early(keys: event.publishedKeys, until: now + Self.timeoutMilliseconds, event: event))
        keys.formUnion(event.publishedKeys)
        return true
    }

    /// Removes and returns the events that have waited long enough, and those that wait neither for their channel nor
    /// behind another event.
    mutating func takeDue(now: BootTime, lacksChannel: (OwnerInput) -> Bool) -> [OwnerInput] {
        var due: [OwnerInput] = []
        keys = []
        waiting.removeAll { early in
            let isDue = early.until <= now || !lacksChannel(early.event) && keys.isDisjoint(with: early.keys)
            if isDue { due.append(early.event) } else { keys.formUnion(early.keys) }
            return isDue
        }
        return due
    }
}

extension OwnerInput {
    /// The key that this input publishes to, which for `publishToBoth` is the channel's; nil for other inputs.
    var firstKey: Key? {
        switch self {
        case .publish(let event): event.key
        case .put(let input): input.event.key
        case .publishToBoth(let channel, _): channel.key
        default: nil
        }
    }

    fileprivate var publishedKeys: [Key] {
        if case .publishToBoth(let channel, let activity) = self { return [channel.key.base, activity.key.base] }
        return firstKey.map { [$0.base] } ?? []
    }
}
