public import CarillonPrimitives
internal import LiveActivity

/// Holds the lanes of one sending loop, and decides when each of them sends, retries or backs off.
///
/// ### Rules
/// Per destination at most one request is in flight and one item waits, which the next offer replaces. Items leave in
/// the order of their offers. A retry gives way to a newer item unless it is important, and an `end` overtakes
/// everything of its key. An item that may have arrived is never sent to APNs with its alert again.
///
/// A lane's backoff (its *rest*) grows with each consecutive refusal. While lanes of an `LaneGroup` (a group that
/// shares connections) back off because the server fails or refuses everything, one of them is tried every few seconds,
/// and its success wakes them all.
///
/// After a lost response, a start or an ordinary notification is not sent to APNs again. Any other newest state is
/// retried until APNs has responded, it has expired, or a newer one is there, because nothing else would send it. The
/// exception is an app's other environment, for which the core retries.
///
/// ### Invariants
/// - Every offered item gets exactly one final report, unless it is withdrawn. A recall gets none.
/// - A ready lane is in the ready queues of its lane group, and a resting lane is in the store's heap. If its rest
///   `isShared`, it is also among its lane group's failing lanes.
/// - An idle lane stays in the store only if it `remembersProblem`.
/// - The table has at most `lanesMax` lanes, and evicts only idle ones.
/// - A `SendID` holds the lane's slot and a serial that is never reused, so a late result cannot affect another
///   request.
///
/// A build with assertions checks the last in `depart`, and the others in `passesAudit`.
///
/// ### Use
/// The shell offers items, calls `dispatch` for each lane group with as many requests as its pool has room for, hands
/// over every response and failure, and calls `tick` when `nextDeadline` passes; `takeSends` and `takeReports` say
/// what is to be done. Items are chosen, and their timestamp and expiry checked, at dispatch and not before, so that
/// whatever waits for a connection goes on conflating.
public final class LaneTable {
    /// The limits and backoffs.
    public let settings: LaneSettings
    /// Counts since the table was created.
    public private(set) var counters = LaneCounters()
    /// These apps' items are given back to the core when their turn comes.
    package var pausedApps: Set<UInt16> = []

    /// The total number of offers whose item `isHuge`. `BatchSizer` uses it to detect a flood of offers.
    private(set) var hugeOffers: Int = 0
    /// Enforces FCM's rate limits for each device; nil for APNs.
    let pacer: DevicePacer?

    private var store: LaneStore
    private var laneGroups: LaneGroupQueues
    private var delays: RetryDelays
    private let trust: TokenTrust
    /// Numbers the requests and the backoffs.
    private var serial: UInt64 = 0
    private var sends: [LaneSend] = []
    private var reports: [LaneReport] = []
    /// How many of `reports` are included in `counters`.
    private var countedReports: Int = 0
    /// The final reports taken so far, and the calls to skip before the next scan. Only `passesAudit` uses them.
    private var audit: (finalReports: Int, callsToSkip: Int) = (0, 0)

    private static let slotBits: UInt64 = 24
    /// The time between an end's alert and the end. APNs does not keep the order of pushes that follow each other
    /// closely, and a phone drops the update if the end comes first.
    private static let ringingMilliseconds: Int64 = 1_000

    /// Makes an empty table; `seed` decides the jitter of its back-off.
    public init(settings: LaneSettings = LaneSettings(), seed: UInt64) {
        var settings = settings
        settings.lanesMax = min(max(settings.lanesMax, 1), 1 << Int(Self.slotBits) - 1)
        self.settings = settings
        store = LaneStore(settings: settings)
        laneGroups = LaneGroupQueues(settings: settings)
        delays = RetryDelays(settings: settings, seed: seed)
        trust = TokenTrust(isUsed: settings.provesTokens)
        pacer = settings.provider == .fcm ? DevicePacer() : nil
    }

    /// Returns the requests that `dispatch` has chosen in order, and clears them.
    package func takeSends() -> [LaneSend] { exchange(&sends, with: []) }

    /// Returns the pending reports for the core in order, and clears them.
    package func takeReports() -> [LaneReport] {
        assert(passesAudit(), "an offered item was lost, or reported twice")
        countedReports = 0
        return exchange(&reports, with: [])
    }

    /// The number of lanes in memory: those with work, and those that had a problem recently.
    public var count: Int { store.count }

    /// Is told of each lane group that gets a ready lane.
    var agenda: RouteAgenda { laneGroups.agenda }

    /// How many lanes of an `LaneGroup` (group of lanes) are ready to send, and wait only for a connection or for
    /// budget.
    public func readyCount(_ laneGroup: LaneGroup) -> Int { laneGroups.readyCount(laneGroup.index) }

