import CarillonConfiguration
import Testing

@testable import carillon

@Suite struct ClusterOverridesTests {
    private func overrides(of node: String, _ more: [String: String] = [:]) throws -> ClusterOverrides {
        let given = more.merging(["CARILLON_NAME": node, "CARILLON_PEERS": "n1=[::1],n2=127.0.0.1,n3=127.0.0.3"]) { $1 }
        return ClusterOverrides(try #require(try ContainerPeers(given)), given)
    }

    @Test(arguments: [
        ("APP_SHOP_BUNDLE_ID", "a.b", true), ("APP_SHOP_KEY_ID", "ABC", true), ("APP_SHOP_KEY", "", true),
        ("APP_SHOP_KEY_FILE", "data/simulator/key.p8", true), ("PRODUCER_KEY", "key", true),
        ("APP_SHOP_KEY", "key", false), ("APP_SHOP_KEY_FILE", "key.p8", false), ("APP_SHOP_FCM_KEY", "{}", false),
    ])
    func nodesShareASimulatorUnlessAnAppHasARealKey(name: String, value: String, isShared: Bool) throws {
        let variables = try overrides(of: "n2", ["CARILLON_" + name: value]).environment
        #expect(variables["CARILLON_SIMULATOR_STARTS_WITH_NODE"] == (isShared ? "false" : nil))
    }

    @Test func theFirstVoterRunsTheSimulator() throws {
        let (first, second) = (try overrides(of: "n1").environment, try overrides(of: "n2").environment)
        #expect(["::", "0.0.0.0"].contains(first["CARILLON_SIMULATOR_HOST"]))
        #expect(first["CARILLON_SIMULATOR_STARTS_WITH_NODE"] == nil)
        for name in ["ENVIRONMENT_SIMULATOR_SEND_HOST", "ENVIRONMENT_SIMULATOR_MANAGE_HOST", "NETWORK_NO_PROXY"] {
            #expect(second["CARILLON_" + name] == "::1")
        }
    }

    @Test func theMostSpecificVariableWins() throws {
        let given: [String: String] = [
            "CARILLON_THIS_NODE_ZONE": "a", "CARILLON_NODE_N2_ZONE": "b", "CARILLON_THIS_NODE_DATA": "tcp://*:9",
        ]
        let variables = try overrides(of: "n2", given).environment
        #expect(variables["CARILLON_NODE_N2_ZONE"] == "b")
        #expect(variables["CARILLON_NODE_N2_DATA"] == "tcp://*:9")
        #expect(variables["CARILLON_THIS_NODE_ZONE"] == nil)
    }

    @Test func plainHTTPMovesToLoopbackUnlessTheUserChoseItsAddress() throws {
        var node = NodeSettings()
        (node.http, node.phones) = ("tcp://*:7781", "tcp://*:7771")
        func moved(_ given: [String: String] = [:]) throws -> [String: String] {
            try overrides(of: "n2", given).confiningPlainHTTP(of: node)
        }
        #expect(
            try moved(["CARILLON_THIS_NODE_HTTP": node.http]) == ["CARILLON_NODE_N2_PHONES": "tcp://127.0.0.1:7771"])
        node.phonesCertificateFile = "phones.pem"
        #expect(try moved() == ["CARILLON_NODE_N2_HTTP": "tcp://127.0.0.1:7781"])
        node.http = "tcp://127.0.0.2:7781"
        #expect(try moved().isEmpty)
    }
}
