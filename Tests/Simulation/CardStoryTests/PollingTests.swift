import Testing

/// Stories whose backend calls `put` and `end`. `Tests/Scripts/soak.sh --stories` plays more of them.
extension CardStoryTests {
    @Test(.enabled(if: given == nil), arguments: [1, 2, 3, 7, 901] as [UInt64])
    func aPollingBackendGetsTheRightCards(number: UInt64) async throws {
        let story = StoryWriter.story(seed: StoryWriter.firstPollingSeed + number)
        let outcome = await StoryRun.play(story)
        #expect(outcome.failure == nil)
        #expect(outcome.tally.checked[.retries] ?? 0 > 20 && outcome.tally.checked[.cards] ?? 0 > 0)
        #expect(try Story(text: story.description) == story)
    }
}
