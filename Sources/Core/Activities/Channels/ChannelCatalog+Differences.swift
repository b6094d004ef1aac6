import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Handles differences between APNs and the catalog: channels that APNs has lost, and channels that belong to no
/// name.
extension ChannelCatalog {
    /// How long after a channel's last check its `suspicions` and `vainReplacements` are reset, in milliseconds.
    private static let trustMilliseconds: Int64 = 600_000

    /// How long APNs' management API must keep reporting a channel missing before the channel is replaced, in
    /// milliseconds. Devices subscribe to a new channel only when their apps tell them to, so it pays to wait out a
    /// brief fault at APNs.
    static let missedMilliseconds: Int64 = 10_000

    /// The back-off before replacing a channel whose last replacement went missing too, in milliseconds.
    private static let vainMilliseconds: ClosedRange<Int64> = 300_000...6 * 3_600_000

    // MARK: Channels that are gone

    /// Schedules a check of a live channel that APNs reported unknown during a send. One wrong response must not cut
    /// off the channel's subscribers, so the management host is asked before it is replaced.
    func suspect(_ key: Key, now: BootTime) {
        guard var entry = entries[key], entry.state == .live, lines[entry.app]?.suspected[key] == nil else { return }
        if entry.polledAt < now - Self.trustMilliseconds {
            entry.suspicions = 0
            entry.vainReplacements = 0
        }
        entries[key] = entry
        let due = entry.suspicions == 0 ? now : now + pause(after: entry.suspicions - 1)
        lines[entry.app, default: Line()].suspected[key] = due
    }

    /// The name's channel as `list` and `show` return it; nil if the name is unknown. Unlike `ChannelEntry.summary`, it
    /// reflects pending checks of the channel, which are not stored.
    func summary(of key: Key) -> ChannelSummary? {
        guard var entry = entries[key] else { return nil }
        if entry.state == .live, withholdsIDs(app: entry.app) { entry.state = .replacing }
        var summary = entry.summary(of: key)
        summary.isSuspected = lines[entry.app]?.suspected[key] != nil
        return summary
    }

    /// The next name whose channel APNs reported unknown during a send, and whose check is due.
    func nextSuspected(_ line: Line, now: BootTime) -> Key? {
        line.suspected.filter { $0.value <= now }.keys.min { $0.bytes.lexicographicallyPrecedes($1.bytes) }
    }

    func checked(_ key: Key, response: ChannelAnswer, now: BootTime) {
        guard var entry = entries[key] else { return }
        lines[entry.app]?.suspected[key] = nil
        guard entry.state == .live else { return }
        entry.suspicions += 1
        entry.polledAt = now
        switch response {
        case .policy:
            entry.missedAt = nil
            entry.vainReplacements = 0
            // The missing channel may be one of the name's former channels, which also get its events.
            if !entry.alsoServed.isEmpty { lines[entry.app]?.searches[key] = Search(dueAt: now) }
            // APNs refused what was sent meanwhile. A new revision makes owners resend the newest message.
            entry.revision &+= 1
            effects.append(
                .notice(.channelProblem(app: entry.app, reason: "ChannelNotRegistered, but the channel exists")))
        case .missing where now - (entry.missedAt ?? now) < Self.missedMilliseconds:
            let since = entry.missedAt ?? now
            entry.missedAt = since
            entries[key] = entry
            lines[entry.app]?.suspected[key] = since + Self.missedMilliseconds
            // If the settings were wrong for a while, a former channel still exists and devices still follow it.
            search(key)
            return
        case .missing:
            entry.missedAt = nil
            entry.state = .replacing
            if entry.vainReplacements == 0 {
                lines[entry.app]?.queue.add(key, of: entry.producer)
            } else {
                // The last replacement went missing too, and each new channel counts against APNs' limit of 10,000.
                // Back off, and look for the name's former channels first.
                let pause = Self.vainMilliseconds.lowerBound << Int64(min(entry.vainReplacements - 1, 10))
                lines[entry.app]?.refused[key] = now + min(pause, Self.vainMilliseconds.upperBound)
                lines[entry.app]?.searches[key] = Search(dueAt: now)
            }
            effects.append(.notice(.channelLost(app: entry.app)))
        default:
            entries[key] = entry
            let due = now + pause(after: entry.suspicions - 1)
            lines[entry.app]?.suspected[key] = due
            return effects.append(.notice(.channelProblem(app: entry.app, reason: reason(response))))
        }
        entries[key] = entry
        effects.append(.write(key, entry.row))
        effects.append(.changed(key))
    }

    // MARK: Comparing

