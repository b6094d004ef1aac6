internal import Codes
internal import LiveActivity
internal import Wire

/// The `apns-priority` and `apns-expiration` request headers. They are defaults for the events of the request.
struct APNsHeaders {
    /// The headers, for the OpenAPI document.
    static let members: [RouteMember] = [
        .word("apns-priority", ["1", "5", "10"], "The priority of events that have no `priority`. 1 is sent as 5."),
        .integer(
            "apns-expiration", 0...plausibleSeconds.upperBound,
            "The expiry of events that have no `expires_at_ms`, in seconds since 1970. 0 means `no_store`."),
    ]
    /// The accepted range of a nonzero `apns-expiration`, in seconds since 1970. A smaller number is probably a
    /// duration given by mistake, and a larger one a time in milliseconds.
    private static let plausibleSeconds: ClosedRange<Int64> = 1_000_000_000...99_999_999_999

    private var priority: UInt8?
    private var expirationSeconds: Int64?

    init(_ request: HTTPRequest) throws(APIRequest.Refused) {
        if let text = request.header["apns-priority"], !text.isEmpty {
            // APNs also accepts priority 1. Carillon sends nothing below 5, so 1 becomes 5.
            priority = text == "1" ? 5 : UInt8.wholeNumber(text)
            guard priority == 5 || priority == 10 else { throw Self.refusal("apns-priority", text, "5 or 10") }
        }
        if let text = request.header["apns-expiration"], !text.isEmpty {
            guard let seconds = Int64.wholeNumber(text), seconds == 0 || Self.plausibleSeconds.contains(seconds)
            else {
                throw Self.refusal("apns-expiration", text, "0 or a time in whole seconds since 1970")
            }
            expirationSeconds = seconds
        }
    }

    func apply(to message: ProducerMessage) -> ProducerMessage {
        guard priority != nil || expirationSeconds != nil, case .publish(var publish) = message, publish.put == nil
        else { return message }
        publish.priority = publish.priority ?? priority
        if let seconds = expirationSeconds, publish.expiresAtMilliseconds == nil {
            if seconds == 0 { publish.noStore = true } else { publish.expiresAtMilliseconds = seconds * 1000 }
        }
        return .publish(publish)
    }

    private static func refusal(_ name: String, _ value: String, _ expected: String) -> APIRequest.Refused {
        let text = "The header \(name) is '\(value.prefix(20))', but must be \(expected)"
        return APIRequest.Refused(HTTPResponse(refusing: .badField, text, field: name))
    }
}
