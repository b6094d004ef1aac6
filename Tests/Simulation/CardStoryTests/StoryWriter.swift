import CarillonRandomness

/// Draws a story from a seed. Starting a node costs as much as many steps, so stories are long and busy.
struct StoryWriter {
    /// From this seed on, the backend polls.
    static let firstPollingSeed: UInt64 = 1_000_000_000_000_000

    private static let topics = ["red", "blue"]
    private static let users = ["alice", "alice", "bruno"]

    private var random: SplitMix64
    private var story: Story
    /// Whether more activities are wanted than an iPhone can run.
    private let isCrowded: Bool
    private var names: [String] = []
    /// The activities that are probably running.
    private var running: [String] = []

    /// The backend uses timelines and `replace` in the second half of each million seeds, and whenever it polls.
    static func hasPlans(seed: UInt64) -> Bool { seed % 1_000_000 >= 500_000 || seed >= firstPollingSeed }

    static func isMatchDay(seed: UInt64) -> Bool { seed % 1_000 >= 900 }

    /// Every fourth story splits its activities, every eighth over three nodes. Every third is crowded.
    static func story(seed: UInt64) -> Story {
        var writer = StoryWriter(random: SplitMix64(seed: seed), story: Story(seed: seed), isCrowded: seed % 3 == 0)
        writer.writeSetting()
        if seed >= firstPollingSeed {
            var own = SplitMix64(seed: ~seed)
            let fields: [Story.Trait] = [.startTimes, .notificationKeys, .minIntervals, .namedChannels]
            writer.story.traits.formUnion([.polling] + fields.filter { _ in own.below(100) < 40 })
        }
        if seed % 1_000_000 % 17 == 2 { writer.story.traits.insert(.lockedPhones) }
        if seed % 5 < 2 { writer.story.traits.insert(.neverStale) }
        if seed % 4 == 3 { writer.split() }
        if isMatchDay(seed: seed) { return writer.matchDays() }
        writer.writeOpening()
        for _ in 0..<30 + writer.random.below(20) { writer.writeScene() }
        return writer.story
    }

    /// The seed's story, a short job, and a run that may be left without any card, for the check of verdicts. They draw
    /// from their own generator and reuse names, so that the steps before them play as they do without them.
    static func withLastScene(seed: UInt64) -> Story {
        var writer = StoryWriter(random: SplitMix64(seed: ~seed), story: story(seed: seed), isCrowded: false)
        let names = writer.story.steps.compactMap { if case .backend(let name, _) = $0.action { name } else { nil } }
        guard !names.isEmpty else { return writer.story }
        writer.writeShortJob(of: writer.pick(names))
        writer.writeLastScene(of: writer.pick(names))
        return writer.story
    }

    /// A run whose calls are 0 to 2 s apart.
    private mutating func writeShortJob(of name: String) {
        func moment() -> Int64 { chance(40) ? 0 : random.below(2 * Time.second) }
        add(.backend(name, .end(.quiet)), after: 2 * Time.minute)
        add(.backend(name, .start(pickAudience(), inMinutes: 0, fallback: chance(50))), after: 2 * Time.minute)
        if chance(40) { add(.backend(name, .update(pick(Alerting.allCases))), after: moment()) }
        add(.backend(name, .end(pick([.quiet, .quiet, .alert, .alertWithFallback]))), after: moment())
    }

    /// Its audience is new, because the cluster may still count a deleted app to an earlier one.
    private mutating func writeLastScene(of name: String) {
        let audience = pick([Audience.topic("green"), .user("carla")])
        let first = pick(Array(story.phones.indices))
        let phones = (0..<pick([0, 1, 1, 1, 2])).map { (first + $0) % story.phones.count }
        for index in phones {
            add(.phone(index, .signIn("carla")), after: 0)
            if audience.isTopic { add(.phone(index, .follow(audience.name)), after: 0) }
        }
        add(.backend(name, .replace(audience, nil)), after: 2 * Time.minute)
        for index in phones {
            let choices: [PhoneAction] = [.swipe(name), .swipe(name), .signOut, .unfollow("green", endingCards: true)]
            let actions = choices.map { Action.phone(index, $0) } + [.backend(name, .endCard(user: "carla"))]
            add(pick(actions), after: Time.minute)
        }
        if chance(75) { add(.backend(name, .update(.quiet)), after: Time.minute) }
        if chance(15) { add(.backend(name, .end(.quiet)), after: Time.minute) }
    }

    private mutating func writeSetting() {
        story.phones =
            [pick([17, 18])] + (0..<pick([1, 2, 2])).map { _ in pick([17, 18, Story.android, Story.android]) }
        let traits: [Story.Trait] = [
            .refusesDeadTokens, .broadcastsDisplace, .idlePhones, .channelStartsDoNotWake, .shortDeviceIDs,
        ]
        story.traits = Set(traits.filter { _ in chance(50) })
        names = (1...(isCrowded ? pick([6, 7]) : pick([2, 3, 4]))).map { "a\($0)" }
    }

