import CarillonAPNs
import CarillonClient
import CarillonConfiguration
import Foundation
import LiveActivity
import Loops
import Testing
import Wire

@testable import CarillonNode

/// A node in this process reads its configuration again.
@Suite(.serialized) struct ReloadTests {
    /// Starts the node, and returns the settings that its reloads will read.
    private func start(_ world: InProcessNode) throws -> (node: CarillonNode, file: Lock<Settings>) {
        let file = Lock(world.settings)
        let node = try world.start { .success(LoadedSettings(settings: file.withLock { $0 })) }
        return (node, file)
    }

    private func status(_ world: InProcessNode) async throws -> JSONValue {
        let client = try world.client()
        let bytes = try await client.nodeStatus()
        await client.close()
        return try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
    }

    /// Reloads in a later millisecond than anything before, and returns what the status says of the configuration.
    private func reload(_ node: CarillonNode, _ world: InProcessNode) async throws -> (since: Int64, hash: Int64) {
        let before = Clock.wallMilliseconds()
        while Clock.wallMilliseconds() == before { await Task.yield() }
        #expect(node.reload().isTaken)
        let state = try await status(world)["configuration"]
        return (try #require(state?["since_ms"]?.integer), try #require(state?["fingerprint"]?.integer))
    }

    @Test(.timeLimit(.minutes(1))) func onlyAReloadThatFindsSomethingNewCountsAsAChange() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        let (node, file) = try start(world)
        let first = try await reload(node, world)
        let same = try await reload(node, world)
        #expect(same == first)
        let page = NodeMetrics.text(try await status(world), withNames: false)
        #expect(page.contains("\ncarillon_configuration_fingerprint \(first.hash)\n"))

        file.withLock { $0.apps[0].exclusiveChannels.toggle() }
        let changed = try await reload(node, world)
        #expect(changed.since > first.since && changed.hash != first.hash)

        file.withLock { $0.storage.activityKeepMilliseconds += 1 }
        let waiting = try await reload(node, world)
        #expect(waiting.since > changed.since, "the operator gets the time for the restart")
        #expect(waiting.hash == changed.hash, "only what is in effect counts")
        let again = try await reload(node, world)
        #expect(again == waiting)
    }

    @Test(.timeLimit(.minutes(1))) func aKeyThatIsReplacedInPlaceWaitsWithTheEnvironment() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        let (node, file) = try start(world)
        let path = world.settings.apps[0].keyFile
        try FileManager.default.removeItem(atPath: path)
        file.withLock { $0.apps[0].environment = .production }
        #expect(!node.reload().isTaken, "the node could not restart without a key")

        try ProviderKey.generate().write(to: path)
        for _ in 1...2 {
            let report = node.reload()
            #expect(report.isTaken && report.changed.isEmpty)
            #expect(report.waiting == ["app.cricket.environment", "app.cricket.key_file"])
        }
        let client = try world.client()
        let response = try await client.channel(ChannelRequest(action: .create, app: "cricket", channel: "match/1"))
        #expect(response.channels.first?.channelID != nil, "the simulator knows only the former key")
        await client.close()

        file.withLock { $0.apps[0].environment = .simulator }
        #expect(node.reload().changed == ["app.cricket.key_file"])
    }

    @Test(.timeLimit(.minutes(1))) func theStatusHasTheValuesThatMustBeEqual() async throws {
        let world = try InProcessNode(["CARILLON_STORAGE_ACTIVITY_KEEP_MS": "61000"])
        defer { world.end() }
        _ = try world.start()
        let state = try await status(world)["configuration"]
        #expect(state?["values"]?["storage.activity_keep_ms"]?.string == "61000")
        #expect(state?["sections"]?["storage.activity_keep_ms"] == nil, "an older node would be said to lack it")
    }

    @Test(.timeLimit(.minutes(1))) func theSchemaThatIsInEffectIsCompared() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        let (node, file) = try start(world)
        let path = world.directory + "/schema.json"
        func mark() async throws -> String? {
            try await status(world)["configuration"]?["values"]?["app.cricket.schema_file"]?.string
        }
        let schema = #"{"types":{"Score":{"contentState":{"counter":"Int"}}}}"#
        try schema.write(toFile: path, atomically: true, encoding: .utf8)
        #expect(try await mark() == "none")
        file.withLock { $0.apps[0].schemaFile = path }
        let first = try await reload(node, world)
        #expect(try await mark() == "c29xs2gorg27", "every process computes the same mark")

        try schema.replacing("Int", with: "String").write(toFile: path, atomically: true, encoding: .utf8)
        #expect(try await mark() == "c29xs2gorg27", "the node has not taken the new file yet")
        let second = try await reload(node, world)
        #expect(try await mark() != "c29xs2gorg27")
        #expect(second.hash != first.hash)
    }
}
