internal import CarillonAPI
internal import Codes
internal import Loops
internal import Wire

/// An API request in progress, with its caller and the responses collected so far.
final class APICall {
    let call: APIRequest
    /// The owner of the request's bearer token. Nil for routes that need no token.
    let owner: AccessTokens.Owner?
    /// The body bytes that this request has added to its caller's `APISite.Account`.
    var bytes: Int
    var deadline: Int64
    /// Used instead of `items` for a bulk upload of devices or update tokens.
    var upload: BulkUpload?
    var items: [APIRequest.Item] = []
    /// What the body of a request that was refused as a whole says beyond its path, for the event log.
    var refusedSubject: RequestSubject?
    /// Whether the batch's body has the form `{"events":[…]}`, which gets one JSON object as its response.
    var isWrapped: Bool = false
    var responses: [HTTPResponse?] = []
    /// How many responses are still missing.
    var left = 0
    /// The sequence number of the first item. The others follow consecutively.
    var first: Int64 = 0
    /// The caller that sent `items`. `askedAt` is when they were passed to the core, in milliseconds since boot.
    var caller: HTTPCaller?
    var askedAt: Int64 = 0
    /// The request's `Prefer: wait` header, which asks to hold the response until the outcomes are final; nil if
    /// absent.
    var preference: WaitPreference?
    private(set) var outcomeQueries: [(item: Int, query: OutcomeQuery)] = []

    /// How long a request may wait for all of the core's responses. It is long enough to create a channel at APNs.
    static let timeoutMilliseconds: Int64 = 20_000

    init(_ call: APIRequest, _ owner: AccessTokens.Owner?, bytes: Int) {
        self.call = call
        self.owner = owner
        self.bytes = bytes
        deadline = Clock.bootMilliseconds() + HTTPServer.transferMilliseconds + Self.timeoutMilliseconds
    }

    /// The message of the item with sequence number `number`. Nil if that item was invalid, or this is a bulk upload.
    func request(_ number: Int64) -> ProducerMessage? { upload == nil ? try? items[Int(number - first)].get() : nil }

    /// Stores the core's response to the item with sequence number `number`. With `Prefer: wait`, the ack of a publish
    /// also adds to `outcomeQueries`.
    func record(_ message: GatewayMessage, _ number: Int64) {
        let item = Int(number - first)
        responses[item] = call.response(message)
        guard preference != nil, !call.hasEnvelope, case .ack(let ack) = message,
            case .publish(let publish) = request(number)
        else { return }
        for query in OutcomeQuery.all(for: publish, ack) { outcomeQueries.append((item, query)) }
    }

    /// The combined response. Items without a response are reported as timed out.
    var response: HTTPResponse {
        if let upload { return upload.response }
        guard call.hasLines else { return responses.first.flatMap { $0 } ?? HTTPResponse(refusing: .noAnswer) }
        return call.response(
            zip(items, responses).map { (item: $0, response: $1 ?? HTTPResponse(refusing: .noAnswer)) },
            isWrapped: isWrapped)
    }
}
