internal import Codes
internal import LiveActivity
public import Wire

/// A request that has been matched to a route.
public struct APIRequest: Sendable {
    let route: Route
    /// The path parameters.
    let members: [(name: String, value: String)]
    let query: [(name: String, value: String)]

    init(route: Route, members: [(name: String, value: String)], query: [(name: String, value: String)]) {
        self.route = route
        self.members = members
        self.query = BracketedQuery.flattened(query, where: route.repeats)
    }

    /// Whether the route needs no token.
    public var isOpen: Bool { route.isOpen }
    /// The longest body that the route accepts, in bytes.
    public var bodyBytesMax: Int { route.bodyBytesMax }

    /// The buffer size to reserve for a body of unknown length on a route that publishes one event, where bodies are
    /// usually far below `bodyBytesMax`. Nil for other routes.
    package var usualBodyBytes: Int? { route.takesEventID || route.takesPut ? ProducerProtocol.payloadBytesMax : nil }

    /// Finds the route for a method and path. A failure carries the response to send.
    public static func find(method sentMethod: String, target sentTarget: String) -> Result<APIRequest, Refused> {
        guard let target = HTTPTarget(sentTarget) else { return .failure(Refused(noRouteFor: sentMethod, sentTarget)) }
        // HEAD is GET without the body, which the server leaves out.
        let method = sentMethod == "HEAD" ? "GET" : sentMethod
        var allowed: [String] = []
        for route in Route.candidates(for: target.path) {
            guard let members = route.members(of: target.path) else { continue }
            guard route.method.rawValue == method else {
                allowed.append(route.method.rawValue)
                continue
            }
            return .success(APIRequest(route: route, members: members, query: target.query))
        }
        for (route, members) in Route.matches(decoded: target.path) {
            if route.method.rawValue == method {
                return .success(APIRequest(route: route, members: members, query: target.query))
            }
            if !allowed.contains(route.method.rawValue) { allowed.append(route.method.rawValue) }
        }
        guard !allowed.isEmpty else { return .failure(Refused(noRouteFor: sentMethod, sentTarget)) }
        let allow = HTTPResponse.Field("Allow", allowed.joined(separator: ", "))
        return .failure(Refused(HTTPResponse(refusing: .unknownMethod, header: [allow])))
    }

    /// An error that ends a request with a ready-made response.
    public struct Refused: Error {
        /// The error response to send to the caller.
        public let response: HTTPResponse
        /// What the event log may record of the request, if its body said more than its path.
        package internal(set) var subject: RequestSubject?

        init(_ response: HTTPResponse) { self.response = response }

        /// A 404 that quotes the request as it arrived, because a proxy may have changed its path.
        init(noRouteFor method: String, _ target: String, note: String = "") {
            let request: String = "\(HTTPTarget.shown(method.utf8.prefix(16))) '\(HTTPTarget.shownPath(of: target))'"
            self.init(HTTPResponse(refusing: .unknownPath, "No route matches \(request).\(note)"))
        }
    }

    /// What the server has to do for a request.
    public enum Order: Sendable {
        /// Submit the valid items to the core, as producer-protocol requests. Responses are matched by sequence number.
        case ask([Item])
        /// Stream the caller's receipts, resuming after this `Last-Event-ID`.
        case receipts(after: String)
        /// Stream the state of a key whenever it changes, resuming after this `Last-Event-ID`.
        case changes(Target, after: String)
        /// Lint the payload against the schema of the target's app.
        case lint(Target)
        /// Generate a schema from the Swift source in the body.
        case schema
        /// Collect the budgets of all nodes.
        case budget
        /// Merge the event logs of all nodes.
        case log(LogQuery)
        /// Send this response. Nothing has to be asked of the core.
        case response(HTTPResponse)
    }

    /// One producer-protocol request taken from the HTTP request, such as an event of a batch, or its error response.
    public typealias Item = Result<ProducerMessage, Refused>

    /// The maximum number of events in a batch.
    public static let linesMax = 1000

