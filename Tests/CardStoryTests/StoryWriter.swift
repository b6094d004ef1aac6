import CarillonRandomness

/// Draws a story from a seed.
struct StoryWriter {
    private static let topics = ["red", "blue"]
    private static let users = ["ann", "bob"]

    private var random: SplitMix64
    private var names: [String] = []
    private var started: [String] = []
    private var phoneCount = 0

    static func story(seed: UInt64) -> Story {
        var writer = StoryWriter(random: SplitMix64(seed: seed))
        return writer.write(seed: seed)
    }

    private mutating func write(seed: UInt64) -> Story {
        phoneCount = pick([1, 1, 2, 3])
        names = (1...pick([1, 2, 3, 4, 7])).map { "a\($0)" }
        var actions: [Action] = []
        for index in 0..<phoneCount {
            actions.append(.phone(index, .signIn(pick(["ann", "ann", "bob", ""]))))
            if chance(80) { actions.append(.phone(index, .allow)) }
            for topic in Self.topics where chance(70) { actions.append(.phone(index, .follow(topic))) }
        }
        var steps = actions.map { Story.Step(pause: 0, action: $0) }
        for _ in 0..<12 + random.below(24) { steps += scene() }
        return Story(
            seed: seed, phones: (0..<phoneCount).map { _ in pick([17, 18]) }, refusesDeadTokens: chance(50),
            broadcastsDisplace: chance(50), steps: steps)
    }

    private mutating func scene() -> [Story.Step] {
        switch random.below(100) {
        case _ where started.isEmpty && chance(60): return [step(start(pick(names)))]
        case 0..<4: return names.map { Story.Step(pause: random.below(3_000), action: start($0)) }
        case 4..<7: return [Story.Step(pause: pick([0, 30, 150, pause()]), action: .crash)]
        case 7..<10: return [Story.Step(pause: pick([0, 30, 150, pause()]), action: .handOff)]
        case 10..<52: return [step(backendAction())]
        default: return phoneActions(Int(random.below(Int64(phoneCount)))).map { step($0) }
        }
    }

    private mutating func backendAction() -> Action {
        let name = pick(started.isEmpty ? names : started)
        let alerting = pick([Alerting.quiet, .alert, .alertWithFallback])
        switch random.below(100) {
        case 0..<22: return start(pick(names))
        case 22..<27: return .backend(name, .move(toMinutes: pick([1, 45, 700])))
        case 27..<30: return .backend(name, .cancel)
        case 30..<72: return .backend(name, .update(alerting))
        case 72..<82: return .backend(name, .updateHourly(hours: pick([4, 20])))
        case 82..<92: return .backend(name, .end(alerting))
        case 92..<96: return .backend(name, .endCard(user: pick(Self.users)))
        default: return .backend(name, .restartCard(user: pick(Self.users)))
        }
    }

    private mutating func start(_ name: String) -> Action {
        started.append(name)
        let audience: Audience = chance(55) ? .topic(pick(Self.topics)) : .user(pick(["ann", "ann", "bob"]))
        return .backend(name, .start(audience, inMinutes: pick([0, 0, 0, 0, 5, 100, 600]), fallback: chance(40)))
    }

    private mutating func phoneActions(_ index: Int) -> [Action] {
        let (topic, name) = (pick(Self.topics), pick(started.isEmpty ? names : started))
        let user = pick(["ann", "ann", "bob", ""])
        let actions: [PhoneAction] =
            switch random.below(100) {
            case 0..<17: [.goOffline(minutes: pick([2, 10, 45, 900]), opensAfterwards: chance(70))]
            case 17..<29: [.open]
            case 29..<37: [.terminate]
            case 37..<46: [.follow(topic)]
            case 46..<54: [.unfollow(topic, endingCards: chance(60))] + (chance(40) ? [.follow(topic)] : [])
            case 54..<63: [.mute(topic: chance(60) ? topic : nil, chance(70))]
            case 63..<70: [.swipe(name)]
            case 70..<72: [.restart(name)]
            case 72..<76: [.switchActivities(on: false, opensAfterwards: chance(75))]
            case 76..<81: [.switchActivities(on: true, opensAfterwards: chance(75))]
            case 81..<83: [.allow]
            case 83..<86: [.rotateStartToken]
            case 86..<89: [.rotateUpdateTokens]
            case 89..<92: [.reinstall(user: user, keepsTokens: chance(50))] + (chance(70) ? [.allow] : [])
            case 92..<96: [.signOut] + (chance(50) ? [.signIn("")] : []) + [.signIn(user)]
            default: [.signIn(user)]
            }
        return actions.map { .phone(index, $0) }
    }

    private mutating func step(_ action: Action) -> Story.Step { Story.Step(pause: pause(), action: action) }

    private mutating func pause() -> Int64 {
        switch random.below(100) {
        case 0..<18: random.below(2 * Time.second)
        case 18..<30: random.below(30) * Time.second
        case 30..<77: (1 + random.below(10)) * Time.minute
        case 77..<95: (20 + random.below(100)) * Time.minute
        default: (300 + random.below(240)) * Time.minute
        }
    }

    private mutating func chance(_ percent: Int64) -> Bool { random.below(100) < percent }

    private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(Int64(values.count)))] }
}
