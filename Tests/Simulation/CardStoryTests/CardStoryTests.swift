import Foundation
import Testing

/// `CARILLON_STORIES=1..50,99` chooses the seeds. A failure prints a short story, and `CARILLON_STORY='…'` plays that
/// one alone with a trace. `CARILLON_SHRINK` says how many kinds of failure are shortened, and `CARILLON_TRACE=1`
/// traces whole stories.
@MainActor @Suite(.serialized) struct CardStoryTests {
    nonisolated static let environment = ProcessInfo.processInfo.environment
    nonisolated static let given = environment["CARILLON_STORY"]
    private static let shrunkMax = Int(environment["CARILLON_SHRINK"] ?? "") ?? 2
    /// Fewer stories are too small a sample for the counts of checks and excuses.
    private static let sampleMin = 30

    @Test(.enabled(if: given != nil)) func theGivenStoryHolds() async throws {
        #expect(await StoryRun.play(try Story(text: Self.given ?? ""), isTraced: true).failure == nil)
    }

    @Test(.enabled(if: given == nil)) func knownFaultsStayFixed() async throws {
        for pinned in PinnedStory.all {
            for setting in pinned.settings {
                // Many of them need the renewal of a quiet activity.
                let story = try Story(text: "\(setting), nothing turns stale\n\(pinned.steps)")
                if let failure = await StoryRun.play(story).failure { record("\(pinned.name): \(failure)", story) }
            }
        }
    }

    @Test(.enabled(if: given == nil), arguments: ["iOS 17, APNs refuses dead tokens", "iOS 18"])
    func aStaleCardReturnsWithTheNextEvent(setting: String) async throws {
        let text = """
            \(setting); phone 0 signs in as alice; phone 0 taps Allow; phone 0 follows red; a1 starts for topic red
            after 2 h, a1 updates; after 6 h 30 min, phone 0 opens the app; after 20 min, a1 updates
            after 5 min, nothing happens
            """
        let outcome = await StoryRun.play(try Story(text: text))
        #expect(outcome.failure == nil && outcome.tally.checked[.starts] == 2, "\(outcome)")
    }

    /// Generated stories that failed on a phone with no room for another card.
    @Test(
        .enabled(if: given == nil),
        arguments: [
            8_000_283, 8_500_254, 9_500_253, 9_001_215, 10_000_116, 10_000_434, 10_500_363, 10_500_660, 12_001_158,
            12_001_749, 17_001_291, 8_000_295, 29_005_455, 10_500_630, 1_000_000_000_112_043,
        ] as [UInt64])
    func aCrowdedPhoneIsRight(seed: UInt64) async {
        var story = StoryWriter.story(seed: seed)
        // Locked phones, stale dates and new builds would change these stories.
        story.traits.remove(.lockedPhones)
        story.traits.insert(.neverStale)
        for (index, step) in story.steps.enumerated() {
            if case .phone(let phone, .updateApp) = step.action {
                story.steps[index].action = .phone(phone, .terminate)
            }
        }
        let outcome = await StoryRun.play(story)
        #expect(outcome.hadFullPhone)
        #expect(outcome.failure == nil)
    }

    @Test(
        .enabled(if: given == nil),
        arguments: [
            // Days later, and with an ended card.
            ("a1 ends; phone 0 terminates the app; after 50 h, a2 starts for topic red; a2 updates", 2),
            ("a1 ends; a2 starts for topic red; a2 ends; a3 starts for topic red", 3),
            ("phone 0 swipes a1 away; a2 starts for topic red", 1),
            // Several kick-offs in a tunnel. Only the last start arrives, and its report brings the others.
            (
                """
                a1 ends; phone 0 goes offline for 4 min; a2 starts for topic red; a3 starts for topic red
                a4 starts for topic red; after 5 min, a2 updates
                """, 1
            ),
        ])
    func aPhoneIsSilentOnlyWithoutNews(steps: String, silences: Int) async throws {
        let opening = "iOS 18; phone 0 signs in as alice; phone 0 follows red; after 2 min, a1 starts for topic red"
        let outcome = await StoryRun.play(try Story(text: "\(opening); \(steps)"))
        #expect(outcome.failure == nil && outcome.tally.checked[.silences] == silences, "\(outcome)")
        #expect(outcome.tally.excused.isEmpty)
    }

    /// The second kick-off is followed by a tunnel, in which only the last start arrives.
    @Test(.enabled(if: given == nil)) func aPhoneWithATokenSendsOnlyThatWithoutNews() async throws {
        let text = """
            iOS 17; phone 0 signs in as alice; phone 0 taps Allow; phone 0 follows red
            after 2 min, a1 starts for topic red; a1 updates; a1 ends; phone 0 terminates the app
            after 50 h, a2 starts for topic red; a2 updates; a2 ends; phone 0 goes offline for 4 min
            a3 starts for topic red; a4 starts for topic red; after 5 min, a3 updates
            """
        let outcome = await StoryRun.play(try Story(text: text))
        #expect(outcome.failure == nil && outcome.tally.checked[.silences] == 2, "\(outcome)")
    }

    @Test(.enabled(if: given == nil)) func everyPhoneShowsTheRightCards() async throws {
        let usual = "1..36,901..903,500003..500006,179953235200001"
        let seeds = try (Self.environment["CARILLON_STORIES"] ?? usual).split(separator: ",")
            .flatMap {
                let bounds = $0.split(separator: "..").compactMap { UInt64($0) }
                return Array(try #require(bounds.first)...#require(bounds.last))
            }
        var (tally, failures, kinds) = (Tally(), 0, Set<String?>())
        for seed in seeds {
            let story = StoryWriter.withLastScene(seed: seed)
            let outcome = await StoryRun.play(story, isTraced: Self.environment["CARILLON_TRACE"] != nil)
            tally.add(outcome.tally)
            guard let failure = outcome.failure else { continue }
            failures += 1
            guard kinds.count < Self.shrunkMax, kinds.insert(outcome.failureKind).inserted else {
                Issue.record("seed \(seed): \(failure)")
                continue
            }
            let short = await StoryShrinker.shrink(story, outcome)
            record("seed \(seed): \(await StoryRun.play(short).failure ?? failure)", short)
        }
        print("stories: \(failures) of \(seeds.count) failed. \(tally)")
        guard seeds.count(where: { !StoryWriter.isMatchDay(seed: $0) }) >= Self.sampleMin else { return }
        for check in Tally.Check.allCases where check != .entries || seeds.contains(where: StoryWriter.hasPlans) {
            if check == .retries || check == .lateStarts { continue }
            if check == .silences, !seeds.contains(where: StoryWriter.isMatchDay) { continue }
            #expect(tally.checked[check] ?? 0 > 0, "no \(check.rawValue) were checked")
        }
        for excuse in Excuse.allCases {
            #expect(tally.rate(of: excuse) <= excuse.ceiling, "too much is excused by \(excuse.rawValue)")
        }
    }

    @Test(.enabled(if: given == nil)) func aPrintedStoryCanBeRead() throws {
        for story in [1, 2, 500_003].map(StoryWriter.story) { #expect(try Story(text: story.description) == story) }
        for text in ["iOS", "iOS 18; phone 1 signs out", "iOS 18; after 3, a1 ends", "iOS 18; a1 explodes"] {
            #expect(throws: Story.Unreadable.self) { try Story(text: text) }
        }
    }

    private func record(_ failure: String, _ story: Story) { Issue.record("\(failure)\nCARILLON_STORY='\(story)'") }
}
