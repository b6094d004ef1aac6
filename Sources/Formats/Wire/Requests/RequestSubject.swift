import LiveActivity

/// What the event log may record of a request: no payload and no token. It is a class to keep pending requests small.
package final class RequestSubject: Sendable {
    /// The `command` of an event that is no `put` or `end`.
    package static let publish: String = "publish"

    /// `RequestTraits.command`; empty if the request could not be decoded.
    package let command: String
    package let key: Key?
    /// The user whom the request names; empty if there is none, or several.
    package let user: String
    /// Whether the request asks for a report, as the console and `carillon log` do by themselves.
    package let isReport: Bool
    private let appWithoutKey: String

    package var app: String { key?.app ?? appWithoutKey }

    package init(command: String = "", app: String = "", key: Key? = nil, user: String = "", isReport: Bool = false) {
        self.command = command
        self.key = key
        self.user = user
        self.isReport = isReport
        appWithoutKey = app
    }

    package convenience init(_ publish: Publish) {
        let onlyUser: String? = publish.audience.flatMap {
            $0.topics.isEmpty ? Self.only($0.users + $0.devices.map(\.user)) : nil
        }
        self.init(
            command: publish.put == nil ? Self.publish : publish.event == .end ? "end" : "put",
            key: (publish.activity ?? publish.target).name, user: onlyUser ?? publish.user)
    }

    /// For a `put` or `end` whose body is invalid. The user may be what is wrong with it, as a number or outside a
    /// list.
    convenience init(invalid body: [UInt8], as kind: EventKind, for target: Target) {
        let fields: JSONValue? = try? JSONValue(parsing: body.span, limits: PutBody.limits)
        let named: [JSONValue] = ["users", "user", "devices"].compactMap { fields?[$0] }.flatMap { $0.array ?? [$0] }
        let user: String? = Self.only(named.compactMap { $0.string ?? $0.integer?.description ?? $0["user"]?.string })
        let fits: Bool = user?.utf8.count ?? 0 <= ProducerProtocol.subjectBytesMax
        self.init(command: kind == .end ? "end" : "put", key: target.name, user: fits ? user ?? "" : "")
    }

    private static func only(_ users: [String]) -> String? { users.allSatisfy { $0 == users[0] } ? users.first : nil }

    package static func isEvent(command: String) -> Bool { [publish, "put", "end"].contains(command) }

    package static func of(_ request: ProducerMessage) -> RequestSubject {
        var key: Key? = nil
        var user: String = ""
        switch request {
        case .publish(let publish): return RequestSubject(publish)
        case .register(let registration), .unregister(let registration): user = registration.user
        case .devices(let devices):
            key = devices.target?.name
            user = devices.action == .erase ? "" : devices.user
        case .channel(let channel): key = Key(app: channel.app, kind: .channel, name: channel.channel)
        default: break
        }
        let traits: RequestTraits = request.traits
        if case .app(let app) = traits.scope { return RequestSubject(command: traits.command, app: app) }
        if case .key(let named) = traits.scope { key = named }
        return RequestSubject(
            command: traits.command, app: String(decoding: traits.app ?? [], as: UTF8.self), key: key, user: user,
            isReport: traits.right == .inspect)
    }
}

extension RequestSubject: Hashable {
    package static func == (left: RequestSubject, right: RequestSubject) -> Bool {
        (left.command, left.key, left.user) == (right.command, right.key, right.user)
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(key) }
}
