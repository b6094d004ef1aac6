internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonPipeline
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Wire

/// Connects a `Story` to the gateways and to APNs, and runs its last part.
extension World {
    mutating func beginStory() {
        let story = Story(scheme.plan, seed: seed, chaosMilliseconds: options.chaosMilliseconds, apple: &apple)
        // A separate generator keeps this choice from changing the other random numbers.
        var own = Dice(seed: seed ^ 0x510e_527f_ade6_82d1)
        let hasOwnPhones: Bool = NemesisPlan.stories.contains(scheme.plan)
        if hasOwnPhones, options.hasAndroid ?? own.chance(perMille: 400) { story.addAndroids(&own) }
        self.story = story
        storyChecks = hasOwnPhones ? StoryChecks(story: story) : nil
        story.quietActivities = makeQuietActivities(client: story.client)
        if scheme.plan == .futures {
            story.futures = Futures(
                seed: seed, chaosMilliseconds: options.chaosMilliseconds, client: story.client, apple: &apple)
        } else if let features = scheme.scenario.features {
            story.backends = Backends(
                scheme.scenario, features, seed: seed, until: options.chaosMilliseconds, client: story.client,
                apple: &apple)
        } else if scheme.plan == .channels {
            story.channels = ChannelLives(
                seed: seed, chaosMilliseconds: options.chaosMilliseconds, client: story.client, apple: &apple)
        }
        plan(.story, after: 700)
    }

    mutating func step(_ story: Story) {
        plan(.story, after: 100)
        setTime(of: story)
        if !isHealed || nodes.contains(where: \.loop.isResting) { story.calmAt = time + 25_000 }
        if let backends = story.backends {
            if !story.isPaused { step(backends) }
        } else if let channels = story.channels {
            step(channels)
        } else {
            story.step(shards: shards)
        }
        for sequence in story.client.takeDue(batches: scheme.scenario.features?.contains(.batch) == true) {
            let node: SimulatedNode = nodes[dice.below(nodes.count)]
            if node.isUp { post(.client(UInt64(sequence)), to: node) }
        }
    }

    func setTime(of story: Story) {
        story.client.now = time
        story.client.clockError = max(story.clockError, 3_000 + scheme.clocksAheadMost + scheme.clocksBehindMost)
        story.futures?.ledger.clockError = story.clockError
    }

    mutating func ask(_ sequence: Int64, of story: Story, _ node: SimulatedNode, _ now: Moment) {
        for (request, isAdmin) in story.client.requests(sequence) {
            if case .batch(let batch) = request, batch.items.count > 1 { story.backends?.use.record(.batch) }
            ask(request, isAdmin: isAdmin, node, now)
        }
    }

    private mutating func ask(_ request: ProducerMessage, isAdmin: Bool, _ node: SimulatedNode, _ now: Moment) {
        let caller: Int = isAdmin ? 1 : 0
        guard let line = node.lines.open(for: caller, last: &lastLine, now: now.boot.milliseconds) else { return }
        trace(node, "is asked \(Self.text(of: request.frames()))")
        let hello: [ProducerMessage] = node.lines.greet(on: line) ? [.hello(Hello(sequence: 0, client: "story"))] : []
        for message in hello + [request] {
            node.pipeline.gateway.receive(
                ProducerMessage.decode(message.frames()), from: Connection(number: line), core: node.core, now: now
            ) {
                Principal(
                    user: Seat.user(caller), credential: Seat.credential(caller), role: isAdmin ? .admin : .producer)
            }
        }
    }

    mutating func respond(_ frames: [[UInt8]], to story: Story, _ connection: Connection, _ node: SimulatedNode) {
        trace(node, "responds \(Self.text(of: frames))")
        guard case .success(let response) = GatewayMessage.decode(frames) else {
            return fail(.responsesAreTrue, node, "a response cannot be read")
        }
        if case .nack(let nack) = response, nack.known == .helloRequired {
            node.lines.requireHello(on: connection.number)
        }
        if case .ack = response { report.acknowledgments += 1 }
        story.client.now = time
        story.client.receive(response)
        if let problem = story.client.problem { fail(problem.0, node, problem.1) }
        if let text = story.quietActivities.lazy.compactMap(\.wrongResponse).first {
            fail(.lifecycleIsKept, node, text)
        }
        if let backends = story.backends { checkResponses(of: backends, node) }
    }

