import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// Searches the files of a running cluster for an erased user.
    @Suite final class UserEraseTests {
        private let cluster: LocalCluster

        init() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.variables = ["CARILLON_STORAGE_ERASE_INTERVAL_MS": "2000"]
            cluster = try LocalCluster(options)
        }

        deinit {
            cluster.stop()
            cluster.remove()
        }

        private func run(_ arguments: String...) throws -> CommandRun {
            try CommandRun(
                arguments + ["--config", cluster.configuration], directory: cluster.directory,
                environment: cluster.variables)
        }

        /// The data files and logs that contain any of the texts.
        private func files(with texts: [String]) throws -> String {
            let paths = cluster.nodes.flatMap { [$0.dataDirectory, $0.log] }
            let arguments = ["-rlF"] + texts.flatMap { ["-e", $0] } + paths
            return try ClientProgram("grep").run(arguments, directory: cluster.directory).output
        }

        @Test(.timeLimit(.minutes(2))) func nothingOfTheUserStaysInAnyFile() async throws {
            let control = try cluster.startSimulator()
            try cluster.startNodes()
            try #require(try run("status", "--exit-when-healthy").status == .success)
            let client = try CarillonProducer(try cluster.clientSettings(nodes: ["n1"]))
            let tokens = try control.addDevices(2, app: Trial.bundle, .startTokens(attributesType: "Score")).tokens
            let (match, order) = (Event.target(activity: "match/1"), Event.target(activity: "match/own-order"))
            for (number, user) in ["annabel", "benjamin"].enumerated() {
                let device = DeviceRegistration(user: user, device: "d", startToken: PushToken(tokens[number]))
                try #require(try await client.register(device: device, app: Trial.app))
                _ = try await client.publish(Event.start(match, 0, id: "m\(number)", user: user))
            }
            _ = try await client.publish(Event.start(order, 987_654_321, id: "o", user: "annabel"))
            try #require(try eventually { try control.issuedTokens().count == 3 })
            let update = String(repeating: "ab", count: 32)
            let registration = TokenRegistration(try #require(PushToken(update)), user: "annabel", device: "d")
            try #require(try await client.register(tokens: [registration], activity: match).accepted == 1)
            await client.close()
            let traces = ["annabel", tokens[0], update, "987654321", "own-order"]
            for trace in traces { #expect(try files(with: [trace]) != "", "\(trace)") }

            try #require(try run("user", "erase", "annabel").status == .success)
            let isGone = try eventually(pause: 250) { try files(with: traces) == "" }
            #expect(isGone, "\((try? traces.map { try files(with: [$0]) }) ?? [])")

            cluster.killNodes()
            try cluster.startNodes()
            try #require(try run("status", "--exit-when-healthy").status == .success)
            #expect(try run("activity", "show", "match/1", "--app", Trial.app).output.contains("benjamin"))
        }
    }
}
