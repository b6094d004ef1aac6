import CarillonAPI
import Codes
import Loops
import Testing
import Wire

@testable import CarillonWeb

/// What the sites answer over a socket when something is amiss, and what they answer without the core.
@Suite struct SiteTests {
    @Test(arguments: ["/v1/status", "/console/cluster"])
    func aStrangersDomainIsRefusedWithoutTokens(path: String) throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let client = try world.client()
        client.send("GET \(path) HTTP/1.1\r\nHost: evil.example:7781\r\n\r\n")
        let response = try client.response()
        #expect(response.body.contains("refuses requests for the host evil.example"))
    }

    @Test func aFollowerWithoutAStreamIsToldToComeLater() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/v1/apps/cricket/channels/a/changes")
        let number = try world.message().message.sequence
        world.say(.nack(Nack(.overloaded, sequence: number, retryMilliseconds: 100)))
        let response = try client.response()
        #expect(response.status == 503 && response.header.contains("Retry-After: 1"))
    }

    @Test func aPageShowsTheRefusalOfANewerNode() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/console/cluster")
        var nack = Nack(.badField, sequence: try world.message().message.sequence, retryMilliseconds: 100)
        (nack.code, nack.slug) = ("CRL-P999", "something-new")
        world.say(.nack(nack))
        let response = try client.response()
        #expect(response.status == 503 && response.body.contains("CRL-P999 something-new"))
    }

    @Test func aLoopThatHangsFailsLivenessAlone() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        for (path, status) in [("/live", 503), ("/ready", 200)] {
            let client = try world.client(probes: true)
            client.request("GET", path)
            guard case .pulse(let number) = try world.next() else { throw Fault(.internalTrouble) }
            world.service.responses.post(.pulse(number: number, isReady: true, isLive: false))
            #expect(try client.response().status == status)
        }
    }

    @Test func aSchemaIsMadeWithoutTheCoreAndWithinBounds() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let client = try world.client()
        func ask(_ state: String, _ rest: String = "") throws -> RawHTTP.Response {
            let source = "struct A: ActivityAttributes {\nstruct ContentState {\n\(state)\n}\n}\n\(rest)"
            client.request("POST", "/v1/schema", [], source)
            return try client.response()
        }
        let good = try ask("var home: Int")
        #expect(good.status == 200 && good.body.contains("contentState"))
        let partial = try ask("var home: Score")
        #expect(partial.status == 200 && partial.body.contains("source:3:5: ContentState.home is not checked"))
        let bad = try ask("var home: Int /*")
        #expect(bad.status == 400 && bad.body.contains("source:3:"))
        let long = String(repeating: "x", count: 8000)
        let large = try ask((0..<100).map { "var a\($0): E\n" }.joined(), "enum E: String {\ncase \(long)\n}")
        #expect(large.status == 400 && large.body.contains("too large together"))
    }

    @Test func aBatchIsRefusedWhileTooManyLinesAreUnderWay() throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        func post(_ body: String) throws -> RawHTTP {
            let client = try world.client()
            client.request("POST", "/v1/apps/cricket/events", [], body)
            return client
        }
        let batch = #"{"channel":"a","id":"1","payload":{}}"# + String(repeating: "\nx", count: APIRequest.linesMax - 1)
        let open = try (0..<BatchLoad.nameLinesMax / APIRequest.linesMax).map { _ in
            (client: try post(batch), number: try world.message().message.sequence)
        }
        #expect(try post("x").response().status == 429)
        #expect(world.refused.withLock { $0 } == ["batch"])
        world.say(.nack(Nack(.unknownChannel, sequence: open[0].number)))
        _ = try open[0].client.response()
        open[0].client.request("POST", "/v1/apps/cricket/events", [], "x")
        #expect(try open[0].client.response().status == 400)
    }

    @Test(arguments: [0, 30]) func aBurstOfReceiptsDoesNotCutAPromptReader(stalled: Int) throws {
        let world = try WebServiceTests.World()
        defer { world.end() }
        let clients = try (0...stalled).map { _ in try world.client() }
        for client in clients {
            client.request("GET", "/v1/receipts")
            #expect(client.read { $0.contains(": receipts") })
        }
        let key = try #require(Key(app: "cricket", kind: .channel, name: "a"))
        let report = EventReport(key: key, id: try #require(EventID("goal")), outcome: .apnsAccepted)
        let receipt = ListenerResponse.frames(GatewayMessage.receipt(report).frames(), to: "")
        world.service.responses.post(Array(repeating: receipt, count: 8000))
        #expect(clients[0].read { $0.utf8.count > 8000 * 100 })
        withExtendedLifetime(clients) {}
    }
}
