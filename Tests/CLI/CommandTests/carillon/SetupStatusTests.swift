import CarillonOverview
import Codes
import LiveActivity
import Loops
import Testing

@testable import carillon

/// What a cluster with a mistake in its setup reports.
struct SetupStatusTests {
    @Test(arguments: [Code.addressWrong, .volumeForeign, .secretsDiffer, .secretWeak])
    func aMistakeThatExplainsSilenceReplacesTheRecovery(mistake: Code) {
        let troubles: [JSONValue] = [mistake, .coordinatorMissing].map {
            SampleResponses.condition($0, about: "n2", "")
        }
        let own: JSONValue = SampleResponses.status(of: "n1").with("cluster", "troubles", value: .array(troubles))
            .with("cluster", "coordinator", value: .null).with("members", value: [])
        let health = ClusterHealth(
            SampleResponses.status { name, _ in name == "n1" ? own : Optional.none })
        #expect(!health.isHealthy && !mistake.isUnhealthy)
        #expect(health.conditions.contains { $0.advice.lowercased().contains("recover") } == (mistake == .secretWeak))
    }

    @Test func foundersAreWaitingOrMissing() {
        let own: JSONValue = [
            "cluster": ["founders": ["n1", "n2", "n3"]], "members": .array(["n1", "n2"].map(SampleResponses.member)),
        ]
        let found: [HealthCondition] = ClusterHealth(
            SampleResponses.status { name, _ in name == "n1" ? own : Optional.none }
        )
        .conditions
        #expect(found.map(\.code) == [.clusterUnmade, .nodeSilent] && found.map(\.about) == ["n2", "n3"])
        #expect(found.last?.advice == "Start it. The other nodes are waiting for it.")
        #expect(Founders(SampleResponses.status { $0 == "n1" ? $1 : Optional.none }).waiting.isEmpty)
    }

    @Test func whatIsCreatedIn1970OutlastsSettingTheClock() {
        let now: Int64 = 1_800_000_000_000
        #expect(Clock.expiry(afterMilliseconds: 5, now: 0) > 2 * now)
        #expect(Clock.expiry(afterMilliseconds: 5, now: now) == now + 5)
    }
}
