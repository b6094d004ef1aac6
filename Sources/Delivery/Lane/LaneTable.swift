internal import LiveActivity
internal import Randomness

/// All lanes of one apns loop: the way of every destination to APNs.
///
/// ### Rules
/// Per destination at most one request is under way and one item waits, which the next offer replaces. Items leave in
/// the order of their offers. A retry gives way to a newer item unless it is important; an `end` passes everything of
/// its key. What may have arrived is never retried with its alert. Every offer gets exactly one final report.
///
/// Lanes rest longer with each refusal in a row. While lanes of an outlet rest because the server is in trouble or
/// refuses everything, one of them is tried every few seconds, and its success ends the rest of all.
///
/// Only a start is given up when its answer was lost. Any other newest state goes on until APNs has answered it, it has
/// expired, or a newer one is there: nobody else would send it.
///
/// ### Use
/// The shell offers items, calls `dispatch` for each outlet with as many requests as its pool has room for, hands
/// over every answer and failure, and calls `tick` when `nextDeadline` passes. Items are chosen, and their stamp
/// and expiry checked, at dispatch and not before, so that whatever waits for a connection goes on conflating.
public struct LaneTable: Sendable {
    /// The knobs.
    public let settings: LaneSettings
    /// What happened so far.
    public private(set) var counters = LaneCounters()

    /// A free slot keeps its last lane, which is idle and no longer in `index`.
    private var slots: [Lane] = []
    private var free: [Int32] = []
    private var index: [Lane.Key: Int32] = [:]
    private var outlets: [OutletLanes] = []
    /// The number of lanes in the outlets' `troubled` lists.
    private var troubledCount = 0
    private var resting = SlotHeap()
    private var positions: [Int32] = []
    /// Lanes without work, longest first.
    private var idle = LaneList()
    private var serial: UInt64 = 0
    private var random: SplitMix64
    private var reports: [LaneReport] = []
    private var latest = Int64.min
    private var trust: TokenTrust

    private static let slotBits: UInt64 = 24

    /// Makes an empty table; `seed` decides the jitter of its back-off.
    public init(settings: LaneSettings = LaneSettings(), seed: UInt64) {
        var settings = settings
        settings.lanesMax = min(max(settings.lanesMax, 1), 1 << Int(Self.slotBits) - 1)
        self.settings = settings
        random = SplitMix64(seed: seed)
        trust = TokenTrust(isUsed: settings.provesTokens)
    }

    /// Lanes in memory, idle ones among them.
    public var count: Int { index.count }

    /// How many lanes of an outlet have something to send now: what its pool needs room for.
    public func readyCount(_ outlet: Outlet) -> Int {
        guard outlet.index < outlets.count else { return 0 }
        return outlets[outlet.index].again.count + outlets[outlet.index].first.count
    }

    /// When `tick` is due, in milliseconds since boot.
    public var nextDeadline: Int64? {
        var next = resting.first?.key ?? .max
        if !idle.isEmpty { next = min(next, slots[Int(idle.head)].idleSince + settings.lingerMilliseconds) }
        if troubledCount > 0 { for outlet in outlets where !outlet.troubled.isEmpty { next = min(next, outlet.tryAt) } }
        return next == .max ? nil : next
    }

    // MARK: Inputs

    /// Takes an item for a destination. It is sent by a later `dispatch`, or reported.
    public mutating func offer(
        _ item: PushItem, to destination: Destination, now: Moment, into effects: inout [LaneEffect]
    ) {
        counters.offered += 1
        guard !item.isExpired(now) else { return reject(item, destination, .expired, &effects) }
        guard let slot = slot(for: destination, ticket: item.ticket) else {
            return reject(item, destination, .overloaded, &effects)
        }
        trust.advance(now)
        slots[slot].registrant = item.registrant
        slots[slot].place(item, into: &reports)
        wake(slot, now)
        flush(&effects)
    }

    /// Hands out up to `room` requests of an outlet, in the order in which its lanes became ready.
    public mutating func dispatch(
        _ outlet: Outlet, atMost room: Int, now: Moment, into effects: inout [LaneEffect]
    ) {
        guard outlet.index < outlets.count else { return }
        trust.advance(now)
        var left = room
        while left > 0, let slot = nextReady(outlet.index) {
            // The trust in the token or its producer may have changed since the lane became ready.
            guard trust.outlet(of: slots[slot]) == outlet.index else {
                enqueue(slot, again: false)
                continue
            }
            let item = slots[slot].choose(
                now: now, stampAgeMaxMilliseconds: settings.stampAgeMaxMilliseconds, into: &reports)
            flush(&effects)
            guard let item else {
                slots[slot].phase = .idle
                linkIdle(slot, now)
                continue
            }
            left -= 1
            effects.append(.send(depart(slot), slots[slot].destination, item))
        }
    }

