import CarillonDelivery
import CarillonHTTP2
import CarillonHTTP2Server
import CarillonPrimitives
import Codes
import LiveActivity
import Loops
import Testing

@testable import CarillonAPNs

/// A whole `ProviderService` in front of a scripted server.
struct ServiceBench {
    let app: TestApp
    let server: ScriptedServer
    let service: ProviderService
    let reports = Lock<[LaneReport]>([])
    let notices = Lock<[ProviderNotice]>([])
    private let dead: [DeadAddress]

    /// The server's name also has the addresses `deadHosts`, which come first.
    init(
        names: [String] = ["localhost"], caOf other: TestApp? = nil, connections: Int = 1,
        options: ServerOptions = ServerOptions(), deafCount: Int = 0,
        deadHosts: [String] = [], change: (inout APNsSettings) -> Void = { _ in },
        script: @escaping ScriptedServer.Script
    ) throws {
        app = try TestApp()
        server = try ScriptedServer(
            authority: app.authority, names: names, options: options, deafCount: deafCount, script: script)
        var settings = (other ?? app).settings(port: server.port, connections: connections)
        settings.apps[0].connectionBurst = 1000
        settings.provesTokens = false
        change(&settings)
        dead = try deadHosts.map { [server] in try DeadAddress($0, port: server.port) }
        let resolver = deadHosts.isEmpty ? Resolver() : .fixed(deadHosts + ["127.0.0.1"])
        service = try ProviderService(settings: settings, resolver: resolver) { [notices] notice in
            notices.withLock { $0.append(notice) }
        }
        service.start { [reports] batch in reports.withLock { $0 += batch } }
    }

    func stop() {
        service.stop(deadlineMilliseconds: 0)
        server.stop()
    }

    /// Reports of one kind so far.
    func count(_ outcome: (LaneReport.Outcome) -> Bool) -> Int {
        reports.withLock { $0.filter { outcome($0.outcome) }.count }
    }

    var acceptedCount: Int { count { $0 == .accepted } }

    /// Offers `numbers` as updates to tokens of their own, and checks that all were taken.
    func offer(_ numbers: Range<Int>, kind: Destination.Kind = .token, sequence: UInt64 = 1) {
        let batch = numbers.map {
            LaneOffer(SharedItem(item(keyHandle: UInt64($0), sequence)), destination: destination($0, kind))
        }
        #expect(service.offer(batch).isEmpty)
    }

    func destination(_ number: Int, _ kind: Destination.Kind = .token) -> Destination {
        let text = String(number, radix: 16)
        return Destination(
            kind: kind, app: 0, address: Array((String(repeating: "0", count: 64 - text.utf8.count) + text).utf8))
    }

    func item(keyHandle: UInt64, _ sequence: UInt64 = 1, important: Bool = false) -> PushItem {
        PushItem(
            keyHandle: keyHandle, sequence: sequence, timestampSeconds: Clock.wallMilliseconds() / 1000, event: .update,
            important: important, quiet: false, priority: 10, expirationSeconds: 0, expiresAtMilliseconds: nil,
            payload: Array(#"{"aps":{"event":"update","content-state":{"n":\#(sequence)}}}"#.utf8),
            layout: PayloadLayout(stampOffset: 8, stampLength: 0, stampInsertion: .beforeMembers))
    }
}

extension ServerRequest {
    var identifier: String { headers.text("apns-id") ?? headers.text("apns-request-id") ?? "" }
    var pathText: String { String(decoding: path, as: UTF8.self) }
    var bodyText: String { String(decoding: body, as: UTF8.self) }
}