    /// Validates the request and decides what the server has to do. Protocol requests get sequence numbers from `first`
    /// on. `nowMilliseconds` is the time since 1970.
    public func order(_ request: HTTPRequest, first: Int64, nowMilliseconds: Int64) -> Result<Order, Refused> {
        if let name = unknownQueryMember {
            if name == AudienceQuery.topic.name, route.takesEventID {
                let text = "A channel event cannot have `topic`: publish the start to an activity"
                return .failure(Refused(HTTPResponse(refusing: .badField, text, field: name)))
            }
            return .failure(Refused(HTTPResponse(unknownMember: name, among: route.query, kind: "query parameter")))
        }
        switch route.work {
        case .command("publish", _), .events:
            return Result { () throws(Refused) in .ask(try events(request, first: first)) }
        case .command(let command, let fixed):
            return message(command, fixed, request, first).map { .ask([.success($0)]) }
        case .put(let command):
            return Result { () throws(Refused) in
                .ask([.success(try put(command, body: try putBody(of: request), sequence: first).get())])
            }
        case .lint where request.body.isEmpty:
            return .failure(Refused(HTTPResponse(refusing: .malformed, "The body is empty; send a payload")))
        case .lint where !members.isEmpty: return target.map { .lint($0) }
        case .lint:
            let name = query.last?.value ?? RequestKind.broadcast.name
            guard let kind = RequestKind(name: name) else {
                let all = RequestKind.allCases.map(\.name).joined(separator: ", ")
                return .failure(
                    Refused(HTTPResponse(refusing: .badField, "`kind` must be one of \(all)", field: "kind")))
            }
            return .success(.response(HTTPResponse(linting: request.body, as: kind, nowMilliseconds: nowMilliseconds)))
        case .schema: return .success(.schema)
        case .budget: return .success(.budget)
        case .log:
            return message("node-status", ["what": "log"], request, first).map { message in
                guard case .nodeStatus(let query) = message, let log = query.log else {
                    return .ask([.success(message)])
                }
                return .log(log)
            }
        case .envelope:
            return Result { () throws(Refused) in .ask([.success(try unwrap(request.body, sequence: first))]) }
        case .receipts: return .success(.receipts(after: request.header["last-event-id"] ?? ""))
        case .changes: return target.map { .changes($0, after: request.header["last-event-id"] ?? "") }
        case .description: return .success(.response(HTTPResponse(200, Description.document)))
        case .backendDescription: return .success(.response(HTTPResponse(200, BackendDescription.document)))
        case .code:
            guard let code = members.first.flatMap({ Code.named($0.value) }) else {
                return .failure(Refused(noRouteFor: request.method, request.target))
            }
            return .success(.response(HTTPResponse(200, Self.explained(code))))
        }
    }

    private var unknownQueryMember: String? {
        query.first { pair in !route.query.contains { $0.name == pair.name } }?.name
    }

    /// The channel or activity that the path names.
    var target: Result<Target, Refused> {
        func member(_ name: String) -> String? { members.first { $0.name == name }?.value }
        let channel = member("channel")
        let name = channel ?? member("activity") ?? ""
        let target = Target(app: member("app") ?? "", kind: channel == nil ? .activity : .channel, name: name)
        guard let target else {
            return .failure(
                Refused(HTTPResponse(refusing: .badField, "App names have 1 to 128 bytes, other names 1 to 200")))
        }
        return .success(target)
    }

