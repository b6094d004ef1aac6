import LiveActivity
import Testing
import Wire

@testable import CarillonSimulatedCluster

/// Each story exercises its feature, and its invariant fails on what a faulty cluster would do.
@Suite struct StoryTests {
    private func run(_ plan: NemesisPlan) throws -> (world: World, story: Story, checks: StoryChecks) {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults) = (1, plan, [])
        (options.chaosMilliseconds, options.restMilliseconds) = (15_000, 25_000)
        var world = World(seed: 1, options: options)
        let violations: [String] = world.live().violations.map(\.text)
        try #require(violations == [])
        return (world, try #require(world.story), try #require(world.storyChecks))
    }

    private func push(_ event: String, to address: String, _ fields: String) -> StoryPush {
        let body: String = #"{"aps":{"event":"\#(event)","content-state":{"a":1,"n":0},\#(fields)}}"#
        return StoryPush(to: address, body: Array(body.utf8))
    }

    @Test func cardsAreRenewedIfTheOldOnesCanBeRemoved() throws {
        var (_, story, checks) = try run(.renewal)
        let withToken: [StoryPhone.Card] = story.phones[3].cards.filter { $0.activity == 0 }
        #expect(withToken.map(\.generation) == [1, 2, 3])
        #expect(withToken.map(\.hasEnded) == [true, true, false])
        #expect(withToken.allSatisfy { !$0.isOnChannel })
        // Its app lists no cards, so nothing could remove the old one.
        #expect(story.phones[2].cards.filter { $0.activity == 0 }.map(\.isOnChannel) == [true])
        for (generation, title, text) in [(2, "", "generation 2 twice"), (9, "Goal", "with an alert")] {
            let label: String = #"{"activity":"story1","instance":1,"generation":\#(generation),"channel":false}"#
            let fields: String = #""attributes":{"carillon":\#(label)},"alert":{"title":"\#(title)"}"#
            let problem = checks.problem(with: push("start", to: story.phones[3].startToken, fields))
            #expect(problem?.1.hasSuffix(text) == true)
        }
        for phone in story.phones where phone.hasKit {
            #expect((phone.actedAt != nil || phone.role == .isFull) && phone.cards.contains { $0.activity == 5 })
        }
        story.client.now += 2 * Story.renewalMilliseconds
        #expect(checks.problemAtRest()?.0 == .cardsAreRenewed)
    }

    @Test func onlyAnErasureExcusesAFallbackBesideACardWithAToken() throws {
        let (_, story, _) = try run(.erasure)
        let activity = story.activities[1]
        let last = activity.events.count - 1
        // The erasure has removed the cards, so put them back as if their ends were still under way.
        let erased = try #require(story.phones.first { $0.role == .isErased })
        #expect(DepartureChecks(story: story).problemAtRest(with: activity, on: erased) == nil)
        for index in erased.cards.indices { erased.cards[index].hasEnded = false }
        #expect(DepartureChecks(story: story).problemAtRest(with: activity, on: erased) != nil)
        var excused: Set<Bool> = []
        for phone in story.phones where [.isErased, .plain].contains(phone.role) {
            let hasToken = phone.cards.contains {
                $0.activity == 1 && !$0.hasEnded && !$0.isOnChannel
                    && $0.registeredAt ?? .max < activity.events[last].sentAt
            }
            guard hasToken else { continue }
            var checks = LifecycleChecks(story: story)
            let isExcused = checks.problem(withFallback: last, of: activity, on: phone) == nil
            #expect(isExcused == (phone.role == .isErased))
            excused.insert(isExcused)
        }
        #expect(excused == [false, true])
    }

