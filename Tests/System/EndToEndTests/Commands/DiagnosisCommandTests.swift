import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Loops
import Testing
import Wire

extension EndToEnd {
    /// `trace` and `why` against a running node.
    @Suite struct DiagnosisCommandTests {
        private func run(_ trial: Trial, _ line: String, payload: String? = nil) throws {
            let file = trial.cluster.directory + "/event.json"
            if let payload { try TextFile.write(payload, to: file) }
            let words: [String] = line.split(separator: " ").map(String.init) + ["--app", "cricket"]
            let result = try trial.run(words + (payload == nil ? [] : [file]))
            try #require(result.status == .success, "\(result.errors)")
        }

        private static let update: String = #"{"aps":{"event":"update","content-state":{"n":1}}}"#

        private static func start(_ input: String) -> String {
            """
            {"aps":{"event":"start","attributes-type":"Match","attributes":{},"content-state":{"n":0},\
            "alert":{"title":"a","body":"b"},\(input)}}
            """
        }

        @Test(.timeLimit(.minutes(1))) func traceSeparatesKeysAndShowsAPNsIdentifiers() throws {
            let trial = try Trial()
            defer { trial.end() }
            try run(trial, "channel create match/1")
            try run(trial, "register \(String(repeating: "ab", count: 32)) --activity match/2")
            let cases = [("channel", "match/1", "apns_unique_id"), ("activity", "match/2", "apns_id")]
            for (kind, name, _) in cases { try run(trial, "publish --id same --\(kind) \(name)", payload: Self.update) }
            for (kind, name, field) in cases {
                var steps: [JSONValue] = []
                let isSettled = try eventually {
                    let key = "cricket/\(kind)/\(name)"
                    steps = try trial.run(["trace", "same", "--key", key, "-o", "json"]).json?.array ?? []
                    return steps.contains { $0["stage"] == "Settle" }
                }
                #expect(isSettled && steps.count { $0["stage"] == "Replicate" } == 1)
                #expect(steps.compactMap { $0[field]?.string?.count } == [36])
            }
            let text = try trial.run(["trace", "same"]).output
            #expect(text.contains("cricket/activity/match/2\n") && text.contains("apns-id: "))
        }

        @Test(.timeLimit(.minutes(1))) func whyExplainsStartsThatShowNothing() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let added = try trial.run(["apns-simulator", "add", "--tokens", "start", "--attributes-type", "Match"])
            let token = try #require(added.output.split(separator: "\n").first, "\(added.errors)")
            try run(trial, "register \(token) --kind start --attributes-type Match --user ann --device phone")
            let start = "publish --event start --user ann --activity"
            try run(trial, "\(start) match/1", payload: Self.start(#""input-push-channel":"dHN0LXNyY2gtY2hubA==""#))
            let scheduled = Publish(
                target: try #require(Target(app: "cricket", kind: .activity, name: "match/2")),
                id: try #require(EventID("start")), payload: Array(Self.start(#""input-push-token":1"#).utf8),
                event: .start, notBeforeMilliseconds: Clock.wallMilliseconds() + 600_000, user: "ann")
            let client = try trial.client()
            _ = try await client.publish(scheduled)
            await client.close()
            try run(trial, "publish --activity match/2", payload: Self.update)
            for text in ["ann", "match/1"] {
                let isExplained = try eventually {
                    let why = try trial.run(["why", text])
                    return why.status == .failed && why.output.contains("names a channel")
                }
                #expect(isExplained, "\(text)")
            }
            #expect(try trial.run(["why", "match/2"]).status != .failed, "the update has not cancelled the start")
        }
    }
}
