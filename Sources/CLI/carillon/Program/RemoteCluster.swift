import CarillonClient
import CarillonConfiguration
import CarillonHTTPClient
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Loops
import Wire

/// A cluster that is reached by URL and token. Requests are independent, so each may arrive at another node.
struct RemoteCluster: Sendable {
    static let tokenVariable: String = "CARILLON_TOKEN"
    static let urlVariable: String = "CARILLON_URL"
    static let options: [CommandOption] = [
        .text("url", "URL", "HTTP API of one or more nodes, separated by commas. Replaces cluster.toml and keys.")
            .variable(urlVariable).repeatable(),
        .path("token-file", "FILE", "With --url: a file with the HTTP token. Or set CARILLON_TOKEN to the token.")
            .variable("CARILLON_TOKEN_FILE"),
        .path("ca-file", "FILE", "With --url: PEM certificates to trust for HTTPS, in addition to the system's.")
            .variable("CARILLON_CA_FILE"),
        RequestHeaderList.option,
    ]

    private static let missingTokenAdvice: String =
        "set \(tokenVariable) or pass --token-file. Containers get an admin from [admin.NAME] in "
        + "CARILLON_EXTRA_CONFIG with CARILLON_ADMIN_NAME_TOKEN. Other nodes each need that section in cluster.toml, "
        + "and a copy of the file from carillon keys new --role admin --http NAME"
    private static let retryMilliseconds: Int64 = 200
    /// The URL that has responded last, so that a command waits for a silent node only once.
    private static let preferred = Lock<String>("")

    private let nodes: [(url: String, endpoint: HTTPEndpoint)]
    /// The evident reason if the token is refused.
    private let tokenFault: Fault?

    var url: String { nodes.map(\.url).joined(separator: ", ") }

    /// Returns nil if the command connects over ZeroMQ. Options on the command line take precedence over CARILLON_URL.
    init?(_ program: Program, _ invocation: Invocation) throws(Fault) {
        guard let url = invocation.text("url"), !url.isEmpty || invocation.origin("url") == .commandLine else {
            try invocation.refuse(["token-file", "ca-file", "header"], because: "this option needs --url")
            return nil
        }
        if invocation.origin("url") == .commandLine {
            try invocation.refuse(["endpoint", "as"], because: "cannot be combined with --url")
        } else if ["endpoint", "as", "config"].contains(where: { invocation.origin($0) == .commandLine }) {
            return nil
        }
        let (token, file): (String, String?) = try Self.token(program, invocation)
        if token.isEmpty, let file {
            tokenFault = Fault(.tokenMissing, "the token file \(Printable.text(file)) is empty")
        } else if token.isEmpty {
            tokenFault = Fault(.tokenMissing, Self.missingTokenAdvice)
        } else {
            tokenFault = StrayText(inArgument: token).map { Fault(.tokenUnknown, "the token is refused").naming($0) }
        }
        var headers: [String] = ["Content-Type: \(FrameEnvelope.contentType)"]
        if !token.isEmpty { headers.append("Authorization: Bearer \(token)") }
        headers += try RequestHeaderList.read(invocation, besides: headers)
        nodes = try Self.urls(invocation.all("url")).map { url in
            let isLoopback: Bool = Endpoint(httpURL: url)?.isLoopback == true
            let address: String = url + FrameEnvelope.path
            let caFile: String? = invocation.text("ca-file")
            return (url, HTTPEndpoint(url: address, headers: headers, caFile: caFile, usesProxy: !isLoopback))
        }
    }

    /// Splits lists of URLs. A comma in a path belongs to that path, unless a URL follows it.
    static func urls(_ lists: [String]) throws(Fault) -> [String] {
        let expected: String = "expected http://HOST:PORT or https://HOST, without credentials or a query"
        let fault: Fault = Fault(.badOptionValue, expected, at: "--url")
            .naming(lists.compactMap { StrayText(in: $0) }.first)
        var urls: [String] = []
        for list in lists {
            for (index, item) in list.split(whereSeparator: { $0 == "," || $0.isWhitespace }).enumerated() {
                let followsPath: Bool = index > 0 && (urls.last ?? "").split(separator: "/").count > 2
                let isPath: Bool = followsPath && !item.contains(":")
                urls.append(isPath ? urls.removeLast() + "," + item : String(item))
            }
        }
        for index in urls.indices {
            while urls[index].hasSuffix("/") { urls[index].removeLast() }
            guard Endpoint(httpURL: urls[index]) != nil, !urls[index].contains(where: "@?#".contains) else {
                throw fault
            }
        }
        guard !urls.isEmpty else { throw fault }
        return urls
    }

    /// The token, and its file if it came from one. It is empty if there is none, which only an insecure cluster
    /// accepts.
    private static func token(_ program: Program, _ invocation: Invocation) throws(Fault) -> (String, file: String?) {
        var file: String?
        var text = program.environment[tokenVariable] ?? ""
        var source = tokenVariable
        if let path = invocation.text("token-file"), text.isEmpty || invocation.origin("token-file") == .commandLine {
            let bytes = SavedText(try CommandFiles.read(path, bytesMax: 4096).get()).bytes
            text = String(decoding: bytes, as: UTF8.self)
            source = "--token-file"
            file = path
        }
        let words = text.split(whereSeparator: \.isWhitespace)
        let token = String(words.first ?? "")
        guard words.count <= 1, token.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else {
            throw Fault(.badOptionValue, "expected only the token that carillon keys new --http printed", at: source)
                .naming(StrayText(in: text))
        }
        return (token, file)
    }

