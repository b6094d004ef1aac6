internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonOwner
internal import LiveActivity
internal import Wire

/// Connects the backends of a set of features to the world, and checks them at rest.
extension World {
    /// How long after a phone's report its lost start is repeated, and the broadcasts that follow a start are over.
    private static var repairMilliseconds: Int64 { 35_000 }

    mutating func step(_ backends: Backends) {
        if !scheme.lostShards.isEmpty, backends.activities.contains(where: \.awaitsRecovery), isWhole {
            backends.repairLoss()
        }
        if backends.use.upgradedAt == nil, nodes.allSatisfy({ $0.isUp && $0.core.featureLevel.supports(.runOptions) }) {
            backends.use.upgradedAt = time
        }
        for activity in backends.activities { recordOwners(of: activity) }
        backends.step(now: time, apple: &apple)
    }

    private func recordOwners(of activity: BackendActivity) {
        guard let key = activity.context.target()?.name else { return }
        let running: [SimulatedNode] = nodes.filter(\.isUp)
        let partitions: [UInt16] = running.lazy.compactMap { $0.core.owner.split(of: key) }.first?.shards ?? []
        var owners: [UInt64] = []
        for shard in [shardNumber(of: key)] + partitions {
            for node in running where node.core.owner.owns(shard) {
                owners += [UInt64(node.index), UInt64(node.run), node.core.state.placement[shard].epoch]
            }
        }
        activity.interruptions.record(owners: owners, isOrderly: hasOnlyOrderlyHandoffs)
    }

    func recordWriting(_ request: PushRequest, by node: SimulatedNode) {
        guard let backends = story?.backends, request.item.layout.hasAlert, !request.item.quiet else { return }
        let push = StoryPush(to: String(decoding: request.destination.address, as: UTF8.self), body: request.body)
        let id = AlertLedger.Request(node: node.index, run: node.run, flight: request.id.rawValue)
        backends.recordWriting(id, of: push, now: time)
    }

    func recordResponse(to id: FlightID, by node: SimulatedNode) {
        guard node.loop.awaits(id) else { return }
        story?.backends?.recordResponse(to: AlertLedger.Request(node: node.index, run: node.run, flight: id.rawValue))
    }

    /// Call it after each response.
    mutating func checkResponses(of backends: Backends, _ node: SimulatedNode) {
        for activity in backends.activities {
            if let text = activity.problem { fail(.putsAreIdempotent, node, "\(activity.name) \(text)") }
            guard let number = (activity.caller as? PutCaller)?.removeUnproven(), !activity.isDamaged else { continue }
            let needed: Int = report.disksLost > 0 ? 1 : min(2, nodes.count, checks.placement.fewestReplicas)
            let copies: Int = nodes.count { Self.newestState(of: activity, on: $0.disk) ?? -1 >= number }
            guard copies < needed else { continue }
            fail(
                .putsAreIdempotent, node, "\(activity.name) is unchanged by state \(number), which \(copies) disks have"
            )
        }
    }

    mutating func checkPause(before request: PushRequest, _ node: SimulatedNode) {
        if let text = story?.backends?.admin?.problem(with: request, now: time) { fail(.pausesStopPushes, node, text) }
    }

    // MARK: At rest

    mutating func checkAtRest(_ backends: Backends, of story: Story) {
        wait(for: "a repair") { backends.isSettled }
        // Renewals keep lanes from ever being idle, so this waits no longer than the longest backoff.
        let backoffEnd: Int64 = time + 60_000
        while violation == nil, time <= min(story.calmAt, backoffEnd) { advance(to: time + 1_000) }
        advance(to: time + Story.latencyMilliseconds)
        repeatLostStarts(backends)
        if let text = backends.phones.problemAtRest() { fail(.putsAreIdempotent, nil, text) }
        if let text = backends.phones.missedAlert { fail(.alertsRing, nil, text) }
        for case let text? in backends.channels.map(\.problemAtRest) { fail(.channelsKeepTheirEvents, nil, text) }
        if let text = backends.sharedChannel?.problemAtRest { fail(.channelsKeepTheirEvents, nil, text) }
        for node in nodes {
            let rows: [[UInt8]] = node.disk.rows.map { $0.key.key + $0.value }
            guard DepartureChecks.first(of: backends.eraser?.erasedTokens ?? [], in: rows) != nil else { continue }
            fail(.departuresAreFinal, node, "still stores a token of an erased user")
        }
        // The backends go on calling, and that must cause nothing but refreshes. These features send on their own.
        guard !backends.use.drawn.containsAny(.renewal, .idleEnds) else { return }
        backends.phones.beginCounting()
        advance(to: time + BackendPhones.countedMilliseconds)
        backends.phones.endCounting()
    }

    private mutating func repeatLostStarts(_ backends: Backends) {
        let reportedAt: Int64 = time
        // Some repairs come after the faults, and the broadcasts that follow their starts take as long.
        guard backends.phones.reportMissingCards() || backends.repairedAt > time - Self.repairMilliseconds else {
            return
        }
        advance(to: time + Self.repairMilliseconds)
        // A sick connection outlasts the faults until a push meets it, so it can swallow the repeated start too.
        guard scheme.startsSufferedAt.contains(where: { $0 >= reportedAt }), backends.phones.reportMissingCards() else {
            return
        }
        advance(to: time + Self.repairMilliseconds)
    }

    /// Exports until nothing was sent meanwhile, which `import --resume` demands. Renewals and idle ends go on at rest.
    mutating func exportInSilence(_ story: Story) -> StoryBackup {
        let end: Int64 = time + 60_000
        while true {
            let sent: Int = report.sends + report.androidMessages
            let backup: StoryBackup = export(story)
            let isSilent: Bool =
                sent == report.sends + report.androidMessages && !nodes.contains(where: \.loop.awaitsResponses)
            if isSilent || violation != nil { return backup }
            if time > end { fail(.liveness, nil, "the cluster does not fall silent without calls") }
        }
    }

    private static func newestState(of activity: BackendActivity, on disk: SimulatedDisk) -> Int? {
        let prefix: [UInt8] = Array(BackendStyle.statePrefix(of: activity.index).utf8)
        return disk.rows.compactMap { place, row -> Int? in
            guard place.kind == StoredKind.record.rawValue, let range = row.firstRange(of: prefix) else { return nil }
            return Int(String(decoding: row[range.upperBound...].prefix { $0 != UInt8(ascii: "}") }, as: UTF8.self))
        }.max()
    }
}
