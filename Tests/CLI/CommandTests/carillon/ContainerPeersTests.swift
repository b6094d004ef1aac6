import CarillonConfiguration
import Loops
import Testing

@testable import carillon

@Suite struct ContainerPeersTests {
    private func settings(peers: String, _ more: [String: String] = [:]) throws -> Settings {
        let given = more.merging(["CARILLON_NAME": "n1", "CARILLON_PEERS": peers]) { $1 }
        let variables = ClusterOverrides(try #require(try ContainerPeers(given)), given).environment
        return try Settings.parse(Array(NewCluster().configuration.utf8), file: "c.toml", environment: variables).get()
            .settings
    }

    @Test(arguments: ["n1,n2,n3", "n3, n1 ,n2,", "n3\r\nn2,n1,n10", "'n2.internal,n1=a_b,n3=tcp://c:7711'"])
    func theVotersDoNotDependOnTheSpelling(peers: String) throws {
        #expect(try settings(peers: peers).voters == ["n1", "n2", "n3"])
    }

    @Test(arguments: ["push1,push2,push3,n1,n2,n3", "n4,n1,n2,n3"])
    func aListThatCouldChangeTheVotersIsRefused(peers: String) {
        #expect(throws: (any Error).self) { try settings(peers: peers) }
    }

    @Test func mappedPortsAndIPv6AreAdvertised() throws {
        let settings = try settings(peers: "n1=[fd00::1]:8711,n2=fd00::2,n3=c:9711", ["CARILLON_THIS_NODE_ZONE": "a"])
        let endpoints = (settings.nodes + settings.seedNodes).map { $0.advertisedData?.description }
        #expect(endpoints == ["tcp://[fd00::1]:8721", "tcp://[fd00::2]:7721", "tcp://c:9721"])
        #expect(settings.nodes[0].data == "tcp://*:7721" && settings.nodes[0].zone == "a")
    }
}
