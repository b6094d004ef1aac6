import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Testing
import Wire

extension EndToEnd {
    /// Timelines from the Swift client and the command line to a phone.
    @Suite struct TimelinePublishingTests {
        @Test(.timeLimit(.minutes(1))) func theCommandReplacesAFullTimelineAndItsEntriesArrive() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let client = try trial.client()
            let target = Event.target(activity: "match/7")
            let token = try trial.control.addDevices(1, app: Trial.bundle, .activityTokens(), schema: "Score").tokens[0]
            try await client.register(Registration(target: target, token: try #require(PushToken(token))))
            var full = Event.update(target, 1)
            let (later, note) = (Clock.wallMilliseconds() + 3_600_000, String(repeating: "x", count: 3_990))
            full.timeline = (0..<16).map {
                TimelineEntry(atMilliseconds: later + Int64($0), payload: Event.payload(100 + $0, note: note))
            }
            #expect(try await client.publish(full).warnings.isEmpty)
            #expect(try await client.publish(full).repeated)

            let (paid, plan) = (trial.cluster.directory + "/paid.json", trial.cluster.directory + "/plan.json")
            func publish(counter: String) throws -> CommandRun {
                try TextFile.write(String(decoding: Event.payload(2), as: UTF8.self), to: paid)
                try TextFile.write(
                    """
                    [{"in_s": 1, "payload": {"aps": {"event": "update", "content-state": {"counter": 3}}}},
                     {"in_s": 2, "payload": {"aps": {"event": "end", "content-state": {"counter": \(counter)},
                                                     "alert": {"title": "Expired"}}}}]
                    """, to: plan)
                return try trial.run(["publish", "--app", Trial.app, "--activity", "match/7", "--timeline", plan, paid])
            }
            let refused = try publish(counter: "4, \"counter\": 4")
            #expect(refused.status == .data && refused.errors.contains("plan.json:2:"), "\(refused.errors)")
            let accepted = try publish(counter: "4")
            #expect(accepted.status == .success, "\(accepted.errors)")
            #expect(try trial.run(["lint", "--kind", "device", "--strict", "--timeline", plan]).status == .success)
            #expect(
                try eventually {
                    try trial.control.device(ofToken: token)["activities"]?[0]?["state"]?["counter"]?.integer == 4
                })
            #expect(try trial.control.state().counter("rings") == 1)
            await client.close()
        }
    }
}
