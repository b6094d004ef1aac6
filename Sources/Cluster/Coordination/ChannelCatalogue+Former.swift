import Codes
import Wire

/// Channels that names had before. A wrong environment or a wrong moment of APNs can make a name look as if it had lost
/// its channel; then another is made, and devices go on following the former one. So the catalogue looks for it again:
/// when the current one is gone it takes its place, and when both live events go to both.
extension ChannelCatalogue {
    /// When the former channels of a name are looked for.
    struct Search: Hashable {
        /// In milliseconds since boot.
        var dueAt: Int64
        var failures = 0
    }

    /// Somebody wants a name to have a channel again that it had.
    struct Restoration: Hashable {
        var origin: UInt64
        var key: Key
        var channelID: [UInt8]
    }

    /// The pauses between two looks, in milliseconds.
    private static let searchMilliseconds: ClosedRange<Int64> = 30_000...6 * 3_600_000

    // MARK: Looking

    /// The next name whose former channels are to be looked for.
    func nextSearch(_ line: Line, now: Int64) -> Key? {
        line.searches.filter { $0.value.dueAt <= now }.keys.min { $0.bytes.lexicographicallyPrecedes($1.bytes) }
    }

    /// Asks APNs for the former channels of a name, one after the other. Returns whether there are any.
    @discardableResult
    mutating func search(_ key: Key, into effects: inout [Effect]) -> Bool {
        guard let entry = entries[key] else { return false }
        var ids = formers[key]?.channels.map(\.id) ?? []
        // The one that was lost has no successor yet.
        if entry.state == .replacing, let lost = entry.channelID { ids.append(lost) }
        guard entry.takesEvents, let first = ids.first else { return false }
        ask(.searching(key, candidates: ids), .read(channelID: first), entry.app, into: &effects)
        return true
    }

    mutating func searched(
        _ key: Key, _ candidates: [[UInt8]], _ answer: ChannelAnswer, _ now: Int64, into effects: inout [Effect]
    ) {
        guard let entry = entries[key], entry.takesEvents, let id = candidates.first else { return }
        switch answer {
        case .policy(let policy): found(key, entry, id, policy, into: &effects)
        case .missing:
            if formers[key]?.note(id, isServed: false) == true { writeFormers(key, into: &effects) }
        // Nobody can tell, so the others are asked later as well.
        default: return searchLater(key, app: entry.app, now: now)
        }
        let rest = Array(candidates.dropFirst())
        guard let next = rest.first else { return searchLater(key, app: entry.app, now: now) }
        ask(.searching(key, candidates: rest), .read(channelID: next), entry.app, into: &effects)
    }

    private mutating func searchLater(_ key: Key, app: UInt16, now: Int64) {
        // A name without a channel waits for this.
        let failures = entries[key]?.state == .replacing ? 0 : lines[app]?.searches[key]?.failures ?? 0
        let range = Self.searchMilliseconds
        let pause = min(range.lowerBound << Int64(min(2 * failures, 20)), range.upperBound)
        lines[app]?.searches[key] = Search(dueAt: now + pause, failures: failures + 1)
    }

    /// APNs has a channel again that it had denied: those of other names may be there as well.
    private mutating func searchAllWithout(_ app: UInt16) {
        guard let waiting = lines[app]?.refused.keys else { return }
        for key in waiting { lines[app]?.searches[key]?.dueAt = .min }
    }

    /// APNs has a former channel of the name.
    private mutating func found(
        _ key: Key, _ entry: ChannelEntry, _ id: [UInt8], _ policy: StoragePolicy, into effects: inout [Effect]
    ) {
        guard entry.state == .replacing || entry.missedAt != nil else {
            guard formers[key]?.note(id, isServed: true) == true else { return }
            writeFormers(key, into: &effects)
            // Those who follow it lack the newest state.
            entries[key]?.revision &+= 1
            return publish(key, .channelFound(key), into: &effects)
        }
        take(key, id, policy, currentIsServed: false, into: &effects)
    }

