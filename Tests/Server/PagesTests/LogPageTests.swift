import CarillonAPI
import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// The event log's page, and its refusals in `why`.
@Suite struct LogPageTests {
    @Test func mergesNodesNamesTheMissingAndKeepsTextAsText() throws {
        let now: Int64 = 1_800_000_000_000
        var (report, entry): (LogReport, LoggedEvent) = (LogReport(), LoggedEvent())
        (entry.time, entry.count, entry.activity, entry.user, entry.cause.reason) = (now, 600, "<x>", "<x>", "<x>")
        (report.entries, report.hours) = ([entry], [LogCount(at: now - 1, .refused, count: 600)])
        let page: Page = try #require(Page("/console/log?prefix=%22%3E%3Cx%3E"))
        let results: [PageData.Response] = [.success(report.json), .success(report.json), .failure(Fault(.badField))]
        let questions: [Question] = page.questions(["n1", "n2", "n3"], now: now)
        let data = PageData(
            own: "n1", nodes: (1...4).map { NodeResponse(name: "n\($0)", result: .success([:])) },
            responses: Dictionary(uniqueKeysWithValues: zip(questions, results)), earlier: [:], now: now)
        let html = String(decoding: page.response(data).body, as: UTF8.self)
        for text in ["1,200, 1 h ago", "and 599 similar", "n3 refused the query", "n4 is not responding"] {
            #expect(html.contains(text))
        }
        #expect(!html.contains("<x>") && html.contains("&lt;x&gt;"))
    }

    @Test(arguments: [
        ("lint-failed", 90, true), ("lint-failed", 110, false), ("overloaded", 5, true), ("overloaded", 90, false),
        ("no-answer", 5, false),
    ])
    func aRefusalIsTheVerdictUnlessItMayBeSettled(reason: String, ageSeconds: Int, isVerdict: Bool) {
        var (report, entry): (LogReport, LoggedEvent) = (LogReport(), LoggedEvent())
        (entry.cause.kind, entry.cause.app, entry.cause.reason, entry.activity) = (.refused, "shop", reason, "order")
        entry.time = 200_000 - Int64(ageSeconds) * 1000
        report.entries = [entry]
        let key: JSONValue = ["app": "shop", "kind": "activity", "name": "order", "accepted_at_ms": 100_000]
        let search: JSONValue = ["time_ms": 200_000, "is_whole": true, "names": [key]]
        let text: String = PlainAnswer.why(
            "order", [NodeResponse(name: "n1", result: .success(search))],
            log: { _ in [NodeResponse(name: "n1", result: .success(report.json))] }
        ).text
        #expect(text.hasPrefix("Carillon refused 1 event for order") == isVerdict)
        #expect(text.contains("- Earlier, Carillon refused") != isVerdict)
    }

    /// The refusal is from the time 100,000.
    @Test(arguments: [
        (99_999, "", true), (100_000, "", false), (99_990, "before-accepted", false), (100_000, "after-accepted", true),
        (100_001, "after-accepted", true), (100_050, "after-accepted", true), (100_051, "after-accepted", false),
    ])
    func aLaterAcceptedCallSettlesARefusal(calledAt: Int, order: String, isVerdict: Bool) {
        var (report, entry): (LogReport, LoggedEvent) = (LogReport(), LoggedEvent())
        (entry.cause.kind, entry.cause.app, entry.cause.reason, entry.activity) = (.refused, "a", "bad-field", "order")
        (entry.time, entry.order) = (100_000, LoggedEvent.Order(rawValue: order))
        report.entries = [entry]
        let key: JSONValue = ["app": "a", "name": "order", "accepted_at_ms": 1, "last_call_at_ms": .count(calledAt)]
        let search: JSONValue = ["time_ms": 200_000, "is_whole": true, "names": [key]]
        let why = PlainAnswer.why(
            "order", [NodeResponse(name: "n1", result: .success(search))],
            log: { _ in [NodeResponse(name: "n1", result: .success(report.json))] })
        #expect(why.text.hasPrefix("Carillon refused 1 event for order") == isVerdict && why.isWell != isVerdict)
    }

    @Test(arguments: ["hours=-1", "hours=99999999999", "kind=other"]) func refusesABadFilter(query: String) {
        #expect(Page("/console/log?" + query) == nil)
    }
}
