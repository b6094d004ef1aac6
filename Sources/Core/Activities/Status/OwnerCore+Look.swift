package import Delivery
package import LiveActivity
package import Wire

/// The summary of a name in an operator's listing.
package struct NameRow: Hashable, Sendable {
    /// App and name with the newest instance.
    package var key: Key
    /// The newest event; nil before the first.
    package var event: EventKind?
    /// When that was accepted, in milliseconds since 1970.
    package var acceptedAtMilliseconds: Int64?
    /// For how long its devices have lacked it, in milliseconds; nil: nothing waits.
    package var unsentMilliseconds: Int64?
    /// Why the newest event has not reached the devices.
    package var delay: Delay?
    /// What became of its newest state. A refusal or an expiry stays here until APNs takes a state.
    package var outcome: EventOutcome?
    /// Whether its last state found no token to go to.
    package var isTokenless: Bool
    /// Whether `outcome` holds for only some of its devices, and APNs took the state for others.
    package var isPartial: Bool
    /// Why a lane has put off its newest event; empty when none has.
    package var deferral: String
    /// The ID of its channel, if that has lately replaced one that APNs had lost.
    package var newChannelID: [UInt8]?
}

/// The details of a name that an operator may see.
package struct NameView: Sendable {
    /// The summary that listings show.
    package var row: NameRow
    /// The name's newest record.
    package var record: Record?
    /// The ticket that identifies the name to the lanes.
    package var ticket: UInt64
    /// The newest events, oldest first, with hashes of their IDs.
    package var events: [(mark: UInt64, instance: UInt32, outcome: EventOutcome)]
    /// The name's update tokens and starts.
    package var activity: ActivityAnswer
    /// Apple's ID of its channel.
    package var channelID: [UInt8]?
    /// What is left of the name's own budget.
    package var allowance: BudgetLeft?
}

/// Queries for operators. The cost of each is bounded, however many names there are.
extension OwnerCore {
    /// Most names that one query scans.
    private static let lookMax = 20_000

    /// The names whose devices have lacked the newest state for longest.
    package func worstNames(atMost count: Int, now: Moment) -> [NameRow] {
        unsent.earliest(count, lookingAt: 2_000) { entry in
            entry.name.unsentSinceMilliseconds == entry.milliseconds
        }.map { nameRow($0.name, now) }
    }

    /// Names that contain `text`, scanning from slot `first`. `next` is the slot to continue from; nil at the end.
    package func names(
        holding text: [UInt8], from first: Int, atMost count: Int, now: Moment
    ) -> (rows: [NameRow], next: Int?) {
        var rows: [NameRow] = []
        var slot = min(max(0, first), names.slots.count)
        let end = min(names.slots.count, slot + Self.lookMax)
        while slot < end, rows.count < count {
            if let name = names.slots[slot], name.stem.ownNameBytes.holds(text) { rows.append(nameRow(name, now)) }
            slot += 1
        }
        return (rows, slot < names.slots.count ? slot : nil)
    }

    /// The channels and activities of all apps that have exactly this name.
    package func names(called text: String, now: Moment) -> [NameRow] {
        var rows: [NameRow] = []
        for app in settings.apps {
            for kind in Key.Kind.allCases {
                guard let key = Key(app: app, kind: kind, name: text), let name = names[key] else { continue }
                rows.append(nameRow(name, now))
            }
        }
        return rows
    }

    /// The newest record of a name.
    package func newestRecord(of key: Key) -> Record? { names[key]?.newest?.record }

    /// Counts a name's starts by `StartState.name`. In addition, `updated` counts starts for whose update token APNs
    /// has accepted a state, `counted` the starts scanned, and `known` all starts.
    package func startCounts(of key: Key) -> [String: Int] {
        guard let name = names[key], let all = starts[name]?.all else { return [:] }
        var counts = ["known": all.count, "counted": min(all.count, Self.lookMax)]
        for start in all.suffix(Self.lookMax) {
            counts[start.state.name, default: 0] += 1
            guard start.state == .joined else { continue }
            if let token = reportedToken(of: start, name), tokens[token]?.wasServed == true {
                counts["updated", default: 0] += 1
            }
        }
        return counts
    }

    /// The update token that a device has registered for an activity that was started on it.
    private func reportedToken(of start: DeviceStart, _ name: Name) -> Destination? {
        var owner = TokenOwner(name: name, instance: start.instance, user: start.name.user, device: start.name.device)
        // An app may register its token without naming the user.
        if tokens[owner] == nil { owner.user = [] }
        return tokens[owner]?.destination
    }

