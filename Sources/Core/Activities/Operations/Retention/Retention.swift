package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
package import Wire

/// Forgets a key when no phone can show it any more, when its channel is deleted, or on request.
///
/// These invariants hold:
/// - No key is forgotten for its age while the node lacks a lease or its disk is failing.
/// - A key with a scheduled start, a pending timeline entry or a card to renew never counts as unused.
/// - An unused channel in the catalog is not forgotten at once. Its deletion is requested, and its key is forgotten
///   after that.
/// - An unused part of a split activity is only reported, through `takeUnusedParts`.
package final class Retention {
    /// The maximum number of keys that one turn checks and forgets, which takes a few milliseconds.
    private static let forgottenPerTurn = 256

    package let deleter: RowDeleter
    /// When each key is next checked for being old enough to forget.
    private var aging = TimeLine<BootTime, KeyState>()
    /// The handles of keys that were forgotten in this turn, if lanes may have their offers.
    private var forgottenKeyHandles: [UInt64] = []
    private var unusedParts: [KeyState] = []
    /// Keys whose state belongs to a channel with a later date than the one in the catalog, or to one that the catalog
    /// has given to an activity.
    private var aheadOfCatalog: [Key] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        deleter = RowDeleter(context: context, tokens: events.tokens, settler: events.settler, cards: cards)
    }

    private var now: Moment { context.now }

    /// Whether `forgetFormerChannelsWithLaterDates` has keys to check.
    package var mayHoldFormerChannels: Bool { !aheadOfCatalog.isEmpty }

    /// Whether `withdrawForgotten` has offers to withdraw.
    package var hasOffersToWithdraw: Bool { !forgottenKeyHandles.isEmpty }

    /// The minimum time for which a newly loaded key is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var recheckMilliseconds: Int64 { min(600_000, context.settings.activityKeepMilliseconds / 4) }

    /// Records an event or a registration as the key's last use.
    package func noteUse(_ keyState: KeyState, notBefore: WallTime? = nil) {
        keyState.noteUse(now: now, notBefore: notBefore)
        if !keyState.lifetime.isWatched { watchAge(keyState) }
    }

    /// How long a key is kept after its last use; nil for a channel that is kept until it is deleted.
    private func keepMilliseconds(_ keyState: KeyState) -> Int64? {
        guard events.keys.isKnownChannel(keyState) else {
            // An activity is not forgotten before its automatic end, which a cancelled one does not get.
            let lastUse: WallTime = now.wall - keyState.lifetime.idleMilliseconds(now: now)
            let untilEnd: Int64 = keyState.idleEndMilliseconds.map { max(0, $0 - lastUse) } ?? 0
            return context.settings.activityKeepMilliseconds + (cards.isCancelled(keyState) ? 0 : untilEnd)
        }
        return mayDeleteChannel(of: keyState) ? context.settings.endedChannelMilliseconds[keyState.account.app] : nil
    }

    /// Whether `delete_channels_after_ms` applies. Apps may have an adopted channel's ID built in, so only its backend
    /// can say that it is over. A reset says that an ended channel is to go on.
    private func mayDeleteChannel(of keyState: KeyState) -> Bool {
        guard let entry = events.keys.channels[keyState.key], !entry.isPermanent, !keyState.isResetChannel else {
            return false
        }
        return entry.marks.contains(.adopted) ? keyState.hasBackendsEnd : keyState.hasEnded
    }

    /// The longest time between two age checks. An end or a cancellation shortens a key's life without moving its
    /// check, so the check must come within the keep time.
    private func checkMilliseconds(_ keyState: KeyState) -> Int64 {
        guard events.keys.isKnownChannel(keyState) else { return context.settings.activityKeepMilliseconds }
        return min(3_600_000, context.settings.endedChannelMilliseconds[keyState.account.app] ?? .max)
    }

    /// Schedules the key's next age check.
    package func watchAge(_ keyState: KeyState) {
        keyState.markAgeWatched()
        // Drop obsolete entries, left by keys that were handed off and adopted again.
        if aging.count > 2 * events.keys.states.count + 1024 { aging.keep { $0.item.isUsed } }
        let left: Int64? = keepMilliseconds(keyState).map { $0 - keyState.lifetime.idleMilliseconds(now: now) }
        var wait: Int64 = min(left ?? .max, checkMilliseconds(keyState))
        // Android cards keep the key only until its end, which may come at any time, so check again within an hour.
        if wait <= 0, mayBeShownOnAndroid(keyState) { wait = min(3_600_000, context.settings.activityKeepMilliseconds) }
        wait = max(wait, keyState.lifetime.wasUsedHere ? 1_000 : recheckMilliseconds)
        aging.append(TimeLine.Entry(item: keyState, time: now.boot + wait))
    }

    /// Forgets unused keys and device tokens. A node without a lease forgets nothing, because its clock may be wrong.
    package func forgetUnused() {
        guard context.maySend, !context.buffer.storeIsFailing else { return }
        registry.forgetUnusedDeviceTokens(atMost: Self.forgottenPerTurn)
        for _ in 0..<Self.forgottenPerTurn {
            guard let first = aging.first, first.time <= now.boot else { return }
            aging.removeFirst()
            let keyState = first.item
            guard keyState.isUsed else { continue }
            if cards.isRenewing(keyState) || cards.hasScheduledStart(keyState) || keyState.hasPendingEntry {
                keyState.noteUse(now: now, notBefore: nil)
            }
            if keyState.share != nil {
                if isUnused(keyState) { unusedParts.append(keyState) }
            } else if isUnused(keyState) {
                guard events.keys.isKnownChannel(keyState) else {
                    assert(!keyState.hasPendingEntry && !cards.hasScheduledStart(keyState), "its future would be lost")
                    forget(keyState, unoffered: .failed(reason: "no-follower"))
                    continue
                }
                if keyState.requestDeletion(now: now) { context.outbox.emit(.channelOver(keyState.key)) }
            }
            watchAge(keyState)
        }
    }

    /// Whether no phone can show the key any more.
    func isUnused(_ keyState: KeyState) -> Bool {
        keepMilliseconds(keyState).map { keyState.lifetime.idleMilliseconds(now: now) >= $0 } == true
            && keyState.waiting == nil && !mayAwaitReplicas(keyState) && !cards.isRenewing(keyState)
            && !cards.hasScheduledStart(keyState) && !keyState.hasPendingEntry && !mayBeShownOnAndroid(keyState)
    }

    /// Whether an Android card may still wait for the end. Such a card is never renewed, and stays for two days after
    /// its last message, which FCM may have stored first. Starting a card does not count as a use of the key.
    private func mayBeShownOnAndroid(_ keyState: KeyState) -> Bool {
        guard !keyState.hasEnded, keyState.subscribers.count(of: keyState.instance, at: .fcm) > 0 else { return false }
        let life: Int64 = (FCMMessage.cardSeconds + context.settings.storedSeconds) * 1_000
        return keyState.lifetime.idleMilliseconds(now: now) < life
            || keyState.subscribers.tokens(of: keyState.instance).contains { subscriber in
                guard subscriber.destination.provider == .fcm, let token = subscriber as? TokenEntry else {
                    return false
                }
                return now.age(ofStored: token.registeredAtMilliseconds) < life
            }
    }

    /// Returns and clears the parts of split activities that were found unused. The caller forgets an activity's parts
    /// together.
    func takeUnusedParts() -> [KeyState] {
        defer { unusedParts = [] }
        return unusedParts
    }

    /// Handles a request to forget a key, even one that is in use.
    package func forget(_ origin: UInt64, _ key: Key) {
        let shard = context.shards.shard(of: key)
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(origin) }
        guard context.shards.serves(shard) else { return context.outbox.refuseMoved(origin) }
        let keyState = events.keys.states[key]
        let instance = keyState?.instance ?? 0
        let reply = Reply.unregistered(wasKnown: keyState != nil, instance: instance, tokens: 0)
        guard let keyState else { return context.buffer.respondAfterWrites(shard, origin, reply) }
        forget(keyState, unoffered: .superseded, response: (origin, reply))
    }

    /// Forgets a key, and gives its open events their receipts. `unoffered` is the outcome of events that were never
    /// offered to a subscriber. `response` is sent once all its rows are deleted.
    package func forget(_ keyState: KeyState, unoffered: EventOutcome, response: (origin: UInt64, reply: Reply)? = nil)
    {
        let unsettled: [StoredEvent] = keyState.share == nil ? cards.unsettledEvents(of: keyState) : []
        let receipts = unsettled.filter(\.wantsReceipts).map { event in
            let outcome = event.isUnoffered ? unoffered : event.tally.accepted > 0 ? .apnsAccepted : .unknown
            return keyState.receipt(for: event, keyState.allowingForLostResponses(outcome, of: event))
        }
        let feedback: [OwnerEffect] = unsettled.filter(\.isUnoffered).compactMap {
            context.feedback(on: keyState.allowingForLostResponses(unoffered, of: $0), of: $0, keyState)
        }
        if !keyState.stem.isOfPartition { context.outbox.counters.forgotten += 1 }
        if keyState.hasOffersUnderWay || cards.mayHaveOffers(of: keyState) { withdrawOffers(of: keyState) }
        for kind in [StoredKind.record, .beside, .intent, .settlement] {
            context.buffer.writeKeyRow(keyState, kind, nil)
        }
        events.timelines.set(nil, of: keyState)
        events.writer.write(Openings(), of: keyState)
        events.writer.write(KnownAlerts(), of: keyState)
        events.namedChannels.forget(keyState)
        events.writer.write(runRecord: nil, of: keyState)
        events.writer.write(channelOrigin: nil, of: keyState)
        events.keys.unlist(keyState)
        var rest = PendingDeletion(of: keyState)
        rest.tokens = .all
        rest.quarantined = events.tokens.unlistQuarantined(of: keyState)
        rest.cards = cards.forget(keyState)
        rest.response = response
        events.vacate(keyState)
        deleter.scheduleDeletion(rest)
        for receipt in receipts { context.buffer.afterWrites(keyState.shard, .receipt(receipt)) }
        for effect in feedback { context.buffer.afterWrites(keyState.shard, effect) }
    }

    private func withdrawOffers(of keyState: KeyState) {
        let keyHandles = keyState.keyHandlesInLanes
        forgottenKeyHandles += keyHandles
        // An offer that still waits for its commit would reach the lanes after that withdrawal, so withdraw again then.
        if keyState.offeredBatch > context.shards[keyState.shard].committed, !context.shards.isCommitted(keyState.shard)
        {
            context.buffer.afterWrites(keyState.shard, .withdraw(keyHandles: keyHandles))
        }
    }

    /// Withdraws the offers of all keys that were forgotten in this turn at once, because that scans every lane.
    package func withdrawForgotten() {
        guard !forgottenKeyHandles.isEmpty else { return }
        context.outbox.emit(.withdraw(keyHandles: forgottenKeyHandles))
        forgottenKeyHandles = []
        cards.dropWithdrawn()
    }

    /// Drops the previous instance's starts when a new instance begins.
    package func forgetStarts(_ keyState: KeyState, before instance: UInt32) {
        if let rows = cards.forget(keyState, before: instance) { deleter.scheduleDeletion(PendingDeletion(rows)) }
    }

    /// If need be, makes room for an instance's tokens by dropping those of the oldest finished instances.
    func evictOldInstances(_ keyState: KeyState, for instance: UInt32) {
        let isShortOfRoom: Bool = events.tokens.active.count > context.settings.tokensMax / 2
        for oldest in keyState.evictInstances(for: instance, isShortOfRoom: isShortOfRoom) {
            var rest = PendingDeletion(of: keyState)
            rest.tokens = .instance(oldest)
            deleter.scheduleDeletion(rest)
        }
    }

    /// When a new instance begins, forgets the quarantined tokens of instances before the one that has just ended,
    /// since they may never be retried. While the shard has deletions queued, it leaves that to the next instance, so
    /// that no token is queued twice.
    func forgetOldQuarantined(_ keyState: KeyState) {
        let held = events.tokens.quarantine.destinations(of: keyState)
        guard !held.isEmpty, !deleter.isDeleting(in: keyState.shard) else { return }
        var rest = PendingDeletion(of: keyState)
        rest.quarantined = held.filter {
            events.tokens.quarantine[$0].map { $0.row.instance < keyState.instance } ?? false
        }
        deleter.scheduleDeletion(rest)
    }

    /// Forgets a key whose channel was deleted and created again while no owner saw that. Returns whether it did.
    @discardableResult package func forgetIfOfFormerChannel(_ keyState: KeyState) -> Bool {
        guard let entry = events.keys.channels[keyState.key] else { return false }
        let origin: WallTime = keyState.channelOrigin ?? entry.createdAt
        if origin > entry.createdAt || !entry.sender.isFree { aheadOfCatalog.append(keyState.key) }
        guard origin < entry.createdAt else { return false }
        forget(keyState, unoffered: .failed(reason: "channel-deleted"))
        return true
    }

    /// A catalog with an earlier date may only lag, as while the log is replayed. A lease shows that it is current. If
    /// the date still differs then, a coordinator whose clock was behind has created the channel again.
    package func forgetFormerChannelsWithLaterDates() {
        guard !aheadOfCatalog.isEmpty, context.maySend else { return }
        for key in exchange(&aheadOfCatalog, with: []) {
            guard let keyState = events.keys.states[key], let entry = events.keys.channels[key] else { continue }
            if keyState.channelOrigin ?? entry.createdAt != entry.createdAt {
                forget(keyState, unoffered: .failed(reason: "channel-deleted"))
            } else if !entry.sender.isFree {
                // A resend or a timer of the channel's own would come between the activity's pushes.
                forget(keyState, unoffered: .superseded)
            }
        }
    }

    package func forgetDeletedChannels(of shard: UInt16) {
        while let key = context.shards.takeDeletedChannel(of: shard) {
            if let keyState = events.keys.states[key] {
                forget(keyState, unoffered: .failed(reason: "channel-deleted"))
            }
        }
    }

    /// Whether an event of the key may still wait for its replicas. Forgetting the key now would acknowledge an event
    /// that no longer exists.
    private func mayAwaitReplicas(_ keyState: KeyState) -> Bool {
        let batch: UInt64 = keyState.newest?.batch ?? 0
        return keyState.lifetime.wasUsedHere && batch > context.shards[keyState.shard].committed
    }
}