    func noteStarts(_ item: PushItem, _ places: [Destination], by node: SimulatedNode, in story: Story) {
        for token in places where token.kind == .startToken {
            let address = String(decoding: token.address, as: UTF8.self)
            story.backends?.phones.noteOffer(of: StoryPush(to: address, body: item.payload))
            guard let phone = story.owner(of: address) else { continue }
            let start = StoryPush(to: phone.startToken, body: item.payload)
            trace(node, "offers \(phone.user) the start \(start.label?.line ?? "without a label")")
            phone.noteOffer(of: start)
        }
    }

    mutating func deliver(_ accepted: PushUnderWay, to story: Story) {
        let node = nodes[accepted.node]
        let address = String(decoding: accepted.destination.address, as: UTF8.self)
        let push = StoryPush(to: address, body: accepted.body, expirationSeconds: accepted.item.expirationSeconds)
        var user: String { story.owner(of: address)?.user ?? "channel" }
        trace(node, "pushes to \(user) \(address.prefix(8)) \(Self.text(of: [accepted.body]))")
        setTime(of: story)
        if let problem = storyChecks?.problem(with: push) { return fail(problem.0, node, problem.1) }
        if let futures = story.futures,
            let text = futures.ledger.problem(with: push, user: futures.user(of: address), now: time)
        {
            return fail(.futuresAreKept, node, text)
        }
        if let problem = story.backends?.deliver(
            push, priority: accepted.item.priority, calmAt: story.calmAt, apple: &apple)
        {
            return fail(problem.0, node, problem.1)
        }
        if let text = story.channels?.problem(with: push) { return fail(.channelsKeepTheirEvents, node, text) }
        storyChecks?.idlePhones.record(push, priority: accepted.item.priority)
        story.deliver(push, apple: &apple)
        if push.isStart { report.starts += 1 }
        if push.isFallback { report.fallbacks += 1 }
        if push.isStart || push.isEnd, isAimed, dice.chance(perMille: 20) { strike(node.index, within: 40) }
    }

    mutating func deliver(toAndroid request: PushRequest, from node: SimulatedNode) {
        guard let story else { return }
        trace(node, "sends to FCM \(Self.text(of: [request.body]))")
        setTime(of: story)
        report.androidMessages += 1
        guard storyChecks?.expectsSilence != true else {
            return fail(.backupsAreComplete, node, "an import without `resume` has caused a message")
        }
        let delay: Int64 = dice.chance(perMille: 200) ? dice.below(2_000) : 0
        if let text = story.backends?.phones.deliver(request, after: delay) { fail(.putsAreIdempotent, node, text) }
        for android in story.androids {
            guard let text = android.receive(request, delay: delay, calmAt: story.calmAt) else { continue }
            fail(.departuresAreFinal, node, "\(android.user) \(text)")
        }
        if request.item.event == .start, isAimed, dice.chance(perMille: 50) { strike(node.index, within: 40) }
    }

    private static func text(of frames: [[UInt8]]) -> String {
        String(decoding: Array(frames.joined(separator: [0x20])), as: UTF8.self)
    }

    // MARK: At rest

    /// Checks the phones, stops all requests, and checks what the cluster has stored.
    mutating func finish(_ story: Story) {
        wait(for: "a full phone's list") { !story.phones.contains(where: \.mayAwaitRepeats) }
        if let problem = storyChecks?.problemAtRest() { fail(problem.0, nil, problem.1) }
        if let futures = story.futures { checkAtRest(futures) }
        if let backends = story.backends { checkAtRest(backends, of: story) }
        if let channels = story.channels { checkAtRest(channels) }
        story.isPaused = true
        wait(for: "a request") { story.client.isIdle }
        advance(to: time + Story.latencyMilliseconds)
        if story.plan == .lifecycle { awaitRepeats(in: story) }
        if let backup = story.backup, !story.hasMoved { check(backup, of: story) }
        for node in nodes where story.plan == .erasure {
            let rows: [[UInt8]] = node.disk.rows.map { $0.key.key + $0.value }
            guard let data = DepartureChecks(story: story).erasedData(in: rows) else { continue }
            fail(.departuresAreFinal, node, "still stores \(data) of an erased user")
        }
    }

