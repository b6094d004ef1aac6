internal import Codes
package import LiveActivity

/// The health and metrics endpoints. They need no authentication, so their responses reveal no names.
package enum Probe: String, Sendable, CaseIterable {
    /// Reports whether the node's event loops are running. If they are not, the process should be restarted.
    case live = "/live"
    /// Whether the node is ready to receive requests.
    case ready = "/ready"
    /// The cluster's health conditions, by code.
    case health = "/health"
    /// Metrics for Prometheus.
    case metrics = "/metrics"

    /// Finds the probe for a request's path, ignoring its query. Nil if no probe has that path.
    package init?(target: String) { self.init(rawValue: String(target.prefix { $0 != "?" })) }

    /// Whether the response needs the node's full status document.
    package var needsStatus: Bool { self == .health || self == .metrics }

    /// The 404 response for a path that is not a probe. Its body lists the probes' paths.
    package static let unknown = HTTPResponse(
        404, Array((allCases.map(\.rawValue).joined(separator: " ") + "\n").utf8),
        contentType: "text/plain; charset=utf-8")

    /// Builds the response to `/live` or `/ready`: `text` as the body, with status 200 if `isWell` and otherwise 503.
    package static func response(_ isWell: Bool, _ text: String) -> HTTPResponse {
        HTTPResponse(isWell ? 200 : 503, Array((text + "\n").utf8), contentType: "text/plain; charset=utf-8")
    }

    /// Builds the response to `health` from the node's status document. It lists every health code as passing, warning
    /// or failing, and has status 503 if any fails.
    package static func health(_ document: JSONValue) -> HTTPResponse {
        var counts: [String: Int] = [:]
        for condition in StatusReport(json: document).cluster?.conditions ?? [] {
            counts[condition.codeID, default: 0] += 1
        }
        let found = Code.troubles.filter { counts[$0.id] != nil }
        let fails = found.contains(where: \.isUnhealthy)
        var json = JSONWriter()
        json.beginObject()
        json.member("status", fails ? "fail" : found.isEmpty ? "pass" : "warn")
        json.name("checks")
        json.beginObject()
        for code in Code.troubles {
            json.name(code.slug)
            json.beginObject()
            let count = counts[code.id] ?? 0
            json.member("status", count == 0 ? "pass" : code.isUnhealthy ? "fail" : "warn")
            if count > 0 {
                json.member("count", Int64(count))
                json.member("text", code.meaning)
                json.member("action", code.action)
            }
            json.endObject()
        }
        json.endObject()
        json.endObject()
        return HTTPResponse(fails ? 503 : 200, json.bytes, contentType: "application/health+json")
    }
}
