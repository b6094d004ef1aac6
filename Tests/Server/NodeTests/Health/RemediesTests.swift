import Codes
import Testing

@testable import CarillonNode

@Suite struct RemediesTests {
    private func advice(_ code: Code, about: String = "shop", _ text: String = "") -> String {
        var facts = NodeFacts(name: "n1")
        facts.apps = [NodeFacts.AppFact(name: "other"), NodeFacts.AppFact(name: "shop")]
        (facts.apps[1].first.name, facts.apps[1].renewed.last, facts.missed) = ("order 1", "-news", (1, ["order/2"]))
        return Remedies(facts).added(to: HealthCondition(code, about: about, text)).advice
    }

    @Test(arguments: [Code.apnsServesNothing, .connectionReplaced])
    func onlyRefusedCredentialsPointToTheKey(code: Code) {
        let outage: String = advice(code, "APNs answers 503 ServiceUnavailable")
        #expect(outage.contains("system status") && !outage.contains("doctor"))
        #expect(advice(code, "APNs refuses: InvalidProviderToken").contains("environment in [app.shop]"))
        #expect(advice(code, "connections stop responding").contains("test the connection"))
    }

    @Test func commandsCanBeCopied() {
        #expect(advice(.statesLate).contains("why 'order 1' for the cause, or carillon status --node n1"))
        #expect(advice(.destinationsLate).contains("why 'order 1'"))
        #expect(advice(.statesMissed, about: "n1").contains("why order/2"))
        #expect(advice(.channelsReplaced).contains("channel show --app shop -- -news"))
        #expect(advice(.channelsMissing).contains("--app shop"))
        #expect(advice(.tokensRefused).contains("[app.shop]"))
        #expect(advice(.eventsWithheld, about: "n1 scores").contains("[producer.scores]"))
        #expect(advice(.diskSlow, about: "n1") == Code.diskSlow.action)
    }
}
