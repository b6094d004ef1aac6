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
    public internal(set) var counters = LaneCounters()
    /// These apps' items are given back to the core when their turn comes.
    package var pausedApps: Set<UInt16> = []

    /// The lanes by `Lane.slot`.
    var slots: [Lane?] = []
    var free: [Int32] = []
    var index = HashIndex()
    /// How many lanes each app has, by its index.
    var countByApp: [Int] = []
    /// How many apps share the table.
    var appCount = 1
    var outlets: [OutletLanes] = []
    /// The outlets that have `OutletLanes.failing` lanes, whose backoff another lane's success can end.
    var failingOutlets = SortedIndices()
    var resting = SlotHeap()
    var positions: [Int32] = []
    /// Lanes without work that remember a problem, longest idle first.
    var idle = LaneList()
    /// The total number of offers whose item `isHuge`. `BatchSizer` uses it to detect a flood of offers.
    private(set) var hugeOffers: Int = 0
    var serial: UInt64 = 0
    var random: SplitMix64
    private var sends: [LaneSend] = []
    var reports: [LaneReport] = []
    /// How many of `reports` are included in `counters`.
    var countedReports: Int = 0
    /// The final reports taken so far, and the calls to skip before the next scan. Only `passesAudit` uses them.
    var audit: (finalReports: Int, callsToSkip: Int) = (0, 0)
    var latest = Int64.min
    let trust: TokenTrust
    var otherEnvironments: [UInt16: Destination.Environment] = [:]

    /// Is told of each outlet that gets a ready lane.
    let agenda = RouteAgenda()

    /// Enforces FCM's rate limits for each device; nil for APNs.
    let pacer: DevicePacer?

    static let slotBits: UInt64 = 24
    static let slotsKept = 16_384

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
}
