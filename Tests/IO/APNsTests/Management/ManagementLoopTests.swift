import CarillonHTTP2
import CarillonHTTP2Server
import Codes
import LiveActivity
import Loops
import Testing

@testable import CarillonAPNs

private let channel = "dHN0LXNyY2gtY2hubA=="
private let channelID = Array(channel.utf8)

/// A management loop in front of a scripted server.
private struct Bench {
    let app: TestApp
    let server: ScriptedServer
    let loop: ManagementLoop
    let watch: ManagementWatch
    let resolver: Resolver
    let notices = Lock<[ProviderNotice]>([])

    init(
        names: [String] = ["localhost"], caOf other: TestApp? = nil, resolver: Resolver = Resolver(),
        change: (inout APNsSettings) -> Void = { _ in }, script: @escaping ScriptedServer.Script
    ) throws {
        self.resolver = resolver
        app = try TestApp()
        server = try ScriptedServer(authority: app.authority, names: names, script: script)
        var settings = (other ?? app).settings(port: server.port)
        change(&settings)
        let reporter = Reporter { [notices] notice in notices.withLock { $0.append(notice) } }
        let contexts = try AppContext.make(settings, reporter)
        watch = contexts[0].management
        loop = ManagementLoop(contexts: contexts, settings: settings, resolver: resolver)
        loop.start()
    }

    func stop() {
        loop.stop()
        resolver.stop()
        server.stop()
    }

    func fault(_ operation: ChannelOperation) async -> Fault? {
        do throws(Fault) {
            _ = try await loop.perform(operation, app: 0)
            return nil
        } catch {
            return error
        }
    }
}

