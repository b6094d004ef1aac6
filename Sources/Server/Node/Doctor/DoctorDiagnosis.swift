package import Codes
package import LiveActivity

/// The result of one check of `carillon doctor`.
package struct DoctorDiagnosis: Sendable {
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
    /// Whether the check passed, warned, failed or was skipped.
    package let status: Status
    /// A sentence that says what the check found.
    package let detail: String
    /// Advice on how to fix the problem; empty if there is none.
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

    /// Creates a result that reports `fault`. Without a `remedy`, it uses the standard advice for the fault's code.
    package init(_ check: Check, _ status: Status, _ fault: Fault, remedy: String? = nil) {
        let place = fault.place.isEmpty ? "" : fault.place + ": "
        let detail = fault.detail.isEmpty ? String(fault.code.meaning.dropLast()) : fault.detail
        self.init(check, status, "\(place)\(detail) (\(fault.code.id))", remedy: remedy ?? fault.code.action)
    }
}
