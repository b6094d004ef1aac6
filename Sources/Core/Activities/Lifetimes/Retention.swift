import CoreTypes
import Delivery
import Primitives
import Wire

/// Forgets a key when no phone can show it any more, when its channel is deleted, or on request. Deletes its tokens and
/// starts at the pace that `Deletions` sets.
final class Retention {
    /// Names forgotten in one turn: some milliseconds' work.
    private static let forgottenPerTurn = 256

    let idleEnds: IdleEnds = IdleEnds()
    /// When names may be old enough to be forgotten.
    private var aging = TimeLine<Name>()
    private var deletions = Deletions()
    /// The tickets of names that were forgotten in this turn, if lanes may have their offers.
    private var forgottenTickets: [UInt64] = []

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let access: RightsCheck
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let starts: PushToStart
    private let scheduler: SendScheduler
    private let settler: Settler

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, registry: DeviceRegistry, tokens: UpdateTokens, monitor: DeliveryMonitor,
        starts: PushToStart, scheduler: SendScheduler, settler: Settler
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
        self.settler = settler
    }

    private var now: Moment { context.now }

    /// The minimum time for which an adopted name is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var secondLookMilliseconds: Int64 { min(600_000, context.settings.activityKeepMilliseconds / 4) }

    // MARK: Deleting rows

    /// When the next piece is due, in milliseconds since boot.
    var remainsDeadline: Int64? { buffer.storeIsFailing ? nil : deletions.nextDeadline }

    /// Drops a name from the tables; later reports on it are ignored. Its shard's list, its tokens and its rows are
    /// left to the caller.
    func vacate(_ name: Name) {
        starts.unload(name)
        scheduler.remove(name)
        monitor.remove(name)
        idleEnds.remove(name)
        settler.unwatchExpiry(of: name)
        access.endHold(of: name)
        keys.remove(name)
        name.vacate()
    }

    /// Records an event or a registration as the name's last use.
    func noteUse(_ name: Name, notBefore: Int64? = nil) {
        name.noteUse(now: now, notBefore: notBefore)
        if !name.lifetime.isWatched { watchAge(name) }
    }

    /// How long a name is kept after its last use; nil: until its channel is deleted.
    private func keepMilliseconds(_ name: Name) -> Int64? {
        guard keys.isKnownChannel(name) else {
            // An activity is not forgotten before its automatic end.
            let lastUse: Int64 = now.wallMilliseconds - name.lifetime.idleMilliseconds(now: now)
            let untilEnd: Int64 = name.idleEndMilliseconds.map { max(0, $0 - lastUse) } ?? 0
            return context.settings.activityKeepMilliseconds + untilEnd
        }
        return name.hasEnded ? context.settings.endedChannelMilliseconds[name.account.app] : nil
    }

    /// Schedules the name's next age check: when it could expire, or within an hour for a channel, which may end.
    func watchAge(_ name: Name) {
        name.markAgeWatched()
        // Drop obsolete entries, left by names that were handed over and adopted again.
        if aging.count > 2 * keys.names.count + 1024 { aging.keep { $0.name.isUsed } }
        var wait =
            keepMilliseconds(name).map { $0 - name.lifetime.idleMilliseconds(now: now) }
            ?? min(3_600_000, context.settings.endedChannelMilliseconds[name.account.app] ?? .max)
        wait = max(wait, name.lifetime.wasUsedHere ? 1_000 : secondLookMilliseconds)
        aging.append(TimeLine.Entry(name: name, milliseconds: now.bootMilliseconds + wait))
    }

    /// Forgets unused names and device tokens. A node without a lease forgets nothing, because its clock may be wrong.
    func forgetUnused() {
        guard context.maySend, !buffer.storeIsFailing else { return }
        registry.forgetUnusedDeviceTokens(atMost: Self.forgottenPerTurn)
        for _ in 0..<Self.forgottenPerTurn {
            guard let first = aging.first, first.milliseconds <= now.bootMilliseconds else { return }
            aging.removeFirst()
            let name = first.name
            guard name.isUsed else { continue }
            if starts.renewer.isRenewing(name) { name.noteUse(now: now, notBefore: nil) }
            let isOver = keepMilliseconds(name).map { name.lifetime.idleMilliseconds(now: now) >= $0 } ?? false
            if isOver, name.waiting == nil, !shards.mayAwaitCopies(name) {
                guard keys.isKnownChannel(name) else {
                    forget(name, unoffered: .failed(reason: "no-follower"))
                    continue
                }
                if name.requestDeletion(now: now) { outbox.emit(.channelOver(name.key)) }
            }
            watchAge(name)
        }
    }

    /// Handles a request to forget a name, even one that is in use.
    func forget(_ origin: UInt64, _ key: Key) {
        let shard = shards.shard(of: key)
        guard !buffer.storeIsFailing else { return outbox.refuseNotStored(origin) }
        guard shards.serves(shard) else { return outbox.refuseMoved(origin) }
        let name = keys.names[key]
        let instance = name?.instance ?? 0
        let reply = Reply.unregistered(wasKnown: name != nil, instance: instance, tokens: 0)
        guard let name else { return buffer.answerAfterWrites(shard, origin, reply) }
        forget(name, unoffered: .superseded, answer: (origin, reply))
    }

    /// Forgets a name, and gives its open events their receipts. `unoffered` is the outcome of those that went to
    /// nobody. `answer` is sent once all its rows are deleted.
    func forget(_ name: Name, unoffered: EventOutcome, answer: (origin: UInt64, reply: Reply)? = nil) {
        let receipts = starts.unsettledEvents(of: name).filter(\.wantsReceipts).map { sending in
            let outcome = sending.isUnoffered ? unoffered : sending.tally.accepted > 0 ? .apnsAccepted : .unknown
            return name.receipt(for: sending, name.allowingForLostAnswers(outcome, of: sending))
        }
        let feedback: [OwnerEffect] = starts.unsettledEvents(of: name).filter(\.isUnoffered).compactMap {
            context.feedback(on: name.allowingForLostAnswers(unoffered, of: $0), of: $0, name)
        }
        outbox.counters.forgotten += 1
        shards.keepStamp(name, now: now)
        // Fallback alerts are not kept by name, and may outlast the starts of their instance.
        let mayHaveFallbacks = !starts.fallbacks.inFlight.isEmpty && (starts.records[name] != nil || name.instance > 1)
        if name.hasOffersUnderWay || mayHaveFallbacks || starts.sender.isSending(for: name) { withdrawOffers(of: name) }
        for kind in [StoredKind.record, .beside, .intent, .settlement] { buffer.writeNamed(name, kind, nil) }
        shards.remove(name)
        var rest = Remains(of: name)
        rest.tokens = .all
        rest.quarantined = tokens.unlistQuarantined(of: name)
        if let plan = starts.records[name] { starts.delete(plan, into: &rest) }
        starts.channels.forget(name)
        rest.answer = answer
        vacate(name)
        scheduleDeletion(rest)
        for receipt in receipts { buffer.afterWrites(name.shard, .receipt(receipt)) }
        for effect in feedback { buffer.afterWrites(name.shard, effect) }
    }

    private func withdrawOffers(of name: Name) {
        let tickets = name.ticketsInLanes
        forgottenTickets += tickets
        // An offer that still waits for its batch would reach the lanes after that, with nobody left to withdraw it.
        if name.offeredBatch > shards[name.shard].committed, !shards.isCommitted(name.shard) {
            buffer.afterWrites(name.shard, .withdraw(tickets: tickets))
        }
    }

    /// Withdraws the offers of all names that were forgotten in this turn at once, because that scans every lane.
    func withdrawForgotten() {
        guard !forgottenTickets.isEmpty else { return }
        outbox.emit(.withdraw(tickets: forgottenTickets))
        forgottenTickets = []
        starts.fallbacks.dropUnserved()
    }

    /// Drops the previous instance's starts when a new instance begins.
    func forgetStarts(_ name: Name, before instance: UInt32) {
        guard let plan = starts.records[name], plan.instance != instance else { return }
        var rest = Remains(of: name)
        starts.reconciler.close(plan)
        starts.delete(plan, into: &rest)
        scheduleDeletion(rest)
    }

    /// If need be, makes room for a new instance by dropping the tokens of the oldest finished one.
    func evictOldestInstance(_ name: Name, for instance: UInt32) {
        guard let oldest = name.evictInstance(for: instance) else {
            return
        }
        var rest = Remains(of: name)
        rest.tokens = .instance(oldest)
        scheduleDeletion(rest)
    }

    /// Forgets the quarantined tokens of instances before the one that has just ended, which no trial may ever remove.
    /// While deletions are queued it leaves them to the next instance, so that no token is queued twice.
    func forgetOldQuarantined(_ name: Name) {
        let held = tokens.quarantine.destinations(of: name)
        guard !held.isEmpty, !deletions.hasAny(of: name.shard) else { return }
        var rest = Remains(of: name)
        rest.quarantined = held.filter { tokens.quarantine[$0].map { $0.row.instance < name.instance } ?? false }
        scheduleDeletion(rest)
    }

    func forgetDeletedChannels(of shard: UInt16) {
        while let key = shards.takeDeletedChannel(of: shard) {
            if let name = keys.names[key] { forget(name, unoffered: .failed(reason: "channel-deleted")) }
        }
    }

    func isDeleting(in shard: UInt16) -> Bool { deletions.hasAny(of: shard) }

    /// Deletes the rows now, if they are few, or in turns to come.
    func scheduleDeletion(_ rest: Remains) {
        starts.records.countUndeleted(rest.starts.count, of: rest.creator)
        guard
            deletions.allowsAtOnce(rest.starts.count + rest.startRows.count + rest.quarantined.count + rest.tokenCount)
        else {
            return deletions.append(rest)
        }
        var rest = rest
        var left = Int.max
        delete(&rest, &left)
    }

    /// Deletes the next piece when it is due.
    func deleteRemains() {
        deletions.endTurn()
        guard let due = remainsDeadline, due <= now.bootMilliseconds else { return }
        var left = deletions.beginPiece(now: now.bootMilliseconds)
        while left > 0, var rest = deletions.takeFirst() {
            if !delete(&rest, &left) { deletions.putBack(rest) }
        }
    }

    /// Deletes up to `left` rows. Returns whether that was all.
    @discardableResult private func delete(_ rest: inout Remains, _ left: inout Int) -> Bool {
        let plan = keys.name(stored: rest.rowKey, in: rest.shard).flatMap { starts.records[$0] }
        while left > 0, let key = rest.startRows.popLast() {
            left -= 1
            buffer.write(rest.shard, .startPlan, key.bytes, nil)
        }
        while left > 0, let start = rest.starts.popLast() {
            left -= 1
            starts.records.countUndeleted(-1, of: rest.creator)
            // The name has begun again, and the row is that of its new start.
            if let plan, let place = plan.ledger.place(of: start.name), place < plan.pages.firstPlace { continue }
            buffer.write(rest.shard, .start, DeviceRows.startKey(rest.rowKey, start.name), nil)
        }
        while left > 0, let destination = rest.quarantined.popLast() {
            left -= 1
            if tokens.quarantine[destination]?.name == rest.name { tokens.removeQuarantined(destination) }
        }
        while left > 0, let destination = rest.lastToken {
            left -= 1
            settler.removeToken(destination)
        }
        guard left > 0 else { return false }
        if let answer = rest.answer { buffer.answerAfterWrites(rest.shard, answer.origin, answer.reply) }
        return true
    }

    /// Abandons pending deletions in relinquished shards. The next owner deletes the leftover starts, and the leftover
    /// tokens age out.
    func letGoOfRemains() {
        for rest in deletions.takeAll() {
            guard !shards.owns(rest.shard) else {
                deletions.append(rest)
                continue
            }
            starts.records.countUndeleted(-rest.starts.count, of: rest.creator)
            if let answer = rest.answer { outbox.refuseMoved(answer.origin) }
            guard let name = rest.name, case .all = rest.tokens else { continue }
            tokens.unload(forgotten: name, quarantined: rest.quarantined)
        }
    }
}