    private mutating func split() {
        story.splitThreshold = pick([1, 2])
        if story.seed % 8 == 7 { story.traits.insert(.threeNodes) }
    }

    /// Fans on channels, who often have one card at a time and so stay silent, and who pass through tunnels.
    private mutating func matchDays() -> Story {
        (story.phones, names) = ([18, 18], ["a1", "a2", "a3"])
        story.traits.remove(.channelStartsDoNotWake)
        for (index, user) in ["alice", pick(["bruno", ""])].enumerated() {
            for action in [PhoneAction.signIn(user), .allow, .follow("red")] { add(.phone(index, action), after: 0) }
        }
        for _ in 0..<6 {
            if chance(60) { add(.phone(pick([0, 1]), .terminate), after: 2 * Time.minute) }
            let isInTunnel = chance(40)
            if isInTunnel {
                add(.phone(0, .goOffline(minutes: pick([3, 10]), opensAfterwards: false)), after: pause())
            }
            for (index, name) in names.prefix(isInTunnel ? pick([2, 3]) : pick([1, 1, 1, 2])).enumerated() {
                let delay = index == 0 ? 2 * Time.minute : pick([0, 20, 57, 90]) * Time.second
                add(.backend(name, .start(.topic("red"), inMinutes: 0, fallback: chance(60))), after: delay)
                if !running.contains(name) { running.append(name) }
            }
            if chance(30) { add(.backend("a1", .update(.alert)), after: random.below(2 * Time.second)) }
            for _ in 0..<random.below(4) { writeScene() }
            add(.wait, after: 10 * Time.minute)
            for name in running { add(.backend(name, .end(pick(Alerting.allCases))), after: Time.minute) }
            running = []
            add(.wait, after: pick([5, 100, 540]) * Time.minute)
        }
        return story
    }

    private mutating func writeOpening() {
        for index in story.phones.indices {
            var actions: [PhoneAction] = [.signIn(isCrowded && index == 0 ? "alice" : pick(Self.users + ["", ""]))]
            if chance(65) { actions.append(.allow) }
            for topic in Self.topics where chance(isCrowded ? 95 : 70) { actions.append(.follow(topic)) }
            for action in actions { add(.phone(index, action), after: 0) }
        }
        let isBurst = chance(30)
        for name in names where isCrowded || chance(60) {
            start(name, after: isBurst ? random.below(3_000) : pick([20, 60, 90]) * Time.second, mayWait: !isCrowded)
        }
    }

    private mutating func writeScene() {
        if Self.hasPlans(seed: story.seed), chance(25) { return writePlan() }
        switch random.below(100) {
        case 0..<3: add(.crash, after: pick([0, 30, 150, pause()]))
        case 3..<6: add(.handOff, after: pick([0, 30, 150, pause()]))
        case 6..<7: writeErasure()
        case 7..<22: writeRound(isQuiet: chance(35))
        case 22..<25: writeSpellWithoutCards()
        case 25..<55: writeBackendAction()
        default:
            let index = Int(random.below(Int64(story.phones.count)))
            for action in phoneActions() { add(.phone(index, action), after: pause()) }
            if chance(30) { add(.phone(index, .open), after: pause()) }
        }
    }

    /// Publishes, replaces or clears a timeline, or starts a name anew. A node may fail as the first entry is due.
    private mutating func writePlan() {
        let plan = Plan(style: pick(Plan.Style.allCases), minutes: pick([2, 2, 15, 45, 230, 500]), ends: chance(40))
        if running.isEmpty || chance(30) {
            let (name, audience) = (pick(names), pickAudience())
            add(.backend(name, .replace(audience, chance(60) ? plan : nil)), after: pause())
            if !running.contains(name) { running.append(name) }
            return
        }
        let name = pick(running)
        add(.backend(name, .plan(plan)), after: pause())
        switch random.below(100) {
        case 0..<15: add(.backend(name, .plan(nil)), after: pause())
        case 15..<30: add(.backend(name, .plan(Plan(style: .alerts, minutes: 30, ends: false))), after: pause())
        case 30..<60 where plan.minutes < 60:
            add(pick([.crash, .handOff]), after: plan.minutes * Time.minute + pick([-3_000, -300, 0, 30, 150]))
        default: break
        }
    }

    /// Updates all activities within a second or two.
    private mutating func writeRound(isQuiet: Bool) {
        for (index, name) in running.enumerated() {
            let alerting = isQuiet ? .quiet : pick([Alerting.quiet, .alert, .alertWithFallback, .alertWithFallback])
            add(.backend(name, .update(alerting)), after: index == 0 ? Time.minute + pause() : random.below(300))
        }
    }