    /// The answer to a request, classified.
    public mutating func answered(
        _ id: SendID, _ verdict: Verdict, now: Moment, into effects: inout [LaneEffect]
    ) {
        guard let slot = flying(id) else { return counters.ignored += 1 }
        // Remember the outlet now, because handling the answer may move the lane to another.
        let outlet = slots[slot].outlet
        slots[slot].noteAnswer()
        trust.learn(verdict, from: &slots[slot], now)
        switch verdict.reaction {
        case _ where slots[slot].isWithdrawn: endWithdrawn(slot, verdict, now)
        case .accepted:
            conclude(slot, .accepted)
            outlets[Outlet(slots[slot].destination).index].refusals.accept(now)
            if troubledCount > 0 { noteSuccess(outlet, now) }
        case .dropToken, .channelGone: dropDeadDestination(slot, verdict.answer)
        case .fix, .channelLimit: refuse(slot, verdict.answer, now)
        case .unclear: doubt(slot, verdict, now)
        case .signAgain, .reconnect, .configuration, .later: postpone(slot, verdict, now)
        }
        rest(slot, ifIdleAt: now)
        flush(&effects)
    }

    /// A request ended without an answer.
    public mutating func failed(
        _ id: SendID, _ failure: SendFailure, now: Moment, into effects: inout [LaneEffect]
    ) {
        guard let slot = flying(id) else { return counters.ignored += 1 }
        if failure == .silenced {
            let servedAt = outlets[Outlet(slots[slot].destination).index].refusals.acceptedAt
            slots[slot].noteSilence(now, servedAt: servedAt)
        }
        switch failure {
        case _ where slots[slot].isWithdrawn: goOnWithout(slot)
        case .unprocessed: sendAgain(slot, now)
        case .unknown, .silenced: replay(slot, now)
        }
        rest(slot, ifIdleAt: now)
        flush(&effects)
    }

    /// Drops, without reports, the items of keys that this node no longer owns. A request in flight still blocks its
    /// lane until it ends. Each call scans all lanes, so pass many tickets at once.
    public mutating func withdraw(tickets: some Sequence<UInt64>, now: Moment) {
        let tickets = Set(tickets)
        guard !tickets.isEmpty else { return }
        for slot in slots.indices {
            let count = slots[slot].withdraw(tickets)
            guard count > 0 else { continue }
            counters.withdrawn += count
            // Lanes in a ready queue are found empty by `dispatch`.
            guard case .resting = slots[slot].phase, !slots[slot].hasWork else { continue }
            endRest(slot)
            slots[slot].phase = .idle
            slots[slot].failures = 0
            linkIdle(slot, now)
        }
    }

    /// Wakes lanes whose back-off is over and forgets lanes that were idle long enough. Call when `nextDeadline`
    /// passes.
    public mutating func tick(now: Moment, into effects: inout [LaneEffect]) {
        while let node = resting.first, node.key <= now.bootMilliseconds {
            goOnAfterRest(Int(node.slot), now)
        }
        if troubledCount > 0 { tryTroubled(now) }
        let idleUntil = now.bootMilliseconds - settings.lingerMilliseconds
        while !idle.isEmpty, slots[Int(idle.head)].idleSince <= idleUntil { forget(Int(idle.head)) }
        flush(&effects)
    }

    // MARK: Outcomes of a request

    private mutating func conclude(_ slot: Int, _ outcome: LaneReport.Outcome) {
        slots[slot].failures = 0
        slots[slot].finish(outcome, &reports)
        goOn(slot, again: false)
    }

    /// Handles the answer for a withdrawn key. It matters only to other items that wait for the destination.
    private mutating func endWithdrawn(_ slot: Int, _ verdict: Verdict, _ now: Moment) {
        switch verdict.reaction {
        case .dropToken, .channelGone: dropDeadDestination(slot, verdict.answer)
        case .later, .configuration:
            slots[slot].current = nil
            guard slots[slot].hasWaiting, let pace = backOff(verdict.pace) else { return goOnWithout(slot) }
            sleep(slot, after: verdict, pace, now)
        case .accepted, .fix, .unclear, .channelLimit, .signAgain, .reconnect: goOnWithout(slot)
        }
    }

