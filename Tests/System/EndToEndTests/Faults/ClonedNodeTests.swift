import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Testing

extension EndToEnd {
    /// The machine of a node is cloned while it runs, and the clone is started.
    @Suite struct ClonedNodeTests {
        private func conditions(_ cluster: LocalCluster) throws -> [JSONValue] {
            let run = try CommandRun(
                ["status", "-o", "json", "--config", cluster.configuration], directory: cluster.directory,
                environment: cluster.variables)
            return run.json?["healthy"]?.bool == nil ? [.null] : run.json?["troubles"]?.array ?? [.null]
        }

        @Test(.timeLimit(.minutes(3))) func theClusterGoesOnWithTheNodeThatRan() async throws {
            let cluster = try LocalCluster(LocalCluster.Options(program: try Binary.path()))
            defer {
                cluster.stop()
                cluster.remove()
            }
            _ = try cluster.startSimulator()
            try cluster.startNodes()
            #expect(try eventually(within: 60_000, pause: 200) { try conditions(cluster).isEmpty })
            let place = try cluster.cloneNode("n2")
            #expect(
                try eventually(within: 30_000, pause: 200) {
                    let found = try conditions(cluster)
                    return found.count == 1 && found[0]["slug"]?.string == "node-doubled"
                        && found[0]["text"]?.string?.contains("waiting at \(place)") == true
                })
            let client = try CarillonProducer(cluster.clientSettings(nodes: ["n2"]))
            for number in 0..<24 {
                _ = try await client.publish(Event.update(Event.target(activity: "match/\(number)"), 1))
            }
            await client.close()
            let log = NodeLog(path: cluster.cloneLogs[0])
            #expect(
                eventually(within: 30_000, pause: 200) {
                    log.lines("join rejected").contains { $0["reason"]?.string == "running" }
                })
            cluster.endClones()
            #expect(log.count("lease acquired") == 0)
            #expect(try eventually(within: 30_000, pause: 200) { try conditions(cluster).isEmpty })
            #expect(cluster.nodeEnding("n2") == nil)
        }
    }
}
