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
        (self.status, self.error, self.quota, self.count) = (status, error, quota, count)
        (self.retryAfterSeconds, self.delayMilliseconds) = (retryAfterSeconds, delayMilliseconds)
    }

    var sendError: SendError? {
        status.map { status in
            SendError(
                status: status, code: error, message: "Injected fault.", field: status == 400 ? "message" : nil,
                quotaSubject: status == 429 ? quota.rawValue + ":injected" : nil, retryAfterSeconds: retryAfterSeconds)
        }
    }

    var grantError: GrantError? {
        status.map { status in
            GrantError(
                status: status, code: error ?? (status < 500 ? "invalid_grant" : "server_error"),
                description: "Injected fault.", retryAfterSeconds: retryAfterSeconds)
        }
    }
}
