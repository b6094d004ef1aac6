import CarillonPrimitives

/// The ready and the failing lanes of each `Outlet`, a group of lanes that share connections, by the outlet's index.
///
/// It cannot be copied, so that no access retains its arrays.
struct OutletQueues: ~Copyable {
    private struct Queues {
        var ready = ReadyLanes()
        /// Lanes whose backoff another lane's success can end (`Lane.Rest.isShared`), longest waiting first.
        var failing = LaneList()
        /// When the first lane in `failing` retries early to test for a recovery.
        var tryAt = BootTime.distantFuture
        /// When the current run of failures began; nil after a success.
        var failingSince: BootTime?
        var refusals = RefusalRecord()
    }

    /// Is told of each outlet that gets a ready lane.
    let agenda = RouteAgenda()
    private let trialMilliseconds: Int64
    private let refusedTrialMilliseconds: Int64
    private let problemMillisecondsMin: Int64
    /// An outlet gets its entry with its first ready lane, so every lane that has sent or backs off has one.
    private var outlets: [Queues] = []
    private var failingOutlets = SortedIndices()

    init(settings: LaneSettings) {
        trialMilliseconds = settings.trialMilliseconds
        refusedTrialMilliseconds = settings.refusedTrialMilliseconds
        problemMillisecondsMin = settings.problemMillisecondsMin
    }

    /// One more than the highest index of an outlet that has had a lane.
    var count: Int { outlets.count }

    // MARK: Ready lanes

    func readyCount(_ outlet: Int) -> Int { outlet < outlets.count ? outlets[outlet].ready.count : 0 }

    func smallReadyCount(_ outlet: Int) -> Int { outlet < outlets.count ? outlets[outlet].ready.smallCount : 0 }

    func readyCount(_ outlet: Int, of rank: ReadyLanes.Rank) -> Int {
        outlet < outlets.count ? outlets[outlet].ready.count(of: rank) : 0
    }

    mutating func enqueue(_ lane: Lane, at outlet: Int, again: Bool) {
        lane.phase = .ready
        lane.outlet = outlet
        while outlets.count <= outlet { outlets.append(Queues()) }
        lane.readyPosition = ReadyLanes.Position(isBulk: lane.isBulk, rank: lane.rank, isAgain: again)
        if outlets[outlet].ready.count == 0 { agenda.activate(outlet: outlet) }
        outlets[outlet].ready.append(Int32(lane.slot), at: lane.readyPosition)
    }

    /// Removes the outlet's next ready lane, and returns its slot.
    mutating func dequeue(_ outlet: Int) -> Int32? { outlets[outlet].ready.removeFirst() }

    mutating func removeReady(_ lane: Lane) {
        outlets[lane.outlet].ready.remove(Int32(lane.slot), from: lane.readyPosition)
    }

    // MARK: Failing lanes

    /// The outlets that have failing lanes, whose backoff another lane's success can end.
    var failing: [Int] { failingOutlets.all }

    /// When the next failing lane is tried.
    var nextTrial: BootTime { failingOutlets.all.reduce(.distantFuture) { min($0, outlets[$1].tryAt) } }

    func firstFailing(_ outlet: Int) -> Lane? { outlets[outlet].failing.first }

    mutating func addFailing(_ lane: Lane, now: Moment) {
        let outlet: Int = lane.outlet
        if outlets[outlet].failing.isEmpty {
            outlets[outlet].tryAt = now.boot + trialWait(of: lane)
            outlets[outlet].failingSince = now.boot
        } else if outlets[outlet].failingSince == nil {
            outlets[outlet].failingSince = now.boot
        }
        outlets[outlet].failing.append(lane)
        failingOutlets.insert(outlet)
    }

    mutating func removeFailing(_ lane: Lane) {
        outlets[lane.outlet].failing.remove(lane)
        if outlets[lane.outlet].failing.isEmpty { failingOutlets.remove(lane.outlet) }
    }

    /// Returns the lane that should test now whether APNs has recovered, if one is due, and schedules the next trial.
    mutating func beginTrial(_ outlet: Int, now: Moment) -> Lane? {
        guard outlets[outlet].tryAt <= now.boot, let lane = firstFailing(outlet) else { return nil }
        outlets[outlet].tryAt = now.boot + trialWait(of: lane)
        return lane
    }

    /// Notes a success, and returns whether it ends a period of nothing but failures, so that the failing lanes should
    /// go on. A success among other successes does not, because their failures are then specific to their destinations.
    mutating func endFailures(_ outlet: Int, now: Moment) -> Bool {
        guard !failingOutlets.all.isEmpty, let since = outlets[outlet].failingSince else { return false }
        outlets[outlet].failingSince = nil
        return now.boot - since >= problemMillisecondsMin
    }

    private func trialWait(of lane: Lane) -> Int64 {
        lane.rest?.isRefusal == true ? refusedTrialMilliseconds : trialMilliseconds
    }

    // MARK: Status for operators

    func record(of outlet: Int) -> RefusalRecord? { outlet < outlets.count ? outlets[outlet].refusals : nil }

    mutating func noteAccepted(_ lane: Lane, now: Moment) {
        if !lane.key.isInOtherEnvironment { outlets[Outlet(lane.destination).index].refusals.accept(now) }
    }

    mutating func noteRefused(_ lane: Lane, with response: ProviderResponse, now: Moment) {
        guard let item = lane.current?.item, !lane.key.isInOtherEnvironment else { return }
        let destination: Destination = lane.destination
        outlets[Outlet(destination).index].refusals.refuse(item, destination, response, now)
    }

    /// When APNs last accepted a request of the lane's outlet.
    func acceptedAt(beside lane: Lane) -> BootTime { outlets[Outlet(lane.destination).index].refusals.acceptedAt }

    // MARK: Assertions

    /// Asserts that the queues and lists hold as many lanes as the phases of `lanes` say.
    func assertPlaces(of lanes: [Lane]) {
        var expected: [(ready: Int, failing: Int)] = Array(repeating: (0, 0), count: outlets.count)
        for lane in lanes {
            if case .ready = lane.phase { expected[lane.outlet].ready += 1 }
            if lane.rest?.isShared == true { expected[lane.outlet].failing += 1 }
        }
        for (outlet, expected) in zip(outlets, expected) {
            assert(outlet.ready.count == expected.ready, "an outlet's queues differ from its ready lanes")
            assert(outlet.failing.all.count == expected.failing, "an outlet's list differs from its failing lanes")
        }
        assert(failingOutlets.all == expected.indices.filter { expected[$0].failing > 0 }, "wrong failing outlets")
    }
}
