import CarillonAPNsSimulator
import CarillonClient
import CarillonLocalCluster
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Testing
import Wire

extension EndToEnd {
    /// An app is added to nodes that keep running.
    @Suite struct NewAppTests {
        /// Its name sorts before that of the app which is there already.
        static let section = """

            [app.chess]
            bundle_id = "com.example.chess"
            environment = "simulator"
            team_id = "SIMTEAM001"
            key_id = "SIMKEY0001"
            key_file = "data/simulator/AuthKey_SIMKEY0001.p8"

            """

        private func reload(_ admin: CarillonProducer) async throws -> Bool {
            let document = try await admin.reload()
            return try JSONValue(parsing: document.span)["taken"]?.bool == true
        }

        /// Makes a channel unless it exists, and waits until a new phone on it shows an event. Returns its ID.
        @discardableResult private func deliver(
            _ counter: Int, app: String, _ name: String, _ admin: CarillonProducer, _ control: SimulatorControl
        ) async throws -> String {
            let response = try await admin.channel(
                ChannelRequest(action: .create, app: app, channel: name, storage: .mostRecent))
            let id: String = response.channels.first?.channelID ?? ""
            try control.addDevices(1, app: "com.example." + app, .channel(id), schema: "Score")
            let target = try #require(Target(app: app, kind: .channel, name: name))
            _ = try await admin.publish(Event.update(target, counter))
            let newest = Condition.Demand.field(name: "counter", value: .integer(Int64(counter)))
            try control.wait(Condition(.channel(id), newest, activitiesMin: 1), timeoutMilliseconds: 30_000)
            return id
        }

        @Test(.timeLimit(.minutes(3))) func nodesLearnOfAnAppOneAfterTheOther() async throws {
            var options = LocalCluster.Options(program: try Binary.path())
            options.schemas = Trial.schema
            let cluster = try LocalCluster(options)
            defer {
                cluster.stop()
                cluster.remove()
            }
            // Like Apple, the simulator knows the app before the nodes do.
            let before = TextFile.read(cluster.configuration)
            try TextFile.write(before + Self.section, to: cluster.configuration)
            let control = try cluster.startSimulator()
            try TextFile.write(before, to: cluster.configuration)
            try cluster.startNodes()
            var admins: [CarillonProducer] = []
            for name in ["n1", "n2", "n3"] {
                let admin = try CarillonProducer(try cluster.clientSettings(admin: true, nodes: [name]))
                let isUp = await eventually { (try? await admin.channels(app: Trial.app)) != nil }
                #expect(isUp)
                admins.append(admin)
            }

            try TextFile.write(before + Self.section.replacing("AuthKey", with: "Missing"), to: cluster.configuration)
            #expect(try await reload(admins[0]) == false, "the new app has no key")
            try TextFile.write(before + Self.section, to: cluster.configuration)
            for (index, admin) in admins.enumerated() {
                let early = try? await admin.channels(app: "chess")
                #expect(early == nil)
                #expect(try await reload(admin))
                try await deliver(1, app: Trial.app, "match/\(index)", admin, control)
            }
            for index in 0..<6 { try await deliver(1, app: "chess", "game/\(index)", admins[index % 3], control) }
            for admin in admins { await admin.close() }
        }

        @Test(.timeLimit(.minutes(2))) func whatTheClusterHasOfTheAppIsFound() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let admin = try trial.client(admin: true)
            let id = try await deliver(1, app: Trial.app, "match/1", admin, trial.control)
            let path = trial.cluster.configuration
            let good = TextFile.read(path)
            let renamed = good.replacing("[app.cricket]", with: "[app.chess]")
            try TextFile.write(renamed.replacing("[\"cricket\"]", with: "[\"chess\"]"), to: path)
            _ = trial.cluster.endNode()
            try trial.cluster.startNode()
            let isLeftOut = eventually(pause: 50) { !trial.log.lines("stored row skipped").isEmpty }
            #expect(isLeftOut)

            try TextFile.write(good, to: path)
            #expect(try await reload(admin))
            let state = try await admin.get(Event.target(channel: "match/1"))
            #expect(state.payload.starts(with: Event.payload(1).dropLast(2)), "the default stale date follows")
            let again = try await deliver(2, app: Trial.app, "match/1", admin, trial.control)
            #expect(again == id, "the channel is not made a second time")
            await admin.close()
        }
    }
}
