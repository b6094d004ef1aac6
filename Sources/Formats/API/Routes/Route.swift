internal import Wire

/// One endpoint of the HTTP API. The route table drives both request parsing and the OpenAPI document.
/// It is a class because every request keeps its route, and copying so many fields is slow.
final class Route: Sendable {
    enum Method: String, Sendable, CaseIterable {
        case get = "GET"
        case post = "POST"
        case put = "PUT"
        case delete = "DELETE"
    }

    /// The format of the request body.
    enum Body: Sendable {
        case none
        /// The APNs payload, byte for byte.
        case payload
        /// A JSON object with these members.
        case members([RouteMember])
        /// One JSON object with these members, or many as NDJSON or an array.
        case records([RouteMember])
        /// A batch of events, each a JSON object.
        case lines
        /// The plain JSON of a `put` or an `end`.
        case put
        /// Swift source.
        case source
        /// The frames of one producer-protocol request, encoded as a `FrameEnvelope`.
        case envelope
    }

    /// How the request is handled.
    enum Work: Sendable {
        /// A command of the producer protocol, with the header fields that the route fixes.
        case command(String, [String: String] = [:])
        /// The command `put` or `end`, which takes the body as it is.
        case put(String)
        /// A batch of events, each with its own result.
        case events
        /// A check of a payload against the rules of APNs and phones.
        case lint
        /// The schema of the types in a Swift source.
        case schema
        /// An open-ended stream of receipts.
        case receipts
        /// An open-ended stream of a key's newest state.
        case changes
        /// The budgets of all nodes.
        case budget
        /// Merges the event logs of all nodes.
        case log
        /// Any request of the producer protocol. Both it and its response are encoded as a `FrameEnvelope`.
        case envelope
        /// The OpenAPI document of all routes.
        case description
        /// The OpenAPI document of the routes that have a `backend` operation.
        case backendDescription
        /// The explanation of an error code.
        case code
    }

    /// One segment of the path template: a fixed word or a parameter.
    enum Part: Sendable, Hashable {
        case word(String)
        /// A path parameter with this name.
        case member(String)
    }

    let method: Method
    /// The path template, such as `/v1/apps/{app}/channels/{channel}`.
    let path: String
    let parts: [Part]
    /// The summary in the OpenAPI document.
    let summary: String
    let query: [RouteMember]
    let body: Body
    let work: Work
    /// The HTTP status of a successful response.
    let success: Int
    /// The route's tag and operation ID in the backend's OpenAPI document. Nil if a backend does not need the route.
    let backend: BackendOperation?
    /// Whether the route publishes a single event, whose ID is in the `Idempotency-Key` header.
    let takesEventID: Bool

    @inline(never)
    init(
        _ method: Method, _ path: String, _ summary: String, _ work: Work, query: [RouteMember] = [],
        body: Body = .none,
        success: Int = 200, backend: BackendOperation? = nil
    ) {
        self.method = method
        self.path = path
        parts = path.dropFirst().split(separator: "/").map { part in
            part.hasPrefix("{") ? .member(String(part.dropFirst().dropLast())) : .word(String(part))
        }
        self.summary = summary
        self.query = query
        self.body = body
        self.work = work
        self.success = success
        self.backend = backend
        takesEventID = if case .command("publish", _) = work { true } else { false }
    }

    /// Whether the route needs no token.
    var isOpen: Bool {
        switch work {
        case .description, .backendDescription, .code: true
        case .command, .put, .events, .lint, .schema, .receipts, .changes, .budget, .log, .envelope: false
        }
    }

    var takesPut: Bool { if case .put = body { true } else { false } }

    /// Whether the route publishes events, either singly or as a batch.
    var publishes: Bool {
        if case .events = work { return true }
        return takesEventID
    }

    /// Whether the query parameter `name` may be given more than once.
    func repeats(_ name: String) -> Bool { takesEventID && AudienceQuery.names.contains(name) }

    /// Longest body in bytes.
    var bodyBytesMax: Int {
        switch body {
        // Many clients send `{}` with every POST.
        case .none: method == .post ? 2 : 0
        case .payload where takesEventID: EventBody.bytesMax
        case .payload, .source: 32_768
        case .put: PutCall.bodyBytesMax
        case .members: 4_096
        case .records: 64 << 20
        case .lines: 1_048_576
        case .envelope: FrameEnvelope.bytesMax
        }
    }

    private static let bySegmentCount: [Int: [Route]] = Dictionary(grouping: all, by: \.parts.count)

    /// The routes that have as many segments as `path`, in the order of `all`.
    static func candidates(for path: [String]) -> [Route] { bySegmentCount[path.count] ?? [] }

    /// Extracts the path parameters; nil if `path` does not match this route.
    func members(of path: [String]) -> [(name: String, value: String)]? {
        guard path.count == parts.count else { return nil }
        // Compare from the end, where routes differ most.
        for index in parts.indices.reversed() {
            if case .word(let word) = parts[index], word != path[index] { return nil }
        }
        var members: [(name: String, value: String)] = []
        members.reserveCapacity(parts.count / 2)
        for index in parts.indices {
            if case .member(let name) = parts[index] { members.append((name, path[index])) }
        }
        return members
    }
}
