import Foundation
import Testing

/// Names that are used for a long time. `CARILLON_DAYS=365` plays a year, and `CARILLON_COMMUTES=1,2` sets the seeds.
extension CardStoryTests {
    @Test(.enabled(if: given == nil)) func theLastRunOfANameIsAsRightAsTheFirst() async throws {
        let days = Int(Self.environment["CARILLON_DAYS"] ?? "") ?? 10
        for seed in (Self.environment["CARILLON_COMMUTES"] ?? "2").split(separator: ",").compactMap({ UInt64($0) }) {
            let story = CommuteWriter.story(seed: seed, days: days)
            let outcome = await StoryRun.play(story, isTraced: Self.environment["CARILLON_TRACE"] != nil)
            let (runs, sizes) = (outcome.tally.checked[.runs] ?? 0, outcome.storedBytes)
            let (early, late) = (sizes.prefix(sizes.count * 2 / 3).max() ?? 0, sizes.suffix(sizes.count / 3).max() ?? 0)
            print("commute \(seed): \(days) days, rows of at most \(early) and then \(late) bytes. \(outcome.tally)")
            try #require(outcome.failure == nil, "seed \(seed), after \(runs) runs")
            #expect(runs >= 5 * days && outcome.tally.checked[.retries] ?? 0 >= days)
            // Unless their tokens are refused, former installations stay in the registry, up to 64 for each user.
            guard story.traits.contains(.refusesDeadTokens) else { continue }
            #expect(early > 0 && late <= early * 5 / 4, "the rows keep growing")
        }
    }
}
