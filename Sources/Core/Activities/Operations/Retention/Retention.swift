package import ActivityTypes
package import Cards
import CoreTypes
import Delivery
package import Devices
package import Events
package import Keys
import Primitives
package import Rows
package import Wire

/// Forgets a key when no phone can show it any more, when its channel is deleted, or on request.
package final class Retention {
    /// Names forgotten in one turn: some milliseconds' work.
    private static let forgottenPerTurn = 256

    package let deleter: RowDeleter
    /// When names may be old enough to be forgotten.
    private var aging = TimeLine<Name>()
    /// The tickets of names that were forgotten in this turn, if lanes may have their offers.
    private var forgottenTickets: [UInt64] = []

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

    /// The minimum time for which an adopted name is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var secondLookMilliseconds: Int64 { min(600_000, context.settings.activityKeepMilliseconds / 4) }

    /// Records an event or a registration as the name's last use.
    func noteUse(_ name: Name, notBefore: Int64? = nil) {
        name.noteUse(now: now, notBefore: notBefore)
        if !name.lifetime.isWatched { watchAge(name) }
    }

    /// How long a name is kept after its last use; nil: until its channel is deleted.
    private func keepMilliseconds(_ name: Name) -> Int64? {
        guard events.keys.isKnownChannel(name) else {
            // An activity is not forgotten before its automatic end.
            let lastUse: Int64 = now.wallMilliseconds - name.lifetime.idleMilliseconds(now: now)
            let untilEnd: Int64 = name.idleEndMilliseconds.map { max(0, $0 - lastUse) } ?? 0
            return context.settings.activityKeepMilliseconds + untilEnd
        }
        return name.hasEnded ? context.settings.endedChannelMilliseconds[name.account.app] : nil
    }

    /// Schedules the name's next age check: when it could expire, or within an hour for a channel, which may end.
    package func watchAge(_ name: Name) {
        name.markAgeWatched()
        // Drop obsolete entries, left by names that were handed over and adopted again.
        if aging.count > 2 * events.keys.names.count + 1024 { aging.keep { $0.name.isUsed } }
        var wait =
            keepMilliseconds(name).map { $0 - name.lifetime.idleMilliseconds(now: now) }
            ?? min(3_600_000, context.settings.endedChannelMilliseconds[name.account.app] ?? .max)
        wait = max(wait, name.lifetime.wasUsedHere ? 1_000 : secondLookMilliseconds)
        aging.append(TimeLine.Entry(name: name, milliseconds: now.bootMilliseconds + wait))
    }

    /// Forgets unused names and device tokens. A node without a lease forgets nothing, because its clock may be wrong.
    package func forgetUnused() {
        guard context.maySend, !context.buffer.storeIsFailing else { return }
        registry.forgetUnusedDeviceTokens(atMost: Self.forgottenPerTurn)
        for _ in 0..<Self.forgottenPerTurn {
            guard let first = aging.first, first.milliseconds <= now.bootMilliseconds else { return }
            aging.removeFirst()
            let name = first.name
            guard name.isUsed else { continue }
            if cards.isRenewing(name) { name.noteUse(now: now, notBefore: nil) }
            let isOver = keepMilliseconds(name).map { name.lifetime.idleMilliseconds(now: now) >= $0 } ?? false
            if isOver, name.waiting == nil, !mayAwaitCopies(name) {
                guard events.keys.isKnownChannel(name) else {
                    forget(name, unoffered: .failed(reason: "no-follower"))
                    continue
                }
                if name.requestDeletion(now: now) { context.outbox.emit(.channelOver(name.key)) }
            }
            watchAge(name)
        }
    }

    /// Handles a request to forget a name, even one that is in use.
    package func forget(_ origin: UInt64, _ key: Key) {
        let shard = context.shards.shard(of: key)
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(origin) }
        guard context.shards.serves(shard) else { return context.outbox.refuseMoved(origin) }
        let name = events.keys.names[key]
        let instance = name?.instance ?? 0
        let reply = Reply.unregistered(wasKnown: name != nil, instance: instance, tokens: 0)
        guard let name else { return context.buffer.answerAfterWrites(shard, origin, reply) }
        forget(name, unoffered: .superseded, answer: (origin, reply))
    }

    /// Forgets a name, and gives its open events their receipts. `unoffered` is the outcome of those that went to
    /// nobody. `answer` is sent once all its rows are deleted.
    package func forget(_ name: Name, unoffered: EventOutcome, answer: (origin: UInt64, reply: Reply)? = nil) {
        let receipts = cards.unsettledEvents(of: name).filter(\.wantsReceipts).map { sending in
            let outcome = sending.isUnoffered ? unoffered : sending.tally.accepted > 0 ? .apnsAccepted : .unknown
            return name.receipt(for: sending, name.allowingForLostAnswers(outcome, of: sending))
        }
        let feedback: [OwnerEffect] = cards.unsettledEvents(of: name).filter(\.isUnoffered).compactMap {
            context.feedback(on: name.allowingForLostAnswers(unoffered, of: $0), of: $0, name)
        }
        context.outbox.counters.forgotten += 1
        if name.hasOffersUnderWay || cards.mayHaveOffers(of: name) { withdrawOffers(of: name) }
        for kind in [StoredKind.record, .beside, .intent, .settlement] { context.buffer.writeNamed(name, kind, nil) }
        events.keys.unlist(name)
        var rest = Remains(of: name)
        rest.tokens = .all
        rest.quarantined = events.tokens.unlistQuarantined(of: name)
        rest.cards = cards.forget(name)
        rest.answer = answer
        events.vacate(name)
        deleter.scheduleDeletion(rest)
        for receipt in receipts { context.buffer.afterWrites(name.shard, .receipt(receipt)) }
        for effect in feedback { context.buffer.afterWrites(name.shard, effect) }
    }

    private func withdrawOffers(of name: Name) {
        let tickets = name.ticketsInLanes
        forgottenTickets += tickets
        // An offer that still waits for its batch would reach the lanes after that, with nobody left to withdraw it.
        if name.offeredBatch > context.shards[name.shard].committed, !context.shards.isCommitted(name.shard) {
            context.buffer.afterWrites(name.shard, .withdraw(tickets: tickets))
        }
    }

    /// Withdraws the offers of all names that were forgotten in this turn at once, because that scans every lane.
    package func withdrawForgotten() {
        guard !forgottenTickets.isEmpty else { return }
        context.outbox.emit(.withdraw(tickets: forgottenTickets))
        forgottenTickets = []
        cards.dropWithdrawn()
    }

    /// Drops the previous instance's starts when a new instance begins.
    package func forgetStarts(_ name: Name, before instance: UInt32) {
        if let rows = cards.forget(name, before: instance) { deleter.scheduleDeletion(Remains(rows)) }
    }

    /// If need be, makes room for a new instance by dropping the tokens of the oldest finished one.
    func evictOldestInstance(_ name: Name, for instance: UInt32) {
        guard let oldest = name.evictInstance(for: instance) else {
            return
        }
        var rest = Remains(of: name)
        rest.tokens = .instance(oldest)
        deleter.scheduleDeletion(rest)
    }

    /// Forgets the quarantined tokens of instances before the one that has just ended, which no trial may ever remove.
    /// While deletions are queued it leaves them to the next instance, so that no token is queued twice.
    func forgetOldQuarantined(_ name: Name) {
        let held = events.tokens.quarantine.destinations(of: name)
        guard !held.isEmpty, !deleter.isDeleting(in: name.shard) else { return }
        var rest = Remains(of: name)
        rest.quarantined = held.filter { events.tokens.quarantine[$0].map { $0.row.instance < name.instance } ?? false }
        deleter.scheduleDeletion(rest)
    }

    package func forgetDeletedChannels(of shard: UInt16) {
        while let key = context.shards.takeDeletedChannel(of: shard) {
            if let name = events.keys.names[key] { forget(name, unoffered: .failed(reason: "channel-deleted")) }
        }
    }

    /// Whether an event of the name may still wait for its copies. It would be acknowledged when it is gone already.
    private func mayAwaitCopies(_ name: Name) -> Bool {
        name.lifetime.wasUsedHere && name.newest?.batch ?? 0 > context.shards[name.shard].committed
    }
}
