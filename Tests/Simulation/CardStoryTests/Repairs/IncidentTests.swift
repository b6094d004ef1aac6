import Foundation
import Testing

/// `CARILLON_INCIDENTS=1..50` chooses the seeds. A failure prints a short history. `CARILLON_TRACE=1` traces all.
@MainActor @Suite(.serialized, .enabled(if: CardStoryTests.given == nil)) struct IncidentTests {
    private static let isTraced = CardStoryTests.environment["CARILLON_TRACE"] != nil

    @Test func aCorrectBackendGetsTheRightCardsOrWhyNamesTheRepair() async throws {
        let bounds = (CardStoryTests.environment["CARILLON_INCIDENTS"] ?? "1..40").split(separator: "..").compactMap {
            UInt64($0)
        }
        let seeds = try #require(bounds.first)...#require(bounds.last)
        var (repairs, failures, lastRuns) = ([String: Int](), 0, 0)
        for seed in seeds {
            let run = IncidentRun(Incident(seed: seed), isTraced: Self.isTraced)
            if await run.play() != nil {
                failures += 1
                await record(Incident(seed: seed))
            }
            if run.hasCheckedLastRun { lastRuns += 1 }
            for command in run.repairs { repairs[command.components(separatedBy: " --app")[0], default: 0] += 1 }
        }
        print("incidents: \(failures) of \(seeds.count) failed. Repairs: \(repairs.sorted { $0.key < $1.key })")
        #expect(seeds.count < 40 || repairs.count >= 2 && lastRuns > seeds.count / 2)
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>) func aHistoryWithoutMistakesNeedsNoRepair(seed: UInt64) async {
        let run = IncidentRun(Incident(seed: seed, hasMistakes: false))
        await run.playHistory()
        await run.callCorrectly()
        #expect(StoryAdmin.command(in: run.admin.why(Incident.name)) == nil)
        #expect(run.timeline.failure == nil && run.cardCount == 3)
        await run.close()
    }

    @Test func theCardOfARunThatARestoreHasLostMakesWay() async throws {
        var incident = try #require((1...20).map { Incident(seed: $0) }.first { $0.audience.isEmpty })
        let steps: [Incident.Step] = [
            .call(incident.call(1)), .backUp, .event("start", query: "user=anna&replace=true"), .restore,
        ]
        incident.history = steps.map { (20 * Time.second, $0) }
        #expect(await IncidentRun(incident).play() == nil)
    }

    @Test func aBadBackendWithARunStaysAwayAfterAnAdminsEnd() async throws {
        var incident = try #require((1...20).map { Incident(seed: $0) }.first { !$0.audience.isEmpty })
        incident.hasRun = true
        let end = "carillon activity end --remove --yes --app shop order"
        incident.history = [(0, .call(incident.call(1))), (Time.minute, .command(end))]
        let run = IncidentRun(incident)
        await run.playHistory()
        await run.callCorrectly()
        #expect(run.timeline.failure == nil && run.cardCount == 0)
        #expect(run.admin.why("anna").contains("the admin ops"))
        await run.close()
    }

    /// Drops every step without which the incident still fails.
    private func record(_ failed: Incident) async {
        var incident = failed
        for index in failed.history.indices.reversed() where CardStoryTests.environment["CARILLON_SHRINK"] != "0" {
            var shorter = incident
            shorter.history.remove(at: index)
            if await IncidentRun(shorter).play() != nil { incident = shorter }
        }
        let failure = await IncidentRun(incident, isTraced: Self.isTraced).play()
        let steps =
            incident.history.map { "after \(Time.text($0.pause)), \($0.step)" } + [
                "then \(incident.call(Incident.state))"
            ]
        let history = steps.joined(separator: "\n").filter { !#""\"#.contains($0) }
        Issue.record("seed \(incident.seed): \(failure ?? "")\n\(history)")
    }
}
