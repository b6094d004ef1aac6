import CarillonClient
import CarillonHTTPClient
import CarillonTerminal
import Codes
import LiveActivity
import Loops
import Wire

/// A cluster that is reached by URL and token. Requests are independent, so each may arrive at another node.
struct RemoteCluster: Sendable {
    static let tokenVariable: String = "CARILLON_TOKEN"
    static let options: [CommandOption] = [
        .text("url", "URL", "HTTP API of any node or of a load balancer. Replaces cluster.toml and keys.")
            .variable("CARILLON_URL"),
        .path("token-file", "FILE", "With --url: a file with the HTTP token. Or set CARILLON_TOKEN to the token.")
            .variable("CARILLON_TOKEN_FILE"),
        .path("ca-file", "FILE", "With --url: PEM certificates to trust for HTTPS.").variable("CARILLON_CA_FILE"),
    ]

    private static let retryMilliseconds: Int64 = 200

    let url: String
    private let endpoint: HTTPEndpoint
    private let hasToken: Bool

    /// Returns nil if the command connects over ZeroMQ. Options on the command line take precedence over CARILLON_URL.
    init?(_ program: Program, _ invocation: Invocation) throws(Fault) {
        guard var url = invocation.text("url"), !url.isEmpty || invocation.origin("url") == .commandLine else {
            try invocation.refuse(["token-file", "ca-file"], because: "this option needs --url")
            return nil
        }
        if invocation.origin("url") == .commandLine {
            try invocation.refuse(["endpoint", "as"], because: "cannot be combined with --url")
        } else if ["endpoint", "as", "config"].contains(where: { invocation.origin($0) == .commandLine }) {
            return nil
        }
        while url.hasSuffix("/") { url.removeLast() }
        let parts = url.lowercased().split(separator: "/")
        guard parts.count > 1, ["http:", "https:"].contains(parts[0]), !url.contains(where: { "@?#".contains($0) })
        else {
            throw Fault(
                .badOptionValue, "expected http://HOST:PORT or https://HOST, without credentials or a query",
                at: "--url")
        }
        let token = try Self.token(program, invocation)
        let isLoopback = ["localhost:", "127.0.0.1:", "[::1]:"].contains { (parts[1] + ":").hasPrefix($0) }
        self.url = url
        hasToken = !token.isEmpty
        endpoint = HTTPEndpoint(
            url: url + FrameEnvelope.path,
            headers: ["Content-Type: \(FrameEnvelope.contentType)"]
                + (token.isEmpty ? [] : ["Authorization: Bearer \(token)"]),
            caFile: invocation.text("ca-file"), usesProxy: !isLoopback)
    }

    /// The token; empty if there is none, which only an insecure cluster accepts.
    private static func token(_ program: Program, _ invocation: Invocation) throws(Fault) -> String {
        var (text, source) = (program.environment[tokenVariable] ?? "", tokenVariable)
        if let path = invocation.text("token-file"), text.isEmpty || invocation.origin("token-file") == .commandLine {
            let bytes = SavedText(try CommandFiles.read(path, bytesMax: 4096).get()).bytes
            (text, source) = (String(decoding: bytes, as: UTF8.self), "--token-file")
        }
        let words = text.split(whereSeparator: \.isWhitespace)
        let token = String(words.first ?? "")
        guard words.count <= 1, token.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else {
            throw Fault(.badOptionValue, "expected only the token that carillon keys new --http printed", at: source)
        }
        return token
    }

    func client(timeoutMilliseconds: Int64) -> CarillonProducer {
        CarillonProducer(transport: { message throws(Refusal) in try await send(message, within: timeoutMilliseconds) })
    }

    /// Retries after connection failures and temporary refusals until the timeout, like the ZeroMQ client.
    private func send(_ message: ProducerMessage, within timeout: Int64) async throws(Refusal) -> GatewayMessage {
        let body = FrameEnvelope.encode(message.frames())
        let deadline = Clock.bootMilliseconds() + timeout
        var earlier: Refusal?
        while true {
            let refusal: Refusal
            do throws(Fault) {
                let response = try await endpoint.post(body, timeoutMilliseconds: deadline - Clock.bootMilliseconds())
                let reply = try decode(response)
                guard case .nack(let nack) = reply else { return reply }
                refusal = Self.explain(nack, of: message)
            } catch {
                guard error.code != .noAnswer || Clock.bootMilliseconds() < deadline - Self.retryMilliseconds else {
                    // The last attempt had only the time that was left, so an earlier refusal says more. An event is
                    // different, because that attempt may have been accepted.
                    if case .publish = message { earlier = nil }
                    throw earlier ?? Refusal(Fault(.noAnswer, "no response within \(timeout) ms", at: url))
                }
                refusal = Refusal(Fault(error.code, error.detail, at: url))
            }
            earlier = refusal
            let isLost = refusal.nack == nil && refusal.fault.code.retryable
            guard let wait = isLost ? Self.retryMilliseconds : refusal.nack?.retryMilliseconds,
                wait < deadline - Clock.bootMilliseconds() - Self.retryMilliseconds
            else { throw refusal }
            do { try await Task.sleep(for: .milliseconds(wait)) } catch { throw refusal }
        }
    }

    /// Without a session there are no capabilities, so a node that predates timelines shows only by its refusal.
    static func explain(_ nack: Nack, of message: ProducerMessage) -> Refusal {
        guard case .publish(let event) = message, event.timeline != nil || event.replace else { return Refusal(nack) }
        let isUnknownField: Bool = nack.known == .badField && nack.text.contains("`\(nack.field)`: unknown field")
        guard isUnknownField || nack.known == .malformed && nack.text.contains("no payload frame") else {
            return Refusal(nack)
        }
        return Refusal(Fault(.unsupportedVersion, "this node supports neither timelines nor `replace`; upgrade it"))
    }

    private func decode(_ response: HTTPEndpoint.Response) throws(Fault) -> GatewayMessage {
        if response.status == 200,
            case .success(let message)? = FrameEnvelope.decode(response.body).map(GatewayMessage.decode)
        {
            return message
        }
        if response.status == 401, !hasToken {
            throw Fault(.tokenMissing, "set \(Self.tokenVariable) or pass --token-file")
        }
        let body = response.body
        guard let problem = try? JSONValue(parsing: body.span), let code = problem["code"]?.string.flatMap(Code.named),
            code != .unknownPath, code != .unknownMethod
        else {
            let isTemporary = [429, 502, 503, 504].contains(response.status)
            throw Fault(
                isTemporary ? .noAnswer : .urlUnusable, "unexpected response with HTTP status \(response.status)")
        }
        var nack = Nack(
            code, sequence: nil, field: problem["field"]?.string ?? "", retryMilliseconds: problem["retry_ms"]?.integer)
        nack.text = problem["detail"]?.string ?? nack.text
        return .nack(nack)
    }
}
