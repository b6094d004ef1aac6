import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// Warnings reach the publisher through every node and transport.
    @Suite struct PublishWarningTests {
        private let stale: String = #"{"aps":{"event":"update","content-state":{"counter":1},"stale-date":1}}"#

        @Test(.timeLimit(.minutes(2))) func forwardedEventsKeepTheirWarnings() async throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.nodes = 3
            let cluster = try LocalCluster(options)
            defer {
                cluster.stop()
                cluster.remove()
            }
            _ = try cluster.startSimulator()
            try cluster.startNodes()
            for node in cluster.nodes {
                let client = try CarillonProducer(cluster.clientSettings(admin: true, nodes: [node.name]))
                _ = try await client.channel(ChannelRequest(action: .create, app: Trial.app, channel: "match/1"))
                for activity in [nil, "a", "b", "c"] {
                    let event = Publish(
                        target: Event.target(channel: "match/1"), id: Event.id(node.name + (activity ?? "")),
                        payload: Array(stale.utf8), activity: activity.map { Event.target(activity: $0) })
                    #expect(try await client.publish(event).warnings.map(\.rule) == ["stale-in-past"])
                }
                await client.close()
            }
        }

        @Test(.timeLimit(.minutes(1))) func aStartIsWarnedOfAChannelThatIsGone() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let id = try await trial.createChannel("match/1", admin).replacing("/", with: #"\/"#)
            func warnings(_ name: String) async throws -> [String] {
                let payload = """
                    {"aps":{"event":"start","content-state":{"counter":1},"attributes-type":"Score","attributes":{},
                    "alert":{"title":"a"},"input-push-channel":"\(id)"}}
                    """
                let start = Publish(
                    target: Event.target(activity: name), id: Event.id(name), payload: Array(payload.utf8), user: "u")
                return try await admin.publish(start).warnings.map(\.rule)
            }
            #expect(try await warnings("a") == ["no-devices"])
            _ = try await admin.channel(ChannelRequest(action: .delete, app: Trial.app, channel: "match/1"))
            #expect(try await warnings("b") == ["no-devices", "input-push-channel-unknown"])
            await admin.close()
        }

        @Test(.timeLimit(.minutes(1)), .enabled(if: ClientProgram.isExpected("curl"), "curl is not installed"))
        func theCommandLineBatchesAndMetricsShowWarnings() throws {
            let trial = try Trial(insecure: true)
            defer { trial.end() }
            let file = trial.cluster.directory + "/event.json"
            try TextFile.write("\u{FEFF}\(stale)\r\n", to: file)
            let run = try trial.run(["publish", file, "--app", Trial.app, "--activity", "match/1", "-o", "json"])
            #expect(run.status == .success && run.errors.contains("stale-in-past"), "\(run.errors)")
            #expect(run.json?["warnings"]?[0]?["path"] == "aps.stale-date")

            try TextFile.write(#"[{"activity":"match/1","id":"2","payload":\#(stale)}]"#, to: file)
            func post(app: String) throws -> String {
                let url = trial.cluster.node("n1").http.replacing("tcp://", with: "http://") + "/v1/apps/\(app)/events"
                let script = #"gzip <"$0" | curl -s -w '%{http_code}' -H 'Content-Encoding: gzip' --json @- "$1""#
                return try ClientProgram("sh").run(["-c", script, file, url], directory: trial.cluster.directory).output
            }
            #expect(try post(app: Trial.app).contains(#""warnings":[{"rule":"stale-in-past""#))
            #expect(try post(app: "unknown").hasSuffix("404"))
            let isCounted = try eventually(pause: 100) {
                try trial.run(["metrics"]).output.split(separator: "\n").contains {
                    $0.hasPrefix("carillon_publish_warnings_total{") && $0.contains("stale-in-past")
                        && $0.hasSuffix(" 2")
                }
            }
            #expect(isCounted)
        }
    }
}
