package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
package import Wire

/// Tracks which channels APNs has lost and which were replaced recently. Every node sees all channels.
package struct ChannelWatch: Sendable {
    /// For how long after its replacement a channel is reported as a problem, in milliseconds. Apps need time to
    /// subscribe to the new channel.
    static let replacedMilliseconds: Int64 = 3_600_000
    /// Most replaced channels that are remembered; the oldest is dropped first.
    private static let replacedMax = 1_000

    /// The interval at which the coordinator is told again of channels that APNs did not know, in milliseconds.
    private static let reminderMilliseconds: Int64 = 30_000

    private struct Note: Sendable {
        var app: UInt16
        /// When the channel was seen to be lost or replaced.
        var at: BootTime
    }

    private var missing: [Key: Note] = [:]
    private var replaced: [Key: Note] = [:]
    /// Channels that APNs did not know when this node sent to them, until the coordinator has checked them.
    private var suspected: [Key: Set<Destination>] = [:]
    private var remindAt = BootTime.distantFuture

    mutating func noteSuspected(_ channel: Destination, of key: Key, now: BootTime) {
        if suspected.isEmpty { remindAt = now + Self.reminderMilliseconds }
        suspected[key, default: []].insert(channel)
    }

    package func suspectedChannels(of key: Key) -> Set<Destination> { suspected[key] ?? [] }

    /// The suspected channels that are due to be reported to the coordinator again. A report can be lost, or forgotten
    /// when the coordinator changes, and after an `end` no later event would trigger another.
    mutating func takeReminders(now: BootTime) -> [Key] {
        guard now >= remindAt else { return [] }
        remindAt = suspected.isEmpty ? .distantFuture : now + Self.reminderMilliseconds
        return suspected.keys.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
    }

    mutating func record(_ key: Key, from former: ChannelEntry?, to entry: ChannelEntry?, now: BootTime) {
        // Only a new revision, state or ID shows that the coordinator has checked the channel. A repeated `create` does
        // not.
        let isSame = entry?.revision == former?.revision && entry?.state == former?.state
        if !isSame || entry?.channelID != former?.channelID { suspected[key] = nil }
        guard let entry else {
            missing[key] = nil
            replaced[key] = nil
            return
        }
        if entry.state == .replacing || entry.state == .failed {
            if missing[key] == nil { missing[key] = Note(app: entry.app, at: now) }
        } else {
            missing[key] = nil
        }
        guard let former else { return }
        // The former channel is served again, so its subscribers no longer miss events.
        if entry.replacements < former.replacements || !entry.alsoServed.isEmpty { replaced[key] = nil }
        guard entry.replacements > former.replacements else { return }
        replaced[key] = Note(app: entry.app, at: now)
        guard replaced.count > Self.replacedMax else { return }
        if let oldest = replaced.min(by: { $0.value.at < $1.value.at }) { replaced[oldest.key] = nil }
    }

    package func wasReplaced(_ key: Key, now: BootTime) -> Bool {
        guard let note = replaced[key] else { return false }
        return now - note.at < Self.replacedMilliseconds
    }

    package func problems(now: BootTime, where matters: (Key) -> Bool) -> [ChannelProblems] {
        var found: [UInt16: ChannelProblems] = [:]
        // Sort, so that the same examples are reported each time.
        for (key, note) in missing.sorted(by: Self.isBefore) where matters(key) {
            var problems = found[note.app] ?? ChannelProblems(app: note.app)
            problems.missing += 1
            if problems.firstMissing == nil {
                problems.firstMissing = key
                problems.milliseconds = max(0, now - note.at)
            }
            found[note.app] = problems
        }
        for (key, note) in replaced.sorted(by: Self.isBefore) where wasReplaced(key, now: now) && matters(key) {
            var problems = found[note.app] ?? ChannelProblems(app: note.app)
            problems.replaced += 1
            problems.lastReplaced = key
            found[note.app] = problems
        }
        return found.values.sorted { $0.app < $1.app }
    }

    private static func isBefore(_ one: (key: Key, value: Note), _ other: (key: Key, value: Note)) -> Bool {
        guard one.value.at == other.value.at else { return one.value.at < other.value.at }
        return one.key.nameBytes.lexicographicallyPrecedes(other.key.nameBytes)
    }
}