    /// How many ready lanes of the `LaneGroup` (group of lanes) have an item for a small audience (not
    /// `PushItem.isBulk`).
    func smallReadyCount(_ laneGroup: LaneGroup) -> Int { laneGroups.smallReadyCount(laneGroup.index) }

    /// How many ready lanes of the `LaneGroup` (group of lanes) wait with this priority.
    func readyCount(_ laneGroup: LaneGroup, of rank: ReadyLanes.Rank) -> Int {
        laneGroups.readyCount(laneGroup.index, of: rank)
    }

    /// The recent successes and refusals of an `LaneGroup` (group of lanes); nil or empty before its first request.
    public func record(of laneGroup: LaneGroup) -> RefusalRecord? { laneGroups.record(of: laneGroup.index) }

    /// When to call `tick` next; nil if nothing is scheduled.
    public var nextDeadline: BootTime? {
        let next: BootTime = min(store.nextDeadline, laneGroups.nextTrial)
        return next == .distantFuture ? nil : next
    }

    // MARK: Inputs

    /// Counts an app among those that share `lanesMax`. Apps are numbered from 0 without gaps.
    func addApp(_ app: UInt16) { store.addApp(app) }

    /// Gives the app's tokens of this environment an `LaneGroup` (group of lanes) and so connections of their own.
    func addOtherEnvironment(_ environment: Destination.Environment, app: UInt16) {
        store.addOtherEnvironment(environment, app: app)
    }

    /// Drops the items of all ready lanes of the `LaneGroup` (group of lanes), and reports them as
    /// `environmentUnavailable`.
    func abandon(_ laneGroup: LaneGroup, now: Moment) {
        while readyCount(laneGroup) > 0, let lane = nextReady(laneGroup.index) {
            abandon(lane)
            finishRequest(lane, now)
        }
    }

    /// Puts an item into the destination's lane for a later `dispatch`, or reports it at once as `expired` or
    /// `overloaded`. An item that `isRecall` takes earlier items back instead.
    public func offer(_ item: PushItem, to destination: Destination, now: Moment) {
        offer(SharedItem(item), to: destination, now: now)
    }

    /// Offers an item that other lanes may have too.
    package func offer(_ shared: SharedItem, to destination: Destination, now: Moment) {
        guard !shared.item.isRecall else { return recall(shared.item, from: destination, now) }
        counters.offered += 1
        if shared.item.isHuge { hugeOffers += 1 }
        guard !shared.item.isExpired(now) else { return reject(shared.item, destination, .expired) }
        guard let lane = store.lane(for: destination, keyHandle: shared.item.keyHandle, evicted: &counters.evicted)
        else { return reject(shared.item, destination, .overloaded) }
        trust.advance(now)
        lane.registrant = shared.item.registrant
        lane.place(shared, into: &reports)
        wake(lane, now)
        countReports()
    }

    /// Chooses up to `room` requests of an `LaneGroup` (group of lanes) for `takeSends`, in `ReadyLanes` order.
    public func dispatch(_ laneGroup: LaneGroup, atMost room: Int, now: Moment) {
        guard laneGroup.index < laneGroups.count else { return }
        trust.advance(now)
        var left = room
        let isPaused: Bool = !pausedApps.isEmpty && pausedApps.contains(laneGroup.app)
        sends.reserveCapacity(sends.count + max(0, min(room, readyCount(laneGroup))))
        while left > 0, let lane = nextReady(laneGroup.index) {
            // The trust in the token or its producer may have changed since the lane became ready.
            guard trust.laneGroup(of: lane) == laneGroup.index else {
                enqueue(lane, again: false)
                continue
            }
            if isPaused { lane.giveBackForPause(&reports) }
            let device: Int? = pacer == nil || !lane.hasWork ? nil : DevicePacer.device(of: lane.destination)
            if let device, let wait = pacer?.wait(for: device, lane.nextMessage, now: now.boot), wait > 0 {
                if let keyHandle = lane.keyHandle {
                    pacer?.recordHold(of: keyHandle, until: now.boot + wait)
                }
                sleep(lane, for: (wait, .paced), now: now)
                continue
            }
            let shared = lane.choose(
                now: now, timestampAgeMaxMilliseconds: settings.timestampAgeMaxMilliseconds, into: &reports)
            countReports()
            guard let shared else {
                store.retire(lane, now: now)
                continue
            }
            left -= 1
            if let device { pacer?.charge(device, isFleeting: shared.item.isFleeting, now: now.boot) }
            sends.append(LaneSend(id: depart(lane), destination: lane.destination, shared: shared))
        }
    }