@Suite struct ManagementLoopTests {
    @Test func everyOperationSpeaksAsAppleWrites() async throws {
        let seen = Lock<[String]>([])
        let bench = try Bench { turn in
            for request in turn.requests {
                let text = String(decoding: request.method + [0x20] + request.path, as: UTF8.self)
                let extra = request.headers.text("apns-channel-id").map { " " + $0 } ?? ""
                seen.withLock { $0.append(text + extra + " " + String(decoding: request.body, as: UTF8.self)) }
                switch text {
                case "POST /1/apps/com.example.MyApp/channels":
                    turn.respond(request, 201, fields: [("apns-channel-id", channel)])
                case "GET /1/apps/com.example.MyApp/channels":
                    turn.respond(request, body: #"{"message-storage-policy":1,"push-type":"LiveActivity"}"#)
                case "DELETE /1/apps/com.example.MyApp/channels": turn.respond(request, 204)
                default: turn.respond(request, body: #"{"channels":["\#(channel)"]}"#)
                }
            }
        }
        #expect(try await bench.loop.perform(.create(.mostRecent), app: 0) == .created(channelID: channelID))
        #expect(try await bench.loop.perform(.read(channelID: channelID), app: 0) == .policy(.mostRecent))
        #expect(try await bench.loop.perform(.delete(channelID: channelID), app: 0) == .deleted)
        #expect(try await bench.loop.perform(.list, app: 0) == .listed([channelID]))
        #expect(
            seen.withLock { $0 } == [
                #"POST /1/apps/com.example.MyApp/channels {"message-storage-policy":1,"push-type":"LiveActivity"}"#,
                "GET /1/apps/com.example.MyApp/channels \(channel) ",
                "DELETE /1/apps/com.example.MyApp/channels \(channel) ",
                "GET /1/apps/com.example.MyApp/all-channels ",
            ])
        // One connection for all; on a machine that is overloaded the first may run into its time-out.
        #expect((1...2).contains(bench.server.acceptedCount))
        bench.stop()
    }

    @Test func badPathMeansGoneUnlessTheChannelIsListed() async throws {
        let bench = try Bench { turn in
            for request in turn.requests {
                let isList = request.headers.text("apns-channel-id") == nil
                let body = isList ? #"{"channels":["\#(channel)"]}"# : #"{"reason":"BadPath"}"#
                turn.respond(request, isList ? 200 : 404, body: body)
            }
        }
        defer { bench.stop() }
        let gone = Array("AAAA".utf8)
        #expect(try await bench.loop.perform(.delete(channelID: gone), app: 0) == .missing)
        #expect(try await bench.loop.perform(.read(channelID: gone), app: 0) == .missing)
        #expect(await bench.fault(.read(channelID: channelID))?.code == .apnsBusy)
    }

    @Test func listsTenThousandChannels() async throws {
        let channels = (0..<10_000).map { number in "AAAA\(100_000 + number)BBBBBBBBBBBB==" }
        let body = "{\"channels\":[" + channels.map { "\"\($0)\"" }.joined(separator: ",") + "]}"
        #expect(body.utf8.count > 260_000)
        let bench = try Bench { turn in
            for request in turn.requests { turn.respond(request, body: body) }
        }
        #expect(try await bench.loop.perform(.list, app: 0) == .listed(channels.map { Array($0.utf8) }))
        bench.stop()
    }

    @Test func refusalsCarryApplesReason() async throws {
        let bench = try Bench { turn in
            for request in turn.requests {
                switch request.method.first {
                case UInt8(ascii: "D"): turn.respond(request, 400, body: #"{"reason":"ChannelNotRegistered"}"#)
                case UInt8(ascii: "P"): turn.respond(request, 400, body: #"{"reason":"CannotCreateChannelConfig"}"#)
                default: turn.respond(request, 429, body: #"{"reason":"TooManyRequests"}"#)
                }
            }
        }
        #expect(try await bench.loop.perform(.delete(channelID: channelID), app: 0) == .missing)
        let limit = await bench.fault(.create(.none))
        #expect(limit?.code == .apnsRefused)
        #expect(limit?.detail.contains("CannotCreateChannelConfig for com.example.MyApp in simulator") == true)
        #expect(await bench.fault(.list)?.code == .apnsBusy)
        #expect(await bench.fault(.read(channelID: Array("no\r\nchannel".utf8)))?.code == .badChannelID)
        bench.stop()
    }

    @Test func lostResponsesAreAskedAgainExceptForCreate() async throws {
        let count = Lock(0)
        let bench = try Bench { turn in
            for request in turn.requests {
                let number = count.withLock { count in
                    count += 1
                    return count
                }
                if request.method.first == UInt8(ascii: "P") || number == 1 {
                    turn.close()
                } else {
                    turn.respond(request, body: #"{"channels":[]}"#)
                }
            }
        }
        #expect(try await bench.loop.perform(.list, app: 0) == .listed([]))
        #expect(count.withLock { $0 } == 2)
        #expect(await bench.fault(.create(.none))?.code == .apnsAnswerLost)
        #expect(count.withLock { $0 } == 3)
        bench.stop()
    }

    /// Other connections work: a channel can be made although the first one does not serve.
    @Test(arguments: ["answers 500", "answers 503", "refuses", "is silent"])
    func aSickConnectionIsReplaced(fault: String) async throws {
        let bench = try Bench(change: { $0.requestTimeoutMilliseconds = 500 }) { turn in
            for request in turn.requests {
                switch (turn.connection, fault) {
                case (0, "answers 500"): turn.respond(request, 500, body: #"{"reason":"InternalServerError"}"#)
                case (0, "answers 503"): turn.respond(request, 503, body: #"{"reason":"ServiceUnavailable"}"#)
                case (0, "refuses"): turn.reset(request, .refusedStream)
                case (0, _): break
                default: turn.respond(request, 201, fields: [("apns-channel-id", channel)])
                }
            }
        }
        // The outcome of a create is unknown after silence or a 500, so the caller asks again.
        if fault == "is silent" || fault == "answers 500" {
            #expect(await bench.fault(.create(.none))?.code == .apnsAnswerLost)
        }
        #expect(try await bench.loop.perform(.create(.none), app: 0) == .created(channelID: channelID))
        #expect(bench.server.acceptedCount == 2)
        #expect(bench.notices.withLock { $0.map(\.fault.code) }.contains(.apnsConnectionReplaced))
        let replaced = bench.watch.replacements.last
        #expect(replaced?.connection == 1)
        #expect(replaced?.reason.isEmpty == false)
        bench.stop()
    }

    @Test func aRetryAfterIsNamedWhileItStands() async throws {
        let bench = try Bench { turn in
            for request in turn.requests { turn.respond(request, 503, fields: [("retry-after", "900")]) }
        }
        #expect(await bench.fault(.list)?.code == .apnsBusy)
        let detail = await bench.fault(.list)?.detail ?? ""
        #expect(detail.contains("Retry-After, backing off until"), "\(detail)")
        bench.stop()
    }

    @Test func whileEveryConnectionIsSickFewAreOpened() async throws {
        let bench = try Bench { turn in
            for request in turn.requests { turn.respond(request, 500, body: #"{"reason":"InternalServerError"}"#) }
        }
        for _ in 0..<20 { #expect(await bench.fault(.list)?.code == .apnsBusy) }
        // Twice as long after each: eight within the minute that a slow machine may take.
        #expect((2...8).contains(bench.server.acceptedCount))
        bench.stop()
    }

    @Test func aChannelThatIsGoneIsNoFault() async throws {
        let bench = try Bench { turn in
            for request in turn.requests { turn.respond(request, 400, body: #"{"reason":"ChannelNotRegistered"}"#) }
        }
        #expect(try await bench.loop.perform(.read(channelID: channelID), app: 0) == .missing)
        bench.stop()
    }

    @Test func silentServerEndsInATimeout() async throws {
        let bench = try Bench(change: {
            $0.requestTimeoutMilliseconds = 200
            $0.connectTimeoutMilliseconds = 300
        }) { _ in }
        #expect(await bench.fault(.list)?.code == .apnsTimeout)
        #expect(await bench.fault(.create(.none))?.code == .apnsAnswerLost)
        bench.stop()
    }

    @Test func wrongAuthorityAndWrongNameAreFaults() async throws {
        let stranger = try TestApp()
        let untrusted = try Bench(caOf: stranger) { _ in }
        #expect(await untrusted.fault(.list)?.code == .unknownAuthority)
        untrusted.stop()
        let misnamed = try Bench(names: ["other.example"]) { _ in }
        #expect(await misnamed.fault(.list)?.code == .wrongServerName)
        #expect(misnamed.notices.withLock { $0.map(\.fault.code) } == [.wrongServerName])
        misnamed.stop()
    }

    @Test func nobodyThereIsAFault() async throws {
        let bench = try Bench(change: { $0.apps[0].manage = APNsEndpoint(host: "127.0.0.1", port: 1) }) { _ in }
        #expect(await bench.fault(.list)?.code == .connectFailed)
        bench.stop()
        #expect(await bench.fault(.list)?.code == .apnsStopped)
    }

    /// 127.0.0.2 is this machine as well, and the server does not listen there.
    @Test func anAddressThatRefusesIsFollowedByTheNext() async throws {
        let bench = try Bench(resolver: .fixed(["127.0.0.2", "127.0.0.3", "127.0.0.1"])) { turn in
            for request in turn.requests { turn.respond(request, body: #"{"channels":[]}"#) }
        }
        #expect(try await bench.loop.perform(.list, app: 0) == .listed([]), "within one attempt")
        bench.stop()
    }

    @Test func addressesThatSwallowEverythingCostNoAttempt() async throws {
        let bench = try Bench(
            resolver: .fixed(["127.0.0.2", "127.0.0.3", "127.0.0.1"]),
            change: { $0.connectTimeoutMilliseconds = 60_000 }
        ) { turn in
            for request in turn.requests { turn.respond(request, 201, fields: [("apns-channel-id", channel)]) }
        }
        let dead = try ["127.0.0.2", "127.0.0.3"].map { try DeadAddress($0, port: bench.server.port) }
        #expect(try await bench.loop.perform(.create(.none), app: 0) == .created(channelID: channelID))
        bench.stop()
        withExtendedLifetime(dead) {}
    }

    @Test func aHostWithoutAddressesIsAFault() async throws {
        let bench = try Bench(resolver: .fixed([])) { _ in }
        #expect(await bench.fault(.list)?.code == .apnsUnreachable)
        bench.stop()
    }

    @Test func refusedTokenIsSaidOnceAndNotSignedAgain() async throws {
        let authorizations = Lock<Set<String>>([])
        let bench = try Bench { turn in
            for request in turn.requests {
                authorizations.withLock { _ = $0.insert(request.headers.text("authorization") ?? "") }
                turn.respond(
                    request, 403, date: "Mon, 21 Sep 2026 14:13:20 GMT",
                    body: #"{"reason":"ExpiredProviderToken"}"#)
            }
        }
        for _ in 0..<5 { #expect(await bench.fault(.list)?.code == .providerTokenRefused) }
        #expect(authorizations.withLock { $0.count } == 1)
        let codes = bench.notices.withLock { $0.map(\.fault.code) }
        #expect(codes.filter { $0 == .providerTokenRefused }.count == 1)
        #expect(codes.filter { $0 == .clockSkew }.count == 1)
        bench.stop()
    }

    @Test func manyAtOnceAllGetTheirResponse() async throws {
        let open = Lock((now: 0, beforeFirst: 0, answered: false))
        let bench = try Bench { turn in
            for request in turn.requests {
                open.withLock { if !$0.answered { $0.beforeFirst += 1 } }
                open.withLock { $0.answered = true }
                turn.respond(request, body: #"{"message-storage-policy":0,"push-type":"LiveActivity"}"#)
            }
        }
        let loop = bench.loop
        let responses = await withTaskGroup(of: Bool.self) { group in
            for number in 0..<200 {
                group.addTask {
                    let response = try? await loop.perform(.read(channelID: Array("A\(number)".utf8)), app: 0)
                    return response == .policy(StoragePolicy.none)
                }
            }
            return await group.reduce(into: 0) { $0 += $1 ? 1 : 0 }
        }
        #expect(responses == 200)
        #expect(open.withLock { $0.beforeFirst } == 1)
        bench.stop()
    }
}
