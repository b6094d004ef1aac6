package import CarillonActivityTypes
package import CarillonCards
package import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Codes
import LiveActivity
package import Wire

/// Serves operators' queries about keys.
package final class KeyInspector {
    /// The maximum number of late keys that are counted. An operator needs to know that many are late, not how many.
    private static let lateMax = 10_000
    /// Most keys that one query scans.
    private static let scanMax = 20_000
    /// For how many of those keys each device is examined, to see why it has no card.
    private static let detailedMax: Int = 100
    /// Most topics of one activity that are listed.
    private static let topicsMax: Int = 16
    /// A key is listed as failing once its newest state has been unsent for longer than this. Shorter waits are normal,
    /// because of pacing and budgets.
    private static let lateMilliseconds: Int64 = 3_000
    /// The same for a key that waits only for the pacing of Android devices, whose intervals reach 5 s.
    private static let pacedLateMilliseconds: Int64 = 15_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private(set) var waits: KeyWaits

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        waits = KeyWaits(monitor: events.monitor, pacedKeyHandles: [])
    }

    /// Sets the keys (`PushItem.keyHandle`) that wait for an Android device's rate limit, which only the lanes know.
    package func use(pacedKeyHandles: Set<UInt64>) {
        waits = KeyWaits(monitor: events.monitor, pacedKeyHandles: pacedKeyHandles)
    }

    /// Summarizes, for each app that has any, the keys whose newest state has been unsent for longer than
    /// `milliseconds`. Events that are withheld for lack of rights are left to `OwnerStatus.withheldEvents`.
    package func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        var found: [UInt16: LateStates] = [:]
        let limit = now.boot &- milliseconds
        for entry in events.monitor.lacking(before: limit, atMost: Self.lateMax, now: now)
        where cards.delay(of: entry.item) != .rights {
            let app = entry.item.account.app
            var late = found[app] ?? LateStates(app: app, example: entry.item.key)
            let age = now.boot &- entry.time
            if age > late.milliseconds {
                late.milliseconds = age
                late.example = entry.item.key
                late.reason = events.monitor.obstacle(entry.item)
                late.delay = cards.delay(of: entry.item)
            }
            late.keyCount += 1
            late.destinations += max(1, events.monitor.unservedCount(entry.item))
            if entry.item.isChannel { late.channels += 1 }
            // A key that was released recently is just waiting for its next regular turn, and is not counted.
            if entry.item.waiting != nil, entry.item.releasedAtMilliseconds < now.wall - milliseconds {
                late.waiting += 1
            }
            found[app] = late
        }
        return found.values.sorted { $0.app < $1.app }
    }

    /// How many keys have had a state refused or expired in the last 15 minutes, with none accepted since, and rows for
    /// up to `count` of them.
    package func recentMisses(atMost count: Int, now: Moment) -> (count: Int, rows: [KeyRow]) {
        let found = events.monitor.misses.recent(now: now)
        let rows: [KeyRow] = keyRows(found.prefix(count), now)
        return (found.count, rows)
    }

    /// How many activities' last state has reached no phone although nobody has chosen that, and rows for up to `count`
    /// of them. Only the latest `scanMax` that found no token are examined.
    package func unreachedKeys(atMost count: Int, now: Moment) -> (count: Int, rows: [KeyRow]) {
        let tokenless = events.monitor.misses.tokenless.keyStates.suffix(Self.scanMax).reversed().enumerated()
        let unsplit: [KeyState] = tokenless.filter { index, keyState in
            !wasStartedLate(keyState)
                && cards.absence(of: keyState, isDetailed: index < Self.detailedMax)?.isChosen != true
        }.map(\.element)
        let found: [KeyState] = events.keys.splits.activities.filter(isSplitWithoutAudience) + unsplit
        return (found.count, found.prefix(count).map { keyRow($0, now) })
    }

    /// No single part of a split activity knows that it is tokenless.
    private func isSplitWithoutAudience(_ keyState: KeyState) -> Bool {
        keyState.share != nil && !keyState.hasEnded && cards.absence(of: keyState) != nil
    }

    private func isTokenless(_ keyState: KeyState) -> Bool {
        events.monitor.misses.tokenless.contains(keyState)
            ? !wasStartedLate(keyState) : isSplitWithoutAudience(keyState)
    }

    /// Whether the newest state has found no device at first, but a later start has since carried it to a card.
    private func wasStartedLate(_ keyState: KeyState) -> Bool {
        guard events.monitor.misses.tokenless.contains(keyState),
            keyState.newest?.isStart == true || keyState.recent.last?.outcome.foundNoDevice == true
        else { return false }
        return cards.census(of: keyState).cards > 0 && cards.queries.funnel(of: keyState)?.accepted ?? 0 > 0
    }

    /// Rows for up to `count` activities whose calls have been refused for five minutes.
    package func lockedOutKeys(atMost count: Int, now: Moment) -> [KeyRow] {
        events.keys.lockouts.sample(atMost: count).filter(\.isUsed).map { keyRow($0, now) }
    }

    /// The keys whose devices have lacked the newest state for longest.
    package func worstKeys(atMost count: Int, now: Moment) -> [KeyRow] {
        keyRows(events.monitor.longestUnsent(atMost: count).map(\.item), now)
    }

    /// Rows for the keys whose name contains `text`, scanning `KeyTable` from slot `first`. `next` is the slot to
    /// continue from; nil at the end.
    package func keyRows(
        holding text: [UInt8], in list: DocumentQuery.List? = nil, from first: Int, atMost count: Int, now: Moment
    ) -> (rows: [KeyRow], next: Int?) {
        var rows: [KeyRow] = []
        var slot = min(max(0, first), events.keys.states.slots.count)
        let end = min(events.keys.states.slots.count, slot + Self.scanMax)
        while slot < end, rows.count < count {
            if let keyState = events.keys.states.slots[slot], !keyState.stem.isOfPartition,
                list == .ofTopic ? cards.topics(of: keyState).contains(text) : keyState.stem.ownNameBytes.holds(text),
                belongs(keyState, in: list, now)
            {
                rows.append(keyRow(keyState, now))
            }
            slot += 1
        }
        return (rows, slot < events.keys.states.slots.count ? slot : nil)
    }

    private func belongs(_ keyState: KeyState, in list: DocumentQuery.List?, _ now: Moment) -> Bool {
        let hasEnded: Bool = keyState.hasEnded && keyState.newest?.isDue(now: now) == true
        var hasBegun: Bool {
            keyState.newest != nil && cards.scheduledTime(of: keyState) == nil && !cards.isCancelled(keyState)
        }
        switch list {
        case nil, .ofTopic, .topics, .starts: return true
        case .live: return !hasEnded && hasBegun
        case .scheduled: return cards.schedules.count(of: keyState) > 0
        case .ended: return hasEnded
        case .failing:
            guard cards.lostPlans(of: keyState).isEmpty else { return true }
            let misses: Bool =
                events.monitor.misses[keyState] != nil
                || isTokenless(keyState) && cards.absence(of: keyState, isDetailed: false)?.isChosen != true
            let others: AudienceTotals? = keyState.share?.others
            let isLateElsewhere: Bool = (others?.unsentSeconds ?? 0) >= Self.lateMilliseconds / 1_000
            let failsHere: Bool = isLate(keyState, now) || misses
            let failsElsewhere: Bool = isLateElsewhere || others?.miss != nil
            return (failsHere || failsElsewhere) && hasBegun
        }
    }

    private func isLate(_ keyState: KeyState, _ now: Moment) -> Bool {
        let age: Int64 = keyState.unsentSinceMilliseconds.map { now.boot - $0 } ?? 0
        guard age > Self.lateMilliseconds else { return false }
        return age > Self.pacedLateMilliseconds
            || waits.awaited(by: keyState, delay: cards.delay(of: keyState)) != .androidPacing
    }

    package func schedule(holding text: [UInt8], atMost count: Int) -> ScheduleListing {
        ScheduleListing(cards.schedules, topics: topics, holding: text, atMost: count)
    }

    /// The channels and activities of all apps that have exactly this name.
    package func keyRows(called text: String, now: Moment) -> [KeyRow] {
        var rows: [KeyRow] = []
        for app in context.settings.apps {
            for kind in Key.Kind.allCases {
                guard let key = Key(app: app, kind: kind, name: text),
                    let row = events.keys.states[key].map({ keyRow($0, now) }) ?? view(ofUnusedChannel: key)?.row
                else { continue }
                rows.append(row)
            }
        }
        return rows
    }

    /// Counts a key's starts by `StartState.name`. In addition, `updated` counts starts for whose update token APNs
    /// has accepted a state, `counted` the starts scanned for that, and `known` all starts. `activities-off` is a
    /// part of `refused`.
    package func startCounts(of key: Key) -> [String: Int] {
        guard let keyState = events.keys.states[key], case let totals = startTotals(of: keyState), !totals.isEmpty
        else { return [:] }
        let all: StartList = cards.queries.starts(of: keyState)
        var counts = ["known": totals.reduce(0) { $0 + $1.count }, "counted": min(all.count, Self.scanMax)]
        for (state, reason, count) in totals {
            counts[state.name, default: 0] += count
            if reason == StartState.activitiesOff { counts[reason, default: 0] += count }
        }
        guard counts[StartState.joined.name] != nil else { return counts }
        for start in all.suffix(Self.scanMax) where start.state == .joined {
            if let token = events.tokens.reportedToken(of: start.name, instance: start.instance, keyState),
                events.tokens.active[token]?.wasServed == true
            {
                counts["updated", default: 0] += 1
            }
        }
        return counts
    }

    /// One page of the subscribers whose user or device contains `text`, and where the next page begins (nil at the
    /// end). Tokens in quarantine come first, then those in use, then devices that got a start and have no update
    /// token.
    package func subscriberPage(
        of key: Key, holding text: [UInt8], from first: Int, atMost count: Int
    ) -> (rows: [ActivityToken], next: Int?) {
        guard let keyState = events.keys.states[key] else { return ([], nil) }
        let held: [Destination] = events.tokens.quarantine.destinations(of: keyState)
        let used: [Subscriber] = keyState.tokens
        let started: StartList = cards.queries.starts(of: keyState)
        let total: Int = held.count + used.count + started.count
        var index = min(max(0, first), total)
        let end = min(total, index + Self.scanMax)
        var rows: [ActivityToken] = []
        while index < end {
            var found: ActivityToken?
            if index < held.count {
                if let entry = events.tokens.quarantine[held[index]] { found = ActivityToken(held[index], entry.row) }
            } else if index < held.count + used.count {
                let destination = used[index - held.count].destination
                if let entry = events.tokens.active[destination] { found = ActivityToken(entry) }
            } else {
                let start = started[index - held.count - used.count]
                if events.tokens.reportedToken(of: start.name, instance: start.instance, keyState) == nil,
                    let token = registry.table.tokens(of: start.name).first
                {
                    found = ActivityToken(token, of: start.name)
                    found?.isOnChannel = start.state == .channel
                }
            }
            if let found, ArraySlice(found.name.user).holds(text) || ArraySlice(found.name.device).holds(text) {
                if rows.count == count { break }
                rows.append(found)
            }
            index += 1
        }
        return (rows, index < total ? index : nil)
    }

    /// The details of a key for operators; nil if this node does not have it.
    package func view(of key: Key, now: Moment) -> KeyView? {
        guard let keyState = events.keys.states[key] else { return view(ofUnusedChannel: key) }
        return KeyView(
            row: keyRow(keyState, now), record: keyState.newest?.record, keyHandle: keyState.keyHandles.current,
            events: zip(keyState.recent.items, keyState.recent.entries).map {
                ($0.mark, $1.sequence, $1.instance, $1.outcome)
            },
            activity: activity(keyState).adding(keyState.share?.others),
            channelID: events.keys.channels[key.base]?.channelID,
            allowance: events.scheduler.admission.allowance(
                of: keyState.keyHandles.first, keyState.budgetAccount, now: now))
    }

    package func history(of key: Key) -> KeyHistory? {
        events.keys.states[key].map { KeyHistory($0, tokens: events.tokens, cards: cards.queries) }
    }

    /// A channel has no state before its first event. Every node knows it, but only its shard's owner reports it.
    private func view(ofUnusedChannel key: Key) -> KeyView? {
        guard let entry = events.keys.channels[key], entry.state == .live,
            context.shards.serves(context.shards.shard(of: key))
        else { return nil }
        return KeyView(
            row: KeyRow(key: key, isTokenless: false, isPartial: false, deferral: ""), keyHandle: .max, events: [],
            activity: ActivityResponse(key: key, event: nil, tokenCount: 0, tokens: [], starts: [], funnel: nil),
            channelID: entry.channelID)
    }

    /// The JSON of the `content-state` that the key's cards should show now; nil if none is due yet.
    package func contentState(of key: Key, now: Moment) -> [UInt8]? {
        guard let keyState = events.keys.states[key], let current = keyState.current, current.isDue(now: now),
            cards.scheduledTime(of: keyState) == nil, !cards.isCancelled(keyState)
        else { return nil }
        return RawObject(RawObject(Array(current.record.payload))?["aps"] ?? [])?["content-state"]
    }

    func keyRow(_ keyState: KeyState, _ now: Moment) -> KeyRow {
        let since = keyState.unsentSinceMilliseconds
        let isReplaced = events.keys.channels.watch.wasReplaced(keyState.key, now: now.boot)
        var row = KeyRow(
            key: keyState.instanceKey, event: keyState.newest?.record.event,
            acceptedAtMilliseconds: keyState.newest?.record.acceptedAtMilliseconds,
            unsentMilliseconds: since.map { max(0, now.boot - $0) },
            delay: since == nil ? nil : cards.delay(of: keyState), outcome: events.monitor.lastOutcome(keyState),
            isTokenless: isTokenless(keyState),
            isPartial: events.monitor.misses[keyState]?.isPartial ?? false, deferral: keyState.deferral ?? "",
            newChannelID: isReplaced ? events.keys.channels[keyState.key]?.channelID : nil)
        row.tokenCount = keyState.tokenCount
        row.startsAt = cards.scheduledTime(of: keyState)
        row.isCancelled = cards.isCancelled(keyState)
        row.nextEntryAt = keyState.nextEntryMilliseconds
        row.awaited = waits.awaited(by: keyState, delay: row.delay)
        row.endsAt = keyState.scheduledEnd(now: now)
        row.lateTokenInstance = keyState.lateTokens?.instance
        row.lateTokenAt = keyState.lateTokens?.latestAt
        row.waitingCardsEndAt = keyState.waitingCards?.endMilliseconds
        row.notifiesUsers = keyState.hasRunMemory && keyState.runMemory.notifiesUsers
        row.isAppPaused = context.holdsEvents(of: keyState)
        row.dispute = keyState.dispute
        row.lastCallAt = keyState.lastCallAt
        row.absence = cards.absence(of: keyState)
        row.awaitingRunCount = keyState.subscribers.awaitingRuns.count
        row.endedBy = keyState.newest.flatMap { $0.isAdminEnd ? $0.record.producer : nil }
        if row.outcome == .accepted, keyState.startsHaveDeliveredNewest { row.outcome = .apnsAccepted }
        if wasStartedLate(keyState) { row.outcome = .apnsAccepted }
        row.lostPlans = cards.lostPlans(of: keyState)
        row.refusedCount = events.tokens.quarantine.destinations(of: keyState).count
        for (state, reason, count) in startTotals(of: keyState) {
            if reason == StartState.activitiesOff { row.turnedOffCount += count }
            if state == .channel { row.onChannelCount += count }
            if state == .refused, reason != StartState.activitiesOff, reason != StartState.phoneFull {
                row.refusedCount += count
            }
        }
        if let others = keyState.share?.others { row.add(others) }
        return row
    }

    /// The number of start records with each state and reason. For a split activity, it includes the partitions.
    private func startTotals(of keyState: KeyState) -> [(state: StartState, reason: String, count: Int)] {
        cards.startTotals(of: keyState) + (keyState.share?.others.starts ?? []).map { ($0.state, $0.reason, $0.count) }
    }

    /// One row for each activity, however many of its partitions are in the list.
    private func keyRows(_ keyStates: some Sequence<KeyState>, _ now: Moment) -> [KeyRow] {
        var seen: Set<Key> = []
        return keyStates.filter { seen.insert($0.key.whole).inserted }.map { keyRow($0, now) }
    }

    /// The tokens and starts of a key's newest instance.
    func activity(_ keyState: KeyState) -> ActivityResponse {
        var response = ActivityResponse(
            key: keyState.instanceKey, event: keyState.newest?.record.event,
            tokenCount: keyState.tokenCount,
            tokens: Array(views(keyState).prefix(ActivityResponse.entriesMax)),
            starts: cards.queries.starts(of: keyState).suffix(ActivityResponse.entriesMax).filter(\.name.isNamed),
            funnel: cards.queries.funnel(of: keyState))
        response.timeline = keyState.timeline?.view
        return response
    }

    /// Whether the key's latest event is a start whose `input-push-channel` gets no broadcasts from this cluster.
    package func startsOnUnknownChannel(_ key: Key) -> Bool {
        guard let keyState = events.keys.states[key], let record = keyState.newest?.record, record.event == .start
        else {
            return false
        }
        let payload = Array(record.payload)
        guard let id = (try? JSONValue(parsing: payload.span))?["aps"]?["input-push-channel"]?.string else {
            return false
        }
        return !events.keys.channels.serves(
            Destination(kind: .channel, app: keyState.account.app, address: Array(id.utf8)))
    }

    package var topics: TopicInspector {
        TopicInspector(table: registry.table, cards: cards, appCount: context.settings.apps.count)
    }

    var starts: StartInspector { StartInspector(table: registry.table, cards: cards) }

    package func diagnosis(of key: Key, now: Moment) -> KeyDiagnosis {
        guard let keyState = events.keys.states[key] else { return KeyDiagnosis() }
        var found = KeyDiagnosis(
            hasLostChannel: cards.hasLostChannel(keyState) || keyState.share?.others.hasLostChannel == true,
            staleAt: cards.staleTime(of: keyState),
            priorityUse: events.scheduler.priorities.use(of: keyState, now: now.boot))
        found.loweredDeviceCount = events.scheduler.priorities.loweredDeviceCount(of: keyState, now: now.boot)
        found.noChannel = cards.counts(of: keyState).noChannel ?? keyState.share?.others.funnel.noChannel
        found.namedChannel = keyState.namedChannel.map { String(decoding: $0, as: UTF8.self) }
        found.followedChannel = cards.chosenChannelIDs(of: keyState).first.flatMap {
            events.keys.channels.name(ofID: $0, app: keyState.account.app)
        }
        found.silencedEventID = keyState.silencedEventID
        found.frozen = cards.frozenCards(of: keyState)
        found.tokenFaults = keyState.share?.others.tokenFaults ?? [:]
        found.topics = cards.topics(of: keyState).prefix(Self.topicsMax).sorted { $0.lexicographicallyPrecedes($1) }
            .map { topics.row($0, app: keyState.account.app) }
        for destination in events.tokens.quarantine.destinations(of: keyState).prefix(Self.scanMax) {
            guard let row = events.tokens.quarantine[destination]?.row, row.instance == keyState.instance,
                let fault = row.fault, fault != .dead
            else { continue }
            found.tokenFaults[fault.name, default: 0] += 1
        }
        for (state, reason, count) in startTotals(of: keyState) {
            if state == .refused { found.startRefusals[reason, default: 0] += count }
            if state == .tokenless { found.typeMismatch = found.typeMismatch ?? starts.typeMismatch(in: keyState) }
        }
        found.provider = onlyProvider(of: keyState)
        found.timeline = keyState.timeline?.view
        if found.provider != .fcm { found.doubts = cards.doubts(about: keyState) }
        return found
    }

    private func onlyProvider(of keyState: KeyState) -> PushProvider? {
        guard !keyState.isChannel, context.settings.androidApps.contains(keyState.account.app) else { return .apns }
        let others: AudienceTotals? = keyState.share?.others
        // Without a start, only an iOS app can have subscribed.
        guard var funnel = cards.queries.funnel(of: keyState) else { return .apns }
        if let others { funnel.add(others.funnel) }
        // `StartFunnel` counts the platform only of accepted starts, so the provider is known only if all were
        // accepted.
        guard funnel.accepted > 0, funnel.accepted >= funnel.targeted else { return nil }
        if funnel.onAndroid == 0 { return .apns }
        let tokenCount: Int = keyState.tokenCount + (others?.tokenCount ?? 0)
        return funnel.onAndroid >= max(funnel.accepted, tokenCount) ? .fcm : nil
    }

    /// A sample of the key's update tokens and its started devices' tokens. Quarantined ones come first, since they are
    /// the likely reason for the query.
    private func views(_ keyState: KeyState) -> [ActivityToken] {
        var views = (events.tokens.quarantine.destinations(of: keyState)).prefix(ActivityResponse.entriesMax).compactMap
        {
            destination in
            events.tokens.quarantine[destination].map { ActivityToken(destination, $0.row) }
        }
        for start in cards.queries.starts(of: keyState).suffix(ActivityResponse.entriesMax) {
            // The subscriber of an Android device has the same token, and is listed below.
            if start.state == .joined, registry.table.provider(of: start.name).subscribesAtStart,
                events.tokens.reportedToken(of: start.name, instance: start.instance, keyState) != nil
            {
                continue
            }
            views += registry.table.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + keyState.tokens.prefix(ActivityResponse.entriesMax).compactMap { token in
                events.tokens.active[token.destination].map { ActivityToken($0) }
            }
    }

    package func traceID(eventMark: UInt64, keyHandle: UInt64) -> TraceID? {
        events.keys.traceID(eventMark: eventMark, keyHandle: keyHandle)
    }

    package func key(ofKeyHandle keyHandle: UInt64) -> Key? { events.keys.key(ofKeyHandle: keyHandle) }

    package func newestRecord(of key: Key) -> EventRecord? { events.keys.newestRecord(of: key) }

    package func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        registry.deviceToken(of: name, kind, attributesType: attributesType)
    }
}

