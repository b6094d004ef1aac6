import CLinux
import Codes

@testable import CarillonHTTP2
@testable import CarillonHTTP2Server

/// Frames behind a handshake that went well, over a socket of this machine: the sessions have no other way in.
extension Decoder {
    /// A client that is none sends them; the simulator's side.
    static let http2Server = Decoder("http2-server") { bytes in HostileLink.complaint(about: bytes, toServer: true) }

    /// APNs, or whoever answers in its place, sends them while three requests are open.
    static let http2Client = Decoder("http2-client") { bytes in HostileLink.complaint(about: bytes, toServer: false) }
}

/// One connection, both ends in this thread.
private final class HostileLink {
    private struct Ground {
        let server: TLSServerContext
        let client: TLSClientContext
    }

    private static let ground: Result<Ground, Fault> = Result { () throws(Fault) in
        let authority = try CertificateAuthority()
        let issued = try authority.issue(names: ["localhost"])
        return Ground(
            server: try TLSServerContext(TLSServerSettings(credentials: issued.credentials)),
            client: try TLSClientContext(TLSClientSettings(authorities: .bytes(authority.certificatePEM))))
    }

    private let client: ClientConnection
    private let server: ServerConnection
    private var responses: [ClientEvent] = []
    private static let tags: [UInt64] = [1, 2, 3]

    private init() throws(Fault) {
        let ground = try Self.ground.get()
        let listener = try Listener(host: "127.0.0.1", port: 0)
        client = try ClientConnection(
            context: ground.client, serverName: "localhost", address: listener.address)
        var accepted: Int32?
        while accepted == nil { accepted = try listener.accept() }
        server = try ServerConnection(context: ground.server, accepted: accepted ?? -1)
    }

    private func turn() {
        var events: [ServerEvent] = []
        client.ready(readable: true, writable: true, into: &responses)
        client.flush(into: &responses)
        server.ready(readable: true, writable: true, into: &events)
        for case .request(let request) in events where request.stream == 3 {
            server.respond(stream: request.stream, status: 200, headers: HeaderBlock(), body: Array("{}".utf8))
        }
        server.flush(into: &events)
    }

    static func complaint(about bytes: [UInt8], toServer: Bool) -> String? {
        do throws(Fault) {
            return try HostileLink().complaint(about: bytes, toServer: toServer)
        } catch { return "no connection: \(error)" }
    }

    private func complaint(about bytes: [UInt8], toServer: Bool) throws(Fault) -> String? {
        for _ in 0..<1_000 where !(client.isEstablished && server.isEstablished) { turn() }
        guard client.isEstablished, server.isEstablished else { return "the handshake does not end" }
        // The server's settings say how many requests it takes at once.
        for _ in 0..<1_000 where client.peerMaxConcurrentStreams < Self.tags.count { turn() }
        let template = RequestTemplate(
            method: "POST", authority: "localhost", fields: [.variable("apns-id", indexing: .never)])
        for tag in Self.tags {
            let request = ClientRequest(template: template, path: Array("/3/device/\(tag)".utf8), body: [123, 125])
            guard client.submit(request, tag: tag) else { return "a request was not taken" }
        }
        let channel = toServer ? client.channel : server.channel
        if !toServer { for _ in 0..<4 { turn() } }
        for start in stride(from: 0, to: min(bytes.count, 65_536), by: 16_384) where channel.hasRoom {
            try bytes[start..<min(start + 16_384, bytes.count)].withUnsafeBufferPointer { (piece) throws(Fault) in
                if let base = piece.baseAddress { try channel.stage(base, piece.count) }
            }
        }
        try channel.flush()
        for _ in 0..<6 { turn() }
        client.close(into: &responses)
        let reported = responses.compactMap { event -> UInt64? in
            switch event {
            case .response(let response): response.tag
            case .streamFailed(let tag, _): tag
            default: nil
            }
        }
        return reported.sorted() == Self.tags ? nil : "requests 1, 2 and 3 were reported as \(reported)"
    }
}