    /// Gives a name a channel that it had.
    private mutating func take(
        _ key: Key, _ id: [UInt8], _ policy: StoragePolicy, currentIsServed: Bool, into effects: inout [Effect]
    ) {
        guard var entry = entries[key] else { return }
        let current = entry.channelID
        entry.channelID = id
        entry.policy = policy
        entry.state = .live
        entry.mayExist = false
        entry.replacements = 0
        entry.missedAt = nil
        entry.doubts = 0
        entry.vainReplacements = 0
        entry.revision &+= 1
        let waiters = entry.waiters
        entry.waiters = []
        entries[key] = entry
        lines[entry.app]?.doubted[key] = nil
        lines[entry.app]?.refused[key] = nil
        searchAllWithout(entry.app)
        formers[key]?.remove(id)
        if let current, current != id {
            formers[key, default: FormerChannels()].add(current, isServed: currentIsServed)
        }
        writeFormers(key, into: &effects)
        publish(key, .channelRestored(key), into: &effects)
        for waiter in waiters {
            effects.append(.answer(origin: waiter.origin, .channel(entries[key]!.summary(of: key), isNew: false)))
        }
    }

    private mutating func publish(_ key: Key, _ notice: Notice, into effects: inout [Effect]) {
        guard let entry = entries[key] else { return }
        effects.append(.write(key, entry.row))
        effects.append(.changed(key))
        effects.append(.notice(notice))
    }

    // MARK: Remembering

    /// A name has another channel than before.
    mutating func remember(_ id: [UInt8], of key: Key, app: UInt16, now: Int64, into effects: inout [Effect]) {
        formers[key, default: FormerChannels()].add(id, isServed: false)
        lines[app]?.searches[key] = Search(dueAt: now + Self.searchMilliseconds.lowerBound)
        writeFormers(key, into: &effects)
    }

    /// Owners read this row with the name's own, which is written after it.
    private mutating func writeFormers(_ key: Key, into effects: inout [Effect]) {
        entries[key]?.alsoServed = formers[key]?.served ?? []
        effects.append(.writeFormers(key, formers[key]?.row))
        effects.append(.changed(key))
    }

    /// The name is gone, and whoever wants it gone means all of its channels.
    mutating func forgetFormers(_ key: Key, app: UInt16, into effects: inout [Effect]) {
        lines[app]?.searches[key] = nil
        guard let former = formers.removeValue(forKey: key) else { return }
        effects.append(.writeFormers(key, nil))
        for channel in former.channels {
            lines[app, default: Line()].discards.append(Discard(origin: nil, channelID: channel.id))
        }
    }

    /// The name that had a channel before.
    func formerOwner(of id: [UInt8]) -> Key? { formers.first { $0.value.contains(id) }?.key }

    // MARK: Restoring

    /// An operator gives a name a channel by Apple's ID, as one that it had.
    mutating func restoreChannel(_ wish: Restoration, app: UInt16, into effects: inout [Effect]) {
        guard let entry = entries[wish.key], entry.takesEvents else {
            return refuse(wish.origin, .unknownChannel, "", into: &effects)
        }
        guard entry.channelID != wish.channelID || entry.state != .live else {
            return effects.append(
                .answer(origin: wish.origin, .channel(entry.summary(of: wish.key), isNew: false)))
        }
        let owner = entries.first { $0.value.channelID == wish.channelID }?.key ?? formerOwner(of: wish.channelID)
        if let owner, owner != wish.key {
            return refuse(
                wish.origin, .badField, "the channel is that of \(owner.name)", at: "channel_id", into: &effects)
        }
        guard (lines[app]?.restorations.count ?? 0) < settings.channelWaitersMax else {
            return refuse(wish.origin, .overloaded, "too many channels are being restored", retry: true, into: &effects)
        }
        lines[app, default: Line()].restorations.append(wish)
    }

    mutating func restored(_ wish: Restoration, _ answer: ChannelAnswer, into effects: inout [Effect]) {
        guard let entry = entries[wish.key], entry.takesEvents else {
            return refuse(wish.origin, .unknownChannel, "", into: &effects)
        }
        switch answer {
        case .policy(let policy):
            // Devices may follow the one it has now as well.
            take(wish.key, wish.channelID, policy, currentIsServed: entry.state == .live, into: &effects)
            effects.append(
                .answer(origin: wish.origin, .channel(entries[wish.key]!.summary(of: wish.key), isNew: false)))
        case .missing: refuse(wish.origin, .badField, "APNs has no such channel", at: "channel_id", into: &effects)
        case .refused(let reason) where Self.blamesID(reason):
            refuse(wish.origin, .badField, reason, at: "channel_id", into: &effects)
        case .refused(let reason): refuse(wish.origin, .channelFailed, reason, into: &effects)
        default: refuse(wish.origin, .channelFailed, reason(answer), retry: true, into: &effects)
        }
    }
}