extension ArraySlice<UInt8> {
    /// Whether the bytes contain `text`.
    func holds(_ text: [UInt8]) -> Bool {
        guard let first = text.first else { return true }
        guard count >= text.count else { return false }
        for start in startIndex...(endIndex - text.count) where self[start] == first {
            if self[start..<start + text.count].elementsEqual(text) { return true }
        }
        return false
    }
}

extension ActivityToken {
    init(_ token: TokenEntry) {
        self.init(token.destination, token.row, isBehind: token.isBehind)
        awaitsNextRun = token.owner.instance == token.keyState.waitingCards?.instance
        awaitsRunUntil = token.awaitsRunUntil
        guard let late = token.keyState.lateTokens else { return }
        isLate = token.instance == late.instance && token.followsSinceMilliseconds >= late.firstAt
    }

    init(_ destination: Destination, _ row: TokenRow, isBehind: Bool = false) {
        self.init(
            destination: destination, attributesType: [],
            name: DeviceName(app: destination.app, user: row.user, device: row.device),
            registeredAtMilliseconds: row.registeredAtMilliseconds, isBehind: isBehind, fault: row.fault)
    }

    /// Describes a device's push-to-start or ordinary token.
    init(_ token: DeviceToken, of device: DeviceName) {
        self.init(
            destination: token.destination, attributesType: token.attributesType, name: device,
            registeredAtMilliseconds: token.registeredAtMilliseconds, isBehind: false, fault: token.fault)
    }
}
