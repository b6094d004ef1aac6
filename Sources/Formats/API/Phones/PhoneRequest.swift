package import Codes
import LiveActivity
package import Wire

/// A request on one of the API routes that phones may use. It confines the request to the claims of the phone's JWT,
/// and keeps everything about other devices and the cluster out of the response.
package struct PhoneRequest {
    package typealias Refused = APIRequest.Refused

    private enum Action: String {
        case updateDevice = "POST /v1/apps/{app}/devices"
        case signOut = "POST /v1/apps/{app}/devices/remove"
        case register = "POST /v1/apps/{app}/activities/{activity}/tokens"
        case report = "POST /v1/apps/{app}/activities/{activity}/tokens/remove"
        case restart = "POST /v1/apps/{app}/activities/{activity}/cards/restart"
        case check = "POST /v1/apps/{app}/activities/{activity}/cards/check"
        case findChannel = "GET /v1/apps/{app}/channels/{channel}"
    }

    package static let bodyBytesMax: Int = 65_536
    private static let scopeField: String = "topic_prefixes"

    package let app: String
    private let call: APIRequest
    private let action: Action

    package init(_ request: HTTPRequest) throws(Refused) {
        guard case .success(let call) = APIRequest.find(method: request.method, target: request.target),
            let action = Action(rawValue: "\(call.route.method.rawValue) \(call.route.path)"),
            let app = call.members.first?.value
        else {
            let note: String = " This listener serves only the routes in Docs/Protocol/Phones.md."
            throw Refused(noRouteFor: request.method, request.target, note: note)
        }
        self.app = app
        self.call = call
        self.action = action
    }

    /// The POST to `path` below this request's `/v1/apps/APP/`. Nil if phones have no such route.
    func sibling(path: String) -> PhoneRequest? {
        let segment: String = PercentCoding.encode(Array(app.utf8))
        let other: PhoneRequest? = try? PhoneRequest(HTTPRequest(method: "POST", target: "/v1/apps/\(segment)/\(path)"))
        return other?.app == app ? other : nil
    }

    package var registersUpdateToken: Bool { action == .register }
    /// The activity for which this request registers an update token; empty for other requests.
    var activityOfToken: String {
        registersUpdateToken ? String(decoding: call.members[1].value.utf8.prefix(Key.nameBytesMax), as: UTF8.self) : ""
    }
    package var isAboutCard: Bool { action == .restart || action == .check }
    package var signsOut: Bool { action == .signOut }
    /// Whether the request may be refused first under load. True for card checks and device updates, because the
    /// phone's cards keep getting updates without them.
    package var mayWait: Bool { action == .check || action == .updateDevice }

    /// Converts the request to the `ProducerMessage` that the core handles. Throws if the body is invalid, or names a
    /// user, device, activity or topic that the JWT's `claims` do not allow.
    func message(body: JSONValue, _ claims: PhoneClaims, sequence: Int64) throws(Refused) -> ProducerMessage {
        let outsideClaim: Refused? = refusalOfName(by: claims)
        if let outsideClaim, action != .register, action != .report { throw outsideClaim }
        let fields: [JSONValue.Member] = try Self.fields(of: body, claims)
        if action == .updateDevice { return try deviceUpdate(fields, claims, sequence: sequence) }
        let request = HTTPRequest(method: "", target: "", body: Self.encode(fields))
        guard case .ask(let items) = try call.order(request, first: sequence, nowMilliseconds: 0).get(),
            let item = items.first
        else { throw Self.refusal(.internalTrouble, "") }
        let message: ProducerMessage = try item.get()
        guard let outsideClaim else { return message }
        // Only the activity's owner knows whether it has started a card on this phone.
        guard let marked = Self.markAsOutsideClaim(message) else { throw outsideClaim }
        return marked
    }

    /// The refusal of the path's activity or channel; nil if the path has none, or the claim covers it.
    private func refusalOfName(by claims: PhoneClaims) -> Refused? {
        guard let (kind, name) = call.members.dropFirst().first, !claims.activities.covers(Array(name.utf8)) else {
            return nil
        }
        return Self.refusal(of: Array(name.utf8), by: claims.activities, field: kind)
    }

    /// Nil unless the message registers or removes an update token.
    private static func markAsOutsideClaim(_ message: ProducerMessage) -> ProducerMessage? {
        switch message {
        case .register(var registration) where registration.kind == .update:
            registration.isOutsideClaim = true
            return .register(registration)
        case .unregister(var registration) where registration.kind == .update:
            registration.isOutsideClaim = true
            return .unregister(registration)
        case .devices(var request):
            guard case .removeUpdateTokens = request.action else { return nil }
            request.isOutsideClaim = true
            return .devices(request)
        default: return nil
        }
    }

    /// The body's fields, with `user` and `device` from `claims`. Throws if the body names another.
    private static func fields(of json: JSONValue, _ claims: PhoneClaims) throws(Refused) -> [JSONValue.Member] {
        guard var fields = json.object else { throw refusal(.malformed, "Expected one JSON object") }
        for (name, own) in [("user", claims.user), ("device", claims.device)] {
            if let given = json[name], given != .null, given.identifier != own {
                throw refusal(.phoneNotAllowed, "`\(name)` differs from the \(name) in the JWT", field: name)
            }
            fields.removeAll { $0.name == name }
            if !own.isEmpty { fields.append(JSONValue.Member(name, .string(own))) }
        }
        return fields
    }

    private func deviceUpdate(
        _ fields: [JSONValue.Member], _ claims: PhoneClaims, sequence: Int64
    ) throws(Refused) -> ProducerMessage {
        if let name = call.query.first?.name {
            throw Refused(HTTPResponse(unknownMember: name, among: [], kind: "query parameter"))
        }
        let bytes: [UInt8] = Self.encode(Self.confine(fields, to: claims.topics))
        let line: DeviceLine
        do throws(WireFault) { line = try DeviceLine(bytes) } catch {
            throw Self.refusal(error.code, error.detail, field: error.field)
        }
        if let foreign = line.firstTopic(failing: claims.topics.covers(_:)) {
            throw Self.refusal(of: foreign.topic, by: claims.topics, field: foreign.field)
        }
        if let foreign = line.topicPrefixes?.first(where: { !claims.topics.covers(allBeginningWith: $0) }) {
            throw Self.refusal(of: foreign, by: claims.topics, field: Self.scopeField)
        }
        var lines = JSONLines()
        lines.append(bytes)
        return .devices(DeviceRequest(sequence: sequence, app: app, .update(lines)))
    }

    /// Makes a device update's `topics` replace just the topics that the claim permits, unless the phone has chosen
    /// its own `topic_prefixes`.
    private static func confine(_ fields: [JSONValue.Member], to claim: NameClaim) -> [JSONValue.Member] {
        let body: JSONValue = .object(fields)
        guard body[scopeField]?.array == nil else { return fields }
        var confined: [JSONValue.Member] = fields.filter { $0.name != scopeField }
        // No topic lies below a name of the greatest length.
        let prefixes: [String] = claim.prefixes.filter { $0.utf8.count <= DeviceRequest.topicBytesMax }
        confined.append(JSONValue.Member(scopeField, .array(prefixes.map(JSONValue.string))))
        guard let listed = body["topics"]?.array else { return confined }
        // No prefix selects a single topic, so those that the claim names are removed one by one.
        let followed: [JSONValue] = listed + (body["add_topics"]?.array ?? [])
        let kept = Set<[UInt8]>(followed.compactMap(\.string).map { Array($0.utf8) })
        let dropped: [JSONValue] = claim.names.filter { !kept.contains(Array($0.utf8)) }.map(JSONValue.string)
        let given: JSONValue = body["remove_topics"] ?? .null
        guard !dropped.isEmpty, let removed = given == .null ? [] : given.array else { return confined }
        confined.removeAll { $0.name == "remove_topics" }
        return confined + [JSONValue.Member("remove_topics", .array(removed + dropped))]
    }

    private static func refusal(of name: [UInt8], by claim: NameClaim, field: String) -> Refused {
        refusal(.phoneNotAllowed, claim.reason(toRefuse: name.prefix(Key.nameBytesMax)), field: field)
    }

    private static func encode(_ fields: [JSONValue.Member]) -> [UInt8] { Array(JSONValue.object(fields).line.utf8) }

    private static func refusal(_ code: Code, _ detail: String, field: String = "") -> Refused {
        Refused(HTTPResponse(refusing: code, detail, field: field))
    }

    /// Returns the fault if `message` refuses the request because of a capacity limit that all phones share, such as
    /// the cluster's memory. Nil for any other response.
    package static func sharedLimit(in message: GatewayMessage) -> Fault? {
        guard let nack = refusal(in: message) else { return nil }
        return nack.needsOperator || nack.known == .memoryLimit ? nack.fault : nil
    }

    /// Whether `message` refuses the request because a node is momentarily overloaded, not because of a named limit.
    package static func isOverload(_ message: GatewayMessage) -> Bool {
        guard case .nack(let nack) = message else { return false }
        return nack.known == .overloaded && nack.field.isEmpty && sharedLimit(in: message) == nil
    }

    private static func refusal(in message: GatewayMessage) -> Nack? {
        if case .nack(let nack) = message { return nack }
        return message.devicesDocument.flatMap { BulkResult($0).errors.first }.map { Nack(line: $0.fault) }
    }

    /// The HTTP response for the phone. It explains a refusal that is due to the `claims`.
    package func response(to message: GatewayMessage, _ claims: PhoneClaims) -> HTTPResponse {
        if case .nack(let nack) = message, nack.known == .phoneNotAllowed, nack.field == "activity",
            let refused = refusalOfName(by: claims)
        {
            return refused.response
        }
        return Self.response(message, isAboutCard: isAboutCard)
    }

    /// Converts the cluster's response to the HTTP response for the phone, without details about nodes or other
    /// devices.
    package static func response(_ message: GatewayMessage, isAboutCard: Bool = false) -> HTTPResponse {
        if isAboutCard, case .devices(_, let document) = message { return HTTPResponse(200, document) }
        // A phone drops a request that is refused permanently, so it must be told to retry when there may be room.
        if let limit = sharedLimit(in: message) {
            return HTTPResponse(
                refusing: limit.code == .producerLimit ? .overloaded : limit.code, limit.detail,
                retryMilliseconds: ProducerProtocol.capacityRetryMilliseconds)
        }
        switch message {
        case .nack(let nack) where nack.known == .notAllowed || nack.known == .unknownApp:
            // The JWT allows the request, so the shard's owner must have an outdated configuration. Ask for a retry.
            return HTTPResponse(refusing: .overloaded, "Not every node has the app's `phone_keys` yet")
        case .nack(let nack):
            let response = HTTPResponse(refusing: nack)
            // Drop the text of a 5xx error unless it is about `instance`, because such texts can name nodes.
            return response.status < 500 || nack.field == "instance"
                ? response : HTTPResponse(refusing: nack.nearest, retryMilliseconds: nack.retryMilliseconds)
        case .channel(let found):
            guard let channel = found.channels.first, channel.state == .active else {
                guard found.channels.first?.state == .creating else { return HTTPResponse(refusing: .unknownChannel) }
                return HTTPResponse(refusing: .overloaded, "The channel is still being created")
            }
            return HTTPResponse(200, encode([JSONValue.Member("channel_id", .string(channel.channelID))]))
        default:
            if let nack = refusal(in: message) { return HTTPResponse(refusing: nack) }
            return HTTPResponse(200, encode(message.devicesDocument?.object?.filter { $0.name == "ignored" } ?? []))
        }
    }
}
