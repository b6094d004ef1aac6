internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// The plan `disks`: a disk accepts no writes for so long that other nodes must take over, or a data directory is
/// restored from a backup.
extension World {
    /// Long enough for other nodes to take over the node's shards, given that a hanging write is detected after 5 s.
    private static var sickMilliseconds: ClosedRange<Int64> { 14_000...18_000 }

    mutating func plotDisks() {
        if let sickness = scheme.sickness {
            guard time >= sickness.until else { return }
            scheme.sickness = nil
            checkRelieved(sickness, .sickNodesAreRelieved, "its disk has taken no writes")
        }
        keepBackups()
        guard claimTurn(restMilliseconds: scheme.dice.between(1_000, 4_000)) else { return }
        let node = nodes[scheme.dice.below(nodes.count)]
        if scheme.dice.chance(perMille: 400) { restoreBackup(node) } else { sicken(node) }
    }

    private mutating func sicken(_ node: SimulatedNode) {
        let length =
            scheme.dice.between(Self.sickMilliseconds.lowerBound, Self.sickMilliseconds.upperBound)
            + (scheme.hadSickness ? 0 : scheme.longSickness)
        scheme.hadSickness = true
        guard time + length < options.chaosMilliseconds else { return }
        let states = DiskState.allCases.filter { $0 != .well }
        // If an earlier fault has left copies missing, this disk may hold a copy that a take-over needs.
        scheme.sickness = Scheme.Sickness(
            node: node.index, run: node.run, since: time, until: time + length,
            isAlone: disturbedUntil <= time && isWhole)
        inject(.sickenDisk(node.index, states[scheme.dice.below(states.count)], milliseconds: length - 200))
        // Sometimes all disks fail. No shard can move then, and the cluster must recover by itself afterwards.
        guard scheme.dice.chance(perMille: 200) else { return }
        scheme.sickness?.isAlone = false
        for other in nodes where other !== node {
            inject(.sickenDisk(other.index, .full, milliseconds: scheme.dice.between(3_000, length)))
        }
    }

    /// Sometimes crashes a node just after a failed write. Until the retry the disk may lack those rows, which only a
    /// restart reveals.
    mutating func crashSoon(_ node: SimulatedNode) {
        guard scheme.dice.chance(perMille: 500) else { return }
        let crash = Fate.crash(node.index, downMilliseconds: scheme.dice.between(0, 60))
        plan(.fault(crash), after: scheme.dice.between(0, 150))
    }

    /// I24 and I28: a node that cannot serve owns no shards by now, unless another fault hindered the take-over.
    mutating func checkRelieved(_ sickness: Scheme.Sickness, _ promise: Violation.Invariant, _ text: String) {
        let node = nodes[sickness.node]
        guard sickness.isAlone, faults.isDisjoint(with: FaultKinds.hindering), node.isRunning(sickness.run),
            nodes.allSatisfy({ $0.isUp && ($0.run == 1 || $0.startedAt < sickness.since - 12_000) }), let leader
        else { return }
        report.nodesRelieved += 1
        let owned = leader.core.state.placement.entries.count { $0.owner == node.id }
        guard owned > 0 else { return }
        fail(promise, node, "\(text) for \(time - sickness.since) ms, and it still owns \(owned) shards")
    }

    // MARK: Backups

    /// Each node has its directory copied now and then, while it runs.
    private mutating func keepBackups() {
        for node in nodes where node.isUp && scheme.dice.chance(perMille: 50) {
            node.renewBackup(at: time)
        }
    }

    /// Restarts a node with an older copy of its data directory. This requires that the cluster could tolerate losing
    /// the disk, and that the log has a later mark than the copy.
    private mutating func restoreBackup(_ node: SimulatedNode) {
        guard nodes.count >= 3, isWhole, nemesis.disksToLose > 0, let backup = node.backup,
            let id = node.id, lostIdentities[id] == nil, let kept = Self.mark(on: backup.disk),
            let known = node.core.state.members[id]?.mark, known > kept
        else { return }
        nemesis.disksToLose -= 1
        node.backup = nil
        trace(node, "gets a backup of its directory that is \(time - backup.madeAt) ms old")
        wipe(node)
        node.disk = backup.disk
        node.outdated = id
    }

    private static func mark(on disk: SimulatedDisk) -> Incarnation? {
        disk.rows.first { $0.key.kind == StoredKind.node.rawValue }.flatMap { NodeIdentity(row: $0.value)?.kept }
    }

    /// I14: a node with an outdated data directory gets no lease, since it would count as holding data that it lacks.
    mutating func checkDirectory(of node: SimulatedNode, grantedBy coordinator: SimulatedNode) {
        guard let id = node.id, id == node.outdated else { return }
        fail(
            .acknowledgedIsReplicated, coordinator,
            "gives a lease to \(node.name), whose data directory is an old copy")
    }

    /// Restarts a node that has learned that its data directory is outdated, or only its run (`keepsDisk`).
    mutating func beginAnew(_ node: SimulatedNode, keepsDisk: Bool) {
        crash(node, downMilliseconds: dice.between(50, 500))
        if !keepsDisk { node.disk = SimulatedDisk() }
    }
}
