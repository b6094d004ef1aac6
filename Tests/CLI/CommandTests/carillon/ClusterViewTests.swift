import CarillonAPI
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

@Suite struct ClusterViewTests {
    @Test func membersAreListedWithTheirRole() {
        let text = MemberText.table(StatusReport(json: SampleResponses.status(of: "n1"))).text(wide: false)
        let lines = text.split(separator: "\n").map(String.init)
        #expect(lines.count == 4)
        #expect(lines[1] == "n1     alive   voter         a         100    1366       4097   -3 ms")
        #expect(lines[2].contains("coordinator"))
        let wide = MemberText.table(StatusReport(json: SampleResponses.status(of: "n1"))).text(wide: true)
        #expect(wide.contains("tcp://127.0.0.1:7721"))
    }

    @Test func whoFlapsIsNamedByTheCoordinatorsWord() throws {
        var members = SampleResponses.names.map(SampleResponses.member)
        members[2] = members[2].adding("flap_penalty_ms", 18_000)
        let own = StatusReport(json: SampleResponses.status(of: "n1"))
        let coordinators = SampleResponses.status(of: "n2").with("members", value: .array(members))
        let flapping = MemberText.flapping([own, StatusReport(json: coordinators)])
        #expect(flapping == ["n3": 18_000])
        let lines = MemberText.table(own, flapping: flapping).text().split(separator: "\n")
        #expect(lines[3].contains("alive, flapping") && !lines[1].contains("flapping"))
        let advice = MemberText.advice("n3", 18_000)
        #expect(advice.hasPrefix("n3 recently rejoined") && advice.contains("18"))
    }

    @Test func whatANodeDoesNotReportIsUnknown() {
        let sparse: JSONValue = ["node": "n1", "members": [["name": "n1", "owned": 7]], "budgets": [["app": "a"]]]
        let responses: [NodeResponse] = [NodeResponse(name: "n1", result: .success(sparse))]
        let status = StatusReport(json: sparse)
        #expect(StatusCommand.head(status).contains("newest unsent state: unknown"))
        #expect(MemberText.table(status).rows[0][4...6].map(\.text) == ["unknown", "7", "unknown"])
        #expect(BudgetCommand.table(BudgetReport(responses)).rows[1][2...10].allSatisfy { $0.text == "unknown" })
    }

    @Test func jsonKeepsTheFieldsOfANewerNode() {
        let newer: JSONValue = ["later": 1, "budgets": [["app": "a", "later": 2]]]
        let responses: [NodeResponse] = [NodeResponse(name: "n1", result: .success(newer))]
        #expect(ClusterText(responses).json["nodes"]?[0]?["status"] == newer)
        #expect(BudgetReport(responses).json["apps"]?[0]?["nodes"] == [["node": "n1", "later": 2]])
    }

    @Test func anEmptyDocumentIsAHeader() {
        #expect(MemberText.table(StatusReport()).rows.isEmpty)
    }

    @Test func theNewestPlacementCountsAndOwnersSpeakForTheirShards() throws {
        let responses = SampleResponses.shards()
        let view = try #require(ShardView(responses, try responses.documents()))
        #expect(view.rows.map(\.owner) == ["n1", "n2", "n2", "n3"])
        #expect(view.rows.map(\.state) == ["active", "active", "opening", "closed"])
        #expect(view.key?.epoch == 2 && view.key?.replicas == ["n2", "n1", "n3"])
        let shares = Dictionary(uniqueKeysWithValues: view.shares.map { ($0.name, $0.share) })
        #expect(shares["n2"] == .init(owned: 2, replicas: 4, active: 1, opening: 1, behind: 1, epochMax: 2))
        #expect(shares["n3"]?.closed == 1)
        #expect(view.summary.text().split(separator: "\n").count == 4)
        #expect(view.summaryJSON[1]?["opening"]?.integer == 1)
    }

    @Test func aNodeThatIsAwayLeavesItsShardsWithoutAWord() throws {
        var responses = SampleResponses.shards()
        responses[1] = NodeResponse(name: "n2", result: .failure(Fault(.noAnswer)))
        let view = try #require(ShardView(responses, try responses.documents()))
        #expect(view.rows.map(\.state) == ["active", "", "", "closed"])
        #expect(ShardView([], [.object([])]) == nil)
    }