    func client(timeoutMilliseconds: Int64) -> CarillonProducer {
        CarillonProducer(transport: { message throws(Refusal) in try await send(message, within: timeoutMilliseconds) })
    }

    var urlCount: Int { nodes.count }

    /// Makes the next request begin with the URL after the one that has responded last.
    func preferNextURL() {
        Self.preferred.withLock { preferred in
            preferred = nodes[((nodes.firstIndex { $0.url == preferred } ?? 0) + 1) % nodes.count].url
        }
    }

    /// Throws if the cluster has no node of this name. A relayed request would only get no response.
    static func requireMember(_ name: String, _ client: CarillonProducer) throws(Fault) {
        let status: [UInt8] = try Waiting.value { () throws(Refusal) in try await client.nodeStatus() }
        guard let roster = Roster(try NodeResponse.read(status).get()) else { return }
        guard !roster.names.contains(name), !roster.retired.contains(name) else { return }
        throw Fault(.unknownMember, "\(Printable.text(name)) is not a member of the cluster", at: "--node")
    }

    /// Retries after connection failures and temporary refusals until the timeout, like the ZeroMQ client. Each URL
    /// gets the whole timeout once, because a slow request cannot be told from a silent node.
    private func send(_ message: ProducerMessage, within timeout: Int64) async throws(Refusal) -> GatewayMessage {
        let body = FrameEnvelope.encode(message.frames())
        var deadline: Int64 = Clock.bootMilliseconds() + timeout
        var earlier: Refusal?
        let preferred: String = Self.preferred.withLock { $0 }
        let first: Int = nodes.firstIndex { $0.url == preferred } ?? 0
        var attempts: Int = 0
        while true {
            let node: (url: String, endpoint: HTTPEndpoint) = nodes[(first + attempts) % nodes.count]
            attempts += 1
            let refusal: Refusal
            do throws(Fault) {
                let left: Int64 = deadline - Clock.bootMilliseconds()
                let reply = try decode(try await node.endpoint.post(body, timeoutMilliseconds: left))
                Self.preferred.withLock { $0 = node.url }
                guard case .nack(let nack) = reply else { return reply }
                refusal = Refusal(nack)
                // A node that has just been cut off may take all the time to notice.
                if nack.mayBeServedElsewhere, attempts < nodes.count { deadline = Clock.bootMilliseconds() + timeout }
            } catch {
                if attempts < nodes.count {
                    deadline = Clock.bootMilliseconds() + timeout
                    continue
                }
                guard error.code != .noAnswer || Clock.bootMilliseconds() < deadline - Self.retryMilliseconds else {
                    // The last attempt had only the time that was left, so an earlier refusal says more. An event is
                    // different, because that attempt may have been accepted.
                    if case .publish = message { earlier = nil }
                    throw earlier ?? Refusal(Fault(.noAnswer, "no response within \(timeout) ms", at: url))
                }
                refusal = Refusal(Fault(error.code, error.detail, at: node.url))
            }
            // What one node has answered says more than that another is down, except of an event, as above.
            let isEvent: Bool = if case .publish = message { true } else { false }
            if refusal.nack != nil || earlier?.nack == nil || !refusal.fault.code.retryable || isEvent {
                earlier = refusal
            }
            let isLost = refusal.nack == nil && refusal.fault.code.retryable
            guard let wait = isLost ? Self.retryMilliseconds : refusal.nack?.retryMilliseconds,
                wait < deadline - Clock.bootMilliseconds() - Self.retryMilliseconds
            else { throw earlier ?? refusal }
            do { try await Task.sleep(for: .milliseconds(wait)) } catch { throw refusal }
        }
    }

    private func decode(_ response: HTTPEndpoint.Response) throws(Fault) -> GatewayMessage {
        if response.status == 200,
            case .success(let message)? = FrameEnvelope.decode(response.body).map(GatewayMessage.decode)
        {
            return message
        }
        let body = response.body
        guard let problem = try? JSONValue(parsing: body.span), let code = problem["code"]?.string.flatMap(Code.named),
            code != .unknownPath, code != .unknownMethod
        else {
            let isTemporary = [429, 502, 503, 504].contains(response.status)
            throw Fault(
                isTemporary ? .noAnswer : .urlUnusable,
                "unexpected response with HTTP status \(response.status)" + Self.advice(forProxyStatus: response.status)
            )
        }
        if response.status == 401, let tokenFault { throw tokenFault }
        var nack = Nack(
            code, sequence: nil, field: problem["field"]?.string ?? "", retryMilliseconds: problem["retry_ms"]?.integer)
        nack.text = problem["detail"]?.string ?? nack.text
        return .nack(nack)
    }

    private static func advice(forProxyStatus status: Int) -> String {
        switch status {
        case 302, 401, 403: "; if an access proxy needs credentials, pass them with --header"
        case 502, 503:
            "; the load balancer may have no ready node. Give --url a node's own address, or run the command on a "
                + "node, as in: docker exec carillon carillon status"
        default: ""
        }
    }
}
