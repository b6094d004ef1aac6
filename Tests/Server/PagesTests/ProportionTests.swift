import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// Headlines, waits and remedies fit the size and the kind of a problem.
@Suite struct ProportionTests {
    private static let badToken: JSONValue = [
        "kind": "activity", "name": "order/1", "outcome": "failed", "reason": "BadDeviceToken", "refused": 1,
    ]

    /// `names` respond, and `silent` do not.
    private func nodes(_ names: [String] = ["n1"], silent: [String] = [], troubles: JSONValue = []) -> [NodeResponse] {
        let status: JSONValue = [
            "stages": ["route": ["keys": 274]],
            "cluster": ["enrolled": .array((names + silent).map { .string($0) }), "troubles": troubles],
        ]
        return names.map { NodeResponse(name: $0, result: .success(status)) }
            + silent.map { NodeResponse(name: $0, result: .failure(Fault(.noAnswer))) }
    }

    private func headline(_ waiting: JSONValue, silent: [String] = []) -> Headline {
        let responses: [Question: PageData.Response] = [Question(.waiting, of: "n1"): .success(waiting)]
        return NowPage(PageData(own: "n1", nodes: nodes(silent: silent), responses: responses, earlier: [:], now: 0))
            .verdict
    }

    @Test(arguments: [2, 13, 14] as [Int64]) func failuresTurnRedAtOneInTwenty(count: Int64) {
        let found: Headline = headline(["missed": [Self.badToken], "missed_count": .integer(count)])
        #expect(found.mood == (count < 14 ? .plain : .bad))
        #expect(found.sentence.plain.contains("\(count) of 274"))
    }

    @Test(arguments: [0, 4] as [Int64]) func lockedOutActivitiesAreShownWithTheirRepair(count: Int64) {
        let name: JSONValue = [
            "app": "shop", "kind": "activity", "name": "order", "not_applied": Dispute(.revision, .reset).json,
        ]
        let waiting: JSONValue = ["refusing": [name], "refusing_count": .integer(count)]
        let data = PageData(
            own: "n1", nodes: nodes(), responses: [Question(.waiting, of: "n1"): .success(waiting)], earlier: [:],
            now: 0)
        let text = LockoutSection(data: data).body.plain
        #expect(count == 0 ? text.isEmpty : text.contains("4 activities") && text.contains("activity reset"))
    }

    @Test func oneLargeAudienceIsEnough() {
        let match: JSONValue = ["kind": "activity", "name": "z", "outcome": "expired", "on_channel": 5_000]
        let found: Headline = headline(["missed": [Self.badToken, match], "missed_count": 2])
        #expect(found.mood == .bad && found.sentence.plain.contains("update of z was not delivered"))
    }

    @Test func aFewFailuresHideNeitherADelayNorADeadNode() {
        let late: JSONValue = ["unsent_ms": 5_000, "waits_for": "copies"]
        #expect(
            headline(["missed": [Self.badToken], "missed_count": 1, "names": [late]]).word == "Updates are delayed")
        #expect(
            headline(["missed": [Self.badToken], "missed_count": 1], silent: ["n2"]).word == "n2 is not responding")
    }

    @Test(
        arguments: [
            ("android-pacing", 5_000, false, "paces"), ("android-pacing", 16_000, true, "paces"),
            ("fcm", 5_000, true, "from FCM"), ("", 5_000, true, "from APNs"),
        ] as [(String, Int64, Bool, String)])
    func theRealWaitIsNamed(service: String, age: Int64, isLate: Bool, words: String) {
        let row = KeyListRow(
            ["unsent_ms": .integer(age), "waits_for": "apns-answer", "awaits": .string(service)], node: "")
        #expect(row.isLate == isLate && row.wait.contains(words))
    }

    @Test(arguments: [("n3", Code.nodeSilent), ("n4", .nodeAbsent)])
    func whyGivesTheRemedyOfStatus(silent: String, code: Code) throws {
        let members: [NodeResponse] = nodes(["n1", "n2", "n3"]).filter { $0.name != silent }
        let found: [NodeResponse] = members.map { NodeResponse(name: $0.name, result: .success(["is_whole": true])) }
        func advice(after fault: Code) -> String? {
            let failure = [NodeResponse(name: silent, result: .failure(Fault(fault)))]
            return PlainAnswer.why("ann", found + failure, statuses: members + failure).json["advice"]?.string
        }
        let health = ClusterHealth(members + [NodeResponse(name: silent, result: .failure(Fault(.noAnswer)))])
        let condition: HealthCondition = try #require(health.conditions.first { $0.code == code })
        #expect(advice(after: .noAnswer) == "\(silent) is not responding. \(condition.advice)")
        #expect(advice(after: .overloaded) == "\(silent) is too busy for this query. Try again shortly.")
    }

    @Test func aSilentNodeGetsTheStepForItsCluster() {
        func advice(_ names: [String], _ silent: [String]) -> String {
            ClusterHealth(nodes(names, silent: silent)).conditions.first?.advice ?? ""
        }
        let (ofThree, ofTwo, both) = (
            advice(["n1", "n2"], ["n3"]), advice(["n1"], ["n2"]), advice(["n1"], ["n2", "n3"])
        )
        #expect(ofThree.contains("node remove n3") && !ofThree.contains("cluster recover"))
        #expect(ofTwo.contains("cluster recover --name n1") && !ofTwo.contains("node remove"))
        #expect(both.contains("Recovery.md") && !both.contains("empty"))
    }

    @Test func aNodesRemedyIsShownAsText() {
        let trouble: JSONValue = ["code": .string(Code.statesLate.id), "about": "shop", "action": "Ask why <b>."]
        let health = ClusterHealth(nodes(["n1", "n2"], troubles: [trouble]))
        #expect(HTML.conditions("", health.conditions, atMost: 1).text.contains("Ask why &lt;b&gt;."))
    }

    @Test func aCardsContentStaysText() throws {
        let key = KeyListRow(["name": "a", "content_state": #"{"<i>": "\u001b\u009b<b>"}"#], node: "")
        let content: CardContent = try #require(CardContent(of: key, now: 0))
        #expect(content.html.text.contains("&lt;i&gt;") && !content.html.text.contains("<b>"))
        #expect(content.line.contains("<b>") && !content.line.contains("\u{1B}") && !content.line.contains("\u{9B}"))
    }
}
