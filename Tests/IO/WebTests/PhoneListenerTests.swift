import COpenSSL
import CarillonAPI
import Codes
import Foundation
import LiveActivity
import Loops
import Testing
import Wire

@testable import CarillonWeb

/// The phone listener on two threads, in front of a core that the test plays.
struct PhoneListenerTests {
    private final class World {
        typealias Asked = (sequence: Int64, caller: HTTPCaller, isDeferred: Bool)

        private static let secret: [UInt8] = Array(String(repeating: "s", count: 32).utf8)

        let service: WebService
        /// A thread that reports an invalid JWT signals `isHeld`, and then waits for `release`.
        private let isHeld = Wakeup()
        private let release = Wakeup()
        private let mailbox = Mailbox<ListenerRequest>(capacity: 1000)

        init(connections: Int = 1000, requestsPerMinute: Int = 120, delayMillisecondsMax: Int64 = 60_000) throws {
            let place = WebSettings.Place(host: "127.0.0.1", port: 0)
            var settings = WebSettings()
            (settings.api, settings.limits.connections) = (place, connections)
            settings.phones = WebSettings.Phones(place, requestsPerMinute: requestsPerMinute, tokensPerDay: 200)
            settings.phones?.threads = 2
            settings.phones?.gatherMilliseconds = 10
            settings.phones?.delayMillisecondsMax = delayMillisecondsMax
            let node = ListenerNode(
                asked: mailbox, limitReached: { _, _, _ in nil }, batchRefused: { _ in }, workRefused: { _ in },
                linter: { _, _ in .failure(Fault(.notAllowed)) }, metrics: { _ in "" },
                refused: { [isHeld, release] _, _ in
                    isHeld.signal()
                    release.wait()
                }, warn: { _ in })
            service = try WebService(settings, node)
            let path: String = NSTemporaryDirectory() + "carillon-\(UUID()).secret"
            try Data(Self.secret).write(to: URL(fileURLWithPath: path))
            defer { try? FileManager.default.removeItem(atPath: path) }
            service.use(PhoneKeys(byApp: ["cricket": [try PhoneKey(algorithm: "HS256", path: path, place: "")]]))
            service.start()
        }

