internal import CarillonAPI
internal import Codes
internal import Wire

/// Decides which peers are trusted reverse proxies, and finds the client's address in their requests.
package protocol ProxyTrust: Sendable {
    /// Whether `peer` is the address of a trusted proxy.
    func trusts(_ peer: String) -> Bool
    /// The client in a trusted proxy's `X-Forwarded-For`; nil if it names none.
    func client(forwardedFor header: String) -> String?
}

/// Applies the per-address limit to clients behind trusted proxies. They share the proxy's connections, so each
/// request in progress counts as one connection.
struct ForwardedClients {
    private let trust: any ProxyTrust
    private let limit: Int
    private var inProgress: [String: Int] = [:]

    init(_ trust: any ProxyTrust, limit: Int) {
        self.trust = trust
        self.limit = limit
    }

    /// Counts a request from the proxy `peer` against its client. Returns the client's address, and a refusal if it has
    /// too many requests in progress. Call `end` with that address even after a refusal.
    mutating func begin(_ connection: OpaquePointer, peer: String) -> (client: String, refusal: HTTPResponse?) {
        // Some proxies add a second header line instead of extending the existing one.
        let client: String = trust.client(forwardedFor: listField("x-forwarded-for", of: connection)) ?? peer
        inProgress[client, default: 0] += 1
        guard inProgress[client, default: 0] > limit else { return (client, nil) }
        let detail: String =
            "\(client) has reached `limits.http_connections_per_address` = \(limit) requests in progress"
        return (
            client, HTTPResponse(refusing: Nack(.producerLimit, sequence: 0, detail: detail, retryMilliseconds: 1000))
        )
    }

    mutating func end(_ client: String) {
        inProgress[client] = inProgress[client].flatMap { $0 > 1 ? $0 - 1 : nil }
    }
}
