import CLinux
import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// A backup of one node is restored into three, while the phones show something newer.
    @Suite final class BackupTests {
        private static let start: String = """
            {"aps":{"event":"start","attributes-type":"Score","attributes":{},"content-state":{"counter":0},
            "alert":{"title":"Kick-off"},"localized-alerts":{"de":{"title":"Anpfiff"}}}}
            """
        private let match: Target = Event.target(activity: "match/7")
        private let old: LocalCluster
        /// The old cluster at first, and then the new one.
        private var cluster: LocalCluster
        private var file: String { old.directory + "/backup.ndjson" }

        init() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            (options.nodes, options.schemas) = (1, Trial.schema)
            old = try LocalCluster(options)
            cluster = old
        }

        @Test(.timeLimit(.minutes(4))) func aRestoreIntoALargerClusterLeavesPhonesAlone() async throws {
            defer {
                for used in [cluster, old] {
                    used.stop()
                    used.remove()
                }
            }
            let control = try cluster.startSimulator()
            var client = try startNodes()
            try await play(client, control)
            let count: Int64? = try run(["export", file]).json?["records"]?.integer
            var status = stat()
            #expect(count == 23 && stat(file, &status) == 0 && status.st_mode & 0o777 == 0o600)
            try await score(2, client, control)
            await client.close()
            try replaceCluster()
            client = try startNodes()
            try checkRefusals()
            #expect(try run(["import", file, "--dry-run"]).json?["imported"]?.integer == count)
            let imported: JSONValue? = try run(["import", file]).json
            #expect(imported?["imported"]?.integer == count)
            #expect(Plans.named(in: imported) == ["lost match/due", "revived match/later"])
            #expect(try run(["import", file]).json?["skipped"]?.integer == count)
            #expect(try run(["export"]).output.hasSuffix("{\"type\":\"trailer\",\"records\":23}\n"))
            #expect(try await client.publish(goal(1, for: match)).repeated)
            try await score(3, client, control)
            let state = try control.state()
            #expect(state.counter("started") == 2 && state.counter("went_back") == 0)
            #expect(state.counter("rang_twice") == 0)
            await client.close()
        }

        @Test(.timeLimit(.minutes(4))) func aMoveKeepsThePause() async throws {
            defer {
                for used in [cluster, old] {
                    used.stop()
                    used.remove()
                }
            }
            _ = try cluster.startSimulator()
            await (try startNodes()).close()
            _ = try run(["app", "pause", match.name.app])
            _ = try run(["export", file])
            try replaceCluster()
            await (try startNodes()).close()
            _ = try run(["import", file, "--resume", "--dry-run"])
            #expect(try !run(["export"]).output.contains("paused_apps"))
            _ = try run(["import", file, "--resume"])
            #expect(try run(["export"]).output.contains(#""paused_apps":["\#(match.name.app)"]"#))
        }

        /// The new cluster sends to the old one's simulator.
        private func replaceCluster() throws {
            old.killNode()
            var options = LocalCluster.Options(program: try Binary.path())
            for section in ["SIMULATOR", "ENVIRONMENT_SIMULATOR"] {
                options.variables["CARILLON_\(section)_SEND_PORT"] = "\(old.sendPort)"
                options.variables["CARILLON_\(section)_MANAGE_PORT"] = "\(old.managePort)"
            }
            cluster = try LocalCluster(options)
            try #require(symlink(old.directory + "/data/simulator", cluster.directory + "/data/simulator") == 0)
        }

        private func startNodes() throws -> CarillonProducer {
            try cluster.startNodes()
            var settings = try cluster.clientSettings(nodes: ["n1"])
            settings.answerMilliseconds = 60_000
            return try CarillonProducer(settings)
        }

        /// One phone is on the match's channel, and one has a token. Ten more keys spread over the shards.
        private func play(_ client: CarillonProducer, _ control: SimulatorControl) async throws {
            let added = try control.addDevices(2, app: Trial.bundle, .startTokens(attributesType: "Score"))
            for (version, token) in zip(["18.2", "17.6"], added.tokens) {
                let device = DeviceRegistration(
                    user: version, device: "Zoë's \"phone\"", osVersion: version, topics: ["red"],
                    startToken: PushToken(token))
                try await client.register(device: device, app: Trial.app)
            }
            _ = try await client.channel(ChannelRequest(action: .create, app: Trial.app, channel: "match/news"))
            _ = try await client.publish(goal(1, for: Event.target(channel: "match/news")))
            for number in 1...9 {
                _ = try await client.publish(goal(1, for: Event.target(activity: "match/a\(number)")))
            }
            try await Plans.publish(with: client)
            let audience = Audience(topics: ["red"])
            _ = try await client.publish(
                Publish(target: match, id: Event.id("start"), payload: Array(Self.start.utf8), audience: audience))
            try wait(for: 0, control)
            let tokens = try control.issuedTokens().compactMap { PushToken($0) }.map { TokenRegistration($0) }
            #expect(try await client.register(tokens: tokens, activity: match).accepted == 1)
            try await score(1, client, control)
        }

        private func checkRefusals() throws {
            let (text, bad) = (TextFile.read(file), cluster.directory + "/bad.ndjson")
            try TextFile.write(String(text.dropLast(50)), to: bad)
            #expect(try run(["import", bad], .data).errors.contains("truncated"))
            try TextFile.write(text.replacing("os_version", with: "os"), to: bad)
            let errors: String = try run(["import", bad, "--dry-run"], .data).errors
            #expect(errors.contains("line 23: Unknown field 'os'") && errors.contains("line 24: "))
            let denied = try run(["export", file, "--as", "scores"], Code.notAllowed.exit)
            #expect(denied.errors.contains("role") && TextFile.read(file) == text)
        }

        private func goal(_ counter: Int, for target: Target) -> Publish {
            Publish(target: target, id: Event.id("goal-\(counter)"), payload: Event.payload(counter, alert: true))
        }

        private func score(_ counter: Int, _ client: CarillonProducer, _ control: SimulatorControl) async throws {
            _ = try await client.publish(goal(counter, for: match))
            try wait(for: counter, control)
        }

        private func wait(for counter: Int, _ control: SimulatorControl) throws {
            let shown = Condition(.everything, .field(name: "counter", value: .count(counter)), activitiesMin: 2)
            try control.wait(shown, timeoutMilliseconds: 20_000)
        }

        private func run(_ arguments: [String], _ expected: Codes.ExitStatus = .success) throws -> CommandRun {
            let run = try CommandRun(
                arguments + ["--node", "n1", "--timeout", "60s", "-o", "json", "--config", cluster.configuration],
                directory: cluster.directory, environment: cluster.variables, withinMilliseconds: 90_000)
            #expect(run.status == expected, "\(arguments): \(run.errors)")
            return run
        }
    }
}
