package import Codes
internal import LiveActivity

/// A request that the phone listener has refused. It holds no token.
package struct PhoneRefusal: Sendable {
    /// Nil if the JWT's signature is invalid, since the request may then be anybody's.
    package let sender: PhoneSender?
    package let code: Code
    package let detail: String
    /// The activity whose update token was refused; empty for any other request.
    package let activity: String
    /// Whether a phone sends such a request again.
    let isTemporary: Bool
    let atMilliseconds: Int64

    /// Nil for a response that is part of normal operation: a success, an obsolete request, or a failover.
    package init?(_ call: PhoneRequest, from sender: PhoneSender?, _ response: HTTPResponse, isLimit: Bool, now: Int64)
    {
        guard isLimit || (400..<500).contains(response.status) && ![404, 409].contains(response.status),
            let problem = try? JSONValue(parsing: response.body.span),
            let code = problem["code"]?.string.flatMap(Code.named)
        else { return nil }
        // The description of a syntax error may quote the body.
        let text: String = code == .malformed ? code.meaning : problem["detail"]?.string ?? ""
        let length: Int = text.hasSuffix(code.action) ? text.utf8.count - code.action.utf8.count - 1 : text.utf8.count
        detail = String(decoding: text.utf8.prefix(min(max(0, length), 400)), as: UTF8.self)
        self.sender = sender
        self.code = code
        activity = call.activityOfToken
        atMilliseconds = now
        isTemporary = [401, 429, 503].contains(response.status)
    }

    package var report: RefusalReport {
        var report = RefusalReport()
        if let sender {
            report.app = sender.app
            report.user = sender.user
            report.deviceID = sender.device
        }
        report.errorCode = code.id
        report.detail = detail
        report.activity = activity
        report.isTemporary = isTemporary
        report.time = atMilliseconds
        return report
    }
}

/// One node's latest refusals of phones, for `carillon why`: up to four for each of 2,000 to 4,000 devices.
package struct PhoneRefusals: Sendable {
    private static let generationSize: Int = 2_000
    private static let perDeviceMax: Int = 4
    private static let keepMilliseconds: Int64 = 12 * 3_600_000

    /// By `isTemporary`, so that routine expiries of JWTs cannot displace the refusals that lose a request. A full
    /// young generation replaces the old one.
    private var young: [Bool: [PhoneSender?: [PhoneRefusal]]] = [:]
    private var old: [Bool: [PhoneSender?: [PhoneRefusal]]] = [:]

    package init() {}

    package mutating func add(_ refusal: PhoneRefusal) {
        let kind: Bool = refusal.isTemporary
        let sender: PhoneSender? = refusal.sender
        let known: [PhoneRefusal] = young[kind]?[sender] ?? old[kind]?.removeValue(forKey: sender) ?? []
        let others: [PhoneRefusal] = known.filter { $0.activity != refusal.activity || $0.code != refusal.code }
        young[kind, default: [:]][sender] = others.suffix(Self.perDeviceMax - 1) + [refusal]
        if young[kind]?.count == Self.generationSize { old[kind] = young.removeValue(forKey: kind) }
    }

    /// The refusals of the 12 hours before `now`, in milliseconds since 1970, that `isWanted` selects, newest first.
    package func recent(now: Int64, where isWanted: (PhoneRefusal) -> Bool) -> [PhoneRefusal] {
        [young, old].flatMap(\.values).flatMap { $0.values.joined().filter(isWanted) }
            .filter { now - $0.atMilliseconds < Self.keepMilliseconds }.sorted { $0.atMilliseconds > $1.atMilliseconds }
    }
}