    @Test func stuckShardsAreTheCoordinatorsWordWithTheNextStep() throws {
        var responses = SampleResponses.shards()
        let document = try #require(responses[1].document)
        #expect(ShardView(responses, [document])?.stuck == nil, "nobody coordinates")
        #expect(ShardView(responses, try responses.documents())?.served == [0, 1])
        responses[1] = NodeResponse(name: "n2", result: .success(document.adding("stuck", SampleResponses.stuck)))
        let stuck = try #require(ShardView(responses, try responses.documents())?.stuck)
        #expect(stuck.map(\.shards) == [[1, 2], [3], [4096]])
        #expect(stuck[0].reason == "n2 (removed) and n3 are not responding; a replica remains on n1")
        #expect(stuck[1].reason == "n1, n2 and n3 are not responding; no replica remains")
        #expect(stuck[2].reason == "its replicas on n1 and n2 cannot be fetched")
        #expect(stuck[0].loss == "writes to 2 shards that reached n2 (removed) and n3 but not n1")
        #expect(stuck[1].loss == "everything in shard 3 that was stored on n1, n2 and n3")
        #expect(stuck[0].only(2)?.shards == [2] && stuck[0].only(3) == nil)
        let advice = try #require(StuckShards.advice(stuck))
        #expect(advice.hasPrefix("4 shards are stuck, including shard 1: n2 (removed) and n3 are not responding"))
        #expect(advice.hasSuffix("carillon shard recover --all --accept-loss"))
        #expect(StuckShards.advice([stuck[2]])?.hasSuffix("No data is lost") == true, "all that have copies live")
        #expect(StuckShards.advice([]) == nil)
        let lost = StuckShards.advice([StuckShards(shards: [1, 2], living: ["n1"], missing: ["n2 (removed)"])]) ?? ""
        #expect(lost.contains("To accept the data loss") && !lost.contains("not responding"), "\(lost)")
        #expect(StuckShards.table(stuck).text().split(separator: "\n").count == 4)
        #expect(StuckShards.table(stuck).text().contains("n2 (removed), n3"))
        #expect(StuckShards.json(stuck)[0]?["missing"]?[1]?.string == "n3")
    }

    @Test func keysAreNamedAsTheyArePrinted() throws {
        let target = try ShardsCommand.key("cricket/channel/match/7")
        #expect(target.name.description.contains("match/7"))
        #expect(throws: Never.self) { try ShardsCommand.key("cricket/activity/order") }
        for bad in ["", "cricket", "cricket/channel", "cricket/match/7", "/channel/x", "cricket/channel/"] {
            #expect(throws: Fault.self, "\(bad)") { try ShardsCommand.key(bad) }
        }
    }

    @Test func aTraceIsInTheOrderOfTimeAndStages() {
        func response(_ node: String, _ stages: [(String, Int64)]) -> NodeResponse {
            let steps = stages.map { ["stage": .string($0.0), "at_ms": .integer($0.1), "text": "x"] as JSONValue }
            return NodeResponse(name: node, result: .success(["node": .string(node), "stages": .array(steps)]))
        }
        let steps = TraceStep.all([
            response("n2", [("Replicate", 105), ("Settle", 190)]), response("n1", [("Route", 105), ("Ingest", 104)]),
            NodeResponse(name: "n3", result: .failure(Fault(.noAnswer))),
        ])
        #expect(steps.map(\.stage) == ["Ingest", "Route", "Replicate", "Settle"])
        #expect(steps.map(\.node) == ["n1", "n1", "n2", "n2"])
        let table = TraceStep.table(steps).text()
        #expect(table.contains("1970-01-01T00:00:00.104Z") && table.contains("+86 ms"))
    }

    @Test(
        arguments: [
            (0, "1970-01-01T00:00:00.000Z"), (1_790_000_000_123, "2026-09-21T14:13:20.123Z"),
            (951_868_799_999, "2000-02-29T23:59:59.999Z"), (4_107_542_400_000, "2100-03-01T00:00:00.000Z"),
            (-5, "1970-01-01T00:00:00.000Z"),
        ] as [(Int64, String)])
    func timesAreWrittenInUTC(milliseconds: Int64, text: String) {
        #expect(TimeText.utc(milliseconds: milliseconds) == text)
    }
}
