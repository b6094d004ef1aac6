import CarillonLocalCluster
import Codes
import LiveActivity
import Testing

extension EndToEnd {
    /// Administration with only a URL and a token. Each command goes to another node.
    @Suite final class RemoteAdminTests {
        private let cluster: LocalCluster
        private var tokens: [String: String] = [:]
        private var turn: Int = 0

        init() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            (options.nodes, options.voters) = (4, 3)
            cluster = try LocalCluster(options)
            for (role, name) in [("admin", "ops"), ("reader", "wall")] {
                let made = try local("keys new --role \(role) --http \(name) -o json")
                tokens[role] = made.json?["token"]?.string
            }
            _ = try cluster.startSimulator()
            try cluster.startNodes()
        }

        deinit {
            cluster.killNodes()
            cluster.stop()
            cluster.remove()
        }

        private func local(_ line: String) throws -> CommandRun {
            try CommandRun(
                line.split(separator: " ").map(String.init) + ["--config", cluster.configuration],
                directory: cluster.directory, environment: cluster.variables)
        }

        @discardableResult
        private func run(_ line: String, as role: String = "admin", expecting status: Codes.ExitStatus = .success)
            throws
            -> CommandRun
        {
            turn += 1
            let url = cluster.nodes[turn % 3].http.replacing("tcp://", with: "http://")
            let run = try CommandRun(
                line.split(separator: " ").map(String.init), directory: cluster.directory,
                environment: [
                    "CARILLON_URL=\(url)", "CARILLON_TOKEN=\(tokens[role] ?? "")", "CARILLON_CONFIG=/missing",
                ],
                withinMilliseconds: 120_000)
            try #require(run.status == status, "\(line): \(run.output.prefix(1500)) \(run.errors)")
            return run
        }

        @Test(.timeLimit(.minutes(5))) func aNodeIsDrainedStoppedAndResumed() throws {
            try run("status --exit-when-healthy")
            try run("rebalance --wait")
            try checkOtherCommands()
            try run("node drain n4", as: "reader", expecting: .permission)
            #expect(try run("node drain n3 n4", expecting: .data).errors.contains("cluster.replicas"))
            try run("node drain n4 --no-wait")
            let isDrained = try eventually(pause: 300) {
                try run("status")
                return try run("rebalance -o json", as: "reader").json?["nodes"]?[3]?["state"]?.string == "drained"
            }
            #expect(isDrained)
            try run("node drain --all-except n1 n2 n3")
            cluster.endNode("n4")
            try run("status --may-stop n1")
            #expect(try local("status").output.contains("3 of 3 nodes responding"))
            try run("reload")
            #expect(cluster.nodes.contains { TextFile.read($0.log).contains("node drain") })
            try run("node weight n4 5")
            try run("node resume n4 n9 --ignore-unknown")
            try cluster.startNode("n4")
            let owned = try run("rebalance --wait -o json").json?["nodes"]?[3]?["owned"]?.integer ?? 0
            #expect((60...75).contains(owned))
            try run("get --app cricket --channel match/7")
        }

        private func checkOtherCommands() throws {
            let payload = cluster.directory + "/event.json"
            try TextFile.write(String(decoding: Event.payload(1), as: UTF8.self), to: payload)
            try run("channel create match/7 --app cricket")
            try run("publish --app cricket --channel match/7 --id goal \(payload)")
            for line in ["members", "shards", "trace goal", "budget", "metrics", "device list --app cricket"] {
                try run(line)
            }
            #expect(try run("names").output.contains("match/7"))
            let reloaded = try run("reload -o json").json?.array?.map { $0["node"]?.string }
            #expect(reloaded == ["n1", "n2", "n3", "n4"])
            #expect(try run("status", as: "nobody", expecting: .permission).errors.contains("CARILLON_TOKEN"))
        }
    }
}
