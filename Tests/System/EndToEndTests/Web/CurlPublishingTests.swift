import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Testing

extension EndToEnd {
    /// A backend without ZeroMQ: all it has is curl and a token.
    @Suite(.enabled(if: ClientProgram.isExpected("curl"), "curl is not installed")) struct CurlPublishingTests {
        /// Runs curl against the first node; gives the status and the body.
        private func curl(
            _ trial: Trial, _ path: String, token: String = "", _ arguments: [String] = []
        ) throws -> (status: String, body: String) {
            let address = trial.cluster.node("n1").http.replacing("tcp://", with: "http://")
            let usual = ["--silent", "--show-error", "--max-time", "30", "--write-out", "\n%{http_code}"]
            let owner = token.isEmpty ? [] : ["-H", "Authorization: Bearer \(token)"]
            let result = try ClientProgram("curl").run(
                usual + owner + arguments + [address + path], directory: trial.cluster.directory)
            #expect(result.status == 0, "\(result.output)")
            let end = result.output.lastIndex(of: "\n") ?? result.output.startIndex
            return (String(result.output[end...].dropFirst()), String(result.output[..<end]))
        }

        private func token(_ trial: Trial, _ role: String, _ name: String) throws -> String {
            let made = try trial.run(["keys", "new", "--role", role, "--http", name, "-o", "json"])
            return try #require(made.json?["token"]?.string, "\(made.errors)")
        }

        private let channel = "/v1/apps/cricket/channels/match%2F7"

        @Test(.timeLimit(.minutes(2))) func aNodeIsReadyOnceItHasJoinedAndStaysReady() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.nodes = 3
            let cluster = try LocalCluster(options)
            defer {
                cluster.stop()
                cluster.remove()
            }
            _ = try cluster.startSimulator()
            try cluster.startNode()
            let address = cluster.node("n1").probes.replacing("tcp://", with: "http://")
            func passes(_ path: String) throws -> Bool {
                let arguments = ["--silent", "--fail", address + path]
                return try ClientProgram("curl").run(arguments, directory: cluster.directory).status == 0
            }
            let isLive = try eventually(pause: 100) { try passes("/live") }
            let isReady = try passes("/ready")
            #expect(isLive && !isReady)
            for name in ["n2", "n3"] { try cluster.startNode(name) }
            #expect(try eventually(pause: 100) { try passes("/ready") })
            for name in ["n2", "n3"] { cluster.killNode(name) }
            #expect(try eventually(pause: 100) { try !passes("/health") })
            #expect(try passes("/ready"))
        }

        @Test(.timeLimit(.minutes(2))) func oneCurlBringsAGoalToThePhones() throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            let token = try token(trial, "producer", "scores")
            try trial.cluster.startNode()
            let isUp = try eventually(pause: 100) {
                let address = trial.cluster.node("n1").probes.replacing("tcp://", with: "http://")
                return try ClientProgram("curl").run(
                    ["--silent", "--fail", address + "/ready"], directory: trial.cluster.directory
                ).status == 0
            }
            #expect(isUp)
            let made = try curl(trial, channel, token: token, ["-X", "PUT"])
            let json = try JSONValue(parsing: Array(made.body.utf8).span)
            let id = try #require(json["channel_id"]?.string, "\(made.body)")
            try trial.control.addDevices(3, app: Trial.bundle, .channel(id), schema: "Score")

            let payload = #"{"aps":{"event":"update","content-state":{"counter":1, "note":"1.0"}}}"#
            let event = ["-H", "Idempotency-Key: goal-1", "--json", payload]
            let taken = try curl(trial, channel + "/events", token: token, event)
            #expect(taken.status == "202" && taken.body.contains(#""copies":1"#))
            let newest = Condition.Demand.field(name: "counter", value: .integer(1))
            try trial.control.wait(Condition(.channel(id), newest, activitiesMin: 3), timeoutMilliseconds: 20_000)
            #expect(try curl(trial, channel + "/events", token: token, event).body.contains(#""repeated":true"#))
            let state = try curl(trial, channel + "/state", token: token).body
            #expect(state.replacing(/,"stale-date":\d+/, with: "").hasSuffix(#","payload":\#(payload)}"#))

