import CarillonDelivery
import CarillonPrimitives

/// Plays a story with the real kit and core, and checks the phones between its steps.
@MainActor struct StoryRun {
    struct Outcome {
        var failure: String?
        var tally = Inspector.Tally()
    }

    private let timeline: Timeline
    private let node: StoryNode
    private let backend: StoryBackend
    private let holders: [any PhoneHolder]

    static func play(_ story: Story, isTraced: Bool = false) async -> Outcome {
        let run = StoryRun(story, isTraced: isTraced)
        await run.startNode()
        for step in story.steps where run.timeline.failure == nil {
            await run.pass(step.pause)
            run.timeline.trace("STEP \(step.action)")
            await run.perform(step.action)
        }
        await run.finish()
        var outcome = Outcome(failure: run.timeline.failure)
        for holder in run.holders { outcome.tally.add(holder.inspector.tally) }
        await run.close()
        return outcome
    }

    /// Takes out steps, and shortens pauses, for as long as the story fails.
    static func shrink(_ story: Story) async -> Story {
        var best = story
        for size in [8, 4, 2, 1, 1] {
            var index = best.steps.count - size
            while index >= 0 {
                var shorter = best
                shorter.steps.removeSubrange(index..<index + size)
                var sameTimes = shorter
                if index < shorter.steps.count {
                    sameTimes.steps[index].pause += best.steps[index..<index + size].map(\.pause).reduce(0, +)
                }
                if await play(shorter).failure != nil {
                    best = shorter
                } else if await play(sameTimes).failure != nil {
                    best = sameTimes
                }
                index = min(index, best.steps.count) - size
            }
        }
        for index in best.steps.indices where best.steps[index].pause > Time.minute {
            var quicker = best
            quicker.steps[index].pause = Time.minute
            if await play(quicker).failure != nil { best = quicker }
        }
        return best
    }

    private init(_ story: Story, isTraced: Bool) {
        let timeline = Timeline(seed: story.seed, isTraced: isTraced)
        let names = story.steps.compactMap { if case .backend(let name, _) = $0.action { name } else { nil } }
        let node = StoryNode(timeline, activities: Set(names), splitThreshold: story.splitThreshold)
        let backend = StoryBackend(timeline, node)
        let handsets = story.phones.enumerated().map { Handset(timeline, index: $0, version: $1) }
        let holders: [any PhoneHolder] = handsets.map {
            guard $0.version == Story.android else { return Holder(timeline, $0, node, backend) }
            return AndroidHolder(timeline, index: $0.index, node, backend)
        }
        let androids = holders.compactMap { $0 as? AndroidHolder }
        let apns = PushService(timeline, story, handsets)
        (self.timeline, self.node, self.backend, self.holders) = (timeline, node, backend, holders)
        backend.holders = holders
        node.send = { item, destination in
            guard destination.provider == .fcm else { return apns.take(item, for: destination) }
            let isKnown = androids.contains { $0.take(item, for: destination) }
            return isKnown || !story.refusesDeadTokens
                ? .accepted : .gone(status: 404, reason: "UNREGISTERED", sinceMilliseconds: nil)
        }
        apns.onAccepted = { holders[$1.index].inspector.checkAccepted($0, of: backend.match(of: $0)) }
        for handset in handsets {
            (holders[handset.index] as? Holder)?.onOnline = { [weak apns] in apns?.deliverStored(to: handset) }
        }
    }

    private func startNode() async {
        node.start()
        await timeline.run(for: Time.minute) { node.isServing }
        if !node.isServing { timeline.fail("the node does not start") }
        node.isUp = true
    }

    private func perform(_ action: Action) async {
        switch action {
        case .phone(let index, let action): await holders[index].perform(action)
        case .backend(let name, let action): backend.perform(action, on: name)
        case .crash:
            node.crash()
            for holder in holders { holder.inspector.hasMissedFailover = true }
            await timeline.run(for: timeline.draw(500...5_000))
            await startNode()
        case .handOff:
            node.isUp = false
            await node.handOff()
            node.isUp = true
        }
    }

    /// Checks the phones once they have had time to follow the last step, then every half hour, and at the end.
    private func pass(_ duration: Int64) async {
        let end = timeline.now + duration
        var interval = Person.settlingTime + Time.second
        repeat {
            await timeline.run(for: min(interval, end - timeline.now))
            for holder in holders { holder.inspector.checkScreen(backend.matches) }
            interval = 29 * Time.minute
        } while timeline.now < end && timeline.failure == nil
    }

    /// Every phone comes online and reports, again after the limits have had time to pass.
    private func finish() async {
        for pause in [Time.minute, Time.hour] where timeline.failure == nil {
            await pass(pause)
            for holder in holders {
                holder.goOnline()
                await holder.perform(.open)
            }
        }
        await pass(Time.minute)
    }

    private func close() async {
        node.crash()
        for holder in holders { holder.close() }
        await timeline.finishTasks()
        timeline.discardActions()
        (backend.holders, node.send) = ([], { _, _ in .accepted })
    }
}
