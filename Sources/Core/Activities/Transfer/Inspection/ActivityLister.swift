import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
package import Wire

/// Builds this node's part of a page of activities. It reads whole shards, and a bounded number of keys in each turn.
package final class ActivityLister {
    private static let visitsPerRequest: Int = 10_000
    private static let visitsPerTurn: Int = 20_000
    /// How many scanned keys one listed activity counts as, against `visitsPerRequest` and `visitsPerTurn`.
    private static let entryCost: Int = 8

    private var visitsInTurn: Int = 0
    private let context: OwnerContext
    private let keys: KeyStore
    private let cards: CardLayer

    package init(context: OwnerContext, keys: KeyStore, cards: CardLayer) {
        self.context = context
        self.keys = keys
        self.cards = cards
    }

    package func endTurn() { visitsInTurn = 0 }

    /// Replies with this node's part of a page of an app's activities. `scope` has the name prefixes that the caller
    /// may see.
    package func serve(_ origin: UInt64, _ app: UInt16, _ listing: ActivityListing, _ scope: [[UInt8]]) {
        guard visitsInTurn < Self.visitsPerTurn else {
            return context.outbox.refuse(origin, .overloaded, "the node is busy with other lists of activities")
        }
        let prefix: [UInt8] = Array(listing.prefix.utf8)
        let topic: [UInt8] = Array(listing.topic.utf8)
        let part: ActivityListPart = part(of: listing, among: candidates(for: listing, app: app)) { keyState in
            guard keyState.account.app == app else { return false }
            let name: ArraySlice<UInt8> = keyState.stem.ownNameBytes
            guard name.starts(with: prefix), scope.contains(where: { name.starts(with: $0) }) else { return false }
            guard isInScope(keyState, of: listing), topic.isEmpty || cards.topics(of: keyState).contains(topic) else {
                return false
            }
            guard listing.status != .held else { return hasHeldEvent(keyState) || heldStartCount(of: keyState) > 0 }
            guard listing.status != .lost else { return !cards.lostPlans(of: keyState).isEmpty }
            guard !keyState.isChannel || listing.scope == .channels else { return false }
            guard listing.status != .notApplied else { return keyState.dispute != nil }
            guard let wanted = listing.status else { return true }
            return wanted == .scheduled ? cards.hasScheduledStart(keyState) : status(of: keyState) == wanted
        }
        context.outbox.emit(.reply(origin: origin, .activities(part)))
    }

    private func isInScope(_ keyState: KeyState, of listing: ActivityListing) -> Bool {
        switch listing.scope {
        case .activities: !keyState.stem.isOfPartition
        case .channels: keyState.isChannel && keyState.newest != nil
        case .onChannel(let name): !keyState.isChannel && runs(keyState, on: name)
        }
    }

    /// Partitions count too, because they have the automatic channels of a split activity.
    private func runs(_ keyState: KeyState, on name: String) -> Bool {
        guard keyState.newest != nil, !keyState.isOver(keyState.instance, now: context.now) else { return false }
        if keyState.channels(of: keyState.instance).contains(where: { $0.key.name == name }) { return true }
        if keyState.namedChannel?.elementsEqual(name.utf8) == true { return true }
        let chosen: [[UInt8]] = cards.chosenChannelIDs(of: keyState)
        visitsInTurn += chosen.count * Self.entryCost
        guard !chosen.isEmpty, let key = Key(app: keyState.key.app, kind: .channel, name: name) else { return false }
        return keys.channels.destinations(of: key, app: keyState.account.app).contains { chosen.contains($0.address) }
    }

    private func part(of listing: ActivityListing, among candidates: [KeyState]?, where isListed: (KeyState) -> Bool)
        -> ActivityListPart
    {
        let byShard: [UInt16: [KeyState]]? = candidates.map { Dictionary(grouping: $0, by: \.shard) }
        let visitsMax: Int = visitsInTurn + Self.visitsPerRequest
        var part = ActivityListPart()
        var bytes: Int = 0
        for shard in listing.cursor.shard..<Shard.count where context.shards.serves(shard) {
            guard visitsInTurn < visitsMax else { break }
            let all: [KeyState] = byShard.map { $0[shard] ?? [] } ?? keys.states(in: shard)
            part.shards.append(shard)
            guard !all.isEmpty else { continue }
            visitsInTurn += all.count
            let found: [(place: ActivityListing.Cursor, keyState: KeyState)] = all.filter(isListed).map {
                (ActivityListing.Cursor(shard: shard, name: Array($0.stem.ownNameBytes), isChannel: $0.isChannel), $0)
            }
            for (place, keyState) in found.sorted(by: { $0.place < $1.place }) where place >= listing.cursor {
                guard part.items.count < listing.limit, bytes < ActivityListing.pageBytesMax else {
                    part.stop = place
                    return part
                }
                let entry: ActivityList.Entry = entry(of: keyState)
                part.items.append(ActivityListPart.Item(shard: shard, entry))
                bytes += entry.byteCount
                visitsInTurn += Self.entryCost + entry.scheduledCount + entry.lostCount
            }
        }
        return part
    }

    /// The keys that an index finds for the listing. Nil if all must be scanned, because no index fits, or because it
    /// has `visitsPerRequest` or more.
    private func candidates(for listing: ActivityListing, app: UInt16) -> [KeyState]? {
        let found: [KeyState]
        if listing.isExact {
            found = Key.Kind.allCases.compactMap { state(of: $0, named: listing.prefix, app: app) }
        } else if case .onChannel(let name) = listing.scope {
            guard let key = Key(app: context.settings.apps[Int(app)], kind: .channel, name: name) else { return [] }
            guard !key.isOfAutomaticChannel else { return nil }
            found = Array(users(of: key, app: app))
        } else if listing.status == .scheduled {
            found = cards.schedules.activities(atMost: Self.visitsPerRequest)
        } else {
            return nil
        }
        visitsInTurn += min(found.count, Self.visitsPerRequest)
        return found.count < Self.visitsPerRequest ? found : nil
    }

    private func state(of kind: Key.Kind, named name: String, app: UInt16) -> KeyState? {
        Key(app: context.settings.apps[Int(app)], kind: kind, name: name).flatMap { keys.states[$0] }
    }

    /// The activities whose starts have chosen one of the backend's channels, and the one whose run has named it.
    private func users(of channel: Key, app: UInt16) -> Set<KeyState> {
        let sender = String(decoding: keys.channels[channel]?.sender.activity ?? [], as: UTF8.self)
        let named: [KeyState] = state(of: .activity, named: sender, app: app).map { [$0] } ?? []
        return keys.channels.destinations(of: channel, app: app).reduce(Set(named)) {
            $0.union(cards.activities(choosing: $1.address))
        }
    }

    private func status(of keyState: KeyState) -> ActivityListing.Status? {
        guard let newest = keyState.newest else { return nil }
        if newest.isEnd, newest.isDue(now: context.now) { return .ended }
        let isScheduled: Bool = cards.hasScheduledStart(keyState)
        guard isScheduled || newest.isCancelled || newest.isLost, keyState.wholeTokenCount(of: keyState.instance) == 0,
            cards.queries.starts(of: keyState).isEmpty, keyState.share?.others.starts.isEmpty != false
        else { return .live }
        return isScheduled ? .scheduled : nil
    }

    private func entry(of keyState: KeyState) -> ActivityList.Entry {
        let lost: [PlanView] = cards.lostPlans(of: keyState)
        let status: ActivityListing.Status? = lost.isEmpty ? status(of: keyState) : .lost
        var entry = ActivityList.Entry(
            activity: keyState.key.name, instance: keyState.instance, status: status?.rawValue ?? "none")
        entry.lost = Array(lost.prefix(PlanView.listedMax))
        entry.lostCount = lost.count
        entry.isChannel = keyState.isChannel
        entry.updatedAtMilliseconds = (keyState.newest?.record.acceptedAtMilliseconds ?? .zero).milliseconds
        entry.tokenCount = keyState.wholeTokenCount(of: keyState.instance)
        entry.scheduledCount = cards.schedules.count(of: keyState)
        entry.scheduled = cards.schedules.views(of: keyState)
        entry.endsAtMilliseconds = keyState.scheduledEnd(now: context.now)?.milliseconds
        entry.cardCount = cards.removableCount(of: keyState)
        entry.isCancelled = cards.isCancelled(keyState)
        entry.isHeld = hasHeldEvent(keyState)
        entry.heldStartCount = heldStartCount(of: keyState)
        entry.isCutShort = keyState.isCutShort
        entry.dispute = keyState.dispute
        entry.usesEvents = !keyState.isChannel && keyState.newest != nil && !keyState.usesPut
        return entry
    }

    private func hasHeldEvent(_ keyState: KeyState) -> Bool {
        guard context.holdsEvents(of: keyState) else { return false }
        let turnAt: WallTime =
            keyState.nextTurn(now: context.now).map { $0.notBefore ?? .distantPast } ?? .distantFuture
        return min(turnAt, keyState.nextEntryMilliseconds ?? .distantFuture) <= context.now.wall
            || keyState.share?.others.unsentSeconds != nil
    }

    private func heldStartCount(of keyState: KeyState) -> Int {
        context.isAppPaused(keyState) ? cards.unstartedCount(of: keyState) : 0
    }
}

extension ScheduleEditor {
    /// The activity's earliest scheduled starts, at most `ScheduledStartView.listedMax`, in the form of API responses.
    func views(of keyState: KeyState) -> [ScheduledStartView] {
        starts(of: keyState, atMost: ScheduledStartView.listedMax).map { start in
            ScheduledStartView(
                id: start.eventID, notBeforeMilliseconds: start.dueAt.milliseconds, topics: start.targets.topics,
                recipients: start.targets.recipients.lazy.map { (user: $0.user, device: $0.device) })
        }
    }
}