            #expect(try curl(trial, channel + "/events", event).status == "401")
            let other = "/v1/apps/cricket/channels/secret/events"
            #expect(try curl(trial, other, token: token, event).status == "403")
            let dropped = ["-H", "Idempotency-Key: goal-2", "--json", #"{"aps":{"event":"update"}}"#]
            let refusal = try curl(trial, channel + "/events", token: token, dropped)
            #expect(refusal.status == "422" && refusal.body.contains(#""findings":[{"#))
            #expect(try curl(trial, "/v1/status", token: token).status == "403")
            let reader = try self.token(trial, "reader", "monitoring")
            #expect(try eventually(pause: 100) { try curl(trial, "/v1/status", token: reader).status == "200" })

            // A token that is moved to another role has only that role's rights, even if the node already knows it.
            let keys = trial.cluster.directory + "/data/keys/"
            try TextFile.write(TextFile.read(keys + "producer/scores.token"), to: keys + "reader/scores.token")
            TextFile.remove(keys + "producer/scores.token")
            #expect(try eventually(pause: 100) { try curl(trial, "/v1/status", token: token).status == "200" })
            #expect(try curl(trial, channel + "/events", token: token, event).status == "403")
        }

        @Test(.timeLimit(.minutes(1))) func theListenerKnowsANewAppAfterAReload() async throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            let token = try token(trial, "admin", "ops")
            try trial.cluster.startNode()
            let admin = try trial.client(admin: true)
            _ = try await admin.ping()
            let name = "/v1/apps/chess/activities/game"
            let event = ["-H", "Idempotency-Key: 1", "--json", String(decoding: Event.payload(1), as: UTF8.self)]
            #expect(try curl(trial, name + "/lint", token: token, event).body.contains("unknown-app"))
            let path = trial.cluster.configuration
            try TextFile.write(TextFile.read(path) + NewAppTests.section, to: path)
            #expect(try trial.run(["reload"]).status == .success)
            #expect(try curl(trial, name + "/lint", token: token, event).status == "200")
            let isTaken = try eventually(pause: 100) {
                try curl(trial, name + "/events", token: token, event).status == "202"
            }
            #expect(isTaken)
            await admin.close()
        }

        /// What README's first screen says.
        @Test(.timeLimit(.minutes(2))) func aNewcomerHasTwoCommandsToTheFirstPhone() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.nodes = 1
            // Only for its directory and its free ports.
            let place = try LocalCluster(options)
            defer { place.remove() }
            let (home, log) = (place.directory + "/new", place.directory + "/new.log")
            func run(_ arguments: [String]) throws -> CommandRun {
                try CommandRun(
                    arguments + ["--config", home + "/cluster.toml"], directory: place.directory,
                    environment: place.variables)
            }
            let made = try run(["init"])
            #expect(made.status == .success && made.errors.contains("carillon node"), "\(made.errors)")
            #expect(try run(["init"]).status == .cannotCreate, "nothing is overwritten")
            let check = try run(["node", "--check"])
            #expect(!check.errors.contains("CRL-A100"), "the simulator makes its key when the node starts")
            let node = try ChildProcess(
                program: try Binary.path(), arguments: ["node", "--config", home + "/cluster.toml"],
                environment: ["PATH=/usr/bin:/bin"] + place.variables, output: log, errors: log)
            defer { node.end(withinMilliseconds: 20_000) }
            let token = TextFile.read(home + "/data/token").split(separator: "\n").joined()
            let address = place.node("n1").http.replacing("tcp://", with: "http://")
            let goal = [
                "--silent", "--fail", "-H", "Authorization: Bearer \(token)", "-H", "Idempotency-Key: goal-1",
                "--json", #"{"aps":{"event":"update","content-state":{"home":1,"away":0}}}"#,
                address + "/v1/apps/cricket/channels/match%2F7/events",
            ]
            let isTaken = try eventually(pause: 100) {
                try ClientProgram("curl").run(goal, directory: place.directory).status == 0
            }
            #expect(isTaken, "\(TextFile.read(log))")
            let isShown = eventually(pause: 100) {
                TextFile.read(log).contains(#"1 phone shows {"home":1,"away":0}"#)
            }
            #expect(isShown, "\(TextFile.read(log))")
            #expect(try run(["apns-simulator", "state"]).output.contains(#"{"home":1,"away":0}"#))
        }

        @Test(
            .timeLimit(.minutes(1)),
            .enabled(if: ClientProgram.isExpected("promtool"), "promtool is not installed: Deploy/test.sh gets it"))
        func prometheusUnderstandsTheMetrics() throws {
            let trial = try Trial()
            defer { trial.end() }
            let address = trial.cluster.node("n1").probes.replacing("tcp://", with: "http://")
            let page = trial.cluster.directory + "/metrics"
            let isThere = try eventually(pause: 100) {
                try ClientProgram("curl").run(
                    ["--silent", "--fail", "--output", page, address + "/metrics"], directory: trial.cluster.directory
                ).status == 0
            }
            #expect(isThere && TextFile.read(page).contains("carillon_ack_seconds_bucket"))
            #expect(!TextFile.read(page).contains("cricket"))
            let check = try ClientProgram("sh").run(
                ["-c", "promtool check metrics <\"$0\"", page], directory: trial.cluster.directory)
            #expect(check.status == 0, "\(check.output)")
        }
    }
}
