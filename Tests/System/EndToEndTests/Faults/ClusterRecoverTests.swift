import CLinux
import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// The disks of two of three voters are gone for ever, so nobody can be elected any more.
    @Suite struct ClusterRecoverTests {
        private func run(_ cluster: LocalCluster, _ arguments: [String]) throws -> CommandRun {
            try CommandRun(
                arguments + ["--config", cluster.configuration], directory: cluster.directory,
                environment: cluster.variables, withinMilliseconds: 150_000)
        }

        private func isHealthy(_ cluster: LocalCluster) throws -> Bool {
            try run(cluster, ["status", "--exit-when-healthy", "--within", "90s"]).status == .success
        }

        @Test(.timeLimit(.minutes(4))) func aClusterGoesOnFromOneDisk() async throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.variables = [
                "CARILLON_COORDINATOR_LEASE_MS": "5000", "CARILLON_COORDINATOR_LEASE_HEARTBEAT_MS": "500",
                "CARILLON_COORDINATOR_MOVES_MAX": "4097",
            ]
            let cluster = try LocalCluster(options)
            defer {
                cluster.stop()
                cluster.remove()
            }
            _ = try cluster.startSimulator()
            try cluster.startNodes()
            #expect(try isHealthy(cluster))
            let planner = try CarillonProducer(cluster.clientSettings(nodes: ["n1"]))
            try await Plans.publish(with: planner)
            await planner.close()
            #expect(try run(cluster, ["status", "--may-stop", "n2"]).status == .success)
            // A pod has its node's key, but no admin's.
            let adminKey = cluster.directory + "/data/keys/admin/ops.key_secret"
            try #require(rename(adminKey, adminKey + "-away") == 0)
            let refused = try run(cluster, ["cluster", "recover", "--name", "n1", "--accept-loss"])
            #expect(refused.status == .temporary && refused.errors.contains("cluster-lives"), "\(refused.errors)")

            cluster.killNodes(["n1", "n2", "n3"])
            for name in ["n2", "n3"] { cluster.wipeNode(name) }
            let plan = try run(cluster, ["cluster", "recover", "--name", "n1"])
            #expect(plan.status == .usage && plan.output.contains("4097 shards"), "\(plan.output)\(plan.errors)")
            let done = try run(cluster, ["cluster", "recover", "--name", "n1", "--accept-loss"])
            #expect(done.status == .success && done.errors.contains("shard recover --all"), "\(done.errors)")
            try #require(rename(adminKey + "-away", adminKey) == 0)
            try cluster.startNodes(["n1", "n2", "n3"])
            // The command comes before the coordinator knows what is stuck, and has to wait for that.
            let recovered = try run(
                cluster, ["shard", "recover", "--all", "--accept-loss", "--within", "120s", "-o", "json"])
            #expect(recovered.status == .success, "\(recovered.errors)")
            let accepted = (recovered.json?.array ?? []).flatMap { $0["shards"]?.array ?? [] }
            #expect(accepted.count == 4097, "nothing is served before the loss is accepted")
            #expect(Plans.named(in: recovered.json?.array?.first) == ["lost match/due"], "\(recovered.errors)")
            let scheduled = try run(cluster, ["activity", "list", "--status", "scheduled"])
            #expect(scheduled.output.contains("match/later"), "\(scheduled.errors)")
            // Copies are made again meanwhile, so a shard may be on its way for a moment.
            var verdict = ""
            _ = eventually(pause: 200) {
                verdict = (try? run(cluster, ["why", "match/due"]).output) ?? ""
                return !verdict.contains("The search is incomplete.")
            }
            #expect(verdict.contains("was lost in a recovery"), "\(verdict)")
            let client = try CarillonProducer(cluster.clientSettings(nodes: ["n2"]))
            let isTaken = await eventually {
                (try? await client.publish(Event.update(Event.target(activity: "match/1"), 1))) != nil
            }
            #expect(isTaken)
            await client.close()
        }
    }
}
