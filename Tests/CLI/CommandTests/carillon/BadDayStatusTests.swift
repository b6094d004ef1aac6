import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing

@testable import carillon

/// What `carillon status` tells an operator who wants to restart a node, or whose voters have lost their disks.
@Suite struct BadDayStatusTests {
    private func text(_ code: Code, about: String = "cricket", on nodes: [String]) -> ClusterText {
        let found: JSONValue = [SampleResponses.condition(code, about: about, "text")]
        return ClusterText(
            SampleResponses.status { nodes.contains($0) ? $1.with("cluster", "troubles", value: found) : $1 })
    }

    @Test(arguments: [Code.memoryFull, .limitReached, .certificateExpired, .statesLate])
    func aConditionThatSparesReplicationAllowsARestart(code: Code) {
        let text = text(code, on: ["n2"])
        #expect(!text.health.isHealthy && text.mayStop("n1") && text.mayStop("n2"))
        #expect(text.summary(toStop: ["n1"]).last == "safe to stop: n1, n2, n3, one at a time")
    }

    @Test func aRefusalNamesItsConditionsAndCallsNoNodeSafe() {
        let text = text(.clockWrong, about: "n2", on: ["n1"])
        #expect(!text.mayStop("n1") && !text.mayStop(zone: "a", of: SampleResponses.names))
        #expect(text.refusal(toStop: "n1").hasSuffix("until these health conditions clear: clock-wrong."))
        #expect(!text.summary(toStop: ["n1"]).contains { $0.hasPrefix("safe to stop") })
    }

    /// A rolling restart with a wrong key must end after the first node.
    @Test func aNodeThatDeliversDoesNotStopWhileAnotherCannot() {
        let one = text(.apnsServesNothing, on: ["n1"])
        #expect(one.mayStop("n1") && !one.mayStop("n2"))
        #expect(text(.apnsServesNothing, on: SampleResponses.names).mayStop("n2"))
        let cutOff = text(.apnsCutOff, about: "n1", on: SampleResponses.names)
        #expect(cutOff.mayStop("n1") && !cutOff.mayStop("n2"))
    }

    /// A cluster without a coordinator. The `empty` nodes have new IDs, which the others may not have met yet.
    private func leaderless(empty: [String], haveMet: Bool = true, stopped: [String] = []) -> ClusterText {
        let missing: JSONValue = [
            SampleResponses.condition(.coordinatorMissing, about: "", "there is no coordinator"),
            SampleResponses.condition(.nodeStranded, about: "n3", "n3 cannot replicate its writes"),
        ]
        let newcomers: [JSONValue] = (haveMet ? empty : []).map { name in
            SampleResponses.member(name).with("id", value: .string(name)).with("is_voter", value: false)
        }
        let members: JSONValue = .array(SampleResponses.names.map(SampleResponses.member) + newcomers)
        return ClusterText(
            SampleResponses.status { name, well in
                guard !stopped.contains(name) else { return JSONValue?.none }
                let document = well.with("cluster", "coordinator", value: .null).with("members", value: members)
                    .with("cluster", "troubles", value: missing)
                guard empty.contains(name) else { return document.with("copies", "short", value: 1365) }
                return document.with("cluster", "node", "id", value: .string(name)).with("cluster", "term", value: 0)
            })
    }

    @Test(arguments: [true, false]) func aLostQuorumNamesTheEmptyVotersAndTheSurvivor(haveMet: Bool) {
        let expected =
            "the quorum is lost: n1, n2 started with an empty data directory; the cluster's data survives on n3"
        let text = leaderless(empty: ["n1", "n2"], haveMet: haveMet)
        #expect(text.health.reasons == [expected])
        let rows = text.text(wide: false, painter: Painter(isOn: false)).split(separator: "\n")
        #expect(!haveMet || rows.contains { $0.hasPrefix("n1") && $0.contains("learner") }, "\(rows)")
    }

    @Test func noRecoveryIsAdvisedWhileAnElectionCanSucceed() {
        let waiting = [
            leaderless(empty: []), leaderless(empty: ["n1"]), leaderless(empty: ["n1"], stopped: ["n2"]),
            leaderless(empty: SampleResponses.names),
        ]
        for text in waiting {
            let codes = text.health.conditions.map(\.code)
            #expect(codes.contains(.coordinatorMissing) && !codes.contains(.copiesMissing), "\(codes)")
        }
    }
}
