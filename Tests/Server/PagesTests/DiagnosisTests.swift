import CarillonAPI
import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// `why`, traces, recent events and charts claim only what the nodes have reported.
@Suite struct DiagnosisTests {
    private static let ride: JSONValue = [
        "name": "ride", "event": "update", "outcome": "apns_accepted", "accepted_at_ms": 1_000, "priority": 5,
        "start_counts": ["joined": 1],
    ]
    private static let token: JSONValue = ["name": ride, "token": ["kind": "update", "device": "d"]]
    private static let start: JSONValue = ["name": ride, "start": ["state": "joined", "user": "ann", "device": "d"]]

    private func why(_ document: JSONValue, isWide: Bool = false) -> (isWell: Bool, text: String, json: JSONValue) {
        PlainAnswer.why("ann", [NodeResponse(name: "n1", result: .success(document))], isWide: isWide)
    }

    /// What n1 knows while n2 is down.
    private func pageData(_ subject: DocumentQuery.Subject, _ document: JSONValue) -> PageData {
        let nodes = [
            NodeResponse(name: "n1", result: .success(["node": "n1"])),
            NodeResponse(name: "n2", result: .failure(Fault(.noAnswer))),
        ]
        return PageData(
            own: "n1", nodes: nodes, responses: [Question(subject, of: "n1"): .success(document)], earlier: [:], now: 0)
    }

    @Test func acceptanceIsNotCalledDelivery() {
        let found = why(["is_whole": true, "time_ms": 5_000, "found": [Self.token, Self.start]])
        #expect(found.isWell && found.text.hasPrefix("APNs accepted the latest update of ride, published 4.0 s ago."))
        let wide: String = why(["is_whole": true, "found": [Self.token]], isWide: true).text
        for part in ["does not confirm", "throttles", "8 hours", "priority 5"] {
            #expect(wide.contains(part) && !found.text.contains(part))
        }
    }

    @Test func theFunnelShowsFailuresByReasonAndEscapesTopics() {
        let funnel = FunnelView(json: ["targeted": 9, "failed": ["BadDeviceToken": 2], "topics": ["<b>"]])
        let html: String = FunnelSection(funnel: funnel).body.text
        #expect(html.contains("<strong>2</strong> <span>failed: BadDeviceToken") && html.contains("&lt;b&gt;"))
    }

    @Test func anEmptyTopicIsACauseUntilADeviceFollowsIt() {
        func start(_ counts: JSONValue) -> JSONValue {
            ["names": [["event": "start", "outcome": "failed", "reason": "no-follower", "start_counts": counts]]]
        }
        #expect(why(start(["known": 0])).text.contains("No device followed the topics"))
        #expect(why(start(["channel": 1])).text.contains("registered after it was due"))
    }

