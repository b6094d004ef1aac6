import CarillonPrimitives

/// The ready and the failing lanes of each `LaneGroup`, a group of lanes that share connections, by the lane group's
/// index.
///
/// It cannot be copied, so that no access retains its arrays.
struct LaneGroupQueues: ~Copyable {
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

    /// Is told of each lane group that gets a ready lane.
    let agenda = RouteAgenda()
    private let trialMilliseconds: Int64
    private let refusedTrialMilliseconds: Int64
    private let problemMillisecondsMin: Int64
    /// A lane group gets its entry with its first ready lane, so every lane that has sent or backs off has one.
    private var laneGroups: [Queues] = []
    private var failingLaneGroups = SortedIndices()

    init(settings: LaneSettings) {
        trialMilliseconds = settings.trialMilliseconds
        refusedTrialMilliseconds = settings.refusedTrialMilliseconds
        problemMillisecondsMin = settings.problemMillisecondsMin
    }

    /// One more than the highest index of a lane group that has had a lane.
    var count: Int { laneGroups.count }

    // MARK: Ready lanes

    func readyCount(_ laneGroup: Int) -> Int { laneGroup < laneGroups.count ? laneGroups[laneGroup].ready.count : 0 }

    func smallReadyCount(_ laneGroup: Int) -> Int {
        laneGroup < laneGroups.count ? laneGroups[laneGroup].ready.smallCount : 0
    }

    func readyCount(_ laneGroup: Int, of rank: ReadyLanes.Rank) -> Int {
        laneGroup < laneGroups.count ? laneGroups[laneGroup].ready.count(of: rank) : 0
    }

    mutating func enqueue(_ lane: Lane, at laneGroup: Int, again: Bool) {
        lane.phase = .ready
        lane.laneGroup = laneGroup
        while laneGroups.count <= laneGroup { laneGroups.append(Queues()) }
        lane.readyPosition = ReadyLanes.Position(isBulk: lane.isBulk, rank: lane.rank, isAgain: again)
        if laneGroups[laneGroup].ready.count == 0 { agenda.activate(laneGroup: laneGroup) }
        laneGroups[laneGroup].ready.append(Int32(lane.slot), at: lane.readyPosition)
    }

    /// Removes the lane group's next ready lane, and returns its slot.
    mutating func dequeue(_ laneGroup: Int) -> Int32? { laneGroups[laneGroup].ready.removeFirst() }

    mutating func removeReady(_ lane: Lane) {
        laneGroups[lane.laneGroup].ready.remove(Int32(lane.slot), from: lane.readyPosition)
    }

    // MARK: Failing lanes

    /// The lane groups that have failing lanes, whose backoff another lane's success can end.
    var failing: [Int] { failingLaneGroups.all }

    /// When the next failing lane is tried.
    var nextTrial: BootTime { failingLaneGroups.all.reduce(.distantFuture) { min($0, laneGroups[$1].tryAt) } }

    func firstFailing(_ laneGroup: Int) -> Lane? { laneGroups[laneGroup].failing.first }

    mutating func addFailing(_ lane: Lane, now: Moment) {
        let laneGroup: Int = lane.laneGroup
        if laneGroups[laneGroup].failing.isEmpty {
            laneGroups[laneGroup].tryAt = now.boot + trialWait(of: lane)
            laneGroups[laneGroup].failingSince = now.boot
        } else if laneGroups[laneGroup].failingSince == nil {
            laneGroups[laneGroup].failingSince = now.boot
        }
        laneGroups[laneGroup].failing.append(lane)
        failingLaneGroups.insert(laneGroup)
    }

    mutating func removeFailing(_ lane: Lane) {
        laneGroups[lane.laneGroup].failing.remove(lane)
        if laneGroups[lane.laneGroup].failing.isEmpty { failingLaneGroups.remove(lane.laneGroup) }
    }

    /// Returns the lane that should test now whether APNs has recovered, if one is due, and schedules the next trial.
    mutating func beginTrial(_ laneGroup: Int, now: Moment) -> Lane? {
        guard laneGroups[laneGroup].tryAt <= now.boot, let lane = firstFailing(laneGroup) else { return nil }
        laneGroups[laneGroup].tryAt = now.boot + trialWait(of: lane)
        return lane
    }

    /// Notes a success, and returns whether it ends a period of nothing but failures, so that the failing lanes should
    /// go on. A success among other successes does not, because their failures are then specific to their destinations.
    mutating func endFailures(_ laneGroup: Int, now: Moment) -> Bool {
        guard !failingLaneGroups.all.isEmpty, let since = laneGroups[laneGroup].failingSince else { return false }
        laneGroups[laneGroup].failingSince = nil
        return now.boot - since >= problemMillisecondsMin
    }

    private func trialWait(of lane: Lane) -> Int64 {
        lane.rest?.isRefusal == true ? refusedTrialMilliseconds : trialMilliseconds
    }

    // MARK: Status for operators

    func record(of laneGroup: Int) -> RefusalRecord? {
        laneGroup < laneGroups.count ? laneGroups[laneGroup].refusals : nil
    }

    mutating func noteAccepted(_ lane: Lane, now: Moment) {
        if !lane.key.isInOtherEnvironment { laneGroups[LaneGroup(lane.destination).index].refusals.accept(now) }
    }

    mutating func noteRefused(_ lane: Lane, with response: ProviderResponse, now: Moment) {
        guard let item = lane.current?.item, !lane.key.isInOtherEnvironment else { return }
        let destination: Destination = lane.destination
        laneGroups[LaneGroup(destination).index].refusals.refuse(item, destination, response, now)
    }

    /// When APNs last accepted a request of the lane's lane group.
    func acceptedAt(beside lane: Lane) -> BootTime { laneGroups[LaneGroup(lane.destination).index].refusals.acceptedAt }

    // MARK: Assertions

    /// Asserts that the queues and lists hold as many lanes as the phases of `lanes` say.
    func assertPlaces(of lanes: [Lane]) {
        var expected: [(ready: Int, failing: Int)] = Array(repeating: (0, 0), count: laneGroups.count)
        for lane in lanes {
            if case .ready = lane.phase { expected[lane.laneGroup].ready += 1 }
            if lane.rest?.isShared == true { expected[lane.laneGroup].failing += 1 }
        }
        for (laneGroup, expected) in zip(laneGroups, expected) {
            assert(laneGroup.ready.count == expected.ready, "an outlet's queues differ from its ready lanes")
            assert(laneGroup.failing.all.count == expected.failing, "an outlet's list differs from its failing lanes")
        }
        assert(failingLaneGroups.all == expected.indices.filter { expected[$0].failing > 0 }, "wrong failing outlets")
    }
}
