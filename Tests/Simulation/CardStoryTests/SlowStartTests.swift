import Testing

/// Fans on channels whose starts are slow, and whose apps never wake.
extension CardStoryTests {
    private static let fan = """
        iOS 18, iOS 18, channel starts do not wake the app
        phone 0 signs in as alice; phone 0 follows red; phone 1 signs in as bruno; phone 1 follows red
        after 2 min, phone 0 terminates the app; phone 1 terminates the app
        """

    @Test(.enabled(if: given == nil), arguments: ["a1 updates", "a1 ends"], 1...12 as ClosedRange<UInt64>)
    func anEventJustAfterTheStartReachesEveryCard(event: String, seed: UInt64) async throws {
        var story = try Story(text: "\(Self.fan); a1 starts for topic red; after \(300 + seed * 100) ms, \(event)")
        story.seed = seed
        if seed % 3 == 0 { story.steps.append(Story.Step(pause: 2 * Time.second, action: .crash)) }
        let outcome = await StoryRun.play(story)
        #expect(outcome.failure == nil && outcome.tally.excused[.asleep] == nil, "\(outcome)")
    }

    @Test(.enabled(if: given == nil), arguments: [false, true], [false, true])
    func aStartThatArrivesAfterTheMatchIsEnded(hasNextRun: Bool, crashes: Bool) async throws {
        let steps = """
            phone 0 goes offline for 20 min; a1 starts for topic red; after 2 min, a1 ends
            \(hasNextRun ? "after 2 min, a1 starts for user bruno" : "a1 ends")
            """
        var story = try Story(text: "\(Self.fan); \(steps)")
        story.steps += [(Time.minute, crashes ? Action.crash : .wait), (Time.hour, .wait)].map(Story.Step.init)
        let outcome = await StoryRun.play(story)
        #expect(outcome.failure == nil && outcome.tally.checked[.lateStarts] == 1, "\(outcome)")
    }
}
