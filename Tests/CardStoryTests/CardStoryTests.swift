import Foundation
import Testing

/// `CARILLON_STORIES=1..5000` chooses the seeds, and `CARILLON_TRACE=1` prints what happens in a shrunk story.
/// `CARILLON_TRACE=all` prints all stories, and `CARILLON_SHRINK` says how many to shrink.
/// A quarter of the stories split their activities, or all with `CARILLON_SPLIT=1`.
@MainActor @Suite(.serialized) struct CardStoryTests {
    /// Further failing stories are counted, but not shrunk.
    private static let shrunkMax = Int(ProcessInfo.processInfo.environment["CARILLON_SHRINK"] ?? "") ?? 3

    /// Stories that have shown a fault, a minute between their steps.
    static let regressions: [String: [Action]] = [
        "a guest keeps a card with a token at sign-in": [
            .phone(0, .signIn("")), .phone(0, .allow), .phone(0, .follow("red")), start("red"),
            .phone(0, .signIn("bob")), .backend("a1", .update(.quiet)),
        ],
        "a guest returns after a sign-out": [
            .phone(0, .signIn("")), .phone(0, .follow("red")), start("red"), .phone(0, .signIn("ann")),
            .phone(0, .signIn("")), .phone(0, .follow("red")),
        ],
        "a guest's topics do not pass a user who signed out offline": [
            .phone(0, .signIn("")), .phone(0, .follow("red")), start("red"), .phone(0, .terminate),
            .phone(0, .goOffline(minutes: 10, opensAfterwards: true)), .phone(0, .signIn("bob")),
            .phone(0, .signIn("ann")),
        ],
        "the end of a guest's card is no swipe of the user": [
            .phone(0, .signIn("")), .phone(0, .allow), .phone(0, .follow("red")), start("red"),
            .phone(0, .unfollow("red", endingCards: true)), .phone(0, .signIn("ann")), .phone(0, .follow("red")),
        ],
        "a scheduled start does not keep the card of an ended topic": [
            .phone(0, .signIn("bob")), .phone(0, .allow), .phone(0, .follow("red")), .phone(0, .follow("blue")),
            start("red"), .backend("a1", .start(.topic("blue"), inMinutes: 100, fallback: false)),
            .phone(0, .unfollow("red", endingCards: true)),
        ],
        "a reinstall does not repeat a fallback's alert": [
            .phone(0, .switchActivities(on: false, opensAfterwards: true)), .phone(0, .signIn("bob")),
            .backend("a1", .start(.user("bob"), inMinutes: 0, fallback: true)),
            .phone(0, .reinstall(user: "bob", keepsTokens: true)),
        ],
        "a guest's reinstall does not undo the end of a user's card": [
            .phone(0, .signIn("bob")), .phone(0, .allow), .phone(0, .follow("red")), start("red"),
            .backend("a1", .endCard(user: "bob")), .phone(0, .signIn("")), .phone(0, .follow("red")),
            .phone(0, .reinstall(user: "bob", keepsTokens: true)),
        ],
        "a start from before the sign-in follows a newer one": [
            .backend("a1", .start(.user("ann"), inMinutes: 0, fallback: false))
        ] + Array(repeating: .phone(0, .terminate), count: 15) + [
            .backend("a2", .start(.user("ann"), inMinutes: 0, fallback: false)), .phone(0, .signIn("ann")),
        ],
    ]

    private static func start(_ topic: String) -> Action {
        .backend("a1", .start(.topic(topic), inMinutes: 0, fallback: false))
    }

    @Test func knownFaultsStayFixed() async {
        for (name, actions) in Self.regressions {
            for (version, threshold) in [(17, nil), (18, nil), (17, 1), (18, 1), (Story.android, nil)] as [(Int, Int?)]
            {
                let story = Story(
                    seed: 1, phones: [version], refusesDeadTokens: false, broadcastsDisplace: false,
                    steps: actions.map { Story.Step(pause: Time.minute, action: $0) }, splitThreshold: threshold)
                #expect(await StoryRun.play(story).failure == nil, "\(name), iOS \(version), split \(threshold != nil)")
            }
        }
    }

    /// APNs delivers the former user's start just after the server has heard of the guest.
    @Test func aStartThatOutlivesASignOutIsRemoved() async {
        #expect(await StoryRun.play(StoryWriter.story(seed: 103_988)).failure == nil)
    }

    @Test func everyPhoneShowsTheRightCards() async throws { try await playStories(withAndroid: false) }

    /// The same stories, in which the first and third phones run Android.
    @Test func androidPhonesShowTheRightCards() async throws { try await playStories(withAndroid: true) }

    private func playStories(withAndroid: Bool) async throws {
        let environment = ProcessInfo.processInfo.environment
        let bounds = (environment["CARILLON_STORIES"] ?? (withAndroid ? "1..40" : "1..60")).split(separator: "..")
            .compactMap { UInt64($0) }
        let seeds = try #require(bounds.first)...#require(bounds.last)
        var (tally, failures) = (Inspector.Tally(), 0)
        for seed in seeds {
            var story = StoryWriter.story(seed: seed)
            for index in story.phones.indices where withAndroid && index != 1 { story.phones[index] = Story.android }
            if seed % 4 == 3 || environment["CARILLON_SPLIT"] != nil { story.splitThreshold = 1 + Int(seed / 4 % 2) }
            let outcome = await StoryRun.play(story, isTraced: environment["CARILLON_TRACE"] == "all")
            tally.add(outcome.tally)
            guard let failure = outcome.failure else { continue }
            failures += 1
            guard failures <= Self.shrunkMax else {
                Issue.record("seed \(seed): \(failure)")
                continue
            }
            let short = await StoryRun.shrink(story)
            let again = await StoryRun.play(short, isTraced: environment["CARILLON_TRACE"] != nil)
            Issue.record("\(again.failure ?? failure)\n\(short)")
        }
        let excused = Excuse.allCases.map { "\(tally.excused[$0] ?? 0) by \($0.rawValue)" }.joined(separator: ", ")
        print(
            "stories: \(failures) of \(seeds.count) failed. Checked \(tally.screens) screens, \(tally.cards) expected "
                + "cards, \(tally.alerts) alerts and \(tally.fallbacks) fallbacks. Excused \(excused).")
        if seeds.count >= 60 { #expect(min(tally.cards, tally.alerts) > 0 && (withAndroid || tally.fallbacks > 0)) }
    }
}