        /// Sends a request of `device` on a new connection.
        func send(from device: String, isCheck: Bool = true) throws -> RawHTTP {
            let client = try RawHTTP(port: try #require(service.phonePort))
            client.request(
                "POST", "/v1/apps/cricket/activities/match/" + (isCheck ? "cards/check" : "tokens"),
                ["Authorization: Bearer " + Self.jwt(device)], isCheck ? #"{"generation":1}"# : #"{"token":"ab12"}"#)
            return client
        }

        func signOut(_ device: String) throws -> RawHTTP {
            let client = try RawHTTP(port: try #require(service.phonePort))
            let header: String = "Authorization: Bearer " + Self.jwt(device)
            client.request("POST", "/v1/apps/cricket/devices/remove", [header], #"{"end":true}"#)
            return client
        }

        /// Blocks the thread that serves this connection, until the test ends.
        func holdThread(of client: RawHTTP) throws {
            client.request("POST", "/v1/apps/cricket/devices")
            try #require(isHeld.wait(milliseconds: 20_000))
        }

        /// Waits until the core has been asked `count` times.
        func asked(_ count: Int = 1) throws -> [Asked] {
            var (found, batch): ([Asked], [ListenerRequest]) = ([], [])
            while found.count < count {
                try #require(mailbox.wakeup.wait(milliseconds: 20_000))
                mailbox.wakeup.clear()
                mailbox.take(into: &batch)
                for case .message(let message, let caller) in batch {
                    found.append((message.sequence, caller, caller.isDeferred(message)))
                }
            }
            return found
        }

        func respond(to request: Asked, _ refusal: Code? = nil) {
            let message: GatewayMessage =
                refusal.map { .nack(Nack($0, sequence: request.sequence, retryMilliseconds: 100)) }
                ?? GatewayMessage(devices: ["keep": .bool(true)], sequence: request.sequence)
            service.responses(phoneThread: request.caller.phoneThread).post(.frames(message.frames(), to: ""))
        }

        func end() {
            release.signal()
            service.stop()
        }

        private static func jwt(_ device: String) -> String {
            let expiry: Int64 = Clock.wallMilliseconds() / 1000 + 600
            let claims = #"{"app":"cricket","sub":"","device":"\#(device)","exp":\#(expiry),"activities":[""]}"#
            let parts: [String] = [#"{"alg":"HS256"}"#, claims].map { Base64.encodeURLSafe(Array($0.utf8)) }
            let signed: [UInt8] = Array(parts.joined(separator: ".").utf8)
            var mac: [UInt8] = Array(repeating: 0, count: 32)
            EVP_Q_mac(nil, "HMAC", nil, "SHA256", nil, secret, secret.count, signed, signed.count, &mac, 32, nil)
            return (parts + [Base64.encodeURLSafe(mac)]).joined(separator: ".")
        }
    }

    @Test func anotherThreadServesWhileOneIsBusyAndTheDevicesQuotaHolds() throws {
        let world = try World(requestsPerMinute: 2)
        defer { world.end() }
        var threads: Set<Int?> = []
        for round in 0..<2 {
            let client: RawHTTP = try world.send(from: "ann")
            let request: World.Asked = try world.asked()[0]
            threads.insert(request.caller.phoneThread)
            world.respond(to: request)
            #expect(try client.response().body == #"{"keep":true}"#)
            if round == 0 { try world.holdThread(of: client) }
        }
        #expect(threads == [0, 1])
        #expect(try world.send(from: "ann").response().status == 429)
    }

    @Test func aSignOutIsAdmittedAsUrgentButOvertakesNothing() throws {
        let world = try World()
        defer { world.end() }
        let client: RawHTTP = try world.signOut("ann")
        let request: World.Asked = try world.asked()[0]
        #expect(request.isDeferred && !request.caller.mayWait)
        world.respond(to: request)
        #expect(try client.response().status == 200)
    }

    @Test(arguments: [(0, 0), (3, 3), (30, 10)] as [(Int64, Int64)])
    func aBusyThreadHoldsRequestsNoLongerThanTheWindow(window: Int64, step: Int64) {
        let place = WebSettings.Place(host: "127.0.0.1", port: 0)
        var settings = WebSettings.Phones(place, requestsPerMinute: 1, tokensPerDay: 1)
        settings.gatherMilliseconds = window
        #expect(PhoneIntake(settings, connections: 1, core: Mailbox(capacity: 1)).stepMilliseconds == step)
    }

    @Test func aNewConnectionEvictsOneOfAnotherThread() throws {
        let world = try World(connections: 1)
        defer { world.end() }
        let first = try RawHTTP(port: try #require(world.service.phonePort))
        try world.holdThread(of: first)
        let second: RawHTTP = try world.send(from: "bob")
        world.respond(to: try world.asked()[0])
        #expect(try second.response().status == 200)
        #expect(first.isEnded)
        #expect(world.service.phoneCounts?.refused == 1)
    }

    @Test func behindAStandingQueueChecksAreRefusedAtOnceAndTokensPass() throws {
        let world = try World(delayMillisecondsMax: 0)
        defer { world.end() }
        let waiting: [RawHTTP] = try (0..<8).map { try world.send(from: "d\($0)") }
        let checks: [World.Asked] = try world.asked(waiting.count)
        let refusal: RawHTTP.Response = try world.send(from: "late").response()
        #expect(refusal.status == 503 && refusal.header.contains("Retry-After: "))
        #expect(world.service.phoneCounts?.responses[503] == 1)
        #expect(world.service.phoneCounts?.lastTurnedAway?.reason.contains("several seconds") == true)

        let token: RawHTTP = try world.send(from: "urgent", isCheck: false)
        let urgent: World.Asked = try world.asked()[0]
        #expect(!urgent.isDeferred)
        #expect(checks.allSatisfy { $0.isDeferred && $0.caller.owner != urgent.caller.owner })
        world.respond(to: urgent)
        #expect(try token.response().status == 200)

        for check in checks { world.respond(to: check) }
        #expect(try waiting.allSatisfy { try $0.response().status == 200 })
        let retry: RawHTTP = try world.send(from: "late")
        world.respond(to: try world.asked()[0])
        #expect(try retry.response().status == 200)
    }

    @Test func underOverloadChecksGetSpreadRetriesWhileTokensAndEventsPass() throws {
        let world = try World(connections: 64)
        defer { world.end() }
        let waiting: [RawHTTP] = try (0..<32).map { try world.send(from: "d\($0)") }
        let requests: [World.Asked] = try world.asked(waiting.count)
        let refusals: [RawHTTP.Response] = try (0..<24).map { try world.send(from: "late\($0)").response() }
        #expect(refusals.allSatisfy { $0.status == 503 })
        let delays: [Int] = refusals.compactMap { $0.header.firstMatch(of: /Retry-After: (\d+)/).flatMap { Int($0.1) } }
        #expect(delays.count == refusals.count && Set(delays).count > 1)
        #expect(world.service.phoneCounts?.lastTurnedAway != nil)

        let token: RawHTTP = try world.send(from: "urgent", isCheck: false)
        let producer = try RawHTTP(port: try #require(world.service.apiPort))
        producer.request("POST", "/v1/apps/cricket/channels/a/events", ["Idempotency-Key: 1"], #"{"aps":{}}"#)
        let passed: [World.Asked] = try world.asked(2)
        world.respond(to: try #require(passed.first { $0.caller.phoneThread != nil }), .overloaded)
        #expect(try token.response().body.contains("Too many requests of phones"))

        for request in requests { world.respond(to: request) }
        #expect(try waiting.allSatisfy { try $0.response().status == 200 })
        let next: RawHTTP = try world.send(from: "late0")
        world.respond(to: try world.asked()[0])
        #expect(try next.response().status == 200)
    }
}
