internal import LiveActivity

/// A refusal of a send request, which is written as a `google.rpc.Status`.
struct SendError: Error {
    let status: Int
    /// The `errorCode` of the `FcmError` detail. Errors about the project or the access token have none.
    var code: String?
    let message: String
    /// The field of a `BadRequest` detail.
    var field: String?
    /// The subject of a `QuotaFailure` detail.
    var quotaSubject: String?
    /// The reason of an `ErrorInfo` detail, which Google's API front end gives.
    var frontEndReason: String?
    var retryAfterSeconds: Int?

    static let unauthenticated = SendError(
        status: 401, code: nil, message: "The access token is missing, expired or revoked.")
    static let otherProject = SendError(
        status: 403, code: nil, message: "The service account may not send messages in this project.")
    static let notFound = SendError(status: 404, code: nil, message: "No such method.")
    static let unregistered = SendError(
        status: 404, code: "UNREGISTERED", message: "The app instance is no longer registered.")
    static let senderMismatch = SendError(
        status: 403, code: "SENDER_ID_MISMATCH", message: "The token belongs to another project.")
    /// As in Google's documentation, it names no field.
    static let invalidToken = SendError(
        status: 400, code: "INVALID_ARGUMENT", message: "The registration token is not a valid FCM registration token")

    static func invalid(_ field: String, _ message: String) -> SendError {
        SendError(status: 400, code: "INVALID_ARGUMENT", message: message, field: field)
    }

    /// As reported from production, it has neither an FCM error code nor a `QuotaFailure`.
    static func overProjectQuota(retryAfterSeconds: Int?) -> SendError {
        SendError(
            status: 429, code: nil, message: "The project has exceeded its send requests per minute.",
            frontEndReason: "RATE_LIMIT_EXCEEDED", retryAfterSeconds: retryAfterSeconds)
    }

    /// Google does not document the subject, so this one says nothing that a sender could rely on.
    static func overDeviceQuota(retryAfterSeconds: Int?) -> SendError {
        SendError(
            status: 429, code: "QUOTA_EXCEEDED", message: "The message rate is above the quota.",
            quotaSubject: "target", retryAfterSeconds: retryAfterSeconds)
    }

    /// The key under which the error is counted.
    var name: String { code ?? statusName }

    private var statusName: String {
        switch status {
        case 400: "INVALID_ARGUMENT"
        case 401: "UNAUTHENTICATED"
        case 403: "PERMISSION_DENIED"
        case 404: "NOT_FOUND"
        case 429: "RESOURCE_EXHAUSTED"
        case 500: "INTERNAL"
        case 503: "UNAVAILABLE"
        case 504: "DEADLINE_EXCEEDED"
        default: "UNKNOWN"
        }
    }

    var response: FCMResponse {
        var details: [JSONValue] = []
        if let code {
            details.append(["@type": Self.type("firebase.fcm.v1.FcmError"), "errorCode": .string(code)])
        }
        if let field {
            let violation: JSONValue = ["field": .string(field), "description": .string(message)]
            details.append(["@type": Self.type("rpc.BadRequest"), "fieldViolations": [violation]])
        }
        if let quotaSubject {
            let violation: JSONValue = ["subject": .string(quotaSubject), "description": .string(message)]
            details.append(["@type": Self.type("rpc.QuotaFailure"), "violations": [violation]])
        }
        if let frontEndReason {
            let metadata: JSONValue = ["service": "fcm.googleapis.com", "quota_limit": "SendsPerMinutePerProject"]
            details.append([
                "@type": Self.type("rpc.ErrorInfo"), "reason": .string(frontEndReason), "domain": "googleapis.com",
                "metadata": metadata,
            ])
        }
        var error: [JSONValue.Member] = [
            .init("code", .count(status)), .init("message", .string(message)), .init("status", .string(statusName)),
        ]
        if !details.isEmpty { error.append(.init("details", .array(details))) }
        return FCMResponse(status: status, ["error": .object(error)], retryAfterSeconds: retryAfterSeconds)
    }

    private static func type(_ name: String) -> JSONValue { .string("type.googleapis.com/google." + name) }
}
