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
    /// Channels are made once, whatever happens on the way.
    @Suite struct ChannelTests {
        @Test(.timeLimit(.minutes(1))) func aChannelIsCreatedOnceListedAndDeleted() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let first = try await trial.createChannel("match/1", admin)
            #expect(!first.isEmpty)
            #expect(try await trial.createChannel("match/1", admin) == first)
            _ = try await trial.createChannel("match/2", admin)
            #expect(try await admin.channels(app: Trial.app).map(\.channel) == ["match/1", "match/2"])
            #expect(try trial.control.state().channelCount == 2)

            #expect(trial.cluster.endNode() == .exited(0))
            try trial.cluster.startNode()
            #expect(try await trial.createChannel("match/1", admin) == first, "known after a restart")
            _ = try await admin.channel(ChannelRequest(action: .delete, app: Trial.app, channel: "match/1"))
            #expect(try await admin.channels(app: Trial.app).map(\.channel) == ["match/2"])
            #expect(try trial.control.state().channelCount == 1)
            await admin.close()
        }

        @Test(.timeLimit(.minutes(1))) func changesAtAppleAndInTheSettingsAreFollowed() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let old = try await trial.createChannel("match/1", admin)
            try trial.control.loseChannel(try await trial.createChannel("gone", admin))
            _ = try await admin.channel(ChannelRequest(action: .delete, app: Trial.app, channel: "gone"))
            #expect(try await admin.channels(app: Trial.app).map(\.channel) == ["match/1"])

            var other = SimulatedApp(bundleID: "com.example.other", teamID: "SIMTEAM001")
            try trial.control.addApp(other)
            #expect(trial.cluster.endNode() == .exited(0))
            trial.cluster.set("CARILLON_APP_CRICKET_BUNDLE_ID", to: other.bundleID, for: LocalCluster.node)
            try trial.cluster.startNode()
            let new = try await trial.createChannel("match/1", admin)
            #expect(new != old)
            #expect(try trial.control.channel(new).app == other.bundleID)

            other.broadcastEnabled = false
            try trial.control.addApp(other)
            let refused = try trial.run(["channel", "create", "match/2", "--app", Trial.app])
            #expect(refused.errors.contains("Broadcast Capability"), "\(refused.errors)")
            #expect(try await admin.channels(app: Trial.app).map(\.channel) == ["match/1"])
            await admin.close()
        }

        /// APNs has a channel then that no name has. It could be another system's, so it is shown and left alone.
        @Test(.timeLimit(.minutes(1))) func aCreationWithoutAResponseMakesAnother() async throws {
            let trial = try Trial(["CARILLON_DELIVERY_STREAM_TIMEOUT_MS": "500"])
            defer { trial.end() }
            let admin = try trial.client(admin: true) { $0.answerMilliseconds = 3000 }
            _ = try await admin.ping()
            try trial.control.setFaults([.unansweredOneIn(1)])
            _ = try? await trial.createChannel("match/1", admin)
            #expect(try eventually { try trial.control.state().channelCount >= 1 })
            try trial.control.setFaults([.clear])
            var id = ""
            #expect(
                await eventually {
                    id = (try? await trial.createChannel("match/1", admin)) ?? ""
                    return !id.isEmpty
                })
            let count = try trial.control.state().channelCount
            let found = try await admin.reconcile(app: Trial.app)
            #expect(found.differences.count == count - 1 && found.unansweredCreates == count - 1)
            #expect(found.differences.allSatisfy { $0.state == .unknown && $0.channelID != id })
            for channel in found.differences.map(\.channelID) {
                _ = try await admin.channel(ChannelRequest(action: .discard, app: Trial.app, channelID: channel))
            }
            let refusal = await #expect(throws: Refusal.self) {
                try await admin.channel(ChannelRequest(action: .discard, app: Trial.app, channelID: id))
            }
            #expect(refusal?.fault.code == .badField)
            #expect(try trial.control.state().channelCount == 1)
            await admin.close()
        }
    }
}
