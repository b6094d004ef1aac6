import CarillonAPNsSimulator
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Testing

extension EndToEnd {
    /// `carillon doctor` against a simulator on loopback.
    @Suite struct DoctorTests {
        private let withoutCluster: [String] = ["doctor", "--skip", "cluster", "-o", "json"]

        private func checks(_ run: CommandRun, _ status: String) -> [JSONValue] {
            (run.json?["checks"]?.array ?? []).filter { $0["status"]?.string == status }
        }

        private func expectFailure(_ run: CommandRun, of check: String, remedy: String) {
            let failed = checks(run, "failed")
            #expect(run.status == (check == "configuration" ? .config : .failed), "\(run.output)\(run.errors)")
            #expect(Set(failed.map { $0["check"]?.string }) == [check], "\(run.output)")
            #expect(failed.first?["remedy"]?.string?.contains(remedy) == true, "\(run.output)")
        }

        @Test(.timeLimit(.minutes(1))) func aGoodSetupPassesAndOnlyTokenReachesAPhone() throws {
            let trial = try Trial()
            defer { trial.end() }
            let token = try trial.control.addDevices(1, app: Trial.bundle, .activityTokens(), schema: "Score").tokens[0]
            #expect(try trial.run(["status", "--exit-when-healthy"]).status == .success)
            let run = try trial.run(["doctor", "-o", "json"])
            #expect(run.status == .success && run.json?["ok"]?.bool == true, "\(run.output)")
            #expect(
                Set(checks(run, "ok").compactMap { $0["check"]?.string })
                    == ["configuration", "keys", "dns", "tls", "credentials", "clock", "broadcast", "cluster"])
            #expect(try trial.control.state().counter("shown") == 0)

            let file = trial.cluster.directory + "/update.json"
            let send = ["doctor", "--token", token, "--payload", file]
            try TextFile.write(#"{"aps":{"event":"update"}}"#, to: file)
            #expect(try trial.run(send).status == .data)
            try TextFile.write(#"{"aps":{"timestamp":1,"event":"update","content-state":{"counter":7}}}"#, to: file)
            let sent = try trial.run(send)
            #expect(sent.status == .success && sent.output.contains("responded 200, apns-id"), "\(sent.output)")
            #expect(!sent.output.contains(token))
            #expect(eventually { (try? trial.control.state().counter("shown")) == 1 })
        }

        @Test(.timeLimit(.minutes(1))) func eachMistakeFailsItsOwnCheck() throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            for (variable, check, remedy) in [
                ("APP_CRICKET_TEAM_ID=short", "configuration", "."),
                ("APP_CRICKET_KEY_FILE=\(trial.cluster.configuration)", "keys", ".p8"),
                ("APP_CRICKET_KEY_ID=WRONGKEY01", "credentials", "key_id WRONGKEY01"),
                ("APP_CRICKET_BUNDLE_ID=com.example.typo", "credentials", "bundle_id com.example.typo"),
                ("ENVIRONMENT_SIMULATOR_SERVER_NAME=other.test", "tls", "server_name"),
                ("ENVIRONMENT_SIMULATOR_CA_FILE=", "tls", "ca_file"),
            ] {
                let run = try trial.run(withoutCluster, environment: ["CARILLON_" + variable])
                expectFailure(run, of: check, remedy: remedy)
            }
            expectFailure(try trial.run(["doctor", "-o", "json"]), of: "cluster", remedy: "carillon node")
            let unknown = String(repeating: "ab", count: 32)
            expectFailure(try trial.run(withoutCluster + ["--token", unknown]), of: "push", remedy: "TestFlight")
            #expect(try trial.run(withoutCluster + ["--token", "xyz"]).status == .usage)

            try trial.control.addApp(
                SimulatedApp(bundleID: Trial.bundle, teamID: "SIMTEAM001", broadcastEnabled: false))
            expectFailure(try trial.run(withoutCluster), of: "broadcast", remedy: "Broadcast Capability")
            #expect(try trial.run(withoutCluster + ["--skip", "broadcast"]).status == .success)
            trial.cluster.stop()
            expectFailure(try trial.run(withoutCluster), of: "tls", remedy: "apns-simulator")
        }
    }
}