    private mutating func awaitRepeats(in story: Story) {
        let end: Int64 = time + IdlePhoneChecks.repeatMilliseconds
        while violation == nil, let text = storyChecks?.idlePhones.problemAtRest(in: story) {
            guard time < end else { return fail(.cardsAreRenewed, nil, text) }
            advance(to: time + 1_000)
        }
    }

    /// Moves the story to a new cluster, which has other shards and faults of its own, and lets it go on there.
    mutating func move(_ story: Story) {
        let backup: StoryBackup = story.backends == nil ? export(story) : exportInSilence(story)
        let resumes: Bool = story.backends != nil || scheme.dice.chance(perMille: 500)
        if story.backends == nil { check(backup, of: story) }
        guard violation == nil else { return }
        story.hasMoved = true
        replaceCluster(for: backup)
        advance(to: time + dice.between(1_000, 12_000))
        storyChecks?.expectsSilence = !resumes
        backup.restore(resumes: resumes)
        wait(for: "the import") { backup.isImported }
        // An automatic end may come at any moment, and the plan `tails` goes on creating and deleting channels.
        if scheme.scenario.features?.contains(.idleEnds) != true, scheme.plan != .tails {
            compare(backup, withImportIn: story, resumes: resumes)
        }
        storyChecks?.expectsSilence = false
        story.backends?.resumeAfterImport(until: options.chaosMilliseconds)
        story.isPaused = false
        runToRest()
    }

    private mutating func compare(_ backup: StoryBackup, withImportIn story: Story, resumes: Bool) {
        let again: StoryBackup = export(story)
        let comparison = BackupChecks(story: story)
        if let text = comparison.problem(withImportOf: backup.records, exportedAgain: again.records, resumes: resumes) {
            fail(.backupsAreComplete, nil, text)
        }
    }

    /// Only the story, APNs, the time and the run's results carry over.
    mutating func replaceCluster(for backup: StoryBackup) {
        trace(nil, "a new cluster replaces the old one")
        var shorter: SimulationOptions = options
        shorter.plan = scheme.plan
        shorter.chaosMilliseconds = min(options.chaosMilliseconds, 20_000)
        shorter.features = scheme.scenario.features
        shorter.splitThreshold = splitThreshold ?? .max
        // An export is imported by its own release or a later one.
        shorter.firstMeshMinor = MeshHeader.minor
        var next = World(seed: ~seed, options: shorter, imported: backup.partitionShards)
        next.agenda.postpone(by: time)
        next.options.chaosMilliseconds += time
        next.seed = seed
        next.time = time
        next.hash = hash
        next.report = report
        next.story = story
        next.storyChecks = storyChecks
        next.apple = apple
        next.scheme.channels = scheme.channels
        self = next
    }

    mutating func export(_ story: Story) -> StoryBackup {
        let backup = StoryBackup(of: shards, client: story.client)
        wait(for: "an export") { backup.isComplete }
        return backup
    }

    private mutating func check(_ backup: StoryBackup, of story: Story) {
        let text: String? = BackupChecks(story: story).problem(withExport: backup.records, begunAt: backup.beganAt)
        if let text { fail(.backupsAreComplete, nil, text) }
    }

    mutating func wait(for subject: String, until isDone: () -> Bool) {
        let end: Int64 = max(time, options.chaosMilliseconds) + 60_000
        while violation == nil, !isDone(), time < end {
            if !isHealed, time >= options.chaosMilliseconds { heal() }
            advance(to: time + 100)
        }
        if !isDone() { fail(.liveness, nil, "\(subject) is not completed without faults") }
    }
}
