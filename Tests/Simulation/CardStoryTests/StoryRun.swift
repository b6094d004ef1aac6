import CarillonDelivery
import CarillonPrimitives

/// Plays a story with the real kit and core, and checks the phones between its steps.
@MainActor struct StoryRun {
    struct Outcome {
        var failure: String?
        var tally = Tally()
        /// How many steps were played.
        var stepCount = 0
        /// The size of the shards' rows whenever nothing happened.
        var storedBytes: [Int] = []
        var hadFullPhone = false
        /// Each card, alert and end that an iPhone has shown.
        var arrivals: Set<String> = []

        /// The failure without its numbers and time.
        var failureKind: String? { failure.map { $0.split(separator: ", at ")[0].filter { !$0.isNumber } } }
    }

    private let timeline: Timeline
    private let node: StoryNode
    private let backend: StoryBackend
    private let holders: [any PhoneHolder]
    private let handsets: [Handset]
    private let witness: Witness
    private let channels: NamedChannelInspector?

    /// - Parameter isRefereed: False plays to the end whatever the phones show, for a caller that compares `arrivals`.
    static func play(_ story: Story, isTraced: Bool = false, isRefereed: Bool = true) async -> Outcome {
        let run = StoryRun(story, isTraced: isTraced)
        for holder in run.holders { holder.inspector.referee.isPresent = isRefereed }
        run.timeline.trace("\(story)")
        var outcome = Outcome()
        await run.startNode()
        await run.channels?.create()
        for step in story.steps where run.timeline.failure == nil {
            await run.pass(step.pause)
            run.timeline.trace("STEP \(step.action.text)")
            outcome.stepCount += 1
            run.witness.observe(before: step.action)
            await run.perform(step.action)
            if step.action == .wait { outcome.storedBytes.append(run.node.storedBytes) }
        }
        await run.finish()
        // The cards on a backend's own channel are unknown, so no verdict on such a run can say that it has none.
        if isRefereed, run.timeline.failure == nil, run.channels == nil { outcome.tally = run.checkVerdicts() }
        outcome.failure = run.timeline.failure
        outcome.tally.checked[.erasures] = run.backend.erasureCount
        outcome.tally.checked[.runs] = run.backend.matches.count
        outcome.tally.checked[.retries] = run.backend.retryCount
        outcome.tally.checked[.entries] = run.backend.entryCount
        for holder in run.holders { outcome.tally.add(holder.inspector.referee.tally) }
        outcome.hadFullPhone = run.handsets.contains(where: \.wasFull)
        outcome.arrivals = Set(run.handsets.flatMap(\.arrivals))
        await run.close()
        return outcome
    }

