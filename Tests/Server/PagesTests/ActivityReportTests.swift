import CarillonAPI
import CarillonOverview
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// Reports about keys and phones keep their released JSON, and pages do not show a missing count as 0.
@Suite struct ActivityReportTests {
    private func pageData(_ subject: DocumentQuery.Subject, of node: String?, _ document: JSONValue) -> PageData {
        let responses: [Question: PageData.Response] = [Question(subject, of: node): .success(document)]
        return PageData(own: "n1", nodes: [], responses: responses, earlier: [:], now: 0)
    }

    @Test func aListedKeyHasNoDetailsAndIgnoresNewerFields() {
        let key: JSONValue = [
            "app": "a", "kind": "activity", "name": "n", "instance": 2, "event": "end", "is_tokenless": false,
            "tokens": 0, "on_channel": 3, "refused": 0, "lost_count": 1, "lost_kind": "end", "lost_id": "e",
            "lost_due_at_ms": 5, "outcome": "expired", "reason": "",
        ]
        #expect(KeyReport(json: .object((key.object ?? []) + [.init("newer", true)])).json == key)
    }

    @Test func anUnknownKeyAndAnEvictedEventHaveOnlyWhatIsKnown() {
        #expect(KeyPageReport().json == ["node": ""])
        #expect(RecentEventReport().json == ["instance": 0, "outcome": "", "reason": ""])
    }

    @Test func aPayloadIsWrittenAsItWasPublished() {
        var state = KeyPageReport.SentState()
        state.payload = .stored(Array(#"{"price": 1.50}"#.utf8))
        #expect(String(decoding: state.bytes, as: UTF8.self) == #"{"payload":{"price": 1.50}}"#)
        #expect(KeyPageReport.SentState(json: state.json).payload?.value == state.payload?.value)
    }

    @Test func aPhoneMayShowTheDeepestState() {
        var card = SimulatedPhoneReport.Card()
        for _ in 0..<JSONLimits.standard.depthMax { card.state = [card.state] }
        #expect(card.json["state"] == card.state)
    }

    @Test func listsCallMissingCountsUnknown() {
        func list(_ document: JSONValue) -> PageData { pageData(.names(holding: "", after: 0), of: "n1", document) }
        let topics: String = TopicsPage(list(["list": "topics", "topics": [["topic": "red"]]]), text: "").body.text
        #expect(topics.contains("an unknown number of topics") && topics.contains(">unknown</td>"))
        #expect(KeyListPage(list([:]), text: "").body.text.contains("An unknown number of channels"))
        #expect(!SchedulePage(list(["list": "starts"]), text: "").body.text.contains("No start is scheduled"))
    }

    @Test func aKeysPageCallsMissingCountsUnknown() throws {
        let target: Target = try #require(Target(app: "a", kind: .activity, name: "n"))
        let document: JSONValue = ["name": ["kind": "activity"], "events": [["id": "e"]], "budget": [:]]
        let body: [UInt8] = KeyPage(pageData(.name(target), of: nil, document), target).response.body
        for words in ["An unknown number of phones", "priority unknown", "Unknown.</p>"] {
            #expect(String(decoding: body, as: UTF8.self).contains(words))
        }
    }
}

extension KeyListRow {
    init(_ json: JSONValue, node: String) { self.init(KeyReport(json: json), node: node) }
}