    /// The first phone, an iPhone, depends on fallbacks for a while.
    private mutating func writeSpellWithoutCards() {
        add(.phone(0, .switchActivities(on: false, opensAfterwards: true)), after: pause())
        writeRound(isQuiet: false)
        writeBackendAction()
        writeRound(isQuiet: false)
        add(.phone(0, .switchActivities(on: true, opensAfterwards: true)), after: pause())
    }

    private mutating func writeErasure() {
        add(.erase(user: pick(Self.users)), after: pause())
        for index in story.phones.indices {
            let actions: [PhoneAction] = [.signIn(pick(Self.users)), .allow, .follow(pick(Self.topics))]
            for action in actions { add(.phone(index, action), after: 0) }
        }
    }

    private mutating func writeBackendAction() {
        let idle = names.filter { !running.contains($0) }
        if !idle.isEmpty, running.isEmpty || chance(45) { return start(pick(idle), after: pause()) }
        let (name, alerting) = (pick(running), pick(Alerting.allCases))
        switch random.below(100) {
        case 0..<12: start(name, after: pause())
        case 12..<42: add(.backend(name, .update(alerting)), after: pause())
        case 42..<54: add(.backend(name, .updateHourly(hours: pick([4, 20]))), after: pause())
        case 54..<78:
            add(.backend(name, .end(alerting)), after: pause())
            running.removeAll { $0 == name }
        case 78..<91: add(.backend(name, .endCard(user: pick(Self.users))), after: pause())
        default: add(.backend(name, .restartCard(user: pick(Self.users))), after: pause())
        }
    }

    private mutating func start(_ name: String, after delay: Int64, mayWait: Bool = true) {
        let audience = pickAudience()
        let minutes: Int64 = mayWait && !story.traits.contains(.polling) ? pick([0, 0, 0, 0, 0, 5, 100, 600]) : 0
        add(.backend(name, .start(audience, inMinutes: minutes, fallback: chance(60))), after: delay)
        if minutes > 0, chance(15) { return add(.backend(name, .cancel), after: pause()) }
        if minutes > 0, chance(30) { add(.backend(name, .move(toMinutes: pick([1, 45, 700]))), after: pause()) }
        if !running.contains(name) { running.append(name) }
    }

    private mutating func pickAudience() -> Audience {
        chance(55) ? .topic(pick(Self.topics)) : .user(isCrowded ? "alice" : pick(Self.users))
    }

    private mutating func phoneActions() -> [PhoneAction] {
        let (topic, name) = (pick(Self.topics), pick(running.isEmpty ? names : running))
        let (user, muted) = (pick(Self.users + [""]), chance(60) ? topic : nil)
        let follows: [PhoneAction] = chance(70) ? [.follow(topic)] : []
        return switch random.below(100) {
        case 0..<14: [.goOffline(minutes: pick([2, 10, 45, 45, 900]), opensAfterwards: chance(75))]
        case 14..<22: [.open]
        case 22..<26: [.terminate]
        case 26..<28: [.updateApp(losesCards: true)]
        case 28: [.updateApp(losesCards: false)]
        case 29..<35: [.follow(topic)]
        case 35..<43: [.unfollow(topic, endingCards: chance(60))] + follows
        case 43..<50: [.mute(topic: muted, true)]
        case 50..<54: [.mute(topic: nil, false), .mute(topic: topic, false)]
        case 54..<56: [true, false, true, false].map { .mute(topic: muted, $0) }
        case 56..<65: [.swipe(name)] + (chance(30) ? [.restart(name)] : [])
        case 65..<71: [.switchActivities(on: false, opensAfterwards: chance(85))]
        case 71..<76: [.switchActivities(on: true, opensAfterwards: chance(75))]
        case 76..<78: [.allow]
        case 78..<81: [.rotateStartToken]
        case 81..<84: [.rotateUpdateTokens]
        case 84..<87: [.reinstall(user: user, keepsTokens: chance(50))] + (chance(70) ? [.allow] : []) + follows
        case 87..<91:
            [pick([.signOut, .signOutByBackend])] + (chance(50) ? [.signIn("")] : []) + follows + [.signIn(user)]
        case 91..<95: [.signInByBackend(pick(Self.users))] + (chance(25) ? [.signOutByBackend, .signIn(user)] : [])
        default: [.signIn(user)] + follows
        }
    }

    private mutating func add(_ action: Action, after pause: Int64) {
        story.steps.append(Story.Step(pause: pause, action: action))
    }

    private mutating func pause() -> Int64 {
        switch random.below(100) {
        case 0..<16: random.below(2 * Time.second)
        case 16..<26: random.below(30) * Time.second
        case 26..<80: (1 + random.below(10)) * Time.minute
        case 80..<98: (20 + random.below(100)) * Time.minute
        default: (300 + random.below(170)) * Time.minute
        }
    }

    private mutating func chance(_ percent: Int64) -> Bool { random.below(100) < percent }

    private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(Int64(values.count)))] }
}
