/// An injected failure or delay of one endpoint.
package struct FCMFault: Hashable, Sendable {
    package enum Endpoint: String, Sendable {
        case send, token
    }

    package enum Quota: String, Sendable {
        case project, device
    }

    /// The HTTP status; nil processes the request normally.
    package var status: Int?
    /// The `errorCode` of a send, or the OAuth `error`.
    package var error: String?
    /// The quota that a 429 names.
    package var quota: Quota
    package var retryAfterSeconds: Int?
    package var delayMilliseconds: Int
    /// How many more requests are affected; nil for all.
    package var count: Int?

    package init(
        status: Int? = nil, error: String? = nil, quota: Quota = .project, retryAfterSeconds: Int? = nil,
        delayMilliseconds: Int = 0, count: Int? = nil
    ) {
        self.status = status
        self.error = error
        self.quota = quota
        self.count = count
        self.retryAfterSeconds = retryAfterSeconds
        self.delayMilliseconds = delayMilliseconds
    }

    var sendError: SendError? {
        guard let status else { return nil }
        guard status == 429 else {
            return SendError(
                status: status, code: error, message: "Injected fault.", field: status == 400 ? "message" : nil,
                retryAfterSeconds: retryAfterSeconds)
        }
        var refusal: SendError =
            quota == .project
            ? .overProjectQuota(retryAfterSeconds: retryAfterSeconds)
            : .overDeviceQuota(retryAfterSeconds: retryAfterSeconds)
        refusal.code = error ?? refusal.code
        return refusal
    }

    var grantError: GrantError? {
        status.map { status in
            GrantError(
                status: status, code: error ?? (status < 500 ? "invalid_grant" : "server_error"),
                description: "Injected fault.", retryAfterSeconds: retryAfterSeconds)
        }
    }
}