    private mutating func goOnWithout(_ slot: Int) {
        slots[slot].current = nil
        goOn(slot, again: false)
    }

    /// The destination is dead.
    private mutating func dropDeadDestination(_ slot: Int, _ answer: Answer) {
        let outcome = LaneReport.Outcome.gone(
            status: answer.status, reason: answer.text, sinceMilliseconds: answer.sinceMilliseconds)
        slots[slot].finish(outcome, &reports)
        // A waiting item would get the same answer. The core knows whether the destination was registered again since.
        slots[slot].finishWaiting(outcome, &reports)
        conclude(slot, outcome)
    }

    private mutating func refuse(_ slot: Int, _ answer: Answer, _ now: Moment) {
        noteRefused(slot, answer, now)
        conclude(slot, .failed(status: answer.status, reason: answer.text))
    }

    /// Handles a refusal with an unknown reason. The item may be at fault, so a newer item replaces it. A proxy may be
    /// at fault instead, so the item is retried if it is the newest.
    private mutating func doubt(_ slot: Int, _ verdict: Verdict, _ now: Moment) {
        guard !slots[slot].isSentOnce, !slots[slot].hasWaiting else { return refuse(slot, verdict.answer, now) }
        noteRefused(slot, verdict.answer, now)
        slots[slot].current?.refusal = .failed(status: verdict.answer.status, reason: verdict.answer.text)
        deferCurrent(slot, verdict.answer.text(now: now))
        sleep(slot, after: verdict, settings.serverError, now)
    }

    private mutating func postpone(_ slot: Int, _ verdict: Verdict, _ now: Moment) {
        guard verdict.retryable else { return refuse(slot, verdict.answer, now) }
        guard let pace = backOff(verdict.pace) else { return sendAgain(slot, now) }
        // Record a 429 here so that status shows it: the pool ignores it, and expired events never count as late.
        if verdict.answer.status == 429 { noteRefused(slot, verdict.answer, now) }
        deferCurrent(slot, verdict.answer.text(now: now))
        sleep(slot, after: verdict, pace, now)
    }

    private mutating func sleep(_ slot: Int, after verdict: Verdict, _ pace: BackOff, _ now: Moment) {
        slots[slot].failures = min(slots[slot].failures + 1, 64)
        let wait = pace.delay(failures: slots[slot].failures, random: &random)
        if let asked = verdict.answer.waitMilliseconds {
            // Nothing ends this rest early, so after anything but a 429 our own back-off must not make it long.
            let own = verdict.answer.status == 429 ? wait : min(wait, settings.newsWaitMilliseconds)
            return sleep(slot, milliseconds: max(own, asked), .asked, now)
        }
        switch verdict.reaction {
        case .configuration: sleep(slot, milliseconds: wait, .refusal, now)
        case .unclear: sleep(slot, milliseconds: wait, .unclear, now)
        case _ where verdict.pace == .serverError || verdict.answer.status >= 500:
            // The core offers nothing newer while an important update waits, so no news would shorten this rest.
            let holdsNews = slots[slot].current.map { $0.item.important && $0.item.event == .update } ?? false
            sleep(slot, milliseconds: holdsNews ? min(wait, settings.newsWaitMilliseconds) : wait, .serverTrouble, now)
        default: sleep(slot, milliseconds: wait, .asked, now)
        }
    }

    private mutating func sendAgain(_ slot: Int, _ now: Moment) {
        let attempts = (slots[slot].current?.unprocessed ?? 0) + 1
        slots[slot].current?.unprocessed = attempts
        guard attempts > settings.immediateRetriesMax else { return goOn(slot, again: true) }
        let wait = settings.unprocessed.delay(
            failures: attempts - settings.immediateRetriesMax, random: &random)
        deferCurrent(slot, "unprocessed")
        sleep(slot, milliseconds: wait, .asked, now)
    }

    private mutating func replay(_ slot: Int, _ now: Moment) {
        slots[slot].current?.mayHaveArrived = true
        guard !slots[slot].isSentOnce else { return conclude(slot, .unknown) }
        slots[slot].failures = min(slots[slot].failures + 1, 64)
        let further = slots[slot].failures - settings.replaysMax
        if slots[slot].hasWaiting {
            let isEnd = slots[slot].current?.item.event == .end
            // A superseded item needs no replay; `choose` reports it.
            if !isEnd, !slots[slot].isSilencer { return goOn(slot, again: false) }
            // Another key's `end` may delay newer items only for `replaysMax` replays.
            if isEnd, further > 0 { return conclude(slot, .unknown) }
        }
        deferCurrent(slot, "answer lost")
        if slots[slot].isSilencer {
            let wait = settings.serverError.delay(failures: slots[slot].failures, random: &random)
            return sleep(slot, milliseconds: min(wait, settings.newsWaitMilliseconds), .silence, now)
        }
        let pace = further > 0 ? settings.serverError : settings.replay
        let wait = pace.delay(failures: further > 0 ? further : slots[slot].failures, random: &random)
        sleep(slot, milliseconds: wait, further > 0 ? .losses : .replay, now)
    }