    @Test func onlyThreeRepeatsExcuseAMissingCard() throws {
        var world = World(seed: 1, options: SimulationOptions())
        let story = Story(.renewal, seed: 1, chaosMilliseconds: 15_000, apple: &world.apple)
        let phone: StoryPhone = try #require(story.phones.first { $0.role == .missesStarts })
        func start(_ generation: Int) -> StoryPush {
            push("start", to: phone.startToken, #""attributes":{"carillon":{"generation":\#(generation)}}"#)
        }
        phone.start(start(1), apple: &world.apple)
        for generation in 1...4 {
            phone.noteOffer(of: start(generation))
            let problem: String? = CardChecks(story: story).problemAtRest(with: story.activities[1], on: phone)
            #expect((problem == nil) == (generation == 4), "\(generation)")
        }
        #expect(phone.offeredGenerations == [1: 4])
    }

    @Test func aListThatIsSentAgainHasTheCardsThatCameMeanwhile() throws {
        var (world, story, _) = try run(.lifecycle)
        let phone: StoryPhone = try #require(story.phones.first { $0.role == .missesStarts })
        story.client.now += 10_000
        phone.step(clockError: 0)
        let start = push("start", to: phone.startToken, #""attributes":{"carillon":{"generation":9}}"#)
        phone.start(start, apple: &world.apple)
        let frames = story.client.takeDue(batches: false).flatMap(story.client.requests).flatMap { $0.message.frames() }
        #expect(frames.contains { String(decoding: $0, as: UTF8.self).contains(#""generation":9"#) })
    }

    @Test func datesIdleEndsAndFallbacksAreSent() throws {
        var (world, story, checks) = try run(.lifecycle)
        #expect(checks.lifecycle.dates.count > 10)
        #expect(checks.lifecycle.idleEnds > 0)
        #expect(world.report.fallbacks > 10)
        #expect(story.phones.first { $0.role == .missesStarts }?.cards.first?.generation == 2)
        let seconds = Int64(story.activities[1].events[0].overrides.dismissAfterSeconds ?? 300)
        let fallback: [UInt8] = Array(#"{"aps":{"alert":{"title":"1","body":"4"}}}"#.utf8)
        let wrong: [(StoryPush, String)] = [
            (push("update", to: "channel", #""stale-date":5"#), "the date 5 in event 0"),
            (push("end", to: "channel", #""dismissal-date":\#(Story.seconds(story.now) + seconds)"#), "idle ms"),
            (StoryPush(to: story.phones[5].ordinaryToken, body: fallback), "two fallbacks for event 4"),
            (StoryPush(to: story.phones[3].ordinaryToken, body: fallback), "beside its card"),
        ]
        for (push, text) in wrong {
            let problem = checks.problem(with: push)
            #expect(problem?.1.hasSuffix(text) == true, "\(text)")
        }
        let card = try #require(story.phones.first { $0.role == .mutes }?.cards.last { $0.activity == 1 })
        checks.idlePhones.record(push("update", to: card.address, #""stale-date":5"#), priority: 5)
        #expect(checks.idlePhones.problemAtRest(in: story)?.hasSuffix("only at priority 5") == true)
    }

    /// Only the quiet activities act, which makes the world cheap.
    @Test(arguments: [false, true]) func aNewCardRestartsTheIdleTimeAndAnUpdateReopens(isBuiltIn: Bool) throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults) = (1, .lifecycle, [])
        (options.chaosMilliseconds, options.firstMeshMinor) = (9_000, MeshHeader.minor)
        let worlds = (1...20).lazy.map { World(seed: $0, options: options) }
        var world = try #require(worlds.first { $0.hasBuiltInIdleTime == isBuiltIn })
        let story = try #require(world.story)
        story.isPaused = true
        func run(_ activities: some Sequence<QuietActivity>, until end: Int64) {
            while world.time < end, world.violation == nil {
                for activity in activities { activity.step() }
                world.advance(to: world.time + 100)
            }
        }
        let first = try #require(story.quietActivities.first)
        run(story.quietActivities, until: 13_500)
        // By now the first update is old enough for an end, but the card is not.
        #expect(first.problemAtRest != nil)
        let end = push("end", to: first.token, #""dismissal-date":5"#)
        #expect(first.problem(with: end)?.hasSuffix("after its app has started a card") == true)
        // It has just been shown a false end, so it acts no more.
        let others = story.quietActivities.dropFirst()
        run(others, until: 25_000)
        let usual: QuietActivity.Phase = isBuiltIn ? .reopened : .refused
        #expect(world.violation?.text == nil && others.map(\.phase) == [.refused, usual, usual])
        for outcome in [QuietActivity.Phase.reopened, .refused, .continued] {
            #expect((first.problem(withOutcome: outcome, followsEnd: true) == nil) == (outcome == usual))
        }
    }

    @Test func aFullPhoneIsStartedWhenAnotherNodeEndsOneOfItsCards() throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults) = (3, .lifecycle, [])
        (options.chaosMilliseconds, options.restMilliseconds) = (15_000, 20_000)
        var world = World(seed: 1, options: options)
        #expect(world.live().violations.map(\.text) == [])
        let story: Story = try #require(world.story)
        let phone: StoryPhone = try #require(story.phones.first { $0.role == .isFull })
        let end: Int64 = try #require(story.activities[StoryPhone.crowdingActivity].events.last?.sentAt)
        let first: Int64 = try #require(phone.cards.first?.startedAt)
        #expect((end..<end + Story.latencyMilliseconds).contains(first))
    }

    @Test func erasedUsersDoNotReturnWithABackup() throws {
        var (_, story, checks) = try run(.erasure)
        let backup: StoryBackup = try #require(story.backup)
        #expect(backup.isImported)
        #expect(DepartureChecks(story: story).erasedData(in: backup.records.map { Array($0.line.utf8) }) == "person-0")
        let signedOut: StoryPhone? = story.phones.first { $0.role == .signsOut }
        #expect(signedOut?.cards.first { $0.activity == 1 }?.hasEnded == true)
        let problem = checks.problem(with: push("start", to: story.phones[0].startToken, #""attributes":{}"#))
        #expect(problem?.0 == .departuresAreFinal)
    }

    @Test func aNewClusterRenewsTheCardsOfTheOldOne() throws {
        let story: Story = try run(.transfer).story
        #expect(story.hasMoved)
        #expect(story.phones[3].cards.contains { $0.generation > 1 })
        #expect(story.phones.contains { $0.role == .usesOtherEnvironment && !$0.cards.isEmpty })
        let (backup, checks) = (try #require(story.backup), BackupChecks(story: story))
        #expect(checks.problem(withExport: backup.records, begunAt: story.now) != nil)
        for type in ["channel", "token", "state", "audience", "start", "activity_channel", "device"] {
            let rest: [JSONValue] = backup.records.filter { $0["type"]?.string != type }
            #expect(checks.problem(withImportOf: backup.records, exportedAgain: rest, resumes: true) != nil, "\(type)")
        }
    }

    @Test func theFirstSixtySeedsHaveEveryStory() {
        #expect(Set((1...60).map { NemesisPlan.drawn(seed: $0, nodes: 3) }).isSuperset(of: NemesisPlan.stories))
    }
}
