import CLinux
import CarillonAPNsSimulator
import CarillonClient
import CarillonConfiguration
import CarillonPrimitives
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Testing
import Wire

@testable import CarillonNode

/// The whole way of an event inside one process.
@Suite(.serialized) struct SmokeTests {
    /// Waits until the node serves what it has found.
    private func recovery(of node: CarillonNode) async throws -> RecoveryReport {
        let deadline = Clock.bootMilliseconds() + 20_000
        while Clock.bootMilliseconds() < deadline {
            if let report = node.recovery() { return report }
            await Task.yield()
        }
        return try #require(node.recovery(), "nothing is served yet")
    }

    private func event(_ target: Target, _ counter: Int) throws -> Publish {
        Publish(
            target: target, id: try #require(EventID("e\(counter)")),
            payload: Array(#"{"aps":{"event":"update","content-state":{"counter":\#(counter)}}}"#.utf8))
    }

    @Test(.timeLimit(.minutes(1))) func anEventReachesADeviceAndSurvivesAStop() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        let first = try world.start()
        #expect(try await recovery(of: first).records == 0)
        let client = try world.client()
        let create = ChannelRequest(action: .create, app: "cricket", channel: "match/1")
        let id = try #require(try await client.channel(create).channels.first?.channelID)
        try world.control.addDevices(3, app: "com.example.cricket", .channel(id), schema: "Score")
        let target = try #require(Target(app: "cricket", kind: .channel, name: "match/1"))
        for counter in 1...5 { _ = try await client.publish(try event(target, counter)) }
        let newest = Condition.Demand.field(name: "counter", value: .integer(5))
        try world.control.wait(Condition(.channel(id), newest, activitiesMin: 3), timeoutMilliseconds: 20_000)
        await client.close()

        world.stop()
        let node = try world.start()
        let found = try await recovery(of: node)
        #expect(found.records == 1 && found.channels == 1 && found.unsettled == 0)
        let second = try world.client()
        #expect(try await second.get(target).id == EventID("e5"))
        #expect(try await second.publish(try event(target, 5)).repeated)
        await second.close()
        #expect(try world.control.state().counter("went_back") == 0)
    }

    /// Released at once, they are more than one APNs loop takes in; with one that comes late, and after a restart.
    @Test(.timeLimit(.minutes(1))) func anAudienceAboveTheDispatchQueueGetsEverything() async throws {
        let world = try InProcessNode(["CARILLON_LIMITS_DISPATCH_QUEUE": "16"])
        defer { world.end() }
        _ = try await recovery(of: try world.start())
        let client = try world.client()
        let target = try #require(Target(app: "cricket", kind: .activity, name: "match/1"))
        func follow(_ count: Int) async throws {
            let added = try world.control.addDevices(
                count, app: "com.example.cricket", .activityTokens(), schema: "Score")
            for text in added.tokens {
                try await client.register(Registration(target: target, token: try #require(PushToken(text))))
            }
        }
        func wait(_ counter: Int64, _ count: Int) throws {
            let newest = Condition.Demand.field(name: "counter", value: .integer(counter))
            let all = Condition(.tokens(bundleID: "com.example.cricket"), newest, activitiesMin: count)
            try world.control.wait(all, timeoutMilliseconds: 20_000)
        }
        try await follow(100)
        _ = try await client.publish(try event(target, 1))
        try wait(1, 100)
        try await follow(1)
        try wait(1, 101)
        _ = try await client.publish(try event(target, 2))
        await client.close()
        world.stop()
        _ = try await recovery(of: try world.start())
        try wait(2, 101)
    }

    @Test(.timeLimit(.minutes(1))) func aSingleNodeSaysSoInItsStatus() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        _ = try await recovery(of: try world.start())
        let client: CarillonProducer = try world.client()
        let bytes: [UInt8] = try await client.nodeStatus()
        await client.close()
        let status = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        #expect(status["cluster"]?["is_single"]?.bool == true)
        #expect(status["cluster"]?["coordinator"]?.string == "n1")
        #expect(status["cluster"]?["voters"]?.array?.map(\.string) == ["n1"])
    }

    /// Deleted rows stay in the database's free pages until a fresh copy replaces the file.
    @Test(.timeLimit(.minutes(1))) func anErasureReplacesTheDatabaseFile() async throws {
        let world = try InProcessNode(["CARILLON_STORAGE_ERASE_INTERVAL_MS": "1000"])
        defer { world.end() }
        let node: CarillonNode = try world.start()
        _ = try await recovery(of: node)
        let path: String = world.directory + "/n1/node.sqlite"
        let original: ino_t = try #require(inode(of: path))
        let client: CarillonProducer = try world.client()
        try await client.erase(user: "anna", app: "cricket")
        await client.close()
        await node.loop.runNextTwoHealthChecks()
        let deadline: Int64 = Clock.bootMilliseconds() + 20_000
        while inode(of: path) == original, Clock.bootMilliseconds() < deadline { await Task.yield() }
        #expect(try #require(inode(of: path)) != original)
    }

    private func inode(of path: String) -> ino_t? {
        var facts = stat()
        return stat(path, &facts) == 0 ? facts.st_ino : nil
    }

    @Test func anUnknownNodeOrAUsedDirectoryIsAFault() throws {
        let world = try InProcessNode()
        defer { world.end() }
        let node = try world.start()
        #expect(throws: Fault.self) { try world.start() }
        #expect(world.node === node)
        var settings = world.settings
        settings.nodes = []
        #expect(settings.node("n1") == nil)
    }
}

extension CoreLoop {
    /// Saves the wait for the checks, which are five seconds apart.
    fileprivate func runNextTwoHealthChecks() {
        for lead: Int64 in [5_000, 10_000] { io.maintain(now: Moment.now().advanced(byMilliseconds: lead)) }
    }
}
