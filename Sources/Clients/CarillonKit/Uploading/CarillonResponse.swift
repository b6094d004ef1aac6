public import Foundation

/// Carillon's response to a relayed request.
public struct CarillonResponse: Sendable {
    enum Outcome {
        case accepted
        /// Carillon or the relay will never accept the request.
        case refused
        /// A server is down or busy, or wants other credentials.
        case unavailable
        /// A firewall, proxy or captive portal has answered, or has changed the request.
        case intercepted
    }

    /// A result of the phone listener or the HTTP API is empty, or has one of these.
    private static let resultFields: Set<String> = [
        "ignored", "accepted", "devices", "keep", "instance", "channel_id", "then",
    ]
    /// An unknown path, method, encoding or app: the request has not arrived as it was meant.
    private static let misroutedCodes: Set<String> = ["CRL-W103", "CRL-W104", "CRL-W108", "CRL-P102"]

    let status: Int
    let body: Data
    let retryAfter: TimeInterval?
    /// Whether the app's own backend may have written it.
    var isRelayed: Bool = true

    /// Takes the HTTP status, the body and the seconds of a `Retry-After` header.
    public init(status: Int, body: Data, retryAfter: TimeInterval? = nil) {
        self.status = status
        self.body = body
        self.retryAfter = retryAfter
    }

    var outcome: Outcome {
        switch status {
        case 200..<300: isAcceptance ? .accepted : .intercepted
        case 408, 429, 500...: .unavailable
        case 401 where isRefusal: .unavailable
        case 400..<500 where isRefusal: .refused
        default: .intercepted
        }
    }

    /// The responses to the requests in `then` that the server has tried.
    var followers: [CarillonResponse] {
        (object?["then"] as? [[String: Any]] ?? []).map { result in
            let fields: [String: Any] = result["body"] as? [String: Any] ?? [:]
            var response = CarillonResponse(
                status: result["status"] as? Int ?? 0,
                body: (try? JSONSerialization.data(withJSONObject: fields)) ?? Data(),
                retryAfter: (fields["retry_ms"] as? Int).map { TimeInterval($0) / 1_000 })
            response.isRelayed = isRelayed
            return response
        }
    }

    func field(_ name: String) -> String? { object?[name] as? String }

    func check(_ request: CarillonRequest) throws { try check(method: request.method, path: request.path) }

    func check(method: String, path: String) throws {
        let outcome: Outcome = self.outcome
        guard outcome != .accepted else { return }
        var parts: [String] = ["\(method) \(path) failed with status \(status)."]
        parts += ["code", "title", "detail"].compactMap(field)
        if outcome == .intercepted { parts.append("Check the URL, and any proxy, firewall or portal.") }
        throw CarillonError(parts.joined(separator: " "), status: status)
    }

    private var object: [String: Any]? { (try? JSONSerialization.jsonObject(with: body)) as? [String: Any] }

    private var isWebPage: Bool { body.contains(UInt8(ascii: "<")) && object == nil }

    private var isAcceptance: Bool {
        if isRelayed { return !isWebPage }
        guard let object else { return false }
        return object.isEmpty || !Self.resultFields.isDisjoint(with: object.keys)
    }

    private var isRefusal: Bool {
        if let code = field("code"), code.hasPrefix("CRL-") { return !Self.misroutedCodes.contains(code) }
        return isRelayed && !isWebPage && status != 404 && status != 405
    }
}
