import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// A long audience in a query passes the HTTP server.
    @Suite struct StartQueryTests {
        @Test(.timeLimit(.minutes(1)), .enabled(if: ClientProgram.isExpected("curl"), "curl is not installed"))
        func aQueryMayNameAThousandUsers() throws {
            let trial = try Trial(insecure: true)
            defer { trial.end() }
            #expect(try trial.run(["status", "--exit-when-healthy"]).status == .success)
            let query: String = (0..<1_000).map { "user=u\($0)" }.joined(separator: "&")
            let node: String = trial.cluster.node("n1").http.replacing("tcp://", with: "http://")
            let arguments: [String] = [
                "-s", "-m", "20", "-w", "%{http_code}", "-H", "Idempotency-Key: 1", "--json", TopicStartTests.payload,
                "\(node)/v1/apps/\(Trial.app)/activities/m/events?\(query)",
            ]
            let output: String = try ClientProgram("curl").run(arguments, directory: trial.cluster.directory).output
            #expect(output.hasSuffix("202"), "\(output)")
        }
    }

    /// A match that is started by topic on three nodes, with a client on each so that requests are forwarded.
    @Suite final class TopicStartTests {
        fileprivate static let payload: String = """
            {"aps":{"event":"start","attributes-type":"Score","attributes":{},"content-state":{"counter":0},
            "alert":{"title":"Kick-off"},"localized-alerts":{"de":{"title":"Anpfiff"},"fr":{"title":"Début"}}}}
            """
        private let match: Target = Event.target(activity: "match/7")
        private let cluster: LocalCluster
        private var clients: [CarillonProducer] = []

        init() throws {
            var options = LocalCluster.Options(program: try Binary.path())
            (options.nodes, options.schemas) = (3, Trial.schema)
            cluster = try LocalCluster(options)
        }

        @Test(.timeLimit(.minutes(2))) func oneStartAndOneUpdateReachEveryKindOfPhone() async throws {
            defer {
                cluster.stop()
                cluster.remove()
            }
            let control = try cluster.startSimulator()
            try cluster.startNodes()
            for node in cluster.nodes {
                var settings = try cluster.clientSettings(nodes: [node.name])
                settings.answerMilliseconds = 60_000
                clients.append(try CarillonProducer(settings))
            }
            try await kickOff(control)
            try await addFans(control)
            try await checkFunnel()
            let end = Publish(target: match, id: Event.id("end"), payload: Event.payload(2, event: .end))
            _ = try await clients[0].publish(end)
            try control.wait(Condition(.everything, .ended, activitiesMin: 6), timeoutMilliseconds: 20_000)
            #expect(try control.state().counter("started") == 6 && control.state().counter("went_back") == 0)
            for client in clients { await client.close() }
        }

        private func kickOff(_ control: SimulatorControl) async throws {
            try await addPhone(control, "18.2", "de-AT", ["red", "blue"])
            try await addPhone(control, "17.6", "fr", ["blue"])
            try await addPhone(control, nil, "it", ["red"])
            try await clients[0].register(device: DeviceRegistration(device: "new", topics: ["red"]), app: Trial.app)
            for (index, client) in clients.enumerated() {
                #expect(
                    try await client.publish(start("1", Audience(topics: ["red", "blue"]))).repeated == (index > 0))
            }
            try wait(control, counter: 0, phones: 3)
            let cards: [JSONValue?] = try (0..<3).map { try control.device($0)["activities"]?[0] }
            #expect(cards.map { $0?["alert"]?["title"]?.string } == ["Anpfiff", "Début", "Kick-off"])
            #expect(cards.map { $0?["channel"]?.string != nil } == [true, false, false])
            try await reportTokens(control)
            _ = try await clients[1].publish(Publish(target: match, id: Event.id("goal"), payload: Event.payload(1)))
            try wait(control, counter: 1, phones: 3)
        }

        /// A late follower, and two fans who are named by a second start, begin with the current score.
        private func addFans(_ control: SimulatorControl) async throws {
            try await addPhone(control, "26.0", "de", ["blue"])
            try wait(control, counter: 1, phones: 4)
            #expect(try control.device(3)["activities"]?[0]?["alert"]?["title"] == "Anpfiff")
            for _ in 0..<2 { try await addPhone(control, "17.6", "en", []) }
            let file: String = cluster.directory + "/start.json"
            try TextFile.write(Self.payload, to: file)
            let second = try run(["publish", file, "--activity", "match/7", "--user", "fan-4", "--user", "fan-5"])
            #expect(second.status == .success, "\(second.errors)")
            try wait(control, counter: 1, phones: 6)
            try await reportTokens(control)
            for (id, topic, code) in [("1", "green", Code.reusedID), ("2", "red", Code.superseded)] {
                let (client, event) = (clients[2], start(id, Audience(topics: [topic])))
                let refusal = await #expect(throws: Refusal.self) { try await client.publish(event) }
                #expect(refusal?.fault.code == code)
            }
        }

        private func checkFunnel() async throws {
            var funnel = FunnelView()
            _ = try await eventually(within: 20_000) {
                funnel = try await clients[2].activity(match).funnel ?? funnel
                return funnel.accepted == 6
            }
            let counts: [Int] = [funnel.targeted, funnel.sent, funnel.accepted, funnel.onChannel, funnel.tokenReported]
            #expect(counts == [7, 6, 6, 2, 4] && funnel.failed == ["no-start-token": 1])
            #expect(funnel.topics.sorted() == ["blue", "red"] && !funnel.channelID.isEmpty)
            #expect(try run(["activity", "show", "match/7"]).output.contains("failed: no-start-token"))
        }

        private func start(_ id: String, _ audience: Audience) -> Publish {
            Publish(target: match, id: Event.id(id), payload: Array(Self.payload.utf8), audience: audience)
        }

        private func addPhone(
            _ control: SimulatorControl, _ version: String?, _ language: String, _ topics: [String]
        ) async throws {
            let added = try control.addDevices(1, app: Trial.bundle, .startTokens(attributesType: "Score"))
            let device = DeviceRegistration(
                user: "fan-\(added.devices.lowerBound)", device: "phone", osVersion: version, language: language,
                topics: topics, startToken: PushToken(added.tokens[0]), attributesType: "Score")
            try await clients[added.devices.lowerBound % 3].register(device: device, app: Trial.app)
        }

        private func reportTokens(_ control: SimulatorControl) async throws {
            let tokens: [TokenRegistration] = try control.issuedTokens().map { text in
                let index: Int64 = try #require(try control.device(ofToken: text)["device"]?.integer)
                return TokenRegistration(try #require(PushToken(text)), user: "fan-\(index)", device: "phone")
            }
            #expect(try await clients[1].register(tokens: tokens, activity: match).refused == 0)
        }

        private func wait(_ control: SimulatorControl, counter: Int64, phones: Int) throws {
            let shown = Condition(.everything, .field(name: "counter", value: .integer(counter)), activitiesMin: phones)
            try control.wait(shown, timeoutMilliseconds: 20_000)
        }

        private func run(_ arguments: [String]) throws -> CommandRun {
            try CommandRun(
                arguments + ["--app", Trial.app, "--config", cluster.configuration], directory: cluster.directory,
                environment: cluster.variables)
        }
    }
}
