internal import CarillonAPI
internal import Codes
internal import Loops
internal import Wire

/// An API request in progress, with its caller and the responses collected so far.
final class APICall {
    let call: APIRequest
    /// Nil for routes that need no token.
    let owner: AccessTokens.Owner?
    /// The bytes charged to the caller's account for the body.
    var bytes: Int
    var deadline: Int64
    /// Used instead of `items` for a bulk upload of devices or update tokens.
    var upload: BulkUpload?
    var items: [APIRequest.Item] = []
    /// See `BatchBody.isWrapped`.
    var isWrapped: Bool = false
    var responses: [HTTPResponse?] = []
    /// How many responses are still missing.
    var left = 0
    /// The sequence number of the first item. The others follow consecutively.
    var first: Int64 = 0
    /// The caller that sent `items`, and when they were passed to the core.
    var caller: HTTPCaller?
    var askedAt: Int64 = 0
    /// Set if the caller waits for outcomes.
    var preference: WaitPreference?
    private(set) var outcomeQueries: [(item: Int, query: OutcomeQuery)] = []

    /// The timeout for all responses, in milliseconds. It allows for channels to be created at APNs.
    static let timeoutMilliseconds: Int64 = 20_000

    init(_ call: APIRequest, _ owner: AccessTokens.Owner?, bytes: Int) {
        self.call = call
        self.owner = owner
        self.bytes = bytes
        deadline = Clock.bootMilliseconds() + HTTPServer.transferMilliseconds + Self.timeoutMilliseconds
    }

    /// The item with this number; nil for a part of an upload.
    func request(_ number: Int64) -> ProducerMessage? { upload == nil ? try? items[Int(number - first)].get() : nil }

    /// Records the core's response to the item with this number.
    func record(_ message: GatewayMessage, _ number: Int64) {
        let item: Int = Int(number - first)
        responses[item] = call.response(message)
        guard preference != nil, !call.hasEnvelope, case .ack(let ack) = message,
            case .publish(let publish) = request(number)
        else { return }
        for query in OutcomeQuery.all(for: publish, ack) { outcomeQueries.append((item, query)) }
    }

    /// The combined response. Items without a response are reported as timed out.
    var response: HTTPResponse {
        if let upload { return upload.response }
        let responses = responses.map { $0 ?? HTTPResponse(refusing: .noAnswer) }
        if call.hasLines {
            return call.response(Array(zip(items, responses)).map { (item: $0, response: $1) }, isWrapped: isWrapped)
        }
        return responses.first ?? HTTPResponse(refusing: .noAnswer)
    }
}
