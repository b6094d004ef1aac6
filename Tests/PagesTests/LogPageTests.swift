import CarillonAPI
import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// The event log's page.
@Suite struct LogPageTests {
    @Test func mergesNodesNamesTheMissingAndKeepsTextAsText() throws {
        let now: Int64 = 1_800_000_000_000
        var (report, entry): (LogReport, LoggedEvent) = (LogReport(), LoggedEvent())
        (entry.time, entry.count, entry.activity, entry.user, entry.cause.reason) = (now, 600, "<x>", "<x>", "<x>")
        (report.entries, report.hours) = ([entry], [LogCount(at: now - 1, .refused, count: 600)])
        let page: Page = try #require(Page("/console/log?prefix=%22%3E%3Cx%3E"))
        let results: [Knowledge.Response] = [.success(report.json), .success(report.json), .failure(Fault(.badField))]
        let questions: [Question] = page.questions(["n1", "n2", "n3"], now: now)
        let known: Knowledge = Knowledge(
            own: "n1", nodes: (1...4).map { NodeResponse(name: "n\($0)", result: .success([:])) },
            responses: Dictionary(uniqueKeysWithValues: zip(questions, results)), earlier: [:], now: now)
        let html: String = String(decoding: page.response(known).body, as: UTF8.self)
        for text in ["1,200, 1 h ago", "and 599 similar", "n3 runs an older release", "n4 is not responding"] {
            #expect(html.contains(text))
        }
        #expect(!html.contains("<x>") && html.contains("&lt;x&gt;"))
    }

    @Test(arguments: ["hours=-1", "hours=99999999999", "kind=other"]) func refusesABadFilter(query: String) {
        #expect(Page("/console/log?" + query) == nil)
    }
}
