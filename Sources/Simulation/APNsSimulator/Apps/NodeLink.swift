internal import COpenSSL
internal import CarillonHTTPClient
internal import Codes
internal import LiveActivity
internal import Loops

/// The address and the credentials with which one phone's app reaches a node.
struct NodeLink: Sendable {
    /// How a request ended.
    struct Response: Sendable {
        /// 0 without a response.
        let status: Int
        let body: JSONValue

        var isAccepted: Bool { (200...299).contains(status) }
        /// Whether the kit would repeat the request.
        var isTemporary: Bool { [0, 401, 408, 429].contains(status) || status >= 500 }
        var problem: String { body["detail"]?.string ?? body["title"]?.string ?? "HTTP status \(status)" }
    }

    private enum Credential {
        case anonymous
        case bearer(String)
        case secret([UInt8])
    }

    private static let alternative: String = "pass --url, with a producer token in CARILLON_TOKEN"

    /// Tried in turn, in place of a load balancer.
    private let urls: [String]
    private let app: String
    private let credential: Credential

    /// `url` and `token` take the place of the app's route.
    init(_ app: PhoneApp, url: String?, token: String?) throws(Fault) {
        self.app = app.name
        let given: Credential? = try token.map { text throws(Fault) in try Self.bearer(Array(text.utf8), at: "token") }
        switch (url, app.route) {
        case (let url?, _):
            guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
                throw Fault(.simulatorCommand, "must be http://HOST:PORT or https://HOST", at: "url")
            }
            urls = [url.hasSuffix("/") ? String(url.dropLast()) : url]
            credential = given ?? .anonymous
        case (nil, .direct(let urls, let file)?):
            self.urls = urls
            // The path is not shown, because a secret may have been written in its place.
            if let given { credential = given } else { credential = .secret(try Self.read(file, as: "phone_keys")) }
        case (nil, .relay(let urls, let file)?):
            self.urls = urls
            if given == nil, let file {
                credential = try Self.bearer(Self.read(file, as: file), at: file)
            } else {
                credential = given ?? .anonymous
            }
        case (nil, nil):
            throw Fault(.simulatorCommand, "no node has an `http` address without TLS; \(Self.alternative)")
        }
    }

    private static func read(_ file: String, as place: String) throws(Fault) -> [UInt8] {
        do throws(Fault) { return trimmed(SavedText(try readFile(file)).bytes) } catch {
            throw Fault(.simulatorCommand, "the phone's credentials cannot be read; \(alternative)", at: place)
        }
    }

    private static func trimmed(_ bytes: [UInt8]) -> [UInt8] {
        Array(bytes.drop { $0 <= 0x20 }.reversed().drop { $0 <= 0x20 }.reversed())
    }

    private static func bearer(_ bytes: [UInt8], at place: String) throws(Fault) -> Credential {
        let token: [UInt8] = trimmed(bytes)
        guard !token.isEmpty, token.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw Fault(.simulatorCommand, "must be one token or JWT", at: place)
        }
        return .bearer(String(decoding: token, as: UTF8.self))
    }

    func send(_ request: AppRequest, user: String, device: String) async -> Response {
        var response: Response = await send(request, to: urls[0], user: user, device: device)
        for url in urls.dropFirst() where response.status == 0 {
            response = await send(request, to: url, user: user, device: device)
        }
        return response
    }

    private func send(_ request: AppRequest, to url: String, user: String, device: String) async -> Response {
        var headers: [String] = ["Content-Type: application/json"]
        switch credential {
        case .anonymous: break
        case .bearer(let token): headers.append("Authorization: Bearer \(token)")
        case .secret(let secret): headers.append("Authorization: Bearer \(jwt(secret, user: user, device: device))")
        }
        let endpoint = HTTPEndpoint(
            url: "\(url)/v1/apps/\(app)/\(request.path)", headers: headers, caFile: nil, usesProxy: false)
        do throws(Fault) {
            let body: [UInt8] = Array(request.body(user: user, device: device).line.utf8)
            let response = try await endpoint.post(body, timeoutMilliseconds: url == urls.last ? 30_000 : 6_000)
            return Response(status: response.status, body: ControlReport.state(response.body))
        } catch {
            return Response(status: 0, body: ["detail": .string("The node did not respond: \(error.detail)")])
        }
    }

    /// A JWT that permits every topic and activity for an hour.
    private func jwt(_ secret: [UInt8], user: String, device: String) -> String {
        let header: JSONValue = ["alg": "HS256", "typ": "JWT"]
        let claims: JSONValue = [
            "app": .string(app), "sub": .string(user), "device": .string(device), "topics": [""], "activities": [""],
            "exp": .integer(Clock.wallMilliseconds() / 1_000 + 3_600),
        ]
        let text: String = [header, claims].map { Base64.encodeURLSafe(Array($0.line.utf8)) }.joined(separator: ".")
        let bytes: [UInt8] = Array(text.utf8)
        var signature = [UInt8](repeating: 0, count: 32)
        // If this fails, the node refuses the signature and the phone reports that.
        _ = EVP_Q_mac(nil, "HMAC", nil, "SHA256", nil, secret, secret.count, bytes, bytes.count, &signature, 32, nil)
        return text + "." + Base64.encodeURLSafe(signature)
    }
}
