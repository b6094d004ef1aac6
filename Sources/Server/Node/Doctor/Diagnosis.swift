package import Codes
package import LiveActivity

/// The result of one check of `carillon doctor`.
package struct Diagnosis: Sendable {
    /// What was checked. Raw values appear in the command's JSON.
    package enum Check: String, Sendable {
        case configuration, keys, dns, tls, credentials, clock, broadcast, push, android, cluster
    }

    /// How the check ended. Raw values appear in the command's JSON.
    package enum Status: String, Sendable {
        case ok, warning, failed, skipped
    }

    /// What was checked.
    package let check: Check
    /// How it ended.
    package let status: Status
    /// What was found.
    package let detail: String
    /// What to do; empty if nothing.
    package let remedy: String
    /// The app, for checks that concern one.
    package var app: String?
    /// The APNs response on which the result is based, or null.
    package var response: JSONValue = .null

    package init(_ check: Check, _ status: Status, _ detail: String, remedy: String = "") {
        self.check = check
        self.status = status
        self.detail = detail.hasSuffix(".") ? detail : detail + "."
        self.remedy = remedy
    }

    /// Describes a fault. The remedy defaults to that of its code.
    package init(_ check: Check, _ status: Status, _ fault: Fault, remedy: String? = nil) {
        let place = fault.place.isEmpty ? "" : fault.place + ": "
        let detail = fault.detail.isEmpty ? String(fault.code.meaning.dropLast()) : fault.detail
        self.init(check, status, "\(place)\(detail) (\(fault.code.id))", remedy: remedy ?? fault.code.action)
    }
}
