internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonDelivery
internal import CarillonGateway
internal import Wire

/// Starts, crashes and the store of every node.
extension World {
    /// A node starts: its core reads the disk.
    mutating func start(_ node: SimulatedNode) {
        guard !node.isUp else { return }
        if node.run > 0, hasEnrolledAll { versions.upgrade(node.index) }
        node.boot(seat(node.index, of: nodes.count), producers: producers, at: time, dice: &dice)
        trace(node, "starts, run \(node.run)")
        hash.mix(node.run)
        if !node.disk.rows.isEmpty { plan(.seen(node.index, run: node.run), after: Self.seenMilliseconds) }
        node.managing = apple.open(manage: true, now: SimulatedClock.start + time)
        let now = node.now(time)
        if let fault = node.restore(randomBytes: dice.bytes(32) + shardSeed + dice.bytes(16), now: now) {
            fail(.liveness, node, "one of its own rows is refused: \(fault)")
        }
        if let problem = checks.started(node.core, on: node.index, isFromBackup: node.id == node.outdated) {
            fail(problem.0, node, problem.1)
        }
        runTurn(node)
    }

    /// Until then, upgraded nodes could raise the feature level without the others, which could never join.
    private var hasEnrolledAll: Bool { nodes.contains { $0.core.state.present.count >= nodes.count } }

    /// A node dies, its connections break, and it starts again later.
    mutating func crash(_ node: SimulatedNode, downMilliseconds: Int64) {
        guard node.isUp else { return }
        trace(node, "crashes")
        report.crashes += 1
        node.crash()
        network.resetAll(of: node.index, now: time, dice: &dice)
        plan(.start(node.index), after: downMilliseconds)
    }

    // MARK: Store

    mutating func planCommit(_ node: SimulatedNode) {
        let wait = node.diskFaults.commitMilliseconds(at: time, &dice)
        agenda.plan(.commit(node.index, run: node.run), at: max(time + wait, node.commitsFrom))
    }

    mutating func commit(_ node: SimulatedNode) {
        guard node.commitsFrom <= time else {
            return agenda.plan(.commit(node.index, run: node.run), at: node.commitsFrom)
        }
        var outcomes: [SimulatedDisk.Outcome] = []
        let isPlannedFailure = node.diskFaults.countCommitAndCheckFailure()
        if isPlannedFailure { crashSoon(node) }
        let fails = node.diskFaults.failsUntil > time || isPlannedFailure
        node.diskFaults.noteCommit(failed: fails, at: time)
        if node.disk.commit(fails: fails, into: &outcomes) { planCommit(node) }
        if let problem = checks.log.stored(node.disk, node.disk.takeLogWrites()) {
            return fail(problem.0, node, problem.1)
        }
        for outcome in outcomes {
            trace(node, "\(outcome)")
            switch outcome {
            case .stored(let batch): post(.input(.stored(batch: batch)), to: node)
            case .failed(let batch): post(.input(.storeFailed(batch: batch, node.diskFaults.state)), to: node)
            }
        }
    }
}
