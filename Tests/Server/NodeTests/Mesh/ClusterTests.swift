import CLinux
import CarillonAPNsSimulator
import CarillonClient
import CarillonConfiguration
import CarillonSimulatedAPNs
import Codes
import LiveActivity
import Loops
import Messaging
import Testing
import Wire

@testable import CarillonNode

/// Three nodes with real sockets, certificates, disks and TLS.
@Suite(.serialized) struct ClusterTests {
    private static let keys = 24

    private func event(_ target: Target, _ id: String, _ counter: Int, activity: Target? = nil) throws -> Publish {
        Publish(
            target: target, id: try #require(EventID(id)),
            payload: Array(#"{"aps":{"event":"update","content-state":{"counter":\#(counter)}}}"#.utf8),
            activity: activity)
    }

    private func order(_ number: Int) throws -> Target {
        try #require(Target(app: "cricket", kind: .activity, name: "match/order/\(number)"))
    }

    /// Its first request waits unread for three seconds, because the others never come.
    @Test func aNodeThatWaitsForItsClusterDoesNotSpin() async throws {
        let trio = try NodeTrio()
        defer { trio.end() }
        try trio.start("n1")
        let admin = try trio.client(.admin, "ops", at: "n1")
        let turns = try #require(try await status(admin)["turns"]?.integer)
        #expect(turns < 3_000)
        #expect(try await status(admin)["cluster"]?["is_single"]?.bool == false, "it is alone, but one of three")
        await admin.close()
    }

    @Test(.timeLimit(.minutes(4))) func anyNodeTakesAnythingAndTwoServeOn() async throws {
        let trio = try NodeTrio()
        defer { trio.end() }
        for name in NodeTrio.names { try trio.start(name) }
        #expect(try await trio.waitUntilHealthy())
        try await measurePings(trio)
        try await publishEverywhere(trio)
        try await reachADevice(trio)

        trio.cut("n3")
        let client = try trio.client(.producer, "scores", at: "n1")
        for number in 0..<Self.keys {
            let ack = try await persist(client, try event(order(number), "a\(number)", 1))
            #expect(ack.repeated, "what was acknowledged is known: \(number)")
            let next = try await persist(client, try event(order(number), "b\(number)", 2))
            #expect(!next.repeated && next.copies == 2)
        }
        await client.close()
        try await refuseAnImpostor(trio)
    }

    /// A node that stops gives its keys away before it goes: nobody waits for the end of its lease.
    @Test(.timeLimit(.minutes(4))) func whoStopsHandsOff() async throws {
        let trio = try NodeTrio()
        defer { trio.end() }
        for name in NodeTrio.names { try trio.start(name) }
        #expect(try await trio.waitUntilHealthy())
        let client = try trio.client(.producer, "scores", at: "n1")
        for number in 0..<Self.keys { _ = try await client.publish(try event(order(number), "a\(number)", 1)) }
        trio.stop("n2")
        let admin = try trio.client(.admin, "ops", at: "n1")
        let document = try await status(admin)
        #expect(document["members"]?.array?.first { $0["name"]?.string == "n2" }?["state"]?.string == "left")
        for number in 0..<Self.keys {
            let ack = try await persist(client, try event(order(number), "a\(number)", 1))
            #expect(ack.repeated)
        }
        try trio.start("n2")
        #expect(try await trio.waitUntilHealthy())
        await client.close()
        await admin.close()
    }

    /// Two living nodes cannot reach each other. A producer that knows only one of them is still served.
    @Test(.timeLimit(.minutes(4))) func aThirdNodeBringsWhatTwoCannotTellEachOther() async throws {
        let trio = try NodeTrio()
        defer { trio.end() }
        let keys = trio.directory + "/keys-of-n1"
        let nodes = try trio.copyKeys(to: keys)
        try trio.start("n1", keys: keys)
        for name in ["n2", "n3"] { try trio.start(name) }
        #expect(try await trio.waitUntilHealthy())
        let client = try trio.client(.producer, "scores", at: "n1")
        for number in 0..<Self.keys { _ = try await persist(client, try event(order(number), "a\(number)", 1)) }
        // From now on n1 lets n2 in no more, and does not know how to reach it.
        unlink(nodes + "/n2.key")
        let admin = try trio.client(.admin, "ops", at: "n1")
        var isSaid = false
        while !isSaid {
            let problems = try await status(admin)["cluster"]?["troubles"]?.array ?? []
            isSaid = problems.contains { $0["about"]?.string == "n1 and n2" }
        }
        for counter in 2...3 {
            for number in 0..<Self.keys {
                _ = try await persist(client, try event(order(number), "b\(number).\(counter)", counter))
            }
        }
        // A status may be a moment old. Where n1 coordinates, n2 gets no lease and may own nothing by now.
        var isExplained = false
        let deadline = Clock.bootMilliseconds() + 30_000
        while !isExplained, Clock.bootMilliseconds() < deadline {
            let document = try await status(admin)
            let detours = document["mesh"]?["forwards_by_detour"]?.integer ?? 0
            isExplained = detours > 0 || document["cluster"]?["coordinator"]?.string == "n1"
        }
        #expect(isExplained)
        await client.close()
        await admin.close()
    }

    /// Nodes that are well answer each other's pings, and say how soon.
    private func measurePings(_ trio: NodeTrio) async throws {
        let admin = try trio.client(.admin, "ops", at: "n1")
        let deadline = Clock.bootMilliseconds() + 30_000
        var pings: JSONValue?
        repeat {
            pings = try await status(admin)["mesh"]?["pings"]
        } while pings?["answered"]?.integer ?? 0 == 0 && Clock.bootMilliseconds() < deadline
        let counted = (pings?["counts"]?.array ?? []).reduce(0) { $0 + ($1[1]?.integer ?? 0) }
        #expect(counted > 0 && counted == pings?["answered"]?.integer)
        #expect(pings?["max_us"]?.integer ?? 0 > 0)
        await admin.close()
    }

    /// Every node takes events for the keys of all, and tells what any node took.
    private func publishEverywhere(_ trio: NodeTrio) async throws {
        var clients: [CarillonProducer] = []
        for name in NodeTrio.names { clients.append(try trio.client(.producer, "scores", at: name)) }
        for number in 0..<Self.keys {
            let ack = try await clients[number % 3].publish(try event(order(number), "a\(number)", 1))
            #expect(ack.copies == 2 && !ack.repeated)
        }
        for number in 0..<Self.keys {
            let other = clients[(number + 1) % 3]
            #expect(try await other.get(try order(number)).id == EventID("a\(number)"))
            #expect(try await other.publish(try event(order(number), "a\(number)", 1)).repeated)
        }
        for client in clients { await client.close() }
    }

    /// One event for a channel and for activities with owners of all kinds.
    private func reachADevice(_ trio: NodeTrio) async throws {
        let client = try trio.client(.producer, "scores", at: "n2")
        let create = ChannelRequest(action: .create, app: "cricket", channel: "match/1")
        let id = try #require(try await client.channel(create).channels.first?.channelID)
        try trio.control.addDevices(2, app: "com.example.cricket", .channel(id), schema: "Score")
        let channel = try #require(Target(app: "cricket", kind: .channel, name: "match/1"))
        for number in 0..<6 {
            let both = try event(channel, "c\(number)", number, activity: try order(number))
            let ack = try await client.publish(both)
            #expect(ack.activity != nil && ack.copies == 2)
            let again = try await client.publish(both)
            #expect(again.repeated && again.activity?.repeated == true)
        }
        let newest = Condition.Demand.field(name: "counter", value: .integer(5))
        try trio.control.wait(Condition(.channel(id), newest, activitiesMin: 2), timeoutMilliseconds: 30_000)
        #expect(try trio.control.state().counter("went_back") == 0)
        await client.close()
    }

    /// Repeats what is refused while shards move.
    private func persist(_ client: CarillonProducer, _ event: Publish) async throws -> Ack {
        let deadline = Clock.bootMilliseconds() + 60_000
        while true {
            do throws(CarillonClient.Refusal) {
                return try await client.publish(event)
            } catch {
                guard error.fault.code.retryable, Clock.bootMilliseconds() < deadline else { throw error }
            }
            await Task.yield()
        }
    }

    private func status(_ admin: CarillonProducer) async throws -> JSONValue {
        let bytes = try await admin.nodeStatus()
        return try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
    }

    /// The certificate of n3, in wrong hands, says that it is n2.
    private func refuseAnImpostor(_ trio: NodeTrio) async throws {
        let admin = try trio.client(.admin, "ops", at: "n1")
        let document = try await status(admin)
        let member = try #require(document["members"]?.array?.first { $0["name"]?.string == "n2" })
        let sender = try #require(member["id"]?.string.flatMap { NodeID(hexadecimal: $0) })
        let cluster = try #require(document["cluster"]?["identity"]?.string.flatMap { NodeID(hexadecimal: $0) })
        let context = MessagingContext()
        let nodes = try AllowList([.node: trio.settings.keys.directory(of: .node)])
        let port = try MeshPort(
            context: context,
            settings: MeshSettings(
                control: "tcp://127.0.0.1:*", data: "tcp://127.0.0.1:*",
                security: .init(certificate: try trio.certificate(.node, "n3"), allowList: nodes)))
        defer { port.close() }
        let node = try #require(trio.settings.node("n1"))
        try port.connect("n1", control: node.control, data: node.data, now: Clock.bootMilliseconds())
        let header = MeshHeader(cluster: cluster, sender: sender, generation: UInt64(Int64.max))
        let vote = ControlMessage.consensus(.transfer(term: 1_000_000))
        let deadline = Clock.bootMilliseconds() + 30_000
        var seen: Int64 = 0
        var term: Int64 = 0
        while seen == 0, Clock.bootMilliseconds() < deadline {
            port.maintain(now: Clock.bootMilliseconds())
            port.sendControl(MeshFrame.encode(vote, header), to: "n1")
            let now = try await status(admin)
            seen = now["mesh"]?["impostors"]?.integer ?? 0
            term = now["cluster"]?["term"]?.integer ?? 0
        }
        #expect(seen > 0 && term < 1_000_000)
        try await refuseAThief(port, document, cluster, admin)
        await admin.close()
    }

    /// The same certificate says that it is n3. That ends no cluster and opens no name.
    private func refuseAThief(
        _ port: MeshPort, _ document: JSONValue, _ cluster: NodeID, _ admin: CarillonProducer
    ) async throws {
        func run(_ name: String) throws -> (id: NodeID, generation: UInt64) {
            let member = try #require(document["members"]?.array?.first { $0["name"]?.string == name })
            let id = try #require(member["id"]?.string.flatMap { NodeID(hexadecimal: $0) })
            return (id, UInt64(try #require(member["generation"]?.integer)))
        }
        let (thief, target) = (try run("n3"), try run("n1"))
        let header = MeshHeader(
            cluster: cluster, sender: thief.id, generation: thief.generation, target: target.id,
            targetGeneration: target.generation)
        let vote = ControlMessage.consensus(.vote(term: 1 << 62, isGranted: false, isTrial: false))
        var frame = DataFrameWriter(header)
        let question = ProducerMessage.get(Get(sequence: 1, target: try order(1)))
        let forward = Forward(
            request: 1, hops: 0, user: Array("nobody".utf8), session: 1,
            content: .frames(question.frames()))
        #expect(frame.append(.forward(forward)) == .taken)
        let deadline = Clock.bootMilliseconds() + 30_000
        var now = document
        func count(_ name: String) -> Int64 { now["mesh"]?[name]?.integer ?? 0 }
        while count("leaps") == 0 || count("forwards_not_allowed") == 0, Clock.bootMilliseconds() < deadline {
            port.maintain(now: Clock.bootMilliseconds())
            port.sendControl(MeshFrame.encode(vote, header), to: "n1")
            port.sendData(frame.bytes, to: "n1")
            now = try await status(admin)
        }
        #expect(count("leaps") > 0 && count("forwards_not_allowed") > 0)
        #expect(now["cluster"]?["term"]?.integer ?? .max < 1_000_000)
    }
}

extension NodeID {
    /// Reads what `description` writes.
    fileprivate init?(hexadecimal text: String) {
        guard text.utf8.count == 32, let high = UInt64(text.prefix(16), radix: 16),
            let low = UInt64(text.suffix(16), radix: 16)
        else { return nil }
        self.init(high: high, low: low)
    }
}