    /// Handles the classified response to a request.
    public func answered(_ id: SendID, _ verdict: Verdict, now: Moment) {
        guard let lane = flying(id) else { return counters.ignored += 1 }
        // Remember the lane's group (`LaneGroup`) now, because handling the response may move the lane to another.
        let laneGroup = lane.laneGroup
        lane.noteResponse()
        trust.learn(verdict, from: lane, now)
        switch verdict.reaction {
        case _ where lane.key.isInOtherEnvironment && verdict.blamesEnvironment: abandon(lane)
        case _ where lane.isWithdrawn: endWithdrawn(lane, verdict, now)
        case .accepted:
            if lane.acceptAlertUpdate() {
                sleep(lane, for: (Self.ringingMilliseconds, .ringing), now: now)
            } else {
                conclude(lane, .accepted)
            }
            laneGroups.noteAccepted(lane, now: now)
            if laneGroups.endFailures(laneGroup, now: now) {
                while let failing = laneGroups.firstFailing(laneGroup) { goOnAfterRest(failing, now) }
            }
        case .dropToken, .channelGone: dropDeadDestination(lane, verdict.response)
        case .fix, .channelLimit: refuse(lane, verdict.response, now)
        case .unclear: handleUnclearRefusal(lane, verdict, now)
        case .signAgain, .reconnect, .configuration, .later: postpone(lane, verdict, now)
        }
        finishRequest(lane, now)
    }

    /// Handles a request that ended without a response: its lane retries, backs off or reports the item.
    public func failed(_ id: SendID, _ failure: SendFailure, now: Moment) {
        guard let lane = flying(id) else { return counters.ignored += 1 }
        if failure == .silenced { lane.noteSilence(now, servedAt: laneGroups.acceptedAt(beside: lane)) }
        switch failure {
        case _ where lane.isWithdrawn: goOnWithout(lane)
        case .unprocessed: sendAgain(lane, now)
        case .unknown, .silenced: replay(lane, now)
        }
        finishRequest(lane, now)
    }

    /// Drops, without reports, the items of keys that this node no longer owns. A request in flight still blocks its
    /// lane until it ends. Each call scans all lanes, so pass many key handles at once.
    public func withdraw(keyHandles: some Sequence<UInt64>, now: Moment) {
        let keyHandles = Set(keyHandles)
        guard !keyHandles.isEmpty else { return }
        counters.scans += 1
        for case let lane? in store.slots {
            let count = lane.withdraw(keyHandles)
            guard count > 0 else { continue }
            counters.withdrawn += count
            endRestIfEmpty(lane, now)
        }
    }

    /// Counts an offer that was withdrawn before it reached its lane.
    public func countWithdrawn(_ item: PushItem) {
        guard !item.isRecall else { return }
        counters.offered += 1
        counters.withdrawn += 1
    }

    /// Wakes lanes whose back-off is over and forgets lanes that were idle long enough. Call when `nextDeadline`
    /// passes.
    public func tick(now: Moment) {
        while let lane = store.firstRested(now: now) { goOnAfterRest(lane, now) }
        for laneGroup in laneGroups.failing {
            if let lane = laneGroups.beginTrial(laneGroup, now: now) { goOnAfterRest(lane, now) }
        }
        store.forgetIdle(now: now)
        countReports()
    }

    private func recall(_ item: PushItem, from destination: Destination, _ now: Moment) {
        guard let lane = store.find(destination, keyHandle: item.keyHandle) else { return }
        lane.recall(item, &reports)
        giveBackRecalled(lane, now)
        countReports()
    }

    private func finishRequest(_ lane: Lane, _ now: Moment) {
        if lane.isIdle {
            store.retire(lane, now: now)
        } else if lane.current?.isRecalled == true {
            // A shard handoff may be waiting for the recalled item's report, so report it now, not after the backoff.
            giveBackRecalled(lane, now)
        }
        countReports()
    }

    private func giveBackRecalled(_ lane: Lane, _ now: Moment) {
        lane.finishRecalled(&reports)
        // Keep a backoff that APNs has asked for, so that a token cannot bypass it by registering again.
        switch lane.phase {
        case .resting(.asked), .resting(.silence): break
        default: endRestIfEmpty(lane, now)
        }
    }

    /// Ends the backoff of a lane that has lost its work. `dispatch` deals with an empty lane in a ready queue.
    private func endRestIfEmpty(_ lane: Lane, _ now: Moment) {
        guard case .resting = lane.phase, !lane.hasWork else { return }
        endRest(lane)
        lane.failures = 0
        store.retire(lane, now: now)
    }

