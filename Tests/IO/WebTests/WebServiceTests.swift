import CLinux
import CarillonAPI
import CarillonHTTP2
import CarillonHTTP2Server
import Codes
import LiveActivity
import Loops
import Testing
import Wire

@testable import CarillonWeb

/// HTTP in front of a core that the test plays.
@Suite struct WebServiceTests {
    final class World {
        private static let schemas = Array(
            #"{"types":{"Ride":{"attributes":{},"contentState":{"minutes":"Int"}}}}"#.utf8)

        let service: WebService
        let asked = Mailbox<ListenerRequest>(capacity: 1000)
        let refused = Lock<[String]>([])
        let directory: String

        init(hasTokens: Bool = false, connectionsMax: Int = 1000, places: Int = 1000) throws {
            var template = Array("/var/tmp/carillon-web-XXXXXX".utf8CString)
            _ = mkdtemp(&template)
            directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
            var settings = WebSettings()
            settings.api = .init(host: "127.0.0.1", port: 0)
            settings.probes = .init(host: "127.0.0.1", port: 0)
            mkdir(directory + "/reader", 0o700)
            if hasTokens { settings.tokens = [("producer", directory), ("reader", directory + "/reader")] }
            settings.limits.connections = places
            let refused = refused
            service = try WebService(
                settings,
                ListenerNode(
                    asked: asked,
                    limitReached: { _, connections, _ in
                        connections > connectionsMax ? Fault(.producerLimit, at: "connections") : nil
                    },
                    batchRefused: { _ in refused.withLock { $0.append("batch") } },
                    workRefused: { _ in refused.withLock { $0.append("work") } },
                    linter: { owner, target in
                        let schemas = try? SchemaSet(reading: Self.schemas, place: "")
                        guard target.name.name != "other", let schemas else { return .failure(Fault(.notAllowed)) }
                        return .success(PayloadLinter(inspector: PayloadInspector(), schemas: schemas))
                    }, metrics: { _ in "carillon_keys 1\n" },
                    refused: { fault, _ in refused.withLock { $0.append(fault.code.slug) } }, warn: { _ in }))
            service.start()
        }

        func client(probes: Bool = false) throws -> RawHTTP {
            try RawHTTP(port: try #require(probes ? service.probePort : service.apiPort))
        }

        /// What the core is asked next.
        func next() throws -> ListenerRequest {
            var batch: [ListenerRequest] = []
            let poller = Poller()
            poller.add(asked.wakeup.descriptor, tag: 0)
            for _ in 0..<100 where batch.isEmpty {
                poller.wait(milliseconds: 200) { _ in }
                asked.wakeup.clear()
                asked.take(into: &batch)
            }
            return try #require(batch.first)
        }

        /// The next request of a caller, with its number.
        func message() throws -> (message: ProducerMessage, caller: HTTPCaller) {
            guard case .message(let message, let caller) = try next() else { throw Fault(.internalTrouble) }
            return (message, caller)
        }

        func say(_ message: GatewayMessage, to name: String = "") {
            service.responses.post(.frames(message.frames(), to: name))
        }

        func end() {
            service.stop()
            let files = ["scores.token", "scores.next.token", "reader/scores.token"]
            for file in files { unlink("\(directory)/\(file)") }
            for place in [directory + "/reader", directory] { rmdir(place) }
        }
    }

    private static let events = "/v1/apps/cricket/channels/match%2F7/events"

    @Test func aRequestWaitsForTheCoreAndItsConnectionGoesOn() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        for id in ["a", "b"] {
            client.request("POST", Self.events, ["Idempotency-Key: \(id)"], #"{"aps":{}}"#)
            let asked = try world.message()
            guard case .publish(let publish) = asked.message else { throw Fault(.internalTrouble) }
            #expect(publish.id.description == id && asked.caller.owner.role == "admin")
            #expect(asked.caller.address == "127.0.0.1")
            #expect((1...Clock.bootMilliseconds()).contains(try #require(asked.caller.sinceMilliseconds)))
            world.say(.ack(Ack(sequence: publish.sequence, instance: 1, epoch: 1, version: 4, copies: 2)))
            let response = try client.response()
            #expect(response.status == 202 && response.body == #"{"instance":1,"epoch":1,"version":4,"copies":2}"#)
        }
    }

    @Test func aPageIsWrittenFromWhatTheNodeSays() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/console/cluster")
        guard case .nodeStatus(let query) = try world.message().message else { throw Fault(.internalTrouble) }
        let document = #"{"node":"n1","cluster":{"name":"eleven","coordinator":"n1"}}"#
        world.say(.nodeStatus(sequence: query.sequence, document: Array(document.utf8)))
        let response = try client.response()
        #expect(response.status == 200 && response.header.contains("default-src 'none'"))
        #expect(response.body.contains(#"eleven, from <span id="node">n1</span>"#))
        #expect(!response.header.contains("Connection: close"), "a browser that is let in is no stranger")
    }

