import Testing

/// The shortest stories in which nobody has a card. `StoryRun` compares each one's verdict with its phones.
extension CardStoryTests {
    @Test(
        .enabled(if: given == nil),
        arguments: ["iOS 18, the backend polls", "iOS 17, split at 1", "Android, the backend polls"],
        [
            "a1 starts for topic rde; a1 updates",
            "a1 starts for user alcie; a1 updates",
            "a1 starts for topic rde; a1 updates; phone 0 follows rde",
            "a1 starts for user alice; phone 0 swipes a1 away; phone 0 opens the app; a1 updates",
            "a1 starts for user alice; phone 0 swipes a1 away; phone 0 opens the app; a1 updates; a1 ends",
            "a1 starts for topic red; phone 0 signs out; a1 updates",
            "a1 starts for topic red; a1 is ended for alice; a1 updates; a node crashes",
        ])
    func aMissingCardIsPutDownToItsCause(setting: String, steps: String) async throws {
        let opening = "phone 0 signs in as alice; phone 0 taps Allow; phone 0 follows red"
        let outcome = await StoryRun.play(try Story(text: "\(setting); \(opening); \(steps)"))
        #expect(outcome.failure == nil && outcome.tally.checked[.verdicts] == 1, "\(outcome.failure ?? "")")
    }

    @Test(.enabled(if: given == nil)) func theSwitchIsNamedIfTheAppReportsItBeforeTheCardsEnd() async throws {
        let opening =
            "iOS 18, the backend polls, delays 1000000271120016; phone 0 signs in as alice; phone 0 taps Allow"
        let steps =
            "a4 starts anew for user alice; after 2 min, phone 0 turns Live Activities off and then opens the app"
        let outcome = await StoryRun.play(try Story(text: "\(opening); \(steps)"))
        #expect(outcome.failure == nil && outcome.tally.checked[.verdicts] == 1, "\(outcome.failure ?? "")")
    }

    @Test(.enabled(if: given == nil)) func aSignOutThatTheRegistryHasForgottenIsNoFailure() async throws {
        let opening = "iOS 18; phone 0 signs in as alice; a5 starts for user alice; phone 0 turns Live Activities off"
        let steps = "phone 0 signs in as a guest; after 6 h 42 min, a5 updates; after 4 h 26 min, nothing happens"
        let outcome = await StoryRun.play(try Story(text: "\(opening); \(steps)"))
        #expect(outcome.failure == nil)
        #expect(outcome.tally.checked[.verdicts] == 1)
    }

    @Test(.enabled(if: given == nil)) func aStaleCardsMissingTokenIsNamedAfterItsRenewal() async throws {
        let opening = "iOS 17; phone 0 signs in as a guest; phone 0 follows blue"
        let steps = "a1 starts for topic blue; a1 updates; after 6 h 35 min, nothing happens"
        let outcome = await StoryRun.play(try Story(text: "\(opening); \(steps)"))
        #expect(outcome.failure == nil && outcome.tally.checked[.verdicts] == 1, "\(outcome.failure ?? "")")
    }

    @Test(.enabled(if: given == nil)) func aCancelledStartDoesNotHideThatNoDeviceIsRegistered() async throws {
        let opening = "iOS 18; a3 starts for user alice in 600 min; a3 is cancelled"
        let steps = [opening, "after 1 h, a3 starts for user bruno"] + Array(repeating: "a3 updates", count: 18)
        let outcome = await StoryRun.play(try Story(text: steps.joined(separator: "; ")))
        #expect(outcome.failure == nil && outcome.tally.checked[.verdicts] == 1, "\(outcome.failure ?? "")")
    }
}