    // MARK: Responses and failures

    private func conclude(_ lane: Lane, _ outcome: LaneReport.Outcome) {
        lane.failures = 0
        lane.finish(outcome, &reports)
        goOn(lane, again: false)
    }

    /// Handles the response to a request whose key this node no longer owns. The item gets no report, but a dead
    /// destination or a backoff still applies to the lane's waiting item.
    private func endWithdrawn(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        switch verdict.reaction {
        case .dropToken, .channelGone: dropDeadDestination(lane, verdict.response)
        case .later, .configuration:
            lane.current = nil
            guard lane.hasWaiting, let pace = delays.backOff(verdict.pace) else { return goOnWithout(lane) }
            sleep(lane, after: verdict, pace, now)
        case .accepted, .fix, .unclear, .channelLimit, .signAgain, .reconnect: goOnWithout(lane)
        }
    }

    private func goOnWithout(_ lane: Lane) {
        lane.current = nil
        goOn(lane, again: false)
    }

    /// Reports both items of the lane as `gone`, because APNs says that the destination no longer exists.
    private func dropDeadDestination(_ lane: Lane, _ response: ProviderResponse) {
        let outcome = LaneReport.Outcome.gone(
            status: response.status, reason: response.text, sinceMilliseconds: response.sinceMilliseconds)
        lane.finish(outcome, &reports)
        // A waiting item would get the same response. The core knows whether the destination was registered again
        // since.
        lane.finishWaiting(outcome, &reports)
        conclude(lane, outcome)
    }

    private func abandon(_ lane: Lane) {
        lane.finish(.environmentUnavailable, &reports)
        lane.finishWaiting(.environmentUnavailable, &reports)
        goOn(lane, again: false)
    }

    private func refuse(_ lane: Lane, _ response: ProviderResponse, _ now: Moment) {
        laneGroups.noteRefused(lane, with: response, now: now)
        conclude(lane, .failed(status: response.status, reason: response.text))
    }

