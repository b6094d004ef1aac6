import CarillonDelivery
import CarillonHTTP2
import CarillonHTTP2Server
import Codes
import LiveActivity
import Loops
import Testing

@testable import CarillonAPNs

/// A provider key is replaced while the service sends.
@Suite struct KeyReplacementTests {
    @Test func theNextRequestIsSignedWithTheNewKeyOnANewConnection() throws {
        let tokens = Lock<[String]>([])
        let bench = try ServiceBench { turn in
            for request in turn.requests {
                tokens.withLock { $0.append(request.headers.text("authorization") ?? "") }
                turn.respond(request)
            }
        }
        defer { bench.stop() }
        bench.offer(0..<1)
        expectSoon("it is accepted") { bench.acceptedCount == 1 }
        var apps = bench.app.settings(port: bench.server.port).apps
        bench.service.use(try bench.service.readKeys(apps))
        bench.offer(1..<2)
        expectSoon("it is accepted") { bench.acceptedCount == 2 }
        #expect(Set(tokens.withLock { $0 }).count == 1, "the same key wants no new token")

        apps[0].keyFile = bench.app.directory.path(of: "Next.p8")
        #expect(throws: Fault.self) { try bench.service.readKeys(apps) }
        try ProviderKey.generate().write(to: apps[0].keyFile)
        apps[0].keyID = "NEXT123456"
        let connects = bench.service.statistics().apps[0].connects
        bench.service.use(try bench.service.readKeys(apps))
        bench.offer(2..<3)
        expectSoon("it is accepted") { bench.acceptedCount == 3 }
        #expect(Set(tokens.withLock { $0 }).count == 2)
        expectSoon("APNs binds a connection to its first key") {
            bench.service.statistics().apps[0].connects == connects + 1
        }
    }

    @Test func theNextRequestNamesTheNewTopic() throws {
        let topic = Lock("")
        let bench = try ServiceBench { turn in
            for request in turn.requests {
                topic.withLock { $0 = request.headers.text("apns-topic") ?? "" }
                turn.respond(request)
            }
        }
        defer { bench.stop() }
        bench.offer(0..<1)
        expectSoon("it is accepted") { bench.acceptedCount == 1 }
        var apps = bench.app.settings(port: bench.server.port).apps
        apps[0].bundleID = "com.example.next"
        bench.service.use(try bench.service.readKeys(apps))
        bench.offer(1..<2)
        expectSoon("it is accepted") { bench.acceptedCount == 2 }
        #expect(topic.withLock { $0 } == "com.example.next.push-type.liveactivity")
    }

    @Test func channelsAreManagedWithTheNewKeyToo() async throws {
        let tokens = Lock<[String]>([])
        let bench = try ServiceBench { turn in
            for request in turn.requests {
                tokens.withLock { $0.append(request.headers.text("authorization") ?? "") }
                turn.respond(request, 200, body: #"{"channels":[]}"#)
            }
        }
        defer { bench.stop() }
        _ = try await bench.service.manage(.list, app: 0)
        try ProviderKey.generate().write(to: bench.app.directory.path(of: "Next.p8"))
        var apps = bench.app.settings(port: bench.server.port).apps
        apps[0].keyFile = bench.app.directory.path(of: "Next.p8")
        bench.service.use(try bench.service.readKeys(apps))
        _ = try await bench.service.manage(.list, app: 0)
        #expect(Set(tokens.withLock { $0 }).count == 2)
    }
}
