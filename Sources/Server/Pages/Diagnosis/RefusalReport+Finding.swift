internal import CarillonAPI
internal import Codes

/// The finding about a request that a phone listener has refused. The phone may since have succeeded on any node, so a
/// refusal is a cause only while a token or a registration is missing.
extension RefusalReport {
    var device: DiagnosedDevice { DiagnosedDevice(RecipientReport(user: user, device: deviceID), app: app) }
    /// Whether the JWT's signature was invalid, so that the phone is unknown.
    var isAnonymous: Bool { app.isEmpty }

    func finding(of sender: HTML = "the device", isCause: Bool = true, now: Int64) -> DiagnosisFinding {
        let request: HTML = activity.isEmpty ? "a request" : "the update token for <bdi>\(activity)</bdi>"
        let cause: HTML = .prose(detail)
        let fact: HTML = "Carillon refused \(request) from \(sender) \(Format.duration(now - time)) ago. \(cause)"
        return DiagnosisFinding(isCause: isCause, fact: fact, advice: Code.named(errorCode)?.action ?? "")
    }
}