    /// Handles a refusal with an unknown reason. The item may be at fault, so a newer item replaces it. A proxy may be
    /// at fault instead, so the item is retried if it is the newest.
    private func handleUnclearRefusal(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard !lane.isSentOnce, !lane.hasWaiting else { return refuse(lane, verdict.response, now) }
        laneGroups.noteRefused(lane, with: verdict.response, now: now)
        lane.current?.refusal = .failed(status: verdict.response.status, reason: verdict.response.text)
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, settings.serverError, now)
    }

    private func postpone(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard verdict.retryable else { return refuse(lane, verdict.response, now) }
        guard let pace = delays.backOff(verdict.pace) else { return sendAgain(lane, now) }
        // Record a 429 here so that status shows it: the pool ignores it, and expired events never count as late.
        if verdict.response.status == 429 { laneGroups.noteRefused(lane, with: verdict.response, now: now) }
        lane.parkIfAsked()
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, pace, now)
    }

    private func sleep(_ lane: Lane, after verdict: Verdict, _ pace: BackOff, _ now: Moment) {
        lane.failures = min(lane.failures + 1, 64)
        sleep(lane, for: delays.afterRefusal(of: lane, verdict: verdict, pace: pace), now: now)
    }

    private func sendAgain(_ lane: Lane, _ now: Moment) {
        let attempts = (lane.current?.unprocessed ?? 0) + 1
        lane.current?.unprocessed = attempts
        guard attempts > settings.immediateRetriesMax else { return goOn(lane, again: true) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        deferCurrent(lane, "unprocessed")
        sleep(lane, for: delays.afterUnprocessed(attempts: attempts), now: now)
    }

    private func replay(_ lane: Lane, _ now: Moment) {
        lane.current?.mayHaveArrived = true
        guard !lane.isSentOnce else { return conclude(lane, .unknown) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        lane.failures = min(lane.failures + 1, 64)
        if lane.hasWaiting {
            let isEnd = lane.current?.item.event == .end
            // A superseded item needs no replay; `choose` reports it.
            if !isEnd, !lane.isSilencer { return goOn(lane, again: false) }
            // The waiting item belongs to another key. An unconfirmed `end` may delay it only for `replaysMax` replays.
            if isEnd, lane.failures > settings.replaysMax { return conclude(lane, .unknown) }
        }
        deferCurrent(lane, "answer lost")
        sleep(lane, for: delays.afterLoss(of: lane), now: now)
    }

    private func deferCurrent(_ lane: Lane, _ reason: String) {
        lane.deferCurrent(reason, replaysMax: settings.replaysMax, &reports)
    }

    // MARK: Phases

    private func flying(_ id: SendID) -> Lane? {
        let slot = Int(id.rawValue & (1 << Self.slotBits - 1))
        guard slot < store.slots.count, let lane = store.slots[slot], lane.isFlying(id.rawValue) else { return nil }
        return lane
    }

    private func depart(_ lane: Lane) -> SendID {
        serial += 1
        let id = serial << Self.slotBits | UInt64(lane.slot)
        assert(id > lane.flight, "a send ID is used twice")
        counters.sent += 1
        switch lane.fly(id) {
        case true?: counters.replayed += 1
        case false?: counters.retried += 1
        case nil: break
        }
        return SendID(rawValue: id)
    }

    /// Queues the lane for its next request, or leaves it idle if it has no work.
    private func goOn(_ lane: Lane, again: Bool) {
        if lane.pause() { enqueue(lane, again: again) }
    }

    private func sleep(_ lane: Lane, for delay: RetryDelays.Delay, now: Moment) {
        serial += 1
        lane.phase = .resting(delay.rest)
        store.beginRest(lane, until: now.boot + delay.milliseconds, order: serial)
        if delay.rest.isShared { laneGroups.addFailing(lane, now: now) }
    }

    /// Handles a new item in the lane, which may end or shorten its backoff, or move it to an urgent queue.
    private func wake(_ lane: Lane, _ now: Moment) {
        switch lane.phase {
        case .idle:
            store.revive(lane)
            enqueue(lane, again: lane.hasWaitedItsTurn)
        case .resting(let rest) where rest.yieldsToNews || rest == .paced && lane.nextMessage == .urgent:
            endRest(lane)
            enqueue(lane, again: false)
        case .resting(.serverError):
            let latest = now.boot + settings.newsWaitMilliseconds
            guard let due = store.endOfRest(lane), due > latest else { return }
            store.endRest(lane)
            serial += 1
            store.beginRest(lane, until: latest, order: serial)
        case .ready where lane.readyPosition.rank == .plain && lane.rank == .urgent:
            laneGroups.removeReady(lane)
            enqueue(lane, again: false)
        case .ready, .flying, .resting: break
        }
    }

    private func enqueue(_ lane: Lane, again: Bool) {
        laneGroups.enqueue(lane, at: trust.laneGroup(of: lane), again: again)
    }

    private func nextReady(_ laneGroup: Int) -> Lane? { laneGroups.dequeue(laneGroup).flatMap { store.slots[Int($0)] } }

    /// Removes a resting lane from the heap and its lane group's failing lanes. The caller sets its next phase.
    private func endRest(_ lane: Lane) {
        store.endRest(lane)
        if lane.rest?.isShared == true { laneGroups.removeFailing(lane) }
    }

    private func goOnAfterRest(_ lane: Lane, _ now: Moment) {
        // A device's cards take turns, so one that has waited goes before one that was just offered something.
        let hasWaited: Bool = lane.rest == .paced
        endRest(lane)
        if lane.pause() { enqueue(lane, again: hasWaited) } else { store.retire(lane, now: now) }
    }

    // MARK: Reports

    private func countReports() {
        for index in countedReports..<reports.count {
            switch reports[index].outcome {
            case .superseded: counters.superseded += 1
            case .expired: counters.expired += 1
            case .stale: counters.stale += reports[index].isParked ? 0 : 1
            case .overloaded: counters.overloaded += 1
            case .accepted, .failed, .gone, .environmentUnavailable, .unknown, .deferred: break
            }
        }
        countedReports = reports.count
    }

    private func reject(_ item: PushItem, _ destination: Destination, _ outcome: LaneReport.Outcome) {
        reports.append(LaneReport(item, to: destination, outcome))
        countReports()
    }

    /// Asserts that each lane is where its phase says, and returns whether every offered item is reported, withdrawn or
    /// still held. Call it once for each batch of reports. It scans so rarely that a call costs one lane on average.
    private func passesAudit() -> Bool {
        audit.finalReports += reports.count { if case .deferred = $0.outcome { false } else { true } }
        audit.callsToSkip -= 1
        guard audit.callsToSkip < 0 else { return true }
        audit.callsToSkip = store.slots.count + laneGroups.count
        let lanes: [Lane] = store.slots.compactMap(\.self)
        store.assertPlaces(of: lanes)
        laneGroups.assertPlaces(of: lanes)
        let held: Int = lanes.reduce(0) { $0 + $1.unreportedCount }
        return counters.offered == audit.finalReports + counters.withdrawn + held
    }
}
