import CarillonHTTP2
import CarillonHTTP2Server
import CarillonPrimitives
import Codes
import Loops
import Testing

@testable import CarillonAPNs

/// The ways in which a connection can be useless although it is open and answers every PING.
private enum Illness: String, CaseIterable {
    case responds500
    case responds503
    case refusesStreams
    case resetsEverySecondStream
    case neverResponds
    case respondsOncePerSecond
    case allowsNoStream
    case respondsWithGarbage

    /// Where only time can tell, a request has to wait for it.
    var secondsMax: Int64 { self == .neverResponds || self == .respondsOncePerSecond ? 13 : 5 }
}

/// The first connections of a server are sick from some request on; all others are well.
private struct Ward {
    var illness: Illness
    var sickConnections = 1
    var wellRequests = 0
    var seen: [Int: Int] = [:]
    var heldBack: [ServerRequest] = []
    var answeredAt: Int64 = 0

    mutating func serve(_ turn: inout ScriptedServer.Turn) {
        for request in turn.requests {
            seen[turn.connection, default: 0] += 1
            let isSick = turn.connection < sickConnections && seen[turn.connection, default: 0] > wellRequests
            if isSick { fail(request, &turn) } else { turn.respond(request) }
        }
    }

    private mutating func fail(_ request: ServerRequest, _ turn: inout ScriptedServer.Turn) {
        switch illness {
        case .responds500: turn.respond(request, 500, body: #"{"reason":"InternalServerError"}"#)
        case .responds503: turn.respond(request, 503, body: #"{"reason":"ServiceUnavailable"}"#)
        case .refusesStreams: turn.reset(request, .refusedStream)
        case .resetsEverySecondStream:
            if request.stream % 4 == 1 { turn.reset(request, .refusedStream) } else { turn.respond(request) }
        case .neverResponds: break
        case .respondsOncePerSecond:
            let now = Clock.bootMilliseconds()
            guard now - answeredAt >= 1000 else { return }
            answeredAt = now
            turn.respond(request)
        case .allowsNoStream:
            turn.respond(request)
            turn.limit(0)
        case .respondsWithGarbage: turn.respond(request, 599, body: "<html>\u{0}")
        }
    }
}

@Suite struct SickConnectionTests {
    private func bench(_ ward: Ward, connections: Int = 1) throws -> ServiceBench {
        let ward = Lock(ward)
        return try ServiceBench(connections: connections) { turn in ward.withLock { $0.serve(&turn) } }
    }

    private func expectService(_ bench: ServiceBench, _ count: Int, within seconds: Int64) {
        let start = Clock.bootMilliseconds()
        expectSoon("all are served") { bench.acceptedCount == count }
        let took = Clock.bootMilliseconds() - start
        #expect(took < seconds * 1000, "it took \(took) ms")
    }

    /// One connection may be open, and the first is sick from its first answer.
    @Test(arguments: Illness.allCases) fileprivate func aSickConnectionIsReplaced(illness: Illness) throws {
        let bench = try bench(Ward(illness: illness))
        bench.offer(0..<60)
        expectService(bench, 60, within: illness.secondsMax)
        if illness != .resetsEverySecondStream {
            let notice = bench.notices.withLock { $0.first { $0.fault.code == .apnsConnectionReplaced } }
            #expect(notice?.fault.detail.contains("connection 1 for com.example.MyApp") == true)
            expectSoon("the figures say so") { bench.service.statistics().apps[0].lastReplaced?.connection == 1 }
        }
        #expect(bench.server.acceptedCount <= 3)
        bench.stop()
    }

    /// The connection has served many requests before it falls sick, and the other connections stay healthy.
    @Test(arguments: Illness.allCases) fileprivate func itMayHaveServedLong(illness: Illness) throws {
        let bench = try bench(Ward(illness: illness, wellRequests: 1000), connections: 3)
        bench.offer(0..<3000)
        expectService(bench, 3000, within: illness.secondsMax)
        bench.offer(3000..<4000)
        expectService(bench, 4000, within: illness.secondsMax)
        #expect(bench.server.acceptedCount <= 6)
        bench.stop()
    }
}
