import Testing

/// `repeat_priority_5` harms no phone: each card, alert and end that arrives without it arrives with it.
@MainActor @Suite(.serialized, .enabled(if: CardStoryTests.given == nil)) struct RepeatParityTests {
    /// Two activities get an update each minute for 50 minutes, then alerts and an end. The phones run iOS 17 and 18,
    /// and only the first two have allowed update tokens.
    private func busyHour(for audience: Audience, _ traits: Set<Story.Trait>) -> Story {
        var story = Story(phones: [17, 18, 18], traits: traits)
        func add(after pause: Int64, _ actions: [Action]) {
            for (index, action) in actions.enumerated() {
                story.steps.append(Story.Step(pause: index == 0 ? pause : Time.second, action: action))
            }
        }
        func both(_ action: BackendAction) -> [Action] { ["a1", "a2"].map { .backend($0, action) } }
        for phone in story.phones.indices {
            add(after: Time.minute, [.phone(phone, .signIn("alice"))])
            add(after: Time.minute, [.phone(phone, .follow("red"))])
        }
        add(after: Time.minute, [.phone(0, .allow), .phone(1, .allow)])
        add(after: Time.minute, both(.start(audience, inMinutes: 0, fallback: false)))
        for _ in 0..<50 { add(after: Time.minute, both(.update(.quiet))) }
        for _ in 0..<3 { add(after: 20 * Time.second, both(.update(.alert))) }
        add(after: 20 * Time.second, both(.end(.alert)))
        return story
    }

    @Test(
        arguments: [true, false], [[], [.infrequentUpdates], [.infrequentUpdates, .bareReports]] as [Set<Story.Trait>])
    func nothingIsLostToRepeats(byTopic: Bool, phones: Set<Story.Trait>) async {
        let audience: Audience = byTopic ? .topic("red") : .user("alice")
        let without = await StoryRun.play(busyHour(for: audience, phones.union([.noRepeats])), isRefereed: false)
        let with = await StoryRun.play(busyHour(for: audience, phones), isRefereed: false)
        #expect(without.failure == nil && with.failure == nil)
        // The third phone hears only broadcasts.
        #expect(with.arrivals.count { $0.contains("rings") } == (byTopic ? 24 : 16))
        #expect(without.arrivals.subtracting(with.arrivals).sorted() == [])
    }
}
