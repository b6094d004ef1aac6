import Wire

/// Briefly holds events for channels that are not in this node's log yet, instead of refusing them. A producer may
/// learn from another node that a channel exists before this node has applied that entry.
struct EarlyEvents: Sendable {
    /// How long an event waits for its channel, in milliseconds: some heartbeats of the coordinator.
    static let patienceMilliseconds: Int64 = 1_000
    /// Most events that wait; each has some kilobytes.
    static let countMax = 1_000

    private struct Early: Sendable {
        let channel: Key
        let until: Int64
        let event: CoreInput
    }

    /// In the order in which they came.
    private var waiting: [Early] = []

    /// When the oldest event times out, in milliseconds since boot.
    var nextDeadline: Int64? { waiting.first?.until }

    /// Lets an event wait; false when too many do.
    mutating func add(_ event: CoreInput, for channel: Key, now: Int64) -> Bool {
        guard waiting.count < Self.countMax else { return false }
        waiting.append(Early(channel: channel, until: now + Self.patienceMilliseconds, event: event))
        return true
    }

    /// Removes and returns the events for a channel that now exists.
    mutating func take(for channel: Key) -> [CoreInput] {
        guard !waiting.isEmpty else { return [] }
        let due = waiting.filter { $0.channel == channel }
        if !due.isEmpty { waiting.removeAll { $0.channel == channel } }
        return due.map(\.event)
    }

    /// Takes the events that have waited long enough.
    mutating func takeOverdue(now: Int64) -> [CoreInput] {
        let count = waiting.firstIndex { $0.until > now } ?? waiting.count
        defer { waiting.removeFirst(count) }
        return waiting.prefix(count).map(\.event)
    }
}

extension CoreInput {
    /// The channel that an event is for, and who waits for the answer.
    var channelEvent: (channel: Key, origin: UInt64)? {
        switch self {
        case .publish(let event), .publishToBoth(let event, _):
            event.key.kind == .channel ? (event.key.base, event.origin) : nil
        default: nil
        }
    }
}
