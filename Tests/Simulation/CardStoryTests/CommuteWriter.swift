import CarillonRandomness

/// Draws a long story in which a few people use the same three names twice a day.
struct CommuteWriter {
    /// Bruno has only an Android phone, so no iPhone's token does anything for his name.
    private static let users = ["alice", "alice", "alice", "bruno"]
    private static let audiences: [(name: String, audience: Audience)] = [
        ("a1", .user("alice")), ("a2", .user("bruno")), ("a3", .topic("red")),
    ]

    private var random: SplitMix64
    private var story: Story

    /// Every third story splits its activities.
    static func story(seed: UInt64, days: Int) -> Story {
        var story = Story(seed: seed, phones: [17, 18, Story.android, Story.android])
        story.traits = seed % 2 == 0 ? [.refusesDeadTokens] : []
        story.splitThreshold = seed % 3 == 0 ? 2 : nil
        var writer = CommuteWriter(random: SplitMix64(seed: seed), story: story)
        for index in users.indices { writer.signIn(index) }
        for _ in 0..<2 * days { writer.writeTrip() }
        return writer.story
    }

    private mutating func signIn(_ index: Int) {
        for action in [PhoneAction.signIn(Self.users[index]), .allow, .follow("red")] { add(.phone(index, action)) }
    }

    private mutating func writeTrip() {
        for (name, audience) in Self.audiences {
            let plan = Plan(style: pick(Plan.Style.allCases), minutes: pick([7, 31]), ends: chance(50))
            let replaces = chance(70)
            let start = BackendAction.start(audience, inMinutes: 0, fallback: true)
            add(.backend(name, replaces ? .replace(audience, chance(50) ? plan : nil) : start))
            add(.backend(name, .retry))
        }
        for _ in 0..<pick([1, 1, 2, 6]) { round { .update($0.pick([.quiet, .alert])) } }
        add(.wait, after: pick([1, 6]) * Time.minute)
        round { _ in .replan }
        if chance(40) { writeMishap() }
        // Long enough for a renewal.
        if chance(10) {
            round { _ in .updateHourly(hours: 9) }
            add(.wait, after: 10 * Time.hour)
        }
        for (name, _) in Self.audiences where chance(70) { add(.backend(name, .end(pick([.quiet, .alert])))) }
        if chance(25) { writeMishap() }
        add(.wait, after: pick([5, 9, 9, 10]) * Time.hour)
    }

    private mutating func round(_ action: (inout Self) -> BackendAction) {
        for (name, _) in Self.audiences { add(.backend(name, action(&self))) }
    }

    private mutating func writeMishap() {
        let index = pick(Array(Self.users.indices))
        switch random.below(6) {
        case 0: return add(.crash)
        case 1: return add(.handOff)
        case 2: add(.phone(index, .rotateStartToken))
        case 3: add(.phone(index, .rotateUpdateTokens))
        case 4:
            add(.phone(index, .signOut))
            signIn(index)
        default:
            add(.phone(index, .reinstall(user: Self.users[index], keepsTokens: chance(50))))
            signIn(index)
        }
        add(.phone(index, .open))
    }

    private mutating func add(_ action: Action, after pause: Int64 = 80 * Time.second) {
        story.steps.append(Story.Step(pause: pause, action: action))
    }

    private mutating func chance(_ percent: Int64) -> Bool { random.below(100) < percent }

    private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(Int64(values.count)))] }
}
