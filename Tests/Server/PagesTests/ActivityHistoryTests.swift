import CarillonAPI
import CarillonOverview
import LiveActivity
import Testing

@testable import CarillonPages

@Suite struct ActivityHistoryTests {
    private static let order: JSONValue = ["app": "shop", "kind": "activity", "name": "order", "event": "update"]

    private func call(_ sequence: Int64, _ id: String? = nil, at time: Int64? = nil) -> JSONValue {
        guard let id, let time else { return ["sequence": .integer(sequence), "outcome": "superseded"] }
        return ["sequence": .integer(sequence), "id": .string(id), "first_ms": .integer(time)]
    }

    private func step(_ kind: String, at time: Int64) -> JSONValue {
        ["kind": .string(kind), "at_ms": .integer(time), "user": "<anna>", "device": "d"]
    }

    private func names(_ document: JSONValue) -> [String] {
        ActivityHistory(KeyPageReport(json: document)).entries.map { entry in
            switch entry {
            case .call(let call): call.record.id ?? "#\(call.sequence ?? 0)"
            case .step(let step): step.kind
            case .refusal(let dispute): ActivityHistory.words(for: dispute)
            }
        }
    }

    @Test func callsStepsAndRefusalsAreInOrderOfTime() {
        let dispute: JSONValue = ["cause": "revision", "repair": "reset", "count": 1, "last_at_ms": 50]
        let document: JSONValue = [
            "name": ["kind": "activity", "not_applied": dispute],
            "events": [call(1, "put-1", at: 10), call(3, "put-3", at: 30), call(4, "end-4", at: 60)],
            "history": [
                "other_events": [call(2, "start-2", at: 10)],
                "steps": [step("start", at: 10), step("swipe", at: 40), step("token", at: 20)],
            ],
        ]
        let expected = [
            "put-1", "start-2", "start", "token", "put-3", "swipe", "1 call refused as superseded", "end-4",
        ]
        #expect(names(document) == expected)
    }

    @Test func theAppsReportOfAnEndThatItWasSentIsLeftOut() {
        let end: JSONValue = ["sequence": 2, "id": "end-2", "event": "end", "first_ms": 20]
        let steps: JSONValue = [step("ended-on-phone", at: 15), step("ended-on-phone", at: 25)]
        #expect(
            names(["name": Self.order, "events": [end], "history": ["steps": steps]]) == ["ended-on-phone", "end-2"])
    }

    @Test func aRevisionInMicrosecondsIsNotClamped() throws {
        let text = #"{"name":{},"history":{"revision":1800000000000001}}"#
        let document = try NodeResponse.read(Array(text.utf8)).get()
        #expect(KeyPageReport(json: document).history?.revision == 1_800_000_000_000_001)
    }

    @Test func callsWhoseTimesARestartHasLostKeepTheirOrder() {
        let document: JSONValue = [
            "name": Self.order, "events": [call(1), call(3), call(4), call(5, "put-5", at: 90)],
            "history": ["other_events": [call(2, "start-2", at: 10)], "steps": [step("start", at: 11)]],
        ]
        #expect(names(document) == ["#1", "start-2", "start", "#3", "#4", "put-5"])
        let page = KeyPageReport(json: document)
        let text = HistoryTable(document: page, row: KeyListRow(Self.order, node: ""), now: 0).body.text
        #expect(text.contains("2 events, details no longer") && text.contains("1 event, details no longer"))
        #expect(text.contains("&lt;anna&gt;") && !text.contains("<anna>"))
    }

    @Test func aDocumentWithoutAHistoryGivesItsCalls() {
        let events: JSONValue = [["id": "a", "first_ms": 1], ["id": "b", "first_ms": 2]]
        let document: JSONValue = ["node": "n2", "name": Self.order, "events": events]
        #expect(names(document) == ["a", "b"])
        #expect(ActivityHistory(KeyPageReport(json: document)).omission == nil)
    }
}
