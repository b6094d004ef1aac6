public import Codes
internal import LiveActivity
public import Wire

/// An HTTP response.
public struct HTTPResponse: Sendable, Hashable {
    /// An HTTP header to send in addition to the standard ones of every response.
    public struct Field: Sendable, Hashable {
        /// The field's name.
        public let name: String
        /// The field's value, which never holds a line break.
        public let value: String

        /// Makes a field.
        public init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// The status, 200 to 599.
    public var status: Int
    /// The media type of the body.
    public var contentType: String
    /// The headers to send in addition to the standard ones of every response.
    public var header: [Field]
    /// The body.
    public var body: [UInt8]
    /// Whether this is an error that any request to the app would get: the app is unknown, or the caller may use none
    /// of its channels and activities.
    private(set) var refusesWholeApp: Bool = false
    /// Holds the refusal, if there is one. An array keeps the other responses small.
    private var refusals: [Nack] = []

    /// The refusal that the response carries, for the event log.
    package internal(set) var refusal: Nack? {
        get { refusals.first }
        set { refusals = newValue.map { [$0] } ?? [] }
    }

    /// Makes a response.
    public init(_ status: Int, _ body: [UInt8], contentType: String = "application/json", header: [Field] = []) {
        self.status = status
        self.contentType = contentType
        self.header = header
        self.body = body
    }
}

extension HTTPResponse {
    /// Refuses a request: problem details (RFC 9457) with our codes. `detail` says what was wrong this time.
    public init(
        refusing code: Code, _ detail: String = "", field: String = "", retryMilliseconds: Int64? = nil,
        header: [Field] = []
    ) {
        let retry = retryMilliseconds ?? (code.retryable ? 1000 : nil)
        let nack = Nack(code, sequence: nil, detail: detail, field: field, retryMilliseconds: retry)
        self.init(refusing: nack)
        self.header += header
    }

    /// Converts a node's refusal to problem details.
    public init(refusing nack: Nack) {
        // Use 422 when only an operator can help. Clients would retry a 429 or 5xx even without Retry-After, and would
        // take a 409 to mean that the event is obsolete.
        let status = nack.needsOperator ? 422 : nack.nearest.httpStatus
        self.init(status, Self.problem(nack, status), contentType: "application/problem+json")
        refusal = nack
        refusesWholeApp = (status == 403 || status == 404) && (nack.field == "app" || nack.field == "role")
        guard let retry = nack.retryMilliseconds else { return }
        header.append(Field("Retry-After", "\(max(1, retry / 1000 + (retry % 1000 > 0 ? 1 : 0)))"))
    }

    /// Encodes the problem details. `type` is the API path that explains the code.
    private static func problem(_ nack: Nack, _ status: Int) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("type", "/v1/errors/\(nack.slug)")
        json.member("title", nack.known?.meaning ?? nack.slug)
        json.member("status", Int64(status))
        json.member("detail", nack.text)
        json.member("code", nack.code)
        if !nack.field.isEmpty { json.member("field", nack.field) }
        if let retry = nack.retryMilliseconds { json.member("retry_ms", retry) }
        if !nack.findings.isEmpty {
            json.name("findings")
            json.beginArray()
            for finding in nack.findings {
                json.beginObject()
                json.member("rule", finding.rule)
                json.member("severity", finding.severity.rawValue)
                json.member("path", finding.path)
                json.member("text", finding.text)
                json.member("line", Int64(finding.line))
                json.member("column", Int64(finding.column))
                json.endObject()
            }
            json.endArray()
        }
        json.endObject()
        return json.bytes
    }
}

extension Code {
    /// The closest HTTP status for this code.
    package var httpStatus: Int { Self.httpStatuses[self] ?? (retryable ? 503 : 400) }

    private static let httpStatuses: [Code: Int] = [
        .phoneTokenInvalid: 401, .phoneNotAllowed: 403, .phoneLimit: 429,
        .tokenMissing: 401, .tokenUnknown: 401, .tokenExpired: 401, .notAllowed: 403, .unknownApp: 404,
        .unknownChannel: 404, .unknownKey: 404, .unknownCommand: 404, .unknownPath: 404, .unknownMethod: 405,
        .superseded: 409, .ended: 409, .dismissed: 409, .tooLarge: 413, .bodyTooLong: 413, .lintFailed: 422,
        .reusedID: 422, .producerLimit: 429, .internalTrouble: 500, .channelFailed: 502, .noAnswer: 504,
        .unknownMember: 404, .memberLives: 409, .memberNeeded: 409, .unsupportedEncoding: 415,
        .placementRefused: 409, .channelOtherEnvironment: 409, .channelInUse: 409,
    ]
}
