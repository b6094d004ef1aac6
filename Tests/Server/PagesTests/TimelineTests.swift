import CarillonOverview
import LiveActivity
import Testing

@testable import CarillonPages

/// The console and `why` show what comes next, and what a timeline has left out.
@Suite struct TimelineTests {
    /// 2027-01-15 08:00:00 UTC.
    private static let now: Int64 = 1_800_000_000_000

    private func time(_ minutes: Int64) -> JSONValue { .integer(Self.now + minutes * 60_000) }

    private func entry(_ minutes: Int64, _ result: String, event: String = "update", alert: Bool = false) -> JSONValue {
        [
            "id": .string("<b>~\(minutes.magnitude)"), "at_ms": time(minutes), "event": .string(event),
            "alert": .bool(alert), "result": .string(result),
        ]
    }

    private func key(_ entries: [JSONValue], event: String = "update", minutes: Int64 = -30) -> JSONValue {
        [
            "app": "city", "kind": "activity", "name": "parking", "event": .string(event), "outcome": "apns_accepted",
            "event_id": .string("<b>~\(minutes.magnitude)"), "accepted_at_ms": time(minutes),
            "timeline": ["id": "<b>", "entries": .array(entries)],
        ]
    }

    /// The results of a search for the activity and of a search for a user who has its card.
    private func searches(_ key: JSONValue, card: String = "shown") -> [(isWell: Bool, text: String, json: JSONValue)] {
        let row: JSONValue = ["app": "city", "name": key, "card": ["reason": .string(card), "user": "ann"]]
        let documents: [JSONValue] = [
            ["time_ms": time(0), "names": [key]], ["time_ms": time(0), "is_whole": true, "found": [row]],
        ]
        return documents.map { PlainAnswer.why("ann", [NodeResponse(name: "n1", result: .success($0))]) }
    }

    @Test func whyNamesTheNextEntryAndTheLast() {
        let entries = [entry(-30, "published"), entry(10, "pending", alert: true), entry(20, "pending", event: "end")]
        for found in searches(key(entries)) {
            #expect(found.isWell)
            #expect(found.text.contains("parking: an update with an alert, at 2027-01-15 08:10:00 UTC, in 10 min."))
            #expect(found.text.contains("The last entry is the end, at 2027-01-15 08:20:00 UTC."))
        }
    }

    @Test func anOverdueEntryIsACause() {
        for found in searches(key([entry(-2, "pending")])) {
            #expect(!found.isWell && found.text.hasPrefix("A timeline entry of parking has been due for 2 min."))
        }
    }

    @Test(arguments: EntryOmission.allCases)
    func anOmissionIsACauseOnlyWhileCardsLackTheirState(omission: EntryOmission) {
        let entries = [entry(-10, omission.rawValue, alert: true)]
        for found in searches(key(entries)) {
            #expect(found.text.contains("for 2027-01-15 07:50:00 UTC was \(omission.words)."))
            #expect(found.isWell == ["skipped", "alert_late", "alert_too_large"].contains(omission.rawValue))
            #expect(found.text.contains("That includes 1 alert.") != omission.rawValue.hasPrefix("alert"))
        }
        for found in searches(key(entries, minutes: -5)) {
            #expect(found.isWell && found.text.contains(omission.words) && !found.text.contains("state again"))
        }
    }

    @Test func aLostEndIsNamedOnceWithOneRemedy() {
        let loss: JSONValue = ["lost_count": 2, "lost_kind": "end", "lost_id": "t~2", "lost_due_at_ms": time(-1)]
        let row: JSONValue = key([entry(-9, "missed", alert: true), entry(-1, "missed", event: "end")])
        for found in searches(.object((row.object ?? []) + (loss.object ?? []))) {
            #expect(!found.isWell && found.text.hasPrefix("The scheduled end t~2 of parking"))
            #expect(found.text.contains("It is one of 2 lost plans.") && found.text.contains("End the activity"))
            #expect(!found.text.contains("state again") && !found.text.contains("timeline entries"))
        }
    }

    @Test func anEndAfterAnOutageSaysWhatItSkipped() {
        let entries = [entry(-9, "skipped"), entry(-8, "skipped", alert: true), entry(-1, "published", event: "end")]
        for found in searches(key(entries, event: "end", minutes: -1), card: "activity-ended") {
            #expect(found.text.hasPrefix("parking was ended by its timeline at 2027-01-15 07:59:00 UTC."))
            #expect(found.text.contains("2 timeline entries of parking, the last for 2027-01-15 07:52:00 UTC, were"))
        }
    }

    @Test func aScheduledEndHasNotEndedYet() {
        let key: JSONValue = [
            "name": "parking", "event": "end", "unsent_ms": 0, "waits_for": "not-before", "ends_at_ms": time(60),
        ]
        for found in searches(key) {
            #expect(found.isWell && found.text.contains("is scheduled for 2027-01-15 09:00:00 UTC, in 1 h."))
        }
        #expect(KeyListPage.state(of: KeyListRow(key, node: "")).plain == "end scheduled (2027-01-15 09:00:00 UTC)")
    }

    @Test func aScheduledEndIsNotBlamedForAnEarlierFailure() {
        let key: JSONValue = ["name": "parking", "event": "end", "outcome": "expired", "ends_at_ms": time(60)]
        #expect(searches(key)[0].text.hasPrefix("The latest update of parking was not delivered"))
    }

    @Test func thePageListsEveryEntryAndEscapesIDs() {
        let entries = [
            entry(-30, "published"), entry(-9, "alert_late", alert: true), entry(20, "pending", event: "end"),
        ]
        let html: String = TimelineSection(row: KeyListRow(key(entries), node: ""), now: Self.now).body.text
        for part in ["&lt;b&gt;~30</bdi></a>", "<mark>published silently", "The end", "in 20 min"] {
            #expect(html.contains(part))
        }
        #expect(!html.contains("<b>"))
        #expect(TimelineSection(row: KeyListRow(["name": "plain"], node: ""), now: Self.now).body.text.isEmpty)
    }

    @Test func aListShowsWhenTheNextEntryIsDue() {
        let row = KeyListRow(["event": "update", "outcome": "apns_accepted", "next_entry_at_ms": time(10)], node: "")
        #expect(KeyListPage.state(of: row).plain.hasSuffix("(next timeline entry at 2027-01-15 08:10:00 UTC)"))
    }
}
