import Codes
package import Delivery
package import LiveActivity
import Primitives
package import Wire

/// Answers the queries of callers and operators about keys.
final class KeyInspector {
    /// Most names that are looked at: an operator needs to know that it is many, not how many.
    private static let lateMax = 10_000
    /// Most names that one query scans.
    private static let lookMax = 20_000

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    let access: RightsCheck
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    let monitor: DeliveryMonitor
    private let starts: PushToStart
    private let scheduler: SendScheduler

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, registry: DeviceRegistry, tokens: UpdateTokens, monitor: DeliveryMonitor,
        starts: PushToStart, scheduler: SendScheduler
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.access = access
        self.registry = registry
        self.tokens = tokens
        self.monitor = monitor
        self.starts = starts
        self.scheduler = scheduler
    }

    private var now: Moment { context.now }

    /// The current use of each `[limits]` setting at which this node refuses new entries.
    var fillings: [(setting: String, count: Int, most: Int)] {
        var all: [(setting: String, count: Int, most: Int)] = [
            ("keys", keys.names.count, context.settings.keysMax),
            ("update_tokens", tokens.active.count + tokens.quarantine.count, context.settings.tokensMax),
        ]
        if shards.owns(Shard.registry) {
            all.append(("device_tokens", registry.table.load, context.settings.deviceTokensMax))
        }
        return all
    }

    /// The names that have lacked their newest state for longer than this, by app. Withheld events are left out,
    /// because neither budgets nor devices are to blame; `withheldEvents` has them.
    func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        var found: [UInt16: LateStates] = [:]
        let limit = now.bootMilliseconds &- milliseconds
        for entry in monitor.lacking(before: limit, atMost: Self.lateMax, now: now) where delay(entry.name) != .rights {
            let app = entry.name.account.app
            var late = found[app] ?? LateStates(app: app, example: entry.name.key)
            let age = now.bootMilliseconds &- entry.milliseconds
            if age > late.milliseconds {
                (late.milliseconds, late.example) = (age, entry.name.key)
                late.reason = monitor.obstacle(entry.name)
                late.delay = delay(entry.name)
            }
            late.names += 1
            late.destinations += max(1, monitor.unservedCount(entry.name))
            if entry.name.isChannel { late.channels += 1 }
            // A name that was released recently is just waiting for its next regular turn, and is not counted.
            if entry.name.waiting != nil, entry.name.releasedAtMilliseconds < now.wallMilliseconds - milliseconds {
                late.waiting += 1
            }
            found[app] = late
        }
        return found.values.sorted { $0.app < $1.app }
    }

    /// How many of the names that `missedCount` counts had their miss in the last 15 minutes, and some of them.
    func recentMisses(atMost count: Int, now: Moment) -> (count: Int, rows: [NameRow]) {
        let found = monitor.misses.recent(now: now)
        let rows: [NameRow] = found.prefix(count).map { nameRow($0, now) }
        return (found.count, rows)
    }

    /// Some of the names that `tokenlessCount` counts.
    func tokenlessNames(atMost count: Int, now: Moment) -> [NameRow] {
        monitor.misses.tokenless.names.suffix(count).reversed().map { nameRow($0, now) }
    }

    /// The names whose devices have lacked the newest state for longest.
    func worstNames(atMost count: Int, now: Moment) -> [NameRow] {
        monitor.longestUnsent(atMost: count).map { nameRow($0.name, now) }
    }

    /// Names that contain `text`, scanning from slot `first`. `next` is the slot to continue from; nil at the end.
    func names(
        holding text: [UInt8], from first: Int, atMost count: Int, now: Moment
    ) -> (rows: [NameRow], next: Int?) {
        var rows: [NameRow] = []
        var slot = min(max(0, first), keys.names.slots.count)
        let end = min(keys.names.slots.count, slot + Self.lookMax)
        while slot < end, rows.count < count {
            if let name = keys.names.slots[slot], name.stem.ownNameBytes.holds(text) { rows.append(nameRow(name, now)) }
            slot += 1
        }
        return (rows, slot < keys.names.slots.count ? slot : nil)
    }

    /// The channels and activities of all apps that have exactly this name.
    func names(called text: String, now: Moment) -> [NameRow] {
        var rows: [NameRow] = []
        for app in context.settings.apps {
            for kind in Key.Kind.allCases {
                guard let key = Key(app: app, kind: kind, name: text), let name = keys.names[key] else { continue }
                rows.append(nameRow(name, now))
            }
        }
        return rows
    }

    /// Counts a name's starts by `StartState.name`. In addition, `updated` counts starts for whose update token APNs
    /// has accepted a state, `counted` the starts scanned, and `known` all starts. `activities-off` is a part of
    /// `refused`.
    func startCounts(of key: Key) -> [String: Int] {
        guard let name = keys.names[key], let all = starts.records[name]?.ledger, !all.isEmpty else { return [:] }
        var counts = ["known": all.count, "counted": min(all.count, Self.lookMax)]
        for start in all.suffix(Self.lookMax) {
            counts[start.state.name, default: 0] += 1
            if start.reason == StartSelector.activitiesOff { counts[start.reason, default: 0] += 1 }
            guard start.state == .joined else { continue }
            if let token = tokens.reportedToken(of: start, name), tokens.active[token]?.wasServed == true {
                counts["updated", default: 0] += 1
            }
        }
        return counts
    }

    /// One page of the followers whose user or device holds a text, and where the next page begins (nil at the end).
    /// Tokens in quarantine come first, then those in use, then devices that got a start and have no update token.
    func followerPage(
        of key: Key, holding text: [UInt8], from first: Int, atMost count: Int
    ) -> (rows: [ActivityToken], next: Int?) {
        guard let name = keys.names[key] else { return ([], nil) }
        let held: [Destination] = tokens.quarantine.destinations(of: name)
        let used: [Follower] = name.tokens
        let started: StartLedger = ledger(of: name)
        let total: Int = held.count + used.count + started.count
        var place = min(max(0, first), total)
        let end = min(total, place + Self.lookMax)
        var rows: [ActivityToken] = []
        while place < end {
            var found: ActivityToken?
            if place < held.count {
                if let entry = tokens.quarantine[held[place]] { found = ActivityToken(held[place], entry.row) }
            } else if place < held.count + used.count {
                let destination = used[place - held.count].destination
                if let entry = tokens.active[destination] { found = ActivityToken(entry) }
            } else {
                let start = started[place - held.count - used.count]
                if tokens.reportedToken(of: start, name) == nil, let token = registry.table.tokens(of: start.name).first
                {
                    found = ActivityToken(token, of: start.name)
                    found?.isOnChannel = start.state == .channel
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
    func view(of key: Key, now: Moment) -> NameView? {
        guard let name = keys.names[key] else { return nil }
        return NameView(
            row: nameRow(name, now), record: name.newest?.record, ticket: name.tickets.current,
            events: zip(name.recent.items, name.recent.entries).map {
                ($0.mark, $1.instance, $1.outcome)
            },
            activity: activity(name), channelID: keys.channels[key.base]?.channelID,
            allowance: scheduler.admission.allowance(of: name.tickets.first, name.budgetAccount, now: now))
    }

    func nameRow(_ name: Name, _ now: Moment) -> NameRow {
        let since = name.unsentSinceMilliseconds
        let isReplaced = keys.channels.watch.wasReplaced(name.key, now: now.bootMilliseconds)
        return NameRow(
            key: name.instanceKey, event: name.newest?.record.event,
            acceptedAtMilliseconds: name.newest?.record.acceptedAtMilliseconds,
            unsentMilliseconds: since.map { max(0, now.bootMilliseconds - $0) },
            delay: since == nil ? nil : delay(name), outcome: monitor.lastOutcome(name),
            isTokenless: monitor.misses.tokenless.contains(name),
            isPartial: monitor.misses[name]?.isPartial ?? false, deferral: name.deferral ?? "",
            newChannelID: isReplaced ? keys.channels[name.key]?.channelID : nil)
    }

    private func delay(_ name: Name) -> Delay {
        if !context.maySend { return .lease }
        if buffer.storeIsFailing { return .disk }
        let shard = shards[name.shard]
        if shard.isPaused { return .move }
        if name.lacksChannel { return .channel }
        if let start = starts.records[name]?.anchor, start.sending === name.newest {
            if case .timer(let delay) = start.wait { return delay }
            if case .budget = start.wait { return .budget(.app) }
        }
        guard name.waiting == nil else {
            // Admit does not know the reason of this wait.
            if access.isWithheld(name) { return .rights }
            if context.lanesAreFull { return .lanes }
            return scheduler.admission.deferral(of: name.tickets.first).map { .budget($0) } ?? .turn
        }
        if name.offeredBatch > shard.committed { return .copies }
        // The name keeps a channel that APNs has rejected until the loss is confirmed.
        if name.unsettled.isEmpty, let reason = monitor.misses[name]?.outcome.reason,
            reason == "ChannelNotRegistered" || reason == "BadChannelId"
        {
            return .channel
        }
        if name.deferral != nil { return .apns }
        return scheduler.exhaustedApps.contains(name.account.app) ? .budget(.app) : .answer
    }

    func showActivity(_ origin: UInt64, _ key: Key) {
        guard let name = keys.names[key], key.kind == .activity else {
            return refuseUnknown(origin, key)
        }
        buffer.answerAfterWrites(name.shard, origin, .activity(activity(name)))
    }

    private func ledger(of name: Name) -> StartLedger {
        starts.records[name]?.ledger ?? StartLedger(app: name.account.app, instance: name.instance)
    }

    /// The tokens and starts of a name's newest instance.
    private func activity(_ name: Name) -> ActivityAnswer {
        ActivityAnswer(
            key: name.instanceKey, event: name.newest?.record.event,
            tokenCount: name.tokenCount,
            tokens: Array(views(name).prefix(ActivityAnswer.entriesMax)),
            starts: ledger(of: name).suffix(ActivityAnswer.entriesMax).filter(\.name.isNamed).map {
                ActivityStart($0)
            }, funnel: starts.records[name]?.funnel)
    }

    /// Whether the key's latest event is a start whose `input-push-channel` gets no broadcasts from this cluster.
    func startsOnUnknownChannel(_ key: Key) -> Bool {
        guard let name = keys.names[key], let record = name.newest?.record, record.event == .start else { return false }
        let payload = Array(record.payload)
        guard let id = (try? JSONValue(parsing: payload.span))?["aps"]?["input-push-channel"]?.string else {
            return false
        }
        return !keys.channels.serves(Destination(kind: .channel, app: name.account.app, address: Array(id.utf8)))
    }

    /// Why APNs rejects a token of the key's latest instance. Dead tokens are normal, and do not count.
    func tokenFault(of key: Key) -> TokenFault? {
        guard let name = keys.names[key] else { return nil }
        let rows = tokens.quarantine.destinations(of: name).prefix(ActivityAnswer.entriesMax).compactMap {
            tokens.quarantine[$0]?.row
        }
        return rows.first { $0.instance == name.instance && $0.fault != .dead }?.fault
    }

    /// Quarantined tokens come first, since they are the likely reason for the query.
    private func views(_ name: Name) -> [ActivityToken] {
        var views = (tokens.quarantine.destinations(of: name)).prefix(ActivityAnswer.entriesMax).compactMap {
            destination in
            tokens.quarantine[destination].map { ActivityToken(destination, $0.row) }
        }
        for start in ledger(of: name).suffix(ActivityAnswer.entriesMax) {
            views += registry.table.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + name.tokens.prefix(ActivityAnswer.entriesMax).compactMap { token in
                tokens.active[token.destination].map { ActivityToken($0) }
            }
    }

    // MARK: Requests of callers

    // Answers `get` and `status`. Like acknowledgements, answers wait for the commit, so that callers never see state
    // that a crash could undo.

    func get(_ origin: UInt64, _ key: Key, _ instance: UInt32?) {
        guard let name = keys.names[key], let record = name.newest?.record,
            instance == nil || instance == record.instance
        else { return refuseUnknown(origin, key) }
        let current = name.standing?.record ?? record
        let answer = StateAnswer(
            key: name.instanceKey, record: current,
            outcome: name.recent.outcome(ofSequence: current.version.sequence) ?? .unknown)
        buffer.afterWrites(of: name, .reply(origin: origin, .state(answer)))
    }

    func status(_ origin: UInt64, _ eventID: [UInt8], _ key: Key?, _ instance: UInt32?) {
        guard let name = find(eventID, key),
            let answer = starts.records[name]?.status(of: eventID, instance: instance)
                ?? name.status(of: eventID, instance: instance)
        else {
            return refuseUnknown(
                origin, key, "no such event among the last 16 of its key")
        }
        // Without a key `handle` could not tell the shard.
        guard !buffer.isStuck(name.shard) else { return buffer.refuseStuck(origin) }
        buffer.afterWrites(of: name, .reply(origin: origin, .status(answer)))
    }

    /// Refuses a request as unknown, or as moved if this node does not own the key's shard.
    private func refuseUnknown(_ origin: UInt64, _ key: Key?, _ detail: String = "") {
        if let key, !shards.serves(shards.shard(of: key)) { return outbox.refuseMoved(origin) }
        outbox.refuse(origin, .unknownKey, detail)
    }

    private func find(_ eventID: [UInt8], _ key: Key?) -> Name? {
        guard !eventID.isEmpty else { return nil }
        if let key { return keys.names[key] }
        return keys.names.slots.lazy.compactMap(\.self).first { $0.recent.find(id: eventID) != nil }
    }
}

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

extension ActivityToken {
    init(_ token: TokenEntry) { self.init(token.destination, token.row, isBehind: token.isBehind) }

    init(_ destination: Destination, _ row: TokenRow, isBehind: Bool = false) {
        self.init(
            destination: destination, attributesType: [],
            name: DeviceName(app: destination.app, user: row.user, device: row.device),
            registeredAtMilliseconds: row.registeredAtMilliseconds, isBehind: isBehind, fault: row.fault)
    }

    /// A token that belongs to a device.
    init(_ token: DeviceToken, of device: DeviceName) {
        self.init(
            destination: token.destination, attributesType: token.attributesType, name: device,
            registeredAtMilliseconds: token.registeredAtMilliseconds, isBehind: false, fault: token.fault)
    }
}

extension ActivityStart {
    init(_ start: DeviceStart) {
        self.init(
            name: start.name, instance: start.instance, state: start.state, sinceMilliseconds: start.sinceMilliseconds,
            reason: start.reason)
    }
}