    /// Without tokens a page in somebody's browser must not be able to publish.
    @Test func pagesAreNotLetInWithoutTokens() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request("POST", "/v1/apps/cricket/events", ["Origin: http://evil.example"], "{}")
        #expect(try client.response().status == 403)
    }

    /// An attacker can point a domain at this machine, and a page of that domain could then read the node's answers.
    @Test func namesOfStrangersAreNotAnsweredWithoutTokens() {
        for host in ["evil.example", "evil.example:7781", "127.0.0.1.evil.example"] {
            #expect(APISite.isPublicName(host))
        }
        for host in ["localhost:7781", "127.0.0.1:7781", "[::1]:7781", "node1", "10.0.0.7"] {
            #expect(!APISite.isPublicName(host))
        }
    }

    @Test func onlyGoodTokensAreLetInAndNewOnesCountAtOnce() throws {
        let world = try World(hasTokens: true)
        defer { world.end() }
        func status(_ fields: [String]) throws -> Int {
            let client = try world.client()
            client.request("DELETE", "/v1/apps/cricket/channels/a", fields)
            let response = try client.response()
            #expect(response.header.contains("WWW-Authenticate: Bearer"))
            return response.status
        }
        #expect(try status([]) == 401 && status(["Authorization: Bearer crl_1"]) == 401)
        #expect(world.refused.withLock { $0 } == ["token-missing", "token-unknown"])
        for _ in 0..<2 {
            let token = try AccessToken.make(name: "scores", directory: world.directory, expiresAtMilliseconds: .max)
            let deadline = Clock.bootMilliseconds() + 20_000
            var caller: HTTPCaller?
            while caller == nil, Clock.bootMilliseconds() < deadline {
                let client = try world.client()
                client.request("GET", "/v1/apps/cricket/channels", ["Authorization: Bearer \(token.text)"])
                var batch: [ListenerRequest] = []
                for _ in 0..<20 where batch.isEmpty && client.text.isEmpty {
                    world.asked.take(into: &batch)
                    if batch.isEmpty { poll(nil, 0, 5) }
                }
                if case .message(_, let found)? = batch.first { caller = found }
            }
            #expect(caller?.owner.name == "scores" && caller?.owner.role == "producer")
        }
        #expect(throws: Fault.self) {
            try AccessToken.make(name: "scores", directory: world.directory, expiresAtMilliseconds: .max)
        }
    }

    /// Two such requests ended the node.
    @Test func aLengthThatIsNoneIsRefused() throws {
        let world = try World()
        defer { world.end() }
        let none = "Transfer-Encoding: chunked\r\nContent-Length: -9223372036854775808\r\n\r\n0\r\n\r\n"
        // A proxy in front may go by the other one, and take the rest for somebody's next request.
        let two = "Content-Length: 1\r\nContent-Length: 2\r\n\r\n{}"
        for fields in [none, none, two] {
            let client = try world.client()
            client.send("POST /v1/lint HTTP/1.1\r\nHost: node\r\n" + fields)
            let response = try client.response()
            #expect(response.status == 400 && response.header.contains("Connection: close"))
        }
    }

    @Test(arguments: [false, true]) func aZeroMQClientIsReported(probes: Bool) throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client(probes: probes)
        client.send(bytes: [0xFF, 0, 0, 0, 0, 0, 0, 0, 1, 0x7F])
        client.hangUp()
        #expect(client.isEnded)
        let refused = world.refused.withLock { $0 }
        #expect(refused == ["not-http"])
    }

    @Test func strangersKeepNobodyOut() throws {
        let world = try World(hasTokens: true, places: 4)
        defer { world.end() }
        let refused = try world.client()
        refused.request("GET", "/v1/apps/cricket/channels")
        #expect(try refused.response().status == 401)
        #expect(refused.isEnded)
        let token = try AccessToken.make(name: "scores", directory: world.directory, expiresAtMilliseconds: .max)
        let silent = try (0..<12).map { _ in try world.client() }
        #expect(silent[0].isEnded, "the first gave way")
        var status = 401
        let deadline = Clock.bootMilliseconds() + 20_000
        // The token counts within a second.
        while status == 401, Clock.bootMilliseconds() < deadline {
            let client = try world.client()
            client.request("POST", "/v1/lint", ["Authorization: Bearer \(token.text)"])
            status = try client.response().status
        }
        #expect(status == 400, "it is let in; the body is missing")
    }

    @Test func aStreamEndsWhenItsTokenIsMovedToAnotherRole() throws {
        let world = try World(hasTokens: true)
        defer { world.end() }
        let token = try AccessToken.make(name: "scores", directory: world.directory, expiresAtMilliseconds: .max)
        func follow() throws -> RawHTTP {
            let client = try world.client()
            client.request("GET", "/v1/receipts", ["Authorization: Bearer \(token.text)"])
            return client
        }
        var client = try follow()
        let deadline = Clock.bootMilliseconds() + 20_000
        // The token counts within a second.
        while !client.read(until: { $0.contains(": receipts") }), Clock.bootMilliseconds() < deadline {
            client = try follow()
        }
        #expect(client.text.contains(": receipts"))
        link(world.directory + "/scores.token", world.directory + "/reader/scores.token")
        unlink(world.directory + "/scores.token")
        #expect(client.read { $0.hasSuffix("\r\n0\r\n\r\n") })
        #expect(try follow().response().status == 403, "a reader has published nothing")
    }

    /// The backlog kept for a returning reader is larger than the queue allowed for a slow one.
    @Test func aStreamGoesOnWhereItWasCut() throws {
        let world = try World()
        defer { world.end() }
        let first = try world.client()
        first.request("GET", "/v1/receipts")
        #expect(first.read { $0.contains(": receipts") })
        let key = try #require(Key(app: "cricket", kind: .channel, name: "a"))
        var id = ""
        for number in 1...ReceiptMemory.capacity {
            var report = EventReport(key: key, id: try #require(EventID("event-\(number)")), outcome: .apnsAccepted)
            report.reason = String(repeating: "\"", count: ProducerProtocol.textBytesMax)
            world.say(.receipt(report))
            #expect(first.read { $0.contains("event-\(number)\"") })
            if number == 1 { id = String(try #require(first.text.firstMatch(of: /id: (.*-1)\n/)?.1)) }
            first.forget()
        }
        let second = try world.client()
        second.request("GET", "/v1/receipts", ["Last-Event-ID: \(id)"])
        #expect(second.read { $0.contains("event-\(ReceiptMemory.capacity)\"") })
        #expect(!second.text.contains("event: gap") && second.text.utf8.count > HTTPStream.waitingBytesMax)
    }

    @Test func whatIsTooMuchIsRefused() throws {
        let world = try World(connectionsMax: 1)
        defer { world.end() }
        let client = try world.client()
        client.request("POST", Self.events, ["Idempotency-Key: a"], String(repeating: " ", count: 40_000))
        #expect(try client.response().status == 413)
        client.request("GET", "/v1/nothing")
        #expect(try client.response().status == 404)
        client.request("GET", "/v1/apps/cricket/channels")
        _ = try world.next()
        let second = try world.client()
        second.request("GET", "/v1/apps/cricket/channels")
        let response = try second.response()
        #expect(response.status == 429 && response.body.contains(#""field":"connections""#))
        #expect(response.header.contains("Retry-After: 1"))
        let third = try world.client()
        third.send("GET / HTTP/1.1\r\nX: " + String(repeating: "x", count: 40_000))
        #expect(third.read { $0.hasPrefix("HTTP/1.1 4") } || third.text.isEmpty)
    }

    @Test func manyEventsGetAResponseEach() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request(
            "POST", "/v1/apps/cricket/events", [],
            #"{"channel":"a","id":"1","payload":{}}"# + "\nnonsense\n" + #"{"channel":"b","id":"3","payload":{}}"#)
        var numbers: [Int64] = []
        var batch: [ListenerRequest] = []
        while numbers.count < 2 {
            world.asked.take(into: &batch)
            for case .message(let message, _) in batch { numbers.append(message.sequence) }
            if batch.isEmpty { poll(nil, 0, 1) }
        }
        world.say(.nack(Nack(.unknownChannel, sequence: numbers[1])))
        world.say(.ack(Ack(sequence: numbers[0], instance: 1, epoch: 1, version: 1, copies: 1)))
        let lines = try client.response().body.split(separator: "\n")
        #expect(lines.count == 3)
        #expect(lines[0].hasPrefix(#"{"id":"1","status":202,"answer":{"instance":1"#))
        #expect(lines[1].hasPrefix(#"{"status":400"#) && lines[2].hasPrefix(#"{"id":"3","status":404"#))
    }

    @Test func aPayloadIsJudgedByTheTypesOfItsKey() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        for (name, minutes, verdict) in [("a", "7", "accept"), ("a", "\"7\"", "reject"), ("other", "7", "not-allowed")]
        {
            client.request(
                "POST", "/v1/apps/ride/activities/\(name)/lint", [],
                #"{"aps":{"event":"update","content-state":{"minutes":\#(minutes)}}}"#)
            let response = try client.response()
            #expect(response.body.contains(verdict), "\(response.body)")
        }
    }

    private func state(_ number: Int64, _ version: Int64) throws -> GatewayMessage {
        .state(
            RecordState(
                sequence: number, key: try #require(Key(app: "cricket", kind: .channel, name: "a")),
                id: try #require(EventID("e\(version)")), epoch: 3, version: version, stampSeconds: 1, event: .update,
                important: false, revision: nil, storedAtMilliseconds: 1, outcome: .accepted,
                payload: Array("{\r\n\"aps\":\(version)}".utf8)))
    }

    /// The owner is asked once, however many readers follow a name. A reader that returns gets what it missed.
    @Test func aNameIsFollowed() throws {
        let world = try World()
        defer { world.end() }
        let path = "/v1/apps/cricket/channels/a/changes"
        let clients = try (0..<2).map { _ in try world.client() }
        clients[0].request("GET", path)
        let first = try world.message().message.sequence
        clients[1].request("GET", path, ["Last-Event-ID: 3-1-1"])
        // The second may have come after the answer to the first: then the owner is asked once more.
        world.say(try state(first, 1))
        #expect(clients[0].read { $0.contains("id: 3-1-1\ndata: {") && $0.contains(#""payload":{"aps":1}}"# + "\n\n") })
        let next = try world.message().message.sequence
        world.say(try state(next, 1))
        // Streams that are open outlast a "later".
        world.say(.nack(Nack(.overloaded, sequence: try world.message().message.sequence, retryMilliseconds: 100)))
        world.say(try state(try world.message().message.sequence, 2))
        for client in clients { #expect(client.read { $0.contains(#""payload":{"aps":2}}"#) }) }
        #expect(clients[0].text.split(separator: "id: 3-1").count == 2, "no state is told twice")
        #expect(!clients[1].text.contains("id: 3-1"), "it had that one")
    }

    @Test func whoMayNotSeeAKeyCannotFollowIt() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/v1/apps/cricket/channels/a/changes")
        world.say(.nack(Nack(.notAllowed, sequence: try world.message().message.sequence)))
        #expect(try client.response().status == 403)
    }

    @Test func receiptsComeAsAStream() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/v1/receipts")
        #expect(client.read { $0.contains(": receipts") })
        let key = try #require(Key(app: "cricket", kind: .channel, name: "a"))
        for id in ["first", "second"] {
            let report = EventReport(key: key, id: try #require(EventID(id)), outcome: .apnsAccepted)
            world.say(.receipt(report))
            #expect(client.read { $0.contains(#""id":"\#(id)","outcome":"apns_accepted""#) })
        }
        #expect(client.text.contains("text/event-stream"))
    }

    @Test func aQuietStreamEndsWhenItsClientHangsUp() throws {
        let world = try World()
        defer { world.end() }
        let client = try world.client()
        client.request("GET", "/v1/receipts")
        #expect(client.read { $0.contains(": receipts") })
        client.hangUp()
        #expect(client.read { $0.hasSuffix("\r\n0\r\n\r\n") })
    }

    @Test func probesAskTheCore() throws {
        let world = try World()
        defer { world.end() }
        for (path, isReady, status) in [("/live", false, 200), ("/ready", false, 503), ("/ready", true, 200)] {
            let client = try world.client(probes: true)
            client.request("GET", path)
            guard case .pulse(let number) = try world.next() else { throw Fault(.internalTrouble) }
            world.service.responses.post(.pulse(number: number, isReady: isReady, isLive: true))
            let response = try client.response()
            #expect(response.status == status && response.header.contains("Connection: close"))
        }
        let client = try world.client(probes: true)
        client.request("GET", "/metrics")
        guard case .status(let number) = try world.next() else { throw Fault(.internalTrouble) }
        world.service.responses.post(.status(number: number, document: Array("{}".utf8)))
        #expect(try client.response().body == "carillon_keys 1\n")
        // The same status is good for who asks at once.
        for (path, status) in [("/health", 200), ("/v1/status", 404)] {
            let client = try world.client(probes: true)
            client.request("GET", path)
            #expect(try client.response().status == status)
        }
    }
}

/// TLS with files that change.
@Suite(.enabled(if: access("/usr/bin/curl", X_OK) == 0, "curl is not installed")) struct WebCertificateTests {
    private func write(_ bytes: [UInt8], _ path: String) throws {
        unlink(path)
        try SmallFile.write(String(decoding: bytes, as: UTF8.self), to: path)
    }

    private func isTrusted(_ port: UInt16, _ authority: String) throws -> Bool {
        let child = try ChildProcess(
            program: "/usr/bin/curl",
            arguments: [
                "--silent", "--fail", "--max-time", "20", "--cacert", authority,
                "https://localhost:\(port)/v1/errors/overloaded",
            ], output: "/dev/null")
        return child.wait() == .exited(0)
    }

    @Test func aNewCertificateCountsWithoutARestart() throws {
        var template = Array("/var/tmp/carillon-tls-XXXXXX".utf8CString)
        _ = mkdtemp(&template)
        let directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        let files = ["first", "second", "certificate", "key"].map { "\(directory)/\($0)" }
        defer {
            for file in files { unlink(file) }
            rmdir(directory)
        }
        let authorities = [try CertificateAuthority(), try CertificateAuthority()]
        func install(_ index: Int) throws {
            let issued = try authorities[index].issue(names: ["localhost"])
            try write(authorities[index].certificatePEM, files[index])
            try write(issued.certificatePEM, files[2])
            try write(issued.keyPEM, files[3])
        }
        try install(0)
        var settings = WebSettings()
        settings.api = .init(host: "127.0.0.1", port: 0)
        settings.identityFiles = (files[2], files[3])
        let warnings = Lock<[String]>([])
        let node = ListenerNode(
            asked: Mailbox(capacity: 64), limitReached: { _, _, _ in nil }, batchRefused: { _ in },
            workRefused: { _ in },
            linter: { _, _ in .failure(Fault(.notAllowed)) }, metrics: { _ in "" }, refused: { _, _ in },
            warn: { fault in warnings.withLock { $0.append(fault.detail) } })
        let service = try WebService(settings, node)
        service.start()
        defer { service.stop() }
        let port = try #require(service.apiPort)
        #expect(try isTrusted(port, files[0]))
        try install(1)
        let deadline = Clock.bootMilliseconds() + 20_000
        while try !isTrusted(port, files[1]), Clock.bootMilliseconds() < deadline {}
        #expect(try isTrusted(port, files[1]))
        let expired = try authorities[1].issue(names: ["localhost"], lifetimeDays: 1, startsInDays: -3)
        try write(expired.certificatePEM, files[2])
        try write(expired.keyPEM, files[3])
        func isRefused() -> Bool { warnings.withLock { $0.contains("the new certificate has expired") } }
        while try isTrusted(port, files[1]), !isRefused(), Clock.bootMilliseconds() < deadline {}
        #expect(try isRefused() && isTrusted(port, files[1]), "the valid one stays")
        let validity = try #require(WebService.certificateValidity(settings))
        #expect(abs(Clock.wallMilliseconds() - validity.upperBound - 2 * 86_400_000) < 600_000)
        settings.api = .init(host: "127.0.0.1", port: port)
        try write(authorities[0].issue(names: ["localhost"]).certificatePEM, files[2])
        let fault = #expect(throws: Fault.self) { try WebService.check(settings) }
        #expect(fault?.code == .tlsSettings && fault?.place == files[2], "the port in use does not hide it")
    }
}
