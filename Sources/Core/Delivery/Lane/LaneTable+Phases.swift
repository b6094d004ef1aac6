import CarillonPrimitives

/// Moves lanes between the ready queues, their requests and their back-offs.
extension LaneTable {
    // MARK: Phases

    func flying(_ id: SendID) -> Lane? {
        let slot = Int(id.rawValue & (1 << Self.slotBits - 1))
        guard slot < slots.count, let lane = slots[slot], lane.isFlying(id.rawValue) else { return nil }
        return lane
    }

    func depart(_ lane: Lane) -> SendID {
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
    func goOn(_ lane: Lane, again: Bool) {
        if lane.pause() { enqueue(lane, again: again) }
    }

    func sleep(_ lane: Lane, milliseconds: Int64, _ rest: Lane.Rest, _ now: Moment) {
        serial += 1
        lane.phase = .resting(rest)
        resting.insert(lane.slot, key: now.bootMilliseconds + milliseconds, order: serial, positions: &positions)
        if rest.isShared { shareRest(lane, rest, now) }
    }

    /// Handles a new item in the lane, which may end or shorten its backoff, or move it to an urgent queue.
    func wake(_ lane: Lane, _ now: Moment) {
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

    func enqueue(_ lane: Lane, again: Bool) {
        lane.phase = .ready
        let outlet = trust.outlet(of: lane)
        lane.outlet = outlet
        while outlets.count <= outlet { outlets.append(OutletLanes()) }
        lane.readyPosition = ReadyLanes.Position(isBulk: lane.isBulk, rank: lane.rank, isAgain: again)
        if outlets[outlet].ready.count == 0 { agenda.activate(outlet: outlet) }
        outlets[outlet].ready.append(Int32(lane.slot), at: lane.readyPosition)
    }

    func nextReady(_ outlet: Int) -> Lane? {
        outlets[outlet].ready.removeFirst().flatMap { slots[Int($0)] }
    }

    // MARK: Rests

    /// Removes a resting lane from the heap and the `failing` list. The caller sets its next phase.
    func endRest(_ lane: Lane) {
        resting.remove(lane.slot, positions: &positions)
        guard lane.rest?.isShared == true else { return }
        outlets[lane.outlet].failing.remove(lane)
        if outlets[lane.outlet].failing.isEmpty { failingOutlets.remove(lane.outlet) }
    }

    func goOnAfterRest(_ lane: Lane, _ now: Moment) {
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
    func tryFailing(_ now: Moment) {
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
    func noteSuccess(_ outlet: Int, _ now: Moment) {
        guard let since = outlets[outlet].failingSince else { return }
        outlets[outlet].failingSince = nil
        guard now.bootMilliseconds - since >= settings.problemMillisecondsMin else { return }
        while let lane = outlets[outlet].failing.first { goOnAfterRest(lane, now) }
    }
}