    private func backOff(_ pace: Verdict.Pace) -> BackOff? {
        switch pace {
        case .never, .immediately: nil
        case .throttled: settings.throttled
        case .serverError: settings.serverError
        case .configuration: settings.configuration
        }
    }

    private mutating func deferCurrent(_ slot: Int, _ reason: String) {
        slots[slot].deferCurrent(reason, replaysMax: settings.replaysMax, &reports)
    }

    // MARK: Phases

    private mutating func flying(_ id: SendID) -> Int? {
        let slot = Int(id.rawValue & (1 << Self.slotBits - 1))
        guard slot < slots.count, slots[slot].isFlying(id.rawValue) else { return nil }
        return slot
    }

    private mutating func depart(_ slot: Int) -> SendID {
        serial += 1
        let id = serial << Self.slotBits | UInt64(slot)
        counters.sent += 1
        switch slots[slot].fly(id) {
        case true?: counters.replayed += 1
        case false?: counters.retried += 1
        case nil: break
        }
        return SendID(rawValue: id)
    }

    /// After a request: on with the next item, or idle.
    private mutating func goOn(_ slot: Int, again: Bool) {
        if slots[slot].pause() { enqueue(slot, again: again) }
    }

    private mutating func sleep(_ slot: Int, milliseconds: Int64, _ rest: Lane.Rest, _ now: Moment) {
        serial += 1
        slots[slot].phase = .resting(rest)
        resting.insert(slot, key: now.bootMilliseconds + milliseconds, order: serial, positions: &positions)
        if rest.isShared { shareRest(slot, rest, now) }
    }

    /// Something new waits in the lane.
    private mutating func wake(_ slot: Int, _ now: Moment) {
        switch slots[slot].phase {
        case .idle:
            idle.remove(slot, in: &slots)
            enqueue(slot, again: false)
        case .resting(let rest) where rest.yieldsToNews:
            endRest(slot)
            enqueue(slot, again: false)
        case .resting(.serverTrouble):
            let latest = now.bootMilliseconds + settings.newsWaitMilliseconds
            guard let due = resting.key(of: slot, positions: positions), due > latest else { return }
            resting.remove(slot, positions: &positions)
            serial += 1
            resting.insert(slot, key: latest, order: serial, positions: &positions)
        case .ready, .flying, .resting: break
        }
    }

    private mutating func enqueue(_ slot: Int, again: Bool) {
        slots[slot].phase = .ready
        let outlet = trust.outlet(of: slots[slot])
        slots[slot].outlet = outlet
        while outlets.count <= outlet { outlets.append(OutletLanes()) }
        if again {
            outlets[outlet].again.append(Int32(slot))
        } else {
            outlets[outlet].first.append(Int32(slot))
        }
    }

    private mutating func nextReady(_ outlet: Int) -> Int? {
        (outlets[outlet].again.removeFirst() ?? outlets[outlet].first.removeFirst()).map(Int.init)
    }

    // MARK: Rests

    /// Removes a resting lane from the heap and the `troubled` list. The caller sets its next phase.
    private mutating func endRest(_ slot: Int) {
        resting.remove(slot, positions: &positions)
        guard slots[slot].rest?.isShared == true else { return }
        outlets[slots[slot].outlet].troubled.remove(slot, in: &slots)
        troubledCount -= 1
    }

    private mutating func goOnAfterRest(_ slot: Int, _ now: Moment) {
        endRest(slot)
        if slots[slot].pause() { enqueue(slot, again: false) } else { linkIdle(slot, now) }
    }

    private mutating func shareRest(_ slot: Int, _ rest: Lane.Rest, _ now: Moment) {
        // A lane that rests was sent, so its outlet is known.
        let outlet = slots[slot].outlet
        let trial = rest.isRefusal ? settings.refusedTrialMilliseconds : settings.trialMilliseconds
        if outlets[outlet].troubled.isEmpty {
            outlets[outlet].tryAt = now.bootMilliseconds + trial
            outlets[outlet].troubledSince = now.bootMilliseconds
        } else if outlets[outlet].troubledSince == nil {
            outlets[outlet].troubledSince = now.bootMilliseconds
        }
        outlets[outlet].troubled.append(slot, in: &slots)
        troubledCount += 1
    }

