import CarillonAPI
import CarillonOverview
import CarillonPages
import LiveActivity
import Wire

/// What the HTTP door makes of a request. The decoder `producer` covers what a node does with the result.
extension Decoder {
    private static let requestTime: Int64 = 1_800_000_000_000

    /// An input has four parts: method, path with query, `Idempotency-Key`, and body.
    static let httpRequest = Decoder("http-request") { bytes in
        let parts: [[UInt8]] = Parts.split(bytes, at: Parts.betweenFrames, most: 4) + [[], [], []]
        let texts = parts.prefix(3).map { String(decoding: $0, as: UTF8.self) }
        let request = HTTPRequest(
            method: texts[0], target: texts[1], header: ["idempotency-key": texts[2]], body: parts[3])
        _ = Probe(target: request.target)
        readAPNsHeaders(parts[2])
        renderPage(request)
        let order = APIRequest.find(method: request.method, target: request.target).flatMap {
            $0.order(request, first: 1, nowMilliseconds: requestTime)
        }
        switch order {
        case .failure(let refused): return flaw(of: refused.response)
        case .success(.response(let response)): return flaw(of: response)
        case .success(.ask(let items)): return flaw(among: items)
        case .success(.schema): return flaw(of: HTTPResponse.schema(of: request.body))
        case .success(.lint(let target)):
            return flaw(
                of: HTTPResponse(linting: request.body, for: target, PayloadLinter(), nowMilliseconds: requestTime))
        case .success(.receipts), .success(.changes), .success(.budget), .success(.log): return nil
        }
    }

    /// An input is read as the value of each header that the door parses, and as the file of a token.
    static let httpHeader = Decoder("http-header") { bytes in
        let text = String(decoding: bytes, as: UTF8.self)
        let request = HTTPRequest(method: "GET", target: "/", header: ["authorization": text])
        _ = AccessTokens.token(in: request)
        _ = AccessTokens.password(in: request)
        _ = ReceiptMemory(run: "run").beginning(after: text)
        if case .bytes(let count)? = BodyLength(contentLength: text, transferEncoding: nil), count < 0 {
            return "a negative length"
        }
        guard let file = TokenFile(bytes) else { return nil }
        return TokenFile(Array(file.text(of: "scores").utf8)) == file ? nil : "another token when read again"
    }

    /// Renders the console's page for an address. The body stands for every document that another node has sent.
    private static func renderPage(_ request: HTTPRequest) {
        guard Page.serves(request.target), Asset.response(request.target) == nil, let page = Page(request.target) else {
            return
        }
        let document = NodeResponse.read(request.body)
        var documents: [Question: PageData.Response] = [:]
        for question in page.questions(["n1", "n2"]) {
            _ = ProducerMessage.decode(question.message(sequence: 1).frames())
            documents[question] = document
        }
        let empty = JSONValue.object([])
        let nodes = [NodeResponse(name: "n1", result: .success(empty)), NodeResponse(name: "n2", result: document)]
        _ = page.response(
            PageData(own: "n1", nodes: nodes, responses: documents, earlier: ["n2": empty], now: requestTime))
    }

    /// Refusals quote what the caller sent, which must not break their JSON.
    private static func flaw(of response: HTTPResponse) -> String? {
        guard response.status >= 400 else { return nil }
        let value = try? JSONValue(parsing: response.body.span, limits: JSONLimits(bytesMax: 1 << 20))
        return value == nil ? "a refusal that is no JSON" : nil
    }

    /// Answers find their requests by number, so nothing that a caller sends may change that number.
    private static func flaw(among items: [APIRequest.Item]) -> String? {
        for (index, item) in items.enumerated() {
            switch item {
            case .failure(let refused):
                if let found = flaw(of: refused.response) { return found }
            case .success(let message):
                guard message.sequence == Int64(index + 1) else { return "a request with another number" }
                guard ProducerMessage.decode(message.frames()) == .success(message) else {
                    return "another request when read again"
                }
            }
        }
        return nil
    }
}
