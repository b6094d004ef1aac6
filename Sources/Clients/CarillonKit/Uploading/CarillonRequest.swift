public import Foundation

/// A request that your backend relays to Carillon's HTTP API.
public struct CarillonRequest: Sendable {
    /// `GET` or `POST`.
    public let method: String
    /// The percent-encoded path and query below `/v1/apps/APP/`, such as `activities/order%2F9/tokens`.
    public let path: String
    /// The JSON object of a POST.
    public let body: Data?
    let user: String
    let device: String
}

/// Carillon's response to a relayed request.
public struct CarillonResponse: Sendable {
    let status: Int
    let body: Data
    let retryAfter: TimeInterval?

    /// Takes the HTTP status, the body and the seconds of a `Retry-After` header.
    public init(status: Int, body: Data, retryAfter: TimeInterval? = nil) {
        (self.status, self.body, self.retryAfter) = (status, body, retryAfter)
    }

    var isPermanentFailure: Bool { (400..<500).contains(status) && ![401, 408, 429].contains(status) }

    func field(_ name: String) -> String? {
        ((try? JSONSerialization.jsonObject(with: body)) as? [String: Any])?[name] as? String
    }

    func check(_ request: CarillonRequest) throws {
        guard !(200..<300).contains(status) else { return }
        let problem = ["code", "title", "detail"].compactMap(field).joined(separator: " ")
        throw CarillonError(
            "\(request.method) \(request.path) failed with status \(status). \(problem)", status: status)
    }
}

typealias Transport = @MainActor (CarillonRequest) async throws -> CarillonResponse
