import Codes
import Testing

@testable import CarillonNode

/// `status` names the step at which sending to APNs fails.
@Suite struct APNsDiagnosisTests {
    private func conditions(_ app: NodeFacts.AppFact, isCutOff: Bool = false) -> [HealthCondition] {
        var facts = NodeFacts(name: "n1")
        facts.members = [NodeFacts.MemberFact(name: "n1", isCutOff: isCutOff)]
        facts.apps = [app]
        return NodeHealth.conditions(facts)
    }

    private static let causes: [(Code, String)] = [
        (.unknownAuthority, "ca_file"), (.wrongServerName, "TLS verification"), (.serverCertificateExpired, "clock"),
        (.tlsFailed, "TLS handshake"), (.noHTTP2, "TLS handshake"), (.apnsConnectionsLimited, "own reconnect limit"),
        (.resolveFailed, "DNS"), (.connectFailed, "firewall"), (.apnsUnreachable, "firewall"),
    ]

    @Test(arguments: causes) func onlyAnUnreachableHostIsBlamedOnAFirewall(code: Code, hint: String) throws {
        var app = NodeFacts.AppFact(name: "shop", failing: (16_000, "no connection"))
        app.connectFault = Fault(code, at: "localhost:443")
        for isCutOff in [true, false] {
            let found = try #require(conditions(app, isCutOff: isCutOff).first)
            #expect(found.code == (isCutOff ? .apnsCutOff : .apnsServesNothing))
            #expect(found.text.contains(hint) && found.text.contains("localhost:443"))
            #expect((found.text + found.code.action).contains("firewall") == (hint == "firewall"))
        }
    }

    @Test func aNodeHasReconnectedOnlyWhenItsPoolsReachAPNs() {
        var facts = NodeFacts(name: "n1")
        facts.members = [NodeFacts.MemberFact(name: "n1", isCutOff: true)]
        #expect(NodeHealth.conditions(facts).map(\.text) == ["n1 cannot connect to APNs"])
        facts.reachesAPNs = true
        #expect(NodeHealth.conditions(facts).map(\.text) == ["n1 has just reconnected to APNs after an outage"])
    }

    @Test(arguments: ["InvalidProviderToken", "ExpiredProviderToken", "TopicDisallowed", "BadEnvironmentKeyInToken"])
    func rejectedCredentialsAreNeverBlamedOnDevices(reason: String) {
        var app = NodeFacts.AppFact(name: "shop", late: 1, first: ("order/7", 20_000, reason))
        #expect(conditions(app).map(\.code) == [.statesLate])
        // The last attempt was 12 s after the first, and the next one is still in backoff.
        app.failing = (12_000, "403 \(reason)")
        #expect(conditions(app).map(\.code) == [.apnsServesNothing])
        #expect(conditions(app).map(\.text) == ["APNs requests for shop have been failing for 20 s: 403 \(reason)"])
    }
}