    private static func explained(_ code: Code) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("code", code.id)
        json.member("slug", code.slug)
        json.member("meaning", code.meaning)
        json.member("action", code.action)
        json.member("retry", code.retryable)
        json.endObject()
        return json.bytes
    }

    // MARK: One request

    /// Encodes the request as a ZeroMQ producer would and decodes it with the same decoder, so that validation is in
    /// one place.
    private func message(
        _ command: String, _ fixed: [String: String], _ request: HTTPRequest, _ number: Int64
    ) -> Result<ProducerMessage, Refused> {
        var json: JSONWriter = Self.beginHeader(command, sequence: number)
        for (name, value) in fixed { json.member(name, value) }
        for (name, value) in members { json.member(name, value) }
        var audience = AudienceQuery()
        for (name, value) in query {
            if route.takesEventID, audience.accept(name, value) { continue }
            guard let member = route.query.first(where: { $0.name == name }) else { continue }
            guard query.count(where: { $0.0 == name }) == 1 else {
                return .failure(Refused(HTTPResponse(refusing: .malformed, "Give `\(name)` only once", field: name)))
            }
            if let refusal = member.write(value, into: &json) { return .failure(Refused(refusal)) }
        }
        if let refusal = audience.write(into: &json) { return .failure(Refused(refusal)) }
        var payloads: [[UInt8]] = []
        switch route.body {
        case .none, .put, .lines, .source, .envelope: break
        case .payload:
            do throws(Refused) {
                guard let id = try eventID(request) else {
                    let text = "The header Idempotency-Key is required: give each event an ID, and reuse it for retries"
                    throw Refused(HTTPResponse(refusing: .badField, text, field: "Idempotency-Key"))
                }
                json.member("id", id)
                let isWrapped: Bool = EventBody.isWrapped(request.body)
                payloads = isWrapped ? try EventBody.frames(of: request.body, [], into: &json) : [request.body]
            } catch { return .failure(error) }
        case .members(let known), .records(let known):
            if let refusal = ObjectBody.copy(request.body, known, into: &json) { return .failure(Refused(refusal)) }
        }
        json.endObject()
        return read([ProducerProtocol.tag, json.bytes] + payloads)
    }

    /// Opens the header of a producer-protocol request, with room for its usual fields.
    static func beginHeader(_ command: String, sequence: Int64) -> JSONWriter {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(224)
        var json = JSONWriter(appendingTo: consume bytes)
        json.beginObject()
        json.member("command", command)
        json.member("seq", sequence)
        return json
    }

    func eventID(_ request: HTTPRequest) throws(Refused) -> String? {
        guard let key = request.header["idempotency-key"], !key.isEmpty else { return nil }
        // Invalid UTF-8 was replaced with U+FFFD, so two different `Idempotency-Key` values could yield one ID.
        guard !key.unicodeScalars.contains("\u{FFFD}") else {
            throw Refused(HTTPResponse(refusing: .badField, "The event ID is not UTF-8", field: "Idempotency-Key"))
        }
        // The IETF draft for this header requires quotes, but clients usually omit them.
        return key.hasPrefix("\"") && key.hasSuffix("\"") && key.count > 2 ? String(key.dropFirst().dropLast()) : key
    }

    func read(_ frames: [[UInt8]]) -> Result<ProducerMessage, Refused> {
        ProducerMessage.decode(frames).mapError(refusal(of:))
    }

    func refusal(of fault: WireFault) -> Refused {
        let field = route.takesEventID && fault.field == "id" ? "Idempotency-Key" : fault.field
        let detail = field.isEmpty ? fault.detail : "`\(field)`: \(fault.detail)"
        var refused = Refused(HTTPResponse(refusing: fault.code, detail, field: field))
        refused.subject = fault.subject
        return refused
    }

    // MARK: Events

    private func events(_ request: HTTPRequest, first: Int64) throws(Refused) -> [Item] {
        let headers = try APNsHeaders(request)
        guard hasLines else {
            if let plain = plainEvent(request, sequence: first) { return [.success(headers.apply(to: plain))] }
            return [.success(headers.apply(to: try message("publish", [:], request, first).get()))]
        }
        let lines = try BatchBody.events(in: request.body)
        guard !lines.isEmpty else { throw Refused(HTTPResponse(refusing: .malformed, "The batch has no events")) }
        guard lines.count <= Self.linesMax else {
            let text = "The batch exceeds the fixed limit of \(Self.linesMax) events"
            throw Refused(HTTPResponse(refusing: .bodyTooLong, text))
        }
        return lines.enumerated().map { event(Array($1), first + Int64($0)).map(headers.apply) }
    }

    /// Converts one event of a batch, such as `{"channel":"match/7","id":"goal-1","payload":{…}}`, to a publish request
    /// with the sequence number `number`. The payload's bytes are not changed.
    private func event(_ line: [UInt8], _ number: Int64) -> Item {
        var json: JSONWriter = Self.beginHeader("publish", sequence: number)
        for (name, value) in members { json.member(name, value) }
        var isPut: Bool = false
        let payloads: Result<[[UInt8]], Refused> = Result { () throws(Refused) in
            try EventBody.frames(of: line, Route.lineMembers, into: &json) { name in
                if Self.putCommands.contains(name) { isPut = true }
                return isPut
            }
        }
        if isPut { return put(line: line, sequence: number) }
        json.endObject()
        return payloads.flatMap { read([ProducerProtocol.tag, json.bytes] + $0) }
    }
}