    /// One page of the followers whose user or device holds a text, and where the next page begins (nil at the end).
    /// Tokens in quarantine come first, then those in use, then devices that got a start and have no update token.
    package func followerPage(
        of key: Key, holding text: [UInt8], from first: Int, atMost count: Int
    ) -> (rows: [ActivityToken], next: Int?) {
        guard let name = names[key] else { return ([], nil) }
        let held: [Destination] = quarantine.destinations(of: name)
        let used: [Follower] = name.tokens
        let started: [DeviceStart] = starts[name]?.all ?? []
        let total: Int = held.count + used.count + started.count
        var place = min(max(0, first), total)
        let end = min(total, place + Self.lookMax)
        var rows: [ActivityToken] = []
        while place < end {
            var found: ActivityToken?
            if place < held.count {
                if let entry = quarantine[held[place]] { found = ActivityToken(held[place], entry.row) }
            } else if place < held.count + used.count {
                let destination = used[place - held.count].destination
                if let entry = tokens[destination] { found = ActivityToken(entry) }
            } else {
                let start = started[place - held.count - used.count]
                if reportedToken(of: start, name) == nil, let token = deviceTable.tokens(of: start.name).first {
                    found = ActivityToken(token, of: start.name)
                }
            }
            if let found, ArraySlice(found.name.user).holds(text) || ArraySlice(found.name.device).holds(text) {
                if rows.count == count { break }
                rows.append(found)
            }
            place += 1
        }
        return (rows, place < total ? place : nil)
    }

    /// One name; nil when nothing is known of it here.
    package func view(of key: Key, now: Moment) -> NameView? {
        guard let name = names[key] else { return nil }
        return NameView(
            row: nameRow(name, now), record: name.newest?.record, ticket: name.tickets.current,
            events: zip(name.recent.items, name.recent.entries).map {
                ($0.mark, $1.instance, $1.outcome)
            },
            activity: activity(name), channelID: channels[key.base]?.channelID,
            allowance: admission.allowance(of: name.tickets.first, name.account, now: now))
    }

    func nameRow(_ name: Name, _ now: Moment) -> NameRow {
        let since = name.unsentSinceMilliseconds
        let isReplaced = channels.watch.wasReplaced(name.key, now: now.bootMilliseconds)
        return NameRow(
            key: name.instanceKey, event: name.newest?.record.event,
            acceptedAtMilliseconds: name.newest?.record.acceptedAtMilliseconds,
            unsentMilliseconds: since.map { max(0, now.bootMilliseconds - $0) },
            delay: since == nil ? nil : delay(name), outcome: lastOutcome(name),
            isTokenless: misses.tokenless.contains(name),
            isPartial: misses[name]?.isPartial ?? false, deferral: name.deferral ?? "",
            newChannelID: isReplaced ? channels[name.key]?.channelID : nil)
    }

    func delay(_ name: Name) -> Delay {
        if !maySend { return .lease }
        if storeIsFailing { return .disk }
        let shard = shards[Int(name.shard)]
        if shard.isPaused { return .move }
        if name.lacksChannel { return .channel }
        guard name.waiting == nil else {
            // Admit does not know the reasons of these two waits.
            if isWithheld(name) { return .rights }
            if name.waiting?.isDue(now: now) == true, waitsForDevices(name) { return .devices }
            if lanesAreFull { return .lanes }
            return admission.deferral(of: name.tickets.first).map { .budget($0) } ?? .turn
        }
        if name.offeredBatch > shard.committed { return .copies }
        // The name keeps a channel that APNs has rejected until the loss is confirmed.
        if name.unsettled.isEmpty, let reason = misses[name]?.outcome.reason,
            reason == "ChannelNotRegistered" || reason == "BadChannelId"
        {
            return .channel
        }
        return name.deferral != nil ? .apns : .answer
    }
}

extension ArraySlice<UInt8> {
    /// Whether the bytes contain `text`.
    fileprivate func holds(_ text: [UInt8]) -> Bool {
        guard let first = text.first else { return true }
        guard count >= text.count else { return false }
        for start in startIndex...(endIndex - text.count) where self[start] == first {
            if self[start..<start + text.count].elementsEqual(text) { return true }
        }
        return false
    }
}
