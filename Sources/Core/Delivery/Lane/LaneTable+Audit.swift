import CarillonPrimitives

/// Counts outcomes for operators, and asserts that no item was lost.
extension LaneTable {
    // MARK: Status for operators

    /// The recent successes and refusals of an `Outlet` (group of lanes); nil or empty before its first request.
    public func record(of outlet: Outlet) -> RefusalRecord? {
        outlet.index < outlets.count ? outlets[outlet.index].refusals : nil
    }

    func noteRefused(_ lane: Lane, _ response: ProviderResponse, _ now: Moment) {
        guard let item = lane.current?.item, !lane.key.isInOtherEnvironment else { return }
        let destination = lane.destination
        // The entry in `outlets` exists, because the lane has sent a request.
        outlets[Outlet(destination).index].refusals.refuse(item, destination, response, now)
    }

    func countReports() {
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

    func reject(_ item: PushItem, _ destination: Destination, _ outcome: LaneReport.Outcome) {
        reports.append(LaneReport(item, to: destination, outcome))
        countReports()
    }

    // MARK: Assertions

    /// Asserts that each lane is where its phase says, and returns whether every offered item is reported, withdrawn or
    /// still held. Call it once for each batch of reports. It scans so rarely that a call costs one lane on average.
    func passesAudit() -> Bool {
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