    @Test func noAllClearWithoutEvidence() {
        let cases: [(JSONValue, String)] = [
            (["is_whole": false, "found": [Self.token]], "incomplete"),
            (["is_whole": true, "found": [Self.start]], "no longer registered"),
            (["is_whole": true, "found": [["token": ["kind": "start"]]]], "has no activity"),
            (["names": [["event": "update", "quarantine": "wrong-topic"]]], "another app"),
            (["names": [["event": "start", "start_counts": ["overdue": 2]]]], "did not register"),
        ]
        for (document, text) in cases { #expect(!why(document).isWell && why(document).text.contains(text)) }
    }

    /// The results of a search for the activity and of a search for the user of its start.
    private func searches(_ key: JSONValue, start state: String) -> [(isWell: Bool, text: String, json: JSONValue)] {
        let row: JSONValue = [
            "app": "shop", "name": key, "start": ["state": .string(state), "user": "u", "device": "a"],
        ]
        return [why(["names": [key]]), why(["is_whole": true, "found": [row]])]
    }

    @Test(arguments: ["InvalidProviderToken", "TopicDisallowed", "Shutdown"])
    func refusedSettingsAreAProblemAtOnce(reason: String) {
        let key: JSONValue = [
            "event": "start", "unsent_ms": 20, "waits_for": "apns-trouble", "deferral": .string(reason),
        ]
        for found in searches(key, start: "sending") {
            #expect(found.isWell == (reason == "Shutdown"))
            #expect(found.text.contains("carillon doctor") != found.isWell)
        }
    }

    @Test func pendingStartAndAcceptedEndAreNoProblem() {
        for found in searches(["event": "start", "start_counts": ["pending": 1]], start: "pending") {
            #expect(found.isWell && found.text.contains("update token yet"))
        }
        for found in searches(["event": "end", "outcome": "apns_accepted"], start: "ended") {
            #expect(found.isWell && found.text.contains("has ended"))
        }
        #expect(!why(["names": [["event": "end", "outcome": "expired"]]]).isWell)
    }

    @Test func aTokenThatJoinedAnEndedRunIsNamed() {
        let joined = "A token that was registered 4.0 s ago joined instance 1 of r, which had ended"
        let next: JSONValue = [
            "name": "r", "event": "update", "instance": 2, "is_tokenless": true, "late_token_instance": 1,
            "late_token_at_ms": 1_000,
        ]
        let token: JSONValue = ["kind": "update", "device": "d", "is_late": true, "registered_at_ms": 1_000]
        for found in [
            why(["time_ms": 5_000, "names": [next]]),
            why(["is_whole": true, "time_ms": 5_000, "found": [["name": next, "token": token]]]),
        ] {
            #expect(!found.isWell && found.text.hasPrefix(joined) && found.text.contains("`begin=true`"))
        }
        let ended: JSONValue = [
            "name": "r", "event": "end", "outcome": "apns_accepted", "late_token_instance": 1,
            "late_token_at_ms": 1_000,
        ]
        let found = why(["time_ms": 5_000, "names": [ended]])
        #expect(found.isWell && found.text.contains(joined))
    }

    @Test func startWithoutTokenIsNamedAsTheCause() {
        let start: JSONValue = ["name": "r", "event": "start", "outcome": "failed", "reason": "no-start-token"]
        let update: JSONValue = ["name": "r", "event": "update", "is_tokenless": true, "start_counts": [:]]
        let nodes = [NodeResponse(name: "n1", result: .success(["names": [update]]))]
        func afterUpdate(instance: JSONValue) -> String {
            let document: JSONValue = ["name": update, "events": [["instance": instance, "reason": "no-start-token"]]]
            return PlainAnswer.why("r", nodes) { _, _, _ in document }.text
        }
        for text in [why(["names": [start]]).text, afterUpdate(instance: 1)] {
            #expect(text.hasPrefix("The start of r was not delivered: no matching push-to-start token"))
            #expect(text.contains("`fallback`") && !text.contains("rejected"))
        }
        let other = afterUpdate(instance: 2)
        #expect(other.contains("no active update token") && !other.contains("supersede"))
    }

    /// The phone was refused by one node, and its card belongs to another.
    @Test(arguments: [("no-update-token", true), ("awaiting-phone", true), ("shown", false), ("dismissed", false)])
    func aRefusalExplainsOnlyAMissingToken(reason: String, isExplained: Bool) {
        let card: JSONValue = ["app": "a", "name": Self.ride, "card": ["user": "u", "reason": .string(reason)]]
        let refusal: JSONValue = ["app": "a", "user": "u", "activity": "ride", "at_ms": 1, "code": "CRL-W121"]
        let documents: [JSONValue] = [["is_whole": true, "found": [card]], ["is_whole": true, "refusals": [refusal]]]
        let found = PlainAnswer.why(
            "u", documents.enumerated().map { NodeResponse(name: "n\($0)", result: .success($1)) })
        #expect(found.text.contains("refused the update token for ride") == isExplained)
        #expect(found.text.contains("claims") == isExplained && !found.text.contains("Allow"))
    }

    @Test func singleMatchIsLabeledAndNotRepeated() {
        let text = searches(["name": "r", "event_id": "s1"], start: "overdue")[1].text
        #expect(text.hasSuffix("\n\nuser u, device a (app shop)\n"))
    }

    @Test func badTokenMayBeIncomplete() {
        let keys: [JSONValue] = [
            ["quarantine": "wrong-environment"], ["outcome": "failed", "reason": "BadDeviceToken"],
        ]
        for key in keys { #expect(why(["names": [key]]).text.contains("incomplete")) }
    }

    @Test func pacingIsDrawnOnAdmitAndKeysStayApart() throws {
        let id = try #require(EventID("e"))
        let steps: JSONValue = [
            ["stage": "Ingest", "at_ms": 0, "key_hash": "1", "key": "shop/channel/a"],
            ["stage": "Replicate", "at_ms": 10, "key_hash": "1"], ["stage": "Admit", "at_ms": 500, "key_hash": "1"],
            ["stage": "Ingest", "at_ms": 200, "key_hash": "2", "key": "shop/activity/b"],
        ]
        let data = pageData(.trace(id), ["stages": steps])
        let text = EventPage(data, id, key: "").body.text
        #expect(text.contains("2 channels or activities") && text.contains("n2 is not responding"))
        let admit = try #require(text.split(separator: "<tr>").first { $0.contains("Admit") })
        #expect(admit.contains(SVGBar.piece(10, 500, of: 500).text))
        #expect(!EventPage(data, id, key: "shop/activity/b").body.text.contains("Admit"))
    }

    @Test func recentEventsShowContentAlertAndPriority() {
        let aps: JSONValue = ["content-state": ["eta": "<3"], "alert": ["title": "Here", "body": ["loc-key": "DOOR"]]]
        let event: JSONValue = ["id": "e1", "outcome": "superseded", "priority": 10, "payload": ["aps": aps]]
        let page = KeyPageReport(json: ["name": Self.ride, "events": [event]])
        let text = HistoryTable(document: page, row: KeyListRow(Self.ride, node: ""), now: 0).body.text
        for part in ["event?id=e1", "priority 10", "eta: <bdi>&lt;3", "Here: DOOR"] { #expect(text.contains(part)) }
    }

    @Test func chartsAddNodesAndKeepAFailedOne() {
        var traffic = Traffic()
        traffic.add([("n2", ["traffic": [[5_000, 10, 0, 700, 0]]])], now: 12_000)
        for _ in 0..<2 {
            traffic.add([("n1", ["traffic": [[5_000, 5, 0, 30, 0], [10_000, 5, 0, 0, 0]]])], now: 17_000)
        }
        let window = traffic.window(.quarterHour, now: 17_000)
        #expect(window.points(.events).suffix(3) == [nil, 3, 1] && window.points(.lag).suffix(2) == [700, 0])
    }

    /// The day's last interval has run for 10 s of its 8 minutes.
    @Test func aDayShowsItsOpenIntervalWithLatencyAndMarks() {
        var traffic = Traffic()
        traffic.add([("n1", ["traffic_day": [[480_000, 20, 0, 0, 0, 0, 1_500_000, 10_000, 5]]])], now: 497_000)
        let window = traffic.window(.day, now: 497_000)
        #expect(window.points(.events).last == 2 && window.points(.ackLatency).allSatisfy { $0 == nil })
        let chart = Chart(title: "", points: window.points(.pushLatency), window: window, format: Format.rate).body.text
        #expect(chart.contains("|1,500,000\"") && chart.contains("mark push-outage\" x=\"179\""))
        #expect(chart.contains("app-paused") && !chart.contains("node-down"))
    }

    @Test func countersOfAFailedNodeAreCalledMissing() {
        let text = NowPage(pageData(.waiting, ["names": []])).body.text
        #expect(text.contains("Requests sent by n2 are not included") && !text.contains("`"))
    }

    @Test func busyNodeIsReportedAndErrorPageRecovers() {
        let data = PageData(
            own: "n1", nodes: [NodeResponse(name: "n1", result: .success(["node": "n1"]))],
            responses: [Question(.names(holding: "", after: 0), of: "n1"): .failure(Fault(.overloaded))], earlier: [:],
            now: 0)
        #expect(KeyListPage(data, text: "").body.text.contains("n1 is too busy"))
        #expect(String(decoding: HTTPResponse(page: Fault(.overloaded)).body, as: UTF8.self).contains("data-live"))
    }

    @Test func backticksBecomeCode() {
        #expect(HTML.prose("Run `a <b>` or `c").text == "Run <code>a &lt;b&gt;</code> or `c")
    }
}
