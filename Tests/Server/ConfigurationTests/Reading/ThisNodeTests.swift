import Codes
import Loops
import Testing

@testable import CarillonConfiguration

/// One file serves any number of nodes.
@Suite struct ThisNodeTests {
    private let file: String = """
        config_version = 1
        [cluster]
        voters = ["c-0", "c-1", "c-2"]
        seeds = ["c-0=tcp://a:2", "c-1=tcp://b:2", "c-2=tcp://c:2", "tcp://any:2"]
        [keys]
        shared_node_key = "cluster"
        [app.cricket]
        bundle_id = "com.example.cricket"
        environment = "simulator"
        team_id = "SIMTEAM001"
        key_id = "SIMKEY0001"
        key_file = "key.p8"
        [this_node]
        producers = "tcp://*:1"
        control = "tcp://*:2"
        data = "tcp://*:3"
        data_dir = "/data"

        """

    private func pod(_ name: String) -> [String: String] {
        ["CARILLON_NAME": name, "CARILLON_THIS_NODE_ADVERTISE_HOST": "10.0.0.7"]
    }

    @Test(arguments: ["c-0", "c-4", String(repeating: "c", count: 63)]) func anyNameGetsTheSection(name: String) throws
    {
        let loaded = try load(file, pod(name))
        let node = try #require(loaded.settings.node(name))
        #expect(loaded.warnings.isEmpty)
        #expect(node.advertisedControl?.description == "tcp://10.0.0.7:2")
        #expect(loaded.settings.secretKeyFile(of: node) == "data/keys/node/cluster.key_secret")
        #expect(loaded.settings.seedNodes.last?.advertisedProducers?.description == "tcp://c:1")
    }

    @Test func aProcessWithoutANameHasNoNode() throws { #expect(try load(file).settings.nodes.isEmpty) }

    @Test func mistakesAreReported() {
        #expect(faults(file, pod("../x")).map(\.code) == [.badValue])
        #expect(faults(file, ["CARILLON_NAME": "c-0"]).first?.detail.contains("[this_node] needs") == true)
        #expect(faults(file.replacing("voters", with: "#"), pod("c-0")).map(\.code) == [.settingMissing])
        #expect(faults(file.replacing("shared_node_key", with: "#"), pod("c-0")).map(\.code) == [.badValue])
    }
}