    /// Wakes one resting lane of each troubled outlet to test whether APNs has recovered.
    private mutating func tryTroubled(_ now: Moment) {
        for outlet in outlets.indices where outlets[outlet].tryAt <= now.bootMilliseconds {
            guard !outlets[outlet].troubled.isEmpty else { continue }
            let slot = Int(outlets[outlet].troubled.head)
            let trial =
                slots[slot].rest?.isRefusal == true ? settings.refusedTrialMilliseconds : settings.trialMilliseconds
            outlets[outlet].tryAt = now.bootMilliseconds + trial
            goOnAfterRest(slot, now)
        }
    }

    /// Wakes the outlet's resting lanes if this success ends a period of nothing but failures. A success among other
    /// successes does not wake them, because their failures are then specific to their destinations.
    private mutating func noteSuccess(_ outlet: Int, _ now: Moment) {
        guard let since = outlets[outlet].troubledSince else { return }
        outlets[outlet].troubledSince = nil
        guard now.bootMilliseconds - since >= settings.troubleMillisecondsMin else { return }
        while !outlets[outlet].troubled.isEmpty { goOnAfterRest(Int(outlets[outlet].troubled.head), now) }
    }

    // MARK: What an operator looks at

    /// The recent successes and refusals of an outlet; nil before its first request.
    public func record(of outlet: Outlet) -> RefusalRecord? {
        outlet.index < outlets.count ? outlets[outlet.index].refusals : nil
    }

    private mutating func noteRefused(_ slot: Int, _ answer: Answer, _ now: Moment) {
        guard let item = slots[slot].current?.item else { return }
        let destination = slots[slot].destination
        // The outlet exists, because the lane has sent a request.
        outlets[Outlet(destination).index].refusals.refuse(item, destination, answer, now)
    }

    private mutating func flush(_ effects: inout [LaneEffect]) {
        guard !reports.isEmpty else { return }
        for report in reports { emit(report, &effects) }
        reports.removeAll(keepingCapacity: true)
    }

    private mutating func emit(_ report: LaneReport, _ effects: inout [LaneEffect]) {
        switch report.outcome {
        case .superseded: counters.superseded += 1
        case .expired: counters.expired += 1
        case .stale: counters.stale += 1
        case .overloaded: counters.overloaded += 1
        case .accepted, .failed, .gone, .unknown, .deferred: break
        }
        effects.append(.report(report))
    }

    private mutating func reject(
        _ item: PushItem, _ destination: Destination, _ outcome: LaneReport.Outcome, _ effects: inout [LaneEffect]
    ) {
        emit(LaneReport(item, to: destination, outcome), &effects)
    }

    // MARK: Slots and the idle list

    private mutating func slot(for destination: Destination, ticket: UInt64) -> Int? {
        let key = Lane.Key(destination, ticket: ticket)
        if let slot = index[key] { return Int(slot) }
        if index.count >= settings.lanesMax {
            guard !idle.isEmpty else { return nil }
            counters.evicted += 1
            forget(Int(idle.head))
        }
        let lane = Lane(key: key)
        let slot: Int
        if let reused = free.popLast() {
            slot = Int(reused)
            slots[slot] = lane
        } else {
            slot = slots.count
            slots.append(lane)
            positions.append(SlotHeap.nowhere)
        }
        index[key] = Int32(slot)
        // A new lane starts in the idle list like any lane without work; `wake` takes it out.
        appendIdle(slot)
        return slot
    }

    private mutating func forget(_ slot: Int) {
        idle.remove(slot, in: &slots)
        index[slots[slot].key] = nil
        free.append(Int32(slot))
    }

    private mutating func rest(_ slot: Int, ifIdleAt now: Moment) {
        guard slots[slot].isIdle else { return }
        idle.remove(slot, in: &slots)
        linkIdle(slot, now)
    }

    private mutating func linkIdle(_ slot: Int, _ now: Moment) {
        // Keep the list sorted by time even if a clock reading goes backwards.
        latest = max(latest, now.bootMilliseconds)
        appendIdle(slot)
    }

    private mutating func appendIdle(_ slot: Int) {
        slots[slot].idleSince = latest
        idle.append(slot, in: &slots)
    }
}
