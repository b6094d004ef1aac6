public import CarillonPrimitives
internal import CarillonRandomness
internal import LiveActivity

/// Holds the lanes of one sending loop, and decides when each of them sends, retries or backs off.
///
/// ### Rules
/// Per destination at most one request is in flight and one item waits, which the next offer replaces. Items leave in
/// the order of their offers. A retry gives way to a newer item unless it is important, and an `end` overtakes
/// everything of its key. An item that may have arrived is never sent to APNs with its alert again.
///
/// A lane's backoff (its *rest*) grows with each consecutive refusal. While lanes of an `Outlet` (a group that shares
/// connections) back off because the server fails or refuses everything, one of them is tried every few seconds, and
/// its success wakes them all.
///
/// After a lost response, a start or an ordinary notification is not sent to APNs again. Any other newest state is
/// retried until APNs has responded, it has expired, or a newer one is there, because nothing else would send it. The
/// exception is an app's other environment, for which the core retries.
///
/// ### Invariants
/// - Every offered item gets exactly one final report, unless it is withdrawn. A recall gets none.
/// - A ready lane is in the `ready` queues of its outlet, and a resting lane is in the `resting` heap. If its rest
///   `isShared`, it is also in its outlet's `failing` list. `failingOutlets` has those whose list is not empty.
/// - An idle lane stays in the table only if it `remembersProblem`. It is then in `idle`, ordered by `idleSince`.
/// - The table has at most `lanesMax` lanes, and evicts only idle ones.
/// - A `SendID` holds the lane's slot and a serial that is never reused, so a late result cannot affect another
///   request.
///
/// A build with assertions checks the last in `depart`, and the others in `passesAudit`.
///
/// ### Use
/// The shell offers items, calls `dispatch` for each outlet with as many requests as its pool has room for, hands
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

    /// The lanes by `Lane.slot`.
    private var slots: [Lane?] = []
    private var free: [Int32] = []
    private var index = HashIndex()
    /// How many lanes each app has, by its index.
    private var countByApp: [Int] = []
    /// How many apps share the table.
    private var appCount = 1
    private var outlets: [OutletLanes] = []
    /// The outlets that have `OutletLanes.failing` lanes, whose backoff another lane's success can end.
    private var failingOutlets: SortedIndices = SortedIndices()
    private var resting = SlotHeap()
    private var positions: [Int32] = []
    /// Lanes without work that remember a problem, longest idle first.
    private var idle = LaneList()
    /// The total number of offers whose item `isHuge`. `BatchSizer` uses it to detect a flood of offers.
    private(set) var hugeOffers: Int = 0
    private var serial: UInt64 = 0
    private var random: SplitMix64
    private var sends: [LaneSend] = []
    private var reports: [LaneReport] = []
    /// How many of `reports` are included in `counters`.
    private var countedReports: Int = 0
    /// The final reports taken so far, and the calls to skip before the next scan. Only `passesAudit` uses them.
    private var audit: (finalReports: Int, callsToSkip: Int) = (0, 0)
    private var latest = Int64.min
    private let trust: TokenTrust
    private var otherEnvironments: [UInt16: Destination.Environment] = [:]

    /// Is told of each outlet that gets a ready lane.
    let agenda: RouteAgenda = RouteAgenda()

    /// Enforces FCM's rate limits for each device; nil for APNs.
    let pacer: DevicePacer?

    private static let slotBits: UInt64 = 24
    private static let slotsKept = 16_384

    /// Makes an empty table; `seed` decides the jitter of its back-off.
    public init(settings: LaneSettings = LaneSettings(), seed: UInt64) {
        var settings = settings
        settings.lanesMax = min(max(settings.lanesMax, 1), 1 << Int(Self.slotBits) - 1)
        self.settings = settings
        random = SplitMix64(seed: seed)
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
    public var count: Int { index.count }

    /// How many lanes of an `Outlet` (group of lanes) are ready to send, and wait only for a connection or for budget.
    public func readyCount(_ outlet: Outlet) -> Int {
        guard outlet.index < outlets.count else { return 0 }
        return outlets[outlet.index].ready.count
    }

    /// How many ready lanes of the `Outlet` (group of lanes) have an item for a small audience (not `PushItem.isBulk`).
    func smallReadyCount(_ outlet: Outlet) -> Int {
        outlet.index < outlets.count ? outlets[outlet.index].ready.smallCount : 0
    }

    /// How many ready lanes of the `Outlet` (group of lanes) wait with this priority.
    func readyCount(_ outlet: Outlet, of rank: ReadyLanes.Rank) -> Int {
        outlet.index < outlets.count ? outlets[outlet.index].ready.count(of: rank) : 0
    }

    /// When to call `tick` next, in milliseconds since boot; nil if nothing is scheduled.
    public var nextDeadline: Int64? {
        var next = resting.first?.key ?? .max
        if let lane = idle.first { next = min(next, lane.idleSince + settings.lingerMilliseconds) }
        for outlet in failingOutlets.all { next = min(next, outlets[outlet].tryAt) }
        return next == .max ? nil : next
    }

    // MARK: Inputs

    /// Counts an app among those that share `lanesMax` (see `makeRoom`). Apps are numbered from 0 without gaps.
    func addApp(_ app: UInt16) { appCount = max(appCount, Int(app) + 1) }

    /// Gives the app's tokens of this environment an `Outlet` (group of lanes) and so connections of their own.
    func addOtherEnvironment(_ environment: Destination.Environment, app: UInt16) {
        otherEnvironments[app] = environment
    }

    /// Drops the items of all ready lanes of the `Outlet` (group of lanes), and reports them as
    /// `environmentUnavailable`.
    func abandon(_ outlet: Outlet, now: Moment) {
        while readyCount(outlet) > 0, let lane = nextReady(outlet.index) {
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
        guard let lane = lane(for: destination, keyHandle: shared.item.keyHandle) else {
            return reject(shared.item, destination, .overloaded)
        }
        trust.advance(now)
        lane.registrant = shared.item.registrant
        lane.place(shared, into: &reports)
        wake(lane, now)
        countReports()
    }

    /// Chooses up to `room` requests of an `Outlet` (group of lanes) for `takeSends`, in `ReadyLanes` order.
    public func dispatch(_ outlet: Outlet, atMost room: Int, now: Moment) {
        guard outlet.index < outlets.count else { return }
        trust.advance(now)
        var left = room
        let isPaused: Bool = !pausedApps.isEmpty && pausedApps.contains(outlet.app)
        sends.reserveCapacity(sends.count + max(0, min(room, readyCount(outlet))))
        while left > 0, let lane = nextReady(outlet.index) {
            // The trust in the token or its producer may have changed since the lane became ready.
            guard trust.outlet(of: lane) == outlet.index else {
                enqueue(lane, again: false)
                continue
            }
            if isPaused { lane.giveBackForPause(&reports) }
            let device: Int? = pacer == nil || !lane.hasWork ? nil : DevicePacer.device(of: lane.destination)
            if let device, let wait = pacer?.wait(for: device, lane.nextMessage, now: now.bootMilliseconds), wait > 0 {
                if let keyHandle = lane.keyHandle {
                    pacer?.recordHold(of: keyHandle, until: now.bootMilliseconds + wait)
                }
                sleep(lane, milliseconds: wait, .paced, now)
                continue
            }
            let shared = lane.choose(
                now: now, timestampAgeMaxMilliseconds: settings.timestampAgeMaxMilliseconds, into: &reports)
            countReports()
            guard let shared else {
                retire(lane, now)
                continue
            }
            left -= 1
            if let device { pacer?.charge(device, isFleeting: shared.item.isFleeting, now: now.bootMilliseconds) }
            sends.append(LaneSend(id: depart(lane), destination: lane.destination, shared: shared))
        }
    }

    /// Handles the classified response to a request.
    public func answered(_ id: SendID, _ verdict: Verdict, now: Moment) {
        guard let lane = flying(id) else { return counters.ignored += 1 }
        // Remember the lane's group (`Outlet`) now, because handling the response may move the lane to another.
        let outlet = lane.outlet
        lane.noteResponse()
        trust.learn(verdict, from: lane, now)
        switch verdict.reaction {
        case _ where lane.key.isInOtherEnvironment && verdict.blamesEnvironment: abandon(lane)
        case _ where lane.isWithdrawn: endWithdrawn(lane, verdict, now)
        case .accepted:
            conclude(lane, .accepted)
            if !lane.key.isInOtherEnvironment { outlets[Outlet(lane.destination).index].refusals.accept(now) }
            if !failingOutlets.all.isEmpty { noteSuccess(outlet, now) }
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
        if failure == .silenced {
            let servedAt = outlets[Outlet(lane.destination).index].refusals.acceptedAt
            lane.noteSilence(now, servedAt: servedAt)
        }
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
        for case let lane? in slots {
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

    private func recall(_ item: PushItem, from destination: Destination, _ now: Moment) {
        guard let lane = lane(key(of: destination, keyHandle: item.keyHandle)) else { return }
        lane.recall(item, &reports)
        giveBackRecalled(lane, now)
        countReports()
    }

    private func finishRequest(_ lane: Lane, _ now: Moment) {
        if lane.isIdle {
            retire(lane, now)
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
        retire(lane, now)
    }

    /// Wakes lanes whose back-off is over and forgets lanes that were idle long enough. Call when `nextDeadline`
    /// passes.
    public func tick(now: Moment) {
        while let node = resting.first, node.key <= now.bootMilliseconds, let lane = slots[Int(node.slot)] {
            goOnAfterRest(lane, now)
        }
        tryFailing(now)
        let idleUntil = now.bootMilliseconds - settings.lingerMilliseconds
        while let lane = idle.first, lane.idleSince <= idleUntil { forget(lane) }
        countReports()
    }

    // MARK: Outcomes of a request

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
            guard lane.hasWaiting, let pace = backOff(verdict.pace) else { return goOnWithout(lane) }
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
        noteRefused(lane, response, now)
        conclude(lane, .failed(status: response.status, reason: response.text))
    }

    /// Handles a refusal with an unknown reason. The item may be at fault, so a newer item replaces it. A proxy may be
    /// at fault instead, so the item is retried if it is the newest.
    private func handleUnclearRefusal(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard !lane.isSentOnce, !lane.hasWaiting else { return refuse(lane, verdict.response, now) }
        noteRefused(lane, verdict.response, now)
        lane.current?.refusal = .failed(status: verdict.response.status, reason: verdict.response.text)
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, settings.serverError, now)
    }

    private func postpone(_ lane: Lane, _ verdict: Verdict, _ now: Moment) {
        guard verdict.retryable else { return refuse(lane, verdict.response, now) }
        guard let pace = backOff(verdict.pace) else { return sendAgain(lane, now) }
        // Record a 429 here so that status shows it: the pool ignores it, and expired events never count as late.
        if verdict.response.status == 429 { noteRefused(lane, verdict.response, now) }
        deferCurrent(lane, verdict.response.text(now: now))
        sleep(lane, after: verdict, pace, now)
    }

    private func sleep(_ lane: Lane, after verdict: Verdict, _ pace: BackOff, _ now: Moment) {
        lane.failures = min(lane.failures + 1, 64)
        let wait = pace.delay(failures: lane.failures, random: &random)
        if let asked = verdict.response.waitMilliseconds {
            // An `asked` backoff never ends early, so cap the lane's own delay unless the response was a 429.
            let own = verdict.response.status == 429 ? wait : min(wait, settings.newsWaitMilliseconds)
            return sleep(lane, milliseconds: max(own, asked), .asked, now)
        }
        switch verdict.reaction {
        case .configuration: sleep(lane, milliseconds: wait, .refusal, now)
        case .unclear: sleep(lane, milliseconds: wait, .unclear, now)
        case _ where verdict.pace == .serverError || verdict.response.status >= 500:
            // The core offers nothing newer while an important update waits, so cap the backoff as a newer item would.
            let holdsNews = lane.current.map { $0.item.important && $0.item.event == .update } ?? false
            sleep(lane, milliseconds: holdsNews ? min(wait, settings.newsWaitMilliseconds) : wait, .serverError, now)
        default: sleep(lane, milliseconds: wait, .asked, now)
        }
    }

    private func sendAgain(_ lane: Lane, _ now: Moment) {
        let attempts = (lane.current?.unprocessed ?? 0) + 1
        lane.current?.unprocessed = attempts
        guard attempts > settings.immediateRetriesMax else { return goOn(lane, again: true) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        let wait = settings.unprocessed.delay(
            failures: attempts - settings.immediateRetriesMax, random: &random)
        deferCurrent(lane, "unprocessed")
        sleep(lane, milliseconds: wait, .asked, now)
    }

    private func replay(_ lane: Lane, _ now: Moment) {
        lane.current?.mayHaveArrived = true
        guard !lane.isSentOnce else { return conclude(lane, .unknown) }
        guard !lane.key.isInOtherEnvironment else { return abandon(lane) }
        lane.failures = min(lane.failures + 1, 64)
        let further = lane.failures - settings.replaysMax
        if lane.hasWaiting {
            let isEnd = lane.current?.item.event == .end
            // A superseded item needs no replay; `choose` reports it.
            if !isEnd, !lane.isSilencer { return goOn(lane, again: false) }
            // The waiting item belongs to another key. An unconfirmed `end` may delay it only for `replaysMax` replays.
            if isEnd, further > 0 { return conclude(lane, .unknown) }
        }
        deferCurrent(lane, "answer lost")
        if lane.isSilencer {
            let wait = settings.serverError.delay(failures: lane.failures, random: &random)
            return sleep(lane, milliseconds: min(wait, settings.newsWaitMilliseconds), .silence, now)
        }
        let pace = further > 0 ? settings.serverError : settings.replay
        let wait = pace.delay(failures: further > 0 ? further : lane.failures, random: &random)
        sleep(lane, milliseconds: wait, further > 0 ? .losses : .replay, now)
    }

    private func backOff(_ pace: Verdict.Pace) -> BackOff? {
        switch pace {
        case .never, .immediately: nil
        case .throttled: settings.throttled
        case .serverError: settings.serverError
        case .configuration: settings.configuration
        }
    }

    private func deferCurrent(_ lane: Lane, _ reason: String) {
        lane.deferCurrent(reason, replaysMax: settings.replaysMax, &reports)
    }

    // MARK: Phases

    private func flying(_ id: SendID) -> Lane? {
        let slot = Int(id.rawValue & (1 << Self.slotBits - 1))
        guard slot < slots.count, let lane = slots[slot], lane.isFlying(id.rawValue) else { return nil }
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

    private func sleep(_ lane: Lane, milliseconds: Int64, _ rest: Lane.Rest, _ now: Moment) {
        serial += 1
        lane.phase = .resting(rest)
        resting.insert(lane.slot, key: now.bootMilliseconds + milliseconds, order: serial, positions: &positions)
        if rest.isShared { shareRest(lane, rest, now) }
    }

    /// Handles a new item in the lane, which may end or shorten its backoff, or move it to an urgent queue.
    private func wake(_ lane: Lane, _ now: Moment) {
        switch lane.phase {
        case .idle:
            idle.remove(lane)
            enqueue(lane, again: lane.hasWaitedItsTurn)
        case .resting(let rest) where rest.yieldsToNews || rest == .paced && lane.nextMessage == .urgent:
            endRest(lane)
            enqueue(lane, again: false)
        case .resting(.serverError):
            let latest = now.bootMilliseconds + settings.newsWaitMilliseconds
            guard let due = resting.key(of: lane.slot, positions: positions), due > latest else { return }
            resting.remove(lane.slot, positions: &positions)
            serial += 1
            resting.insert(lane.slot, key: latest, order: serial, positions: &positions)
        case .ready where lane.readyPosition.rank == .plain && lane.rank == .urgent:
            outlets[lane.outlet].ready.remove(Int32(lane.slot), from: lane.readyPosition)
            enqueue(lane, again: false)
        case .ready, .flying, .resting: break
        }
    }

    private func enqueue(_ lane: Lane, again: Bool) {
        lane.phase = .ready
        let outlet = trust.outlet(of: lane)
        lane.outlet = outlet
        while outlets.count <= outlet { outlets.append(OutletLanes()) }
        lane.readyPosition = ReadyLanes.Position(isBulk: lane.isBulk, rank: lane.rank, isAgain: again)
        if outlets[outlet].ready.count == 0 { agenda.activate(outlet: outlet) }
        outlets[outlet].ready.append(Int32(lane.slot), at: lane.readyPosition)
    }

    private func nextReady(_ outlet: Int) -> Lane? {
        outlets[outlet].ready.removeFirst().flatMap { slots[Int($0)] }
    }

    // MARK: Rests

    /// Removes a resting lane from the heap and the `failing` list. The caller sets its next phase.
    private func endRest(_ lane: Lane) {
        resting.remove(lane.slot, positions: &positions)
        guard lane.rest?.isShared == true else { return }
        outlets[lane.outlet].failing.remove(lane)
        if outlets[lane.outlet].failing.isEmpty { failingOutlets.remove(lane.outlet) }
    }

    private func goOnAfterRest(_ lane: Lane, _ now: Moment) {
        // A device's cards take turns, so one that has waited goes before one that was just offered something.
        let hasWaited: Bool = lane.rest == .paced
        endRest(lane)
        if lane.pause() { enqueue(lane, again: hasWaited) } else { retire(lane, now) }
    }

    private func shareRest(_ lane: Lane, _ rest: Lane.Rest, _ now: Moment) {
        // A lane that backs off has been in a ready queue, so its entry in `outlets` exists.
        let outlet = lane.outlet
        let trial = rest.isRefusal ? settings.refusedTrialMilliseconds : settings.trialMilliseconds
        if outlets[outlet].failing.isEmpty {
            outlets[outlet].tryAt = now.bootMilliseconds + trial
            outlets[outlet].failingSince = now.bootMilliseconds
        } else if outlets[outlet].failingSince == nil {
            outlets[outlet].failingSince = now.bootMilliseconds
        }
        outlets[outlet].failing.append(lane)
        failingOutlets.insert(outlet)
    }

    /// Ends one lane's backoff in each failing `Outlet` (group of lanes) that is due, to test whether APNs has
    /// recovered.
    private func tryFailing(_ now: Moment) {
        for outlet in failingOutlets.all where outlets[outlet].tryAt <= now.bootMilliseconds {
            guard let lane = outlets[outlet].failing.first else { continue }
            let trial =
                lane.rest?.isRefusal == true ? settings.refusedTrialMilliseconds : settings.trialMilliseconds
            outlets[outlet].tryAt = now.bootMilliseconds + trial
            goOnAfterRest(lane, now)
        }
    }

    /// Ends the backoffs of an `Outlet`'s (group's) `failing` lanes if this success ends a period of nothing but
    /// failures. A success among other successes does not, because their failures are then specific to their
    /// destinations.
    private func noteSuccess(_ outlet: Int, _ now: Moment) {
        guard let since = outlets[outlet].failingSince else { return }
        outlets[outlet].failingSince = nil
        guard now.bootMilliseconds - since >= settings.problemMillisecondsMin else { return }
        while let lane = outlets[outlet].failing.first { goOnAfterRest(lane, now) }
    }

    // MARK: Status for operators

    /// The recent successes and refusals of an `Outlet` (group of lanes); nil or empty before its first request.
    public func record(of outlet: Outlet) -> RefusalRecord? {
        outlet.index < outlets.count ? outlets[outlet.index].refusals : nil
    }

    private func noteRefused(_ lane: Lane, _ response: ProviderResponse, _ now: Moment) {
        guard let item = lane.current?.item, !lane.key.isInOtherEnvironment else { return }
        let destination = lane.destination
        // The entry in `outlets` exists, because the lane has sent a request.
        outlets[Outlet(destination).index].refusals.refuse(item, destination, response, now)
    }

    private func countReports() {
        for index in countedReports..<reports.count {
            switch reports[index].outcome {
            case .superseded: counters.superseded += 1
            case .expired: counters.expired += 1
            case .stale: counters.stale += 1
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

    // MARK: Making and forgetting lanes

    private func key(of destination: Destination, keyHandle: UInt64) -> Lane.Key {
        let isOther: Bool = destination.environment.map { $0 == otherEnvironments[destination.app] } ?? false
        return Lane.Key(destination, keyHandle: keyHandle, isInOtherEnvironment: isOther)
    }

    private func lane(_ key: Lane.Key) -> Lane? {
        index.position(hash: key.indexHash) { slots[$0]?.key == key }.flatMap { slots[$0] }
    }

    /// The destination's lane, new if need be; nil if the table has no room for its app.
    private func lane(for destination: Destination, keyHandle: UInt64) -> Lane? {
        let key = key(of: destination, keyHandle: keyHandle)
        if let known = self.lane(key) { return known }
        let app = Int(destination.app)
        while countByApp.count <= app { countByApp.append(0) }
        guard makeRoom(for: app) else { return nil }
        countByApp[app] += 1
        let lane = Lane(key: key, slot: free.popLast().map(Int.init) ?? slots.count)
        if lane.slot == slots.count {
            slots.append(nil)
            positions.append(SlotHeap.nowhere)
        }
        slots[lane.slot] = lane
        index.insert(hash: key.indexHash, position: lane.slot)
        return lane
    }

    /// Returns whether the app may have a new lane, and evicts an idle lane if necessary. The last tenth of the table
    /// is kept for apps below an equal share, because an app that cannot send would otherwise shut out all others.
    private func makeRoom(for app: Int) -> Bool {
        let hasShare = countByApp[app] * appCount >= settings.lanesMax
        let limit = settings.lanesMax - (hasShare && appCount > 1 ? settings.lanesMax / 10 : 0)
        guard index.count >= limit else { return true }
        // Above `limit`, an app may evict only its own lanes, or it would take over the reserved tenth lane by lane.
        guard let oldest = idle.first, index.count == limit || oldest.destination.app == app else { return false }
        counters.evicted += 1
        forget(oldest)
        return true
    }

    /// Forgets a lane that has no work. One that remembers a problem is kept for `lingerMilliseconds`.
    private func retire(_ lane: Lane, _ now: Moment) {
        lane.phase = .idle
        guard lane.remembersProblem else { return forget(lane) }
        // The list stays sorted by time even if a clock reading goes backwards.
        latest = max(latest, now.bootMilliseconds)
        lane.idleSince = latest
        idle.append(lane)
    }

    private func forget(_ lane: Lane) {
        assert(lane.isIdle && !lane.hasWork, "a lane with work is forgotten")
        idle.remove(lane)
        index.remove(hash: lane.key.indexHash, position: lane.slot)
        countByApp[Int(lane.destination.app)] -= 1
        slots[lane.slot] = nil
        free.append(Int32(lane.slot))
        // Free the memory that a large audience needed, once the table is empty.
        if count == 0, slots.count > Self.slotsKept { (index, slots, free, positions) = (HashIndex(), [], [], []) }
    }

    // MARK: Assertions

    /// Asserts that each lane is where its phase says, and returns whether every offered item is reported, withdrawn or
    /// still held. Call it once for each batch of reports. It scans so rarely that a call costs one lane on average.
    private func passesAudit() -> Bool {
        audit.finalReports += reports.count { if case .deferred = $0.outcome { false } else { true } }
        audit.callsToSkip -= 1
        guard audit.callsToSkip < 0 else { return true }
        audit.callsToSkip = slots.count + outlets.count
        let lanes: [Lane] = slots.compactMap(\.self)
        assert(lanes.count == count && count <= settings.lanesMax, "the table has too many lanes")
        assertQueues(of: lanes)
        assertIdleList(of: lanes)
        let held: Int = lanes.reduce(0) { $0 + $1.unreportedCount }
        return counters.offered == audit.finalReports + counters.withdrawn + held
    }

    private func assertQueues(of lanes: [Lane]) {
        var expected: [(ready: Int, failing: Int)] = Array(repeating: (0, 0), count: outlets.count)
        for lane in lanes {
            let isInHeap: Bool = positions[lane.slot] != SlotHeap.nowhere
            assert(isInHeap == (lane.rest != nil), "the heap differs from the resting lanes")
            if case .ready = lane.phase { expected[lane.outlet].ready += 1 }
            if lane.rest?.isShared == true { expected[lane.outlet].failing += 1 }
        }
        for (outlet, expected) in zip(outlets, expected) {
            assert(outlet.ready.count == expected.ready, "an outlet's queues differ from its ready lanes")
            assert(outlet.failing.all.count == expected.failing, "an outlet's list differs from its failing lanes")
        }
        assert(failingOutlets.all == expected.indices.filter { expected[$0].failing > 0 }, "wrong failing outlets")
    }

    private func assertIdleList(of lanes: [Lane]) {
        let listed: [Lane] = idle.all
        assert(listed.count == lanes.count(where: \.isIdle), "the idle list differs from the idle lanes")
        assert(listed.allSatisfy { $0.remembersProblem && !$0.hasWork }, "an idle lane has work, or no reason to stay")
        assert(zip(listed, listed.dropFirst()).allSatisfy { $0.idleSince <= $1.idleSince }, "idle lanes are unsorted")
    }
}
