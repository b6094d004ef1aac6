internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonOwner
import CarillonTransfer
internal import Wire

/// The plan `futures`. After the random faults comes one disaster: an accepted loss, a restart with `--restored`, or an
/// import into a new cluster.
extension World {
    mutating func liveThroughDisaster(_ story: Story, _ futures: Futures) {
        advance(to: options.chaosMilliseconds)
        if violation == nil { heal() }
        advance(to: time + 6_000)
        story.isPaused = true
        awaitCalm(story)
        setTime(of: story)
        futures.prepareForOutage(at: time)
        awaitCalm(story)
        guard violation == nil else { return }
        switch scheme.dice.below(nodes.count >= NemesisPlan.losses.nodesMin ? 4 : 2) {
        case 0: restoreSnapshots(story, futures)
        case 1: restoreBackup(story, futures)
        default: acceptLoss(story, futures)
        }
        futures.republishLostStarts()
        story.isPaused = false
        advance(to: time + 4_000)
        story.isPaused = true
        awaitCalm(story)
        let last: Int64 = futures.ledger.futures.map { max($0.dueAt, $0.movingTo ?? 0) }.max() ?? 0
        options.chaosMilliseconds = time
        options.restMilliseconds = max(0, last - time) + 12_000
    }

    mutating func checkAtRest(_ futures: Futures) {
        if let text = futures.ledger.problemAtRest(wasAttempted: wasAttempted) { fail(.futuresAreKept, nil, text) }
    }

    private func wasAttempted(_ start: Future) -> Bool {
        guard let key = Self.key(start.activity, of: 0, scheme.scenario) else { return false }
        let partitions: [UInt16] = nodes.compactMap { $0.core.owner.split(of: key) }.first?.shards ?? []
        return ([key] + partitions.map { key.with(partitionShard: $0) }).contains { part in
            nodes.flatMap { $0.core.owner.inspector.view(of: part, now: $0.now(time))?.activity.starts ?? [] }
                .contains { start.users.contains(String(decoding: $0.name.user, as: UTF8.self)) }
        }
    }

    /// Waits until no request is open, every replica is in sync, every shard is served, and APNs has answered all
    /// pushes. A restore drops an unanswered push like any other, and a shard names its losses only once it is loaded.
    private mutating func awaitCalm(_ story: Story) {
        let end: Int64 = time + 120_000
        func isCalm(_ world: World) -> Bool {
            story.client.isIdle && world.isWhole && !world.isReplicationUnderWay
                && !world.nodes.contains { $0.loop.isResting || $0.loop.awaitsResponses }
                && world.shards.allSatisfy { shard in world.nodes.contains { $0.core.owner.serves(shard) } }
        }
        repeat { advance(to: time + 100) } while violation == nil && !isCalm(self) && time < end
        if !isCalm(self) { fail(.liveness, nil, "the cluster does not become whole without faults") }
    }

    // MARK: Disasters

    private mutating func restoreSnapshots(_ story: Story, _ futures: Futures) {
        trace(nil, "plan: all nodes stop, and start with --restored")
        let pause: Int64 = scheme.dice.between(4_000, 10_000)
        noteOutage(of: Set(shards), futures)
        futures.isRestored = true
        for node in nodes { crash(node, downMilliseconds: pause + scheme.dice.below(500)) }
        let end: Int64 = time + pause + 500
        advance(to: time + 3_500)
        // A restart that an earlier fault has planned can cut the outage short.
        if nodes.contains(where: \.isUp) { futures.ledger.outages = [:] }
        advance(to: end)
        awaitCalm(story)
        listLost(futures)
    }

    private mutating func acceptLoss(_ story: Story, _ futures: Futures) {
        guard let key = Self.key(scheme.dice.below(Story.activityCount), of: 0, scheme.scenario), let leader else {
            return
        }
        destroyReplicas(of: leader.core.owner.shard(of: key), in: leader.core.state.placement)
        noteOutage(of: scheme.lostShards, futures)
        options.chaosMilliseconds = time
        options.restMilliseconds = 120_000
        plan(.operatorLooks, after: scheme.dice.between(4_000, 10_000))
        advance(to: time + 4_000)
        awaitCalm(story)
        listLost(futures)
    }

    /// The old cluster goes on for a while after the export.
    private mutating func restoreBackup(_ story: Story, _ futures: Futures) {
        let backup: StoryBackup = export(story)
        let exportedAt: Int64 = time
        advance(to: time + 100)
        setTime(of: story)
        futures.changeTimelines()
        advance(to: time + 2_000)
        awaitCalm(story)
        guard violation == nil else { return }
        noteOutage(of: Set(shards), futures)
        futures.returnToBackup(from: exportedAt)
        replaceCluster(for: backup)
        advance(to: time + 500)
        heal()
        advance(to: time + scheme.dice.between(5_000, 9_000))
        awaitCalm(story)
        backup.restore(resumes: false, opensAudiences: true)
        wait(for: "the import") {
            for (name, plan) in backup.takePlans() {
                futures.record(plan.plan, of: name, isLost: plan.isLost, now: story.now)
            }
            return backup.isImported
        }
        if let text = futures.problem { fail(.futuresAreKept, nil, text) }
    }

    private func noteOutage(of lost: Set<UInt16>, _ futures: Futures) {
        // An end that has gone out clears the losses before it.
        for index in futures.backends.filter({ $0.endsFrom == .max }).map(\.index) {
            guard let key = Self.key(index, of: 0, scheme.scenario), lost.contains(nodes[0].core.owner.shard(of: key))
            else { continue }
            futures.ledger.outages[index] = time + 200..<time + 3_500
        }
    }

    /// Reads the owners, because a listing needs every shard to be placed. Partitions report their losses in a moment.
    private mutating func listLost(_ futures: Futures) {
        advance(to: time + 1_000)
        for key in (0..<Story.activityCount).compactMap({ Self.key($0, of: 0, scheme.scenario) }) {
            let plans = nodes.flatMap { $0.core.owner.inspector.view(of: key, now: $0.now(time))?.row.lostPlans ?? [] }
            for plan in plans { futures.record(plan, of: key.name, isLost: true, now: time) }
        }
        if let text = futures.problem { fail(.futuresAreKept, nil, text) }
    }
}
