internal import Codes
internal import LiveActivity

/// A request that a phone listener has refused, parsed from a node's search result. The phone may since have succeeded
/// on any node, so a refusal is a cause only while a token or a registration is missing.
struct Refusal {
    let device: Device
    /// The activity whose update token was refused; empty for any other request.
    var activity: String { device.details.text("activity") }
    var isTemporary: Bool { device.details["is_temporary"]?.bool == true }
    var time: Int64 { device.details.metric("at_ms") }
    /// Whether the JWT's signature was invalid, so that the phone is unknown.
    var isAnonymous: Bool { device.app.isEmpty }

    /// The refusals of all nodes, the latest first.
    static func all(in documents: [JSONValue]) -> [Refusal] {
        documents.flatMap { $0["refusals"]?.array ?? [] }.map { Refusal(device: Device($0, app: $0.text("app"))) }
            .sorted { $0.time > $1.time }
    }

    func finding(of sender: HTML = "the device", isCause: Bool = true, now: Int64) -> Finding {
        let request: HTML = activity.isEmpty ? "a request" : "the update token for <bdi>\(activity)</bdi>"
        let cause: HTML = .prose(device.details.text("detail"))
        let fact: HTML = "Carillon refused \(request) from \(sender) \(Format.duration(now - time)) ago. \(cause)"
        return Finding(isCause: isCause, fact: fact, advice: Code.named(device.details.text("code"))?.action ?? "")
    }
}
