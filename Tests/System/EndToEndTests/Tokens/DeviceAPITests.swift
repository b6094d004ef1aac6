import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// Devices and topics over HTTP, the Swift client and the CLI, through every node of a cluster.
    @Suite(.enabled(if: ClientProgram.isExpected("curl"), "curl is not installed")) final class DeviceAPITests {
        private let cluster: LocalCluster
        private var bearer: String = ""

        init() throws { cluster = try LocalCluster(LocalCluster.Options(program: try Binary.path())) }

        deinit {
            cluster.stop()
            cluster.remove()
        }

        private func run(_ line: String) throws -> CommandRun {
            try CommandRun(
                line.split(separator: " ").map(String.init) + ["--config", cluster.configuration, "-o", "json"],
                directory: cluster.directory, environment: cluster.variables + ["CARILLON_APP=cricket"])
        }

        private func http(_ node: Int, _ path: String, _ body: String? = nil) throws -> JSONValue {
            let url = cluster.nodes[node].http.replacing("tcp://", with: "http://") + "/v1/apps/cricket/" + path
            let post: [String] = body.map { ["-H", "Transfer-Encoding: chunked", "--data-binary", $0] } ?? []
            let result = try ClientProgram("curl").run(
                ["-sS", "--fail-with-body", "-H", "Authorization: Bearer \(bearer)", url] + post,
                directory: cluster.directory)
            try #require(result.status == 0, "\(result.output)")
            let bytes = Array(result.output.utf8)
            return try JSONValue(parsing: bytes.span)
        }

        private func token(_ number: Int) -> String { String(repeating: "ab", count: 28) + String(10_000_000 + number) }

        @Test(.timeLimit(.minutes(2))) func devicesAreLoadedListedAndSignedOut() async throws {
            bearer = try #require(try run("keys new --role producer --http scores").json?["token"]?.string)
            let control = try cluster.startSimulator()
            try cluster.startNodes()
            try #require(try run("status --exit-when-healthy").status == .success)
            try loadAndList()
            for node in 0..<3 {
                let client = try CarillonProducer(try cluster.clientSettings(nodes: [cluster.nodes[node].name]))
                try await removeWithoutTokens(node, client)
                if node == 2 { try await signOut(client, control) }
                await client.close()
            }
        }

        private func loadAndList() throws {
            var lines: [String] = (0..<2_200).map {
                #"{"user":"u\#($0)","device":"d","os_version":18.2,"topics":["all"],"start_token":"\#(token($0))"}"#
            }
            lines.insert(#"{"user":"broken""#, at: 1_500)
            let file = cluster.directory + "/devices.ndjson"
            try TextFile.write("\u{FEFF}" + lines.joined(separator: "\r\n"), to: file)
            let loaded = BulkResult(try http(0, "devices", "@" + file))
            #expect(loaded.created == 2_200 && loaded.errors.map(\.line) == [1_501])
            let again = try run("device add --node n2 --file " + file)
            #expect(again.status == .data && again.errors.hasPrefix("line 1501: Invalid JSON"))
            #expect(again.json?["accepted"]?.integer == 2_200)
            #expect(try run("device add --user u1 --device d --language de --topic team/red").status == .success)
            let device = try #require(DeviceList(try http(2, "devices?topic=team%2Fred")).devices.first)
            #expect(device.osVersion == "18.2" && device.language == "de" && device.topics == ["all", "team/red"])
            #expect(device.tokens.map(\.token) == ["abab…01"])
            let listed = DeviceList(try #require(try run("device list --topic all --limit 1100").json))
            #expect(Set(listed.devices.map(\.user)).count == 1_100 && listed.next != nil)
            try TextFile.write("user,start_token\nformer,\(token(1))\nnew,\(token(5_000))", to: file + ".csv")
            #expect(try run("import \(file).csv").json?["created"]?.integer == 1)
            #expect(DeviceList(try http(2, "devices?user=u1")).devices.first?.tokens.count == 1)
            #expect(try run("device remove --user u9").errors.contains("Only the app"))
            #expect(try run("topic show all").json?["size"]?.integer == 2_199)
        }

        private func removeWithoutTokens(_ node: Int, _ client: CarillonProducer) async throws {
            let target = Event.target(activity: "match/1")
            let tokens: [TokenRegistration] = (0..<3).compactMap { number in
                PushToken(token(9_000 + number)).map { TokenRegistration($0, user: "u\(node)", device: "d\(number)") }
            }
            #expect(try await client.register(tokens: tokens, activity: target).accepted == 3)
            let body = #"{"user":"u\#(node)","device":"d0","reason":"dismissed"}"#
            #expect(try http(node, "activities/match%2F1/tokens/remove", body)["tokens"]?.integer == 2)
            #expect(try await client.removeTokens(activity: target, user: "u\(node)").tokens == 0)
            let removed = try http(node, "devices/tokens/remove", #"{"kind":"start","user":"u\#(node)"}"#)
            #expect(RemovedDevices(removed).tokens == 1)
        }

        private func signOut(_ client: CarillonProducer, _ control: SimulatorControl) async throws {
            let phone = try control.addDevices(1, app: Trial.bundle, .startTokens(attributesType: "Score"))
            let device = DeviceRegistration(user: "anna", device: "d", startToken: PushToken(phone.tokens[0]))
            #expect(try await client.register(device: device, app: Trial.app))
            _ = try await client.publish(Event.start(Event.target(activity: "match/2"), 0, id: "s", user: "anna"))
            try #require(try eventually { try !control.issuedTokens().isEmpty })
            let batch = #"[{"token":"\#(try control.issuedTokens()[0])","user":"anna","device":"d"}]"#
            #expect(try http(0, "activities/match%2F2/tokens", batch)["accepted"]?.integer == 1)
            #expect(try http(1, "devices/remove", #"{"user":"anna","device":"d","end":true}"#)["devices"]?.integer == 1)
            #expect(
                try eventually {
                    try control.device(phone.devices.lowerBound)["activities"]?[0]?["ended"]?.bool == true
                })
        }
    }
}