    private init(_ story: Story, isTraced: Bool) {
        let timeline = Timeline(seed: story.seed, isTraced: isTraced)
        let names = story.steps.compactMap { if case .backend(let name, _) = $0.action { name } else { nil } }
        let node = StoryNode(
            timeline, activities: Set(names), splitThreshold: story.splitThreshold, nodeCount: story.nodeCount,
            repeatsPriority5: !story.traits.contains(.noRepeats))
        let backend = StoryBackend(timeline, node, traits: story.traits)
        backend.turnsStale = !story.traits.contains(.neverStale)
        let handsets = story.phones.enumerated().map {
            Handset(timeline, index: $0, version: $1, isIdle: story.traits.contains(.idlePhones))
        }
        for handset in handsets {
            handset.isLocked = story.traits.contains(.lockedPhones)
            handset.hasFrequentUpdates = !story.traits.contains(.infrequentUpdates)
        }
        let holders: [any PhoneHolder] = handsets.map {
            guard $0.version == Story.android else { return Holder(timeline, story, $0, backend) }
            return AndroidHolder(timeline, story, index: $0.index, backend)
        }
        let androids = holders.compactMap { $0 as? AndroidHolder }
        let apns = PushService(timeline, story, handsets)
        (self.timeline, self.node, self.backend, self.holders) = (timeline, node, backend, holders)
        (self.handsets, witness) = (handsets, Witness(timeline, backend))
        let channels = story.traits.contains(.namedChannels) ? NamedChannelInspector(timeline, backend, names) : nil
        self.channels = channels
        backend.holders = holders
        node.send = { item, destination in
            channels?.receive(item, for: destination)
            guard destination.provider == .fcm else { return apns.respond(item, for: destination) }
            let isKnown = androids.contains { $0.receive(item, for: destination) }
            return isKnown || !story.traits.contains(.refusesDeadTokens)
                ? .accepted : .gone(status: 404, reason: "UNREGISTERED", sinceMilliseconds: nil)
        }
        node.onLost = { [weak backend] item, destination in
            guard destination.kind == .startToken else { return }
            let token = destination.provider == .fcm ? destination.withFCMToken { Array($0) } : destination.address
            let holder = backend?.holders.first { $0.screen.startToken.utf8.elementsEqual(token) }
            holder?.inspector.starts.noteLostStart(of: Push.Content(payload: item.payload)?.attributes?.run)
        }
        apns.onAccepted = { holders[$1.index].inspector.checkAccepted($0, among: backend.matches) }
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
        case .backend(let name, let action):
            backend.perform(action, on: name)
            // A call that claims a channel waits for the coordinator.
            if channels != nil { await timeline.run(for: 3 * Time.second) { backend.isAnswered } }
        case .erase(let user): await backend.erase(user)
        case .wait: break
        case .crash:
            node.crash()
            for holder in holders { holder.inspector.noteCrash(backend.matches) }
            await timeline.run(for: timeline.draw(500...5_000))
            await startNode()
            // Until its shards were loaded, the node has lost routine lists.
            for holder in holders { holder.inspector.noteHandoff() }
        case .handOff:
            for holder in holders { holder.inspector.noteHandoff() }
            node.isUp = false
            await node.handOff()
            // The old owner serves until the end, and its routine lists go with it.
            for holder in holders { holder.inspector.noteHandoff() }
            node.isUp = true
        }
    }

    /// Checks the phones once they have had time to follow the last step, then every half hour, and at the end.
    private func pass(_ duration: Int64) async {
        let end = timeline.now + duration
        guard duration >= 5 * Time.second else { return await timeline.run(for: duration) }
        for round in 0... {
            let interval = round == 0 ? Person.settlingTime + Time.second : 29 * Time.minute
            await timeline.run(for: min(interval, end - timeline.now))
            for holder in holders {
                holder.inspector.checkScreen(backend.matches) {
                    // Asking takes longer than all other checks together.
                    guard round % 6 == 0 else { return nil }
                    return node.reasons(user: holder.person.user ?? "", device: holder.device, at: timeline.now)
                }
            }
            channels?.checkCards()
            if timeline.now >= end || timeline.failure != nil { return }
        }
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

    /// Compares what an operator is told about each name's last run with the phones, which have all just reported.
    private func checkVerdicts() -> Tally {
        witness.observe(before: .wait)
        let matches = Dictionary(backend.matches.map { ($0.name, $0) }) { $1 }.values.filter { match in
            match.isCalm(at: timeline.now) && !match.isCancelled
                && !match.starts.contains { $0.audience == StoryBackend.nobody || $0.dueAt > timeline.now }
        }
        let verdicts = StoryConsole(node).verdicts(on: matches.map(\.name))
        var tally = Tally()
        for match in matches.sorted(by: { $0.number < $1.number }) {
            let phones = witness.sighting(of: match)
            guard let verdict = verdicts[match.name] else {
                if phones.isOpen { timeline.fail("why does not know \(match.name)") }
                continue
            }
            timeline.trace("why \(match.name)\n\(verdict.answers[0].text)")
            tally.checked[.verdicts, default: 0] += 1
            if phones.isDeclined || phones.reach != .somebody { tally.checked[.cardlessVerdicts, default: 0] += 1 }
            if let flaw = verdict.flaw(against: phones) { timeline.fail("verdict on \(match.name): \(flaw)") }
        }
        return tally
    }

    private func close() async {
        node.stop()
        for holder in holders { holder.close() }
        await timeline.finishTasks()
        timeline.discardActions()
        (backend.holders, node.send) = ([], { _, _ in .accepted })
    }
}
