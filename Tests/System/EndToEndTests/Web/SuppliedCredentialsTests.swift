import CarillonLocalCluster
import Codes
import Foundation
import Loops
import Testing

extension EndToEnd {
    /// The real program with keys and files as people supply them.
    struct SuppliedCredentialsTests {
        private func makeCluster() throws -> LocalCluster {
            var options = LocalCluster.Options(program: try Binary.path())
            options.nodes = 1
            return try LocalCluster(options)
        }

        @Test(.timeLimit(.minutes(2))) func aKeyInAVariableDeliversWithFilesSavedOnWindows() throws {
            let place: LocalCluster = try makeCluster()
            defer { place.remove() }
            let (home, log): (String, String) = (place.directory + "/new/", place.directory + "/new.log")
            let variables: [String] = place.variables + ["CARILLON_CONFIG=\(home)cluster.toml"]
            func run(_ arguments: [String], _ more: [String] = []) throws -> CommandRun {
                try CommandRun(arguments, directory: place.directory, environment: variables + more)
            }
            func start(_ arguments: [String], _ more: [String] = [], log: String) throws -> ChildProcess {
                try ChildProcess(
                    program: Binary.path(), arguments: arguments, environment: variables + more, output: log,
                    errors: log)
            }
            try #require(try run(["init"]).status == .success)
            let simulator: ChildProcess = try start(["apns-simulator", "--watch"], log: home + "phones")
            defer { simulator.end() }
            try #require(try eventually(pause: 50) { try run(["apns-simulator", "state"]).status == .success })
            let keyFile: String = home + "data/simulator/AuthKey_SIMKEY0001.p8"
            let key: String = TextFile.read(keyFile)
            TextFile.remove(keyFile)
            for result in [
                try run(["node"], ["CARILLON_APP_CRICKET_KEY_FILE=\(key)"]), try run(["init", "--key-file", key]),
                try run(["node"], ["CARILLON_NAME=\(key)"]), try run([key]),
            ] {
                #expect(result.status == .config && result.errors.contains("found a private key"))
                #expect(!key.split(separator: "\n").contains { (result.output + result.errors).contains($0) })
            }
            for file in [
                "../cluster.toml", "simulator/ca.pem", "keys/node/n1.key_secret", "keys/producer/server.token",
            ] {
                let lines: [Substring] = TextFile.read(home + "data/" + file).split(separator: "\n")
                let text: String = lines.map { $0.trimmingCharacters(in: .whitespaces) + "\r\n" }.joined()
                try text.write(toFile: home + "data/" + file, atomically: false, encoding: .utf16)
            }
            let own: [String] = [
                "CARILLON_APP_CRICKET_KEY=" + key.replacing("\n", with: "\\n"), "CARILLON_SIMULATOR_STARTS_WITH_NODE=0",
            ]
            let node: ChildProcess = try start(["node"], own, log: log)
            defer { node.end(withinMilliseconds: 20_000) }
            let request: [String] = [
                "--silent", "--fail", "-H", "Idempotency-Key: goal-1",
                "-H", "Authorization: Bearer \u{FEFF}\(TextFile.read(home + "data/token").dropLast())",
                "--json", #"{"aps":{"event":"update","content-state":{"home":1}}}"#,
                place.node("n1").http.replacing("tcp:", with: "http:") + "/v1/apps/cricket/channels/match/events",
            ]
            let isAccepted: Bool = try eventually(pause: 100) {
                try ClientProgram("curl").run(request, directory: place.directory).status == 0
            }
            try #require(isAccepted, "\(TextFile.read(log))")
            #expect(eventually { TextFile.read(home + "phones").contains(#"{"home":1}"#) })
        }
    }
}
