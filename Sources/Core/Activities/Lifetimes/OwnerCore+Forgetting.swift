import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Forgets a name when no phone can show it any more, when its channel is deleted, or on request.
extension OwnerCore {
    /// Names forgotten in one turn: some milliseconds' work.
    private static let forgottenPerTurn = 256

    /// Records an event or a registration as the name's last use.
    func noteUse(_ name: Name, notBefore: Int64? = nil) {
        name.lifetime.noteUse(now: now, notBefore: notBefore)
        if !name.lifetime.isWatched { watchAge(name) }
    }

    /// How long a name is kept after its last use; nil: until its channel is deleted.
    private func keepMilliseconds(_ name: Name) -> Int64? {
        guard isKnownChannel(name) else { return settings.activityKeepMilliseconds }
        return name.hasEnded ? settings.endedChannelMilliseconds[name.account.app] : nil
    }

    private func isKnownChannel(_ name: Name) -> Bool {
        name.isChannel && channels[name.key] != nil
    }

    /// The minimum time for which an adopted name is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var secondLookMilliseconds: Int64 { min(600_000, settings.activityKeepMilliseconds / 4) }

    /// Schedules the name's next age check: when it could expire, or within an hour for a channel, which may end.
    func watchAge(_ name: Name) {
        name.lifetime.isWatched = true
        // Drop obsolete entries, left by names that were handed over and adopted again.
        if aging.count > 2 * names.count + 1024 { aging.keep { $0.name.isUsed } }
        var wait =
            keepMilliseconds(name).map { $0 - name.lifetime.idleMilliseconds(now: now) }
            ?? min(3_600_000, settings.endedChannelMilliseconds[name.account.app] ?? .max)
        wait = max(wait, name.lifetime.wasUsedHere ? 1_000 : secondLookMilliseconds)
        aging.append(TimeLine.Entry(name: name, milliseconds: now.bootMilliseconds + wait))
    }

    /// Forgets unused names and device tokens. A node without a lease forgets nothing, because its clock may be wrong.
    func forgetUnused() {
        guard maySend, !storeIsFailing else { return }
        forgetUnusedDeviceTokens(atMost: Self.forgottenPerTurn)
        for _ in 0..<Self.forgottenPerTurn {
            guard let first = aging.first, first.milliseconds <= now.bootMilliseconds else { return }
            aging.removeFirst()
            let name = first.name
            guard name.isUsed else { continue }
            let isOver = keepMilliseconds(name).map { name.lifetime.idleMilliseconds(now: now) >= $0 } ?? false
            if isOver, name.waiting == nil, !mayAwaitCopies(name) {
                guard isKnownChannel(name) else {
                    forget(name, unoffered: .failed(reason: "no-follower"))
                    continue
                }
                if name.deletion.request(now: now) { effects.append(.channelOver(name.key)) }
            }
            watchAge(name)
        }
    }

    /// Whether an event of the name may still wait for its copies. It would be acknowledged when it is gone already.
    private func mayAwaitCopies(_ name: Name) -> Bool {
        name.lifetime.wasUsedHere && name.newest?.batch ?? 0 > shards[Int(name.shard)].committed
    }

    /// Handles a request to forget a name, even one that is in use.
    func forget(_ origin: UInt64, _ key: Key) {
        let shard = shard(of: key)
        guard !storeIsFailing else { return refuseNotStored(origin) }
        guard serves(shard) else { return refuseMoved(origin) }
        let name = names[key]
        let instance = name?.instance ?? 0
        let reply = Reply.unregistered(wasKnown: name != nil, instance: instance, tokens: 0)
        guard let name else { return answerAfterWrites(shard, origin, reply) }
        forget(name, unoffered: .superseded, answer: (origin, reply))
    }

    /// Forgets a name, and gives its open events their receipts. `unoffered` is the outcome of those that went to
    /// nobody. `answer` is sent once all its rows are deleted.
    func forget(_ name: Name, unoffered: EventOutcome, answer: (origin: UInt64, reply: Reply)? = nil) {
        let receipts = name.unsettled.filter(\.wantsReceipts).map { sending in
            let outcome = sending.isUnoffered ? unoffered : sending.tally.accepted > 0 ? .apnsAccepted : .unknown
            return name.receipt(for: sending, name.allowingForLostAnswers(outcome, of: sending))
        }
        counters.forgotten += 1
        keepStamp(name)
        // Fallback alerts are not kept by name, and may outlast the starts of their instance.
        let mayHaveFallbacks = !fallbacks.isEmpty && (starts[name] != nil || name.instance > 1)
        if name.hasOffersUnderWay || mayHaveFallbacks { withdrawOffers(of: name) }
        for kind in [StoredKind.record, .beside, .intent, .settlement] { writeNamed(name, kind, nil) }
        shards[Int(name.shard)].remove(name)
        var rest = Remains(of: name)
        rest.tokens = .all
        rest.quarantined = quarantine.unlist(name)
        rest.starts = starts.take(name)
        rest.answer = answer
        vacate(name)
        scheduleDeletion(rest)
        for receipt in receipts { afterWrites(name.shard, .receipt(receipt)) }
    }

    private func withdrawOffers(of name: Name) {
        let tickets = name.ticketsInLanes
        forgottenTickets += tickets
        // An offer that still waits for its batch would reach the lanes after that, with nobody left to withdraw it.
        if name.offeredBatch > shards[Int(name.shard)].committed, !isCommitted(name.shard) {
            afterWrites(name.shard, .withdraw(tickets: tickets))
        }
    }

    /// Withdraws the offers of all names that were forgotten in this turn at once, because that scans every lane.
    func withdrawForgotten() {
        guard !forgottenTickets.isEmpty else { return }
        effects.append(.withdraw(tickets: forgottenTickets))
        forgottenTickets = []
        fallbacks.dropUnserved()
    }

    /// A forgotten name's stamp is not kept if it is more than this many seconds ahead of the clock. Forgetting a name
    /// is thus the way to recover from a stamp far in the future.
    private static let keptStampLead: Int64 = 20

    private func keepStamp(_ name: Name) {
        let (shard, stamp) = (Int(name.shard), name.lastStamp)
        guard stamp <= now.wallMilliseconds / 1000 + Self.keptStampLead else { return }
        shards[shard].forgottenStamp = max(shards[shard].forgottenStamp, stamp)
    }

    /// Drops the previous instance's starts when a new instance begins.
    func forgetStarts(_ name: Name) {
        guard starts[name] != nil else { return }
        var rest = Remains(of: name)
        rest.starts = starts.take(name)
        scheduleDeletion(rest)
    }
}
