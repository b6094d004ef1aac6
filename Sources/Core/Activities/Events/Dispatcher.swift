import Codes
import CoreTypes
import Delivery
import LiveActivity
import Primitives
import Wire

/// When a key's turn comes, offers each follower the record that it lacks.
final class Dispatcher {
    /// An offer to more followers is bulk. The lanes get offers in pieces, so only the core can count them.
    private static let smallAudienceMax = 100
    private static let hugeAudienceMin: Int = 500_000

    /// A reused buffer for the tickets that Admit releases.
    private var released: [UInt64] = []

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let access: RightsCheck
    private let registry: DeviceRegistry
    private let monitor: DeliveryMonitor
    private let starts: PushToStart
    private let scheduler: SendScheduler
    private let settler: Settler
    private let conflation: Conflation

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, monitor: DeliveryMonitor, starts: PushToStart, scheduler: SendScheduler, settler: Settler,
        conflation: Conflation, registry: DeviceRegistry
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.access = access
        self.registry = registry
        self.monitor = monitor
        self.starts = starts
        self.scheduler = scheduler
        self.settler = settler
        self.conflation = conflation
    }

    private var now: Moment { context.now }

    /// Admit also pauses when too many effects wait for replication. Events keep conflating meanwhile.
    var mayRelease: Bool {
        context.maySend && !context.lanesAreFull && !buffer.storeIsFailing
            && buffer.backlog < context.settings.pendingOffersMax + context.settings.pendingRepliesMax
    }

    func releaseDue() {
        guard mayRelease else { return }
        starts.reconciler.takeTurns()
        starts.eventFallbacks.takeTurns()
        var due = released
        released = []
        scheduler.takeDue(into: &due)
        for ticket in due {
            if let name = keys.names[ticket: ticket] { takeTurn(name) } else { starts.release(ticket) }
        }
        due.removeAll(keepingCapacity: true)
        released = due
    }

    /// Installs new rights, and retries the withheld events.
    func use(_ rights: any CallerRights, now: Moment) {
        context.now = now
        for name in access.install(rights) { scheduler.requestTurn(name) }
    }

    /// Whether the name's due record is held back because its producer has lost the right to publish it. A record that
    /// was already sent to devices remains the name's state.
    private func withhold(_ name: Name) -> Bool {
        guard access.isEnforced else { return false }
        // Usually the record was accepted on this node under the current rights, and needs no second look.
        guard let waiting = name.waiting, let newest = name.newest,
            waiting.acceptedHereAt ?? .min <= access.rightsSince,
            waiting !== newest || newest.isDue(now: now), !access.mayLeave(waiting.record, name)
        else {
            access.endHold(of: name)
            return false
        }
        let since = access.beginHold(of: name)
        // Give up after the time limit, or at once if a permitted newer state waits behind the withheld record.
        let newestIsDue = !newest.isReleased && newest.isDue(now: now)
        let newestMayLeave = newestIsDue && access.mayLeave(newest.record, name)
        guard newestMayLeave || now.bootMilliseconds - since >= RightsCheck.withheldMilliseconds else { return true }
        access.endHold(of: name)
        let refusal = EventOutcome.failed(reason: Code.notAllowed.slug)
        if waiting !== newest { settler.dropBeside(name, as: refusal) }
        guard newestIsDue, !newestMayLeave else { return false }
        // The record stays stored but expires, so that tokens that register later do not get it.
        newest.expire()
        buffer.touchRecord(name)
        settler.giveUp(newest, of: name, as: refusal)
        return false
    }

    /// The name's turn. No follower gets more than one record in it.
    private func takeTurn(_ name: Name) {
        // The budgets were charged for what was asked, so a record that has become due since waits for its own turn.
        let releases = name.takeAskedTurn()?.releases == true
        guard !shards[name.shard].isPaused else { return finishGivenBack(name) }
        outbox.counters.released += 1
        defer { settler.review(name) }
        settler.settleWhatIsOver(name)
        guard !withhold(name) else { return }
        let waiting = releases ? name.waiting : nil
        if let waiting, waiting === name.beside { return release(waiting, of: name) }
        let releasesNewest = waiting?.isDue(now: now) == true
        if releasesNewest {
            conflation.endStanding(name)
            if let beside = name.beside, name.isEndedByNewest(beside) { settler.dropBeside(name) }
        }
        if let beside = name.beside { serveOwed(beside, of: name) }
        guard let newest = name.newest else { return }
        if releasesNewest, name.waiting === newest { release(newest, of: name) } else { serveOwed(newest, of: name) }
    }

    /// Offers a record to its whole audience, for the first time.
    private func release(_ sending: Sending, of name: Name) {
        let count = name.followers.count(of: sending.record.instance)
        let isBulk = count > Self.smallAudienceMax
        // A large audience takes seconds to send to, so it needs the whole life of a stamp.
        if isBulk, sending.record.stampSeconds < now.wallSeconds - 1 { sending.requireFreshTimestamp() }
        // Without an audience the stamp may stay stale, which saves a take-over from rewriting every such record.
        if count > 0 { refreshStamp(sending, of: name) }
        if sending.isEnd, sending === name.newest { starts.noteEnd(of: name) }
        guard !sending.isSettled else { return }
        let owesFallbacks: Bool = sending.record.flags.contains(.fallback) && !name.hasIntent(for: sending)
        defer { if owesFallbacks { starts.eventFallbacks.begin(sending, of: name) } }
        let followers = name.release(sending, now: now)
        if !sending.isUnoffered { scheduler.chargePriority(sending, of: name) }
        offer(sending, of: name, to: isBulk ? followers.furthestBehindFirst : followers)
        guard sending.isUnoffered else { return }
        if sending.record.expiresAtMilliseconds != nil { settler.watchExpiry(of: name) }
        guard sending === name.newest else { return }
        // A start that is still to be sent will carry the state.
        let awaitsStart = starts.records[name]?.anchor.map { !$0.sending.isDue(now: now) } ?? false
        if sending.record.event == .update, !awaitsStart { monitor.noteTokenless(name) }
        if !keys.channels.isAwaited(by: name) { name.clearUnsent() }
    }

    private func serveOwed(_ sending: Sending, of name: Name) {
        let followers = name.takeOwed(sending, now: now)
        guard !followers.isEmpty else { return }
        // An event that found no follower is settled by the answers of the first ones that come.
        if sending.isUnoffered { name.release(sending, now: now) }
        refreshStamp(sending, of: name)
        offer(sending, of: name, to: followers)
    }

    /// What followers must have in common to share an item.
    private struct Treatment: Hashable {
        var isQuiet: Bool
        var counts: Bool
        /// Bad tokens then affect only the producer that brought them, and no phones that were served before.
        var registrant: UInt32
        var isChannel: Bool
        /// Whether the device has used its reduced allowance of priority 10.
        var isDemoted: Bool
    }

    /// Hands a version to the lanes once it and its intent are durable. While there are two records, each gets an
    /// intent even without an alert, so that a restart knows which of them may have left.
    private func offer(_ sending: Sending, of name: Name, to followers: [Follower]) {
        guard !followers.isEmpty else { return }
        // A settled event gets no second outcome that would set the mark again, so only APNs' acceptance clears it.
        if !sending.isSettled { monitor.unmarkTokenless(name) }
        outbox.counters.offered += UInt64(followers.count)
        name.numberOffer()
        var groups: [(treatment: Treatment, destinations: [Destination])] = []
        var flight: Follower.Flight?
        let demotes: Bool =
            registry.table.hasInfrequentDevices
            && scheduler.priorities.exceedsReduced(sending, of: name, now: now.bootMilliseconds)
        for follower in followers {
            let treatment = Treatment(
                isQuiet: follower.sent >= sending.born, counts: sending.counts(follower),
                registrant: follower.registrant, isChannel: follower.destination.kind == .channel,
                isDemoted: demotes && (follower as? TokenEntry).map(registry.table.isInfrequent) == true)
            if let known = groups.firstIndex(where: { $0.treatment == treatment }) {
                groups[known].destinations.append(follower.destination)
            } else {
                groups.insert((treatment, [follower.destination]), at: treatment.isChannel ? 0 : groups.count)
            }
            if treatment.counts { sending.enterLanes(1) } else { sending.noteSentToOthers() }
            follower.noteOffer(of: sending, number: name.offerCount, sharing: &flight)
            if context.mutant == .importantNotHeld { follower.giveWay() }
        }
        let isOpen = !sending.isSettled || groups.contains { !$0.treatment.isQuiet }
        var batch = sending.batch
        if sending.needsIntent && isOpen || name.beside != nil, !name.hasIntent(for: sending) {
            buffer.writeIntent(for: sending, of: name)
            batch = buffer.batchNumber
        }
        batch = name.queueOffer(after: batch)
        var item = PushItem(
            sending, of: name, payload: Array(sending.record.payload), layout: sending.record.layout,
            stamp: sending.record.stampSeconds,
            storedSeconds: context.settings.storedSeconds)
        let expiration = item.expirationSeconds
        item.isHuge = followers.count >= Self.hugeAudienceMin
        if context.mutant == .expiryNotPassedOn { item.expiresAtMilliseconds = nil }
        if context.settings.traces { item.traceMark = traceRelease(sending, of: name) }
        for (treatment, destinations) in groups {
            (item.quiet, item.registrant) = (treatment.isQuiet, treatment.registrant)
            if demotes { item.priority = treatment.isDemoted ? 5 : 10 }
            item.isBulk = followers.count > Self.smallAudienceMax && !treatment.isChannel
            let own = treatment.isChannel && !name.isChannel ? name.followers.channel(destinations[0]) : nil
            item.expirationSeconds =
                own.flatMap { $0 as? ChannelFollower }?.account.scope == .channelUnstored ? 0 : expiration
            item.offer = Offer(event: sending.born, number: name.offerCount, counts: treatment.counts)
            buffer.after(name.shard, batch, .offer(item, destinations))
            item.traceMark = 0
        }
    }

    /// Returns the mark by which the item traces its arrival at the lanes. An effect of its own would take a place in
    /// the gate.
    private func traceRelease(_ sending: Sending, of name: Name) -> UInt64 {
        let cause = scheduler.admission.lastDeferral(of: name.tickets.first)
        let id = TraceID(sending, of: name)
        outbox.emit(.stage(id, cause.map { TraceStage.admittedAfter($0) } ?? TraceStage.admitted))
        if sending.sequence != sending.born { outbox.emit(.stage(id, .restamped)) }
        return id.event
    }

    /// Rule S2. If the older record gets a fresh stamp, the newest gets one too, so that it stays the newer.
    private func refreshStamp(_ sending: Sending, of name: Name) {
        guard sending.isTooOld || Stamp.isStale(sending.record.stampSeconds, clockSeconds: now.wallSeconds),
            context.mutant != .staleStampSent, let newest = name.newest
        else { return }
        guard !name.isApart(sending) else { return restamp(sending, of: name, by: context.effective(.next)) }
        restamp(sending, of: name, by: context.effective(KeyTimestamps.Rule(unused: newest.unusedStamp)))
        if sending !== newest { restamp(newest, of: name, by: .reusing(sending.record.stampSeconds + 1)) }
    }

    private func restamp(_ sending: Sending, of name: Name, by rule: KeyTimestamps.Rule) {
        outbox.counters.restamped += 1
        let former = sending.sequence
        name.restamp(sending, by: rule, epoch: shards[name.shard].epoch, now: now)
        monitor.renumberMiss(former, to: sending.sequence, of: name)
        if sending === name.newest { buffer.touchRecord(name) } else { buffer.writeBeside(name) }
    }

    /// Offers a record that cannot be put back, because it may have reached a device, to the followers that lack it.
    private func finishGivenBack(_ name: Name) {
        guard name.recordToPutBack == nil, let sending = name.owedBeforeHandOver, !withhold(name) else { return }
        serveOwed(sending, of: name)
    }
}

extension OwnerContext {
    /// The rule itself, unless the simulation has switched its fault on.
    func effective(_ rule: KeyTimestamps.Rule) -> KeyTimestamps.Rule {
        mutant == .stampFromClockOnly ? .reusing(now.wallSeconds) : rule
    }
}