    /// Queues an operator's request to compare APNs' channels with the catalog. No channel is changed.
    func compare(origin: UInt64, app: UInt16, isNext: Bool) {
        if isNext, let comparison = lines[app]?.comparison {
            return effects.append(.response(origin: origin, .compared(comparison)))
        }
        guard (lines[app]?.comparers.count ?? 0) < settings.channelWaitersMax else {
            return refuse(origin, .overloaded, "too many reconcile requests are waiting", retry: true)
        }
        lines[app, default: Line()].comparers.append(origin)
    }

    func compared(app: UInt16, _ response: ChannelAnswer) {
        let origins = lines[app]?.comparers ?? []
        lines[app]?.comparers = []
        guard case .listed(let ids) = response else {
            for origin in origins { refuse(origin, .channelFailed, reason(response), retry: true) }
            return
        }
        let comparison = difference(app: app, to: Set(ids))
        lines[app]?.comparison = comparison
        for origin in origins { effects.append(.response(origin: origin, .compared(comparison))) }
    }

    private func difference(app: UInt16, to ids: Set<[UInt8]>) -> ChannelComparison {
        // Take the channels of all apps, because two configured apps may have the same bundle ID.
        let known = Set(entries.values.compactMap(\.channelID)).union(unloaded.keys)
        let owners = Dictionary(
            formers.flatMap { key, former in former.channels.map { ($0.id, key.name) } }, uniquingKeysWith: min)
        var differences = ids.subtracting(known).map {
            ChannelComparison.Difference(channelID: $0, formerlyOf: owners[$0])
        }
        for (key, entry) in entries where entry.app == app && entry.state == .live {
            guard let id = entry.channelID, !ids.contains(id) else { continue }
            differences.append(ChannelComparison.Difference(channelID: id, known: entry.summary(of: key)))
        }
        differences.sort { $0.channelID.lexicographicallyPrecedes($1.channelID) }
        return ChannelComparison(differences: differences, unansweredCreates: unansweredCreates[app] ?? 0)
    }

    // MARK: Deleting channels without a name

    /// Queues an operator's request to delete a channel by Apple's ID. It is refused if the channel belongs to a name.
    func discard(origin: UInt64, app: UInt16, channelID: [UInt8]) {
        guard (lines[app]?.discards.count ?? 0) < settings.channelWaitersMax else {
            return refuse(origin, .overloaded, "too many channels are being deleted", retry: true)
        }
        lines[app, default: Line()].discards.append(Discard(origin: origin, channelID: channelID))
    }

    /// The first queued request to delete a channel by ID that may proceed. Requests for a channel that belongs to a
    /// name are refused and dropped. That is checked only now, because an earlier operation may have assigned the
    /// channel.
    func nextDiscard(app: UInt16) -> Discard? {
        while let discard = lines[app]?.discards.first {
            if let owner = unloaded[discard.channelID] {
                lines[app]?.discards.removeFirst()
                refuse(discard.origin, asChannelOfUnloaded: owner)
                continue
            }
            guard
                let owner = entries.first(where: { $0.value.channelID == discard.channelID })?.key
                    ?? formerOwner(of: discard.channelID)
            else { return discard }
            lines[app]?.discards.removeFirst()
            let isFormer = entries[owner]?.channelID != discard.channelID
            refuse(
                discard.origin, .badField,
                "the channel \(isFormer ? "belonged" : "belongs") to \(owner.name)"
                    + (isFormer ? ", and devices may still subscribe to it" : ": delete it by its name"),
                at: "channel_id")
        }
        return nil
    }

    func refuse(_ origin: UInt64, asChannelOfUnloaded owner: Key) {
        let detail =
            "the channel belongs to \(owner.name) of the app \(owner.app), which the coordinator does not serve"
        refuse(origin, .badField, detail, at: "channel_id")
    }

    /// Whether APNs rejected a channel ID as malformed. Apple does not state the size of its IDs, so only APNs can
    /// detect some malformed ones.
    static func blamesID(_ reason: String) -> Bool {
        let words: [Substring] = reason.split(whereSeparator: { !$0.isLetter })
        return words.contains(where: { $0 == "BadChannelId" })
    }

    func discarded(app: UInt16, _ response: ChannelAnswer) {
        guard let discard = lines[app]?.discards.first else { return }
        lines[app]?.discards.removeFirst()
        lines[app]?.comparison = nil
        let origin = discard.origin
        switch response {
        case .deleted, .missing:
            effects.append(.response(origin: origin, .channelDeleted(wasKnown: response == .deleted)))
        case .refused(let reason) where Self.blamesID(reason):
            refuse(origin, .badField, reason, at: "channel_id")
        case .refused(let reason): refuse(origin, .channelFailed, reason)
        default: refuse(origin, .channelFailed, reason(response), retry: true)
        }
    }
}
