/// What the event log may record of a request: no payload and no token. It is a class to keep pending requests small.
package final class RequestSubject: Sendable {
    /// The `command` of every event, including a `put`.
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
        let onlyUser: String? = publish.audience?.count == 1 ? publish.audience?.users.first : nil
        self.init(command: Self.publish, key: (publish.activity ?? publish.target).name, user: onlyUser ?? publish.user)
    }

    package static func of(_ request: ProducerMessage) -> RequestSubject {
        var (key, user): (Key?, String) = (nil, "")
        switch request {
        case .publish(let publish): return RequestSubject(publish)
        case .register(let registration), .unregister(let registration): user = registration.user
        case .devices(let devices): (key, user) = (devices.target?.name, devices.action == .erase ? "" : devices.user)
        case .channel(let channel): key = Key(app: channel.app, kind: .channel, name: channel.channel)
        default: break
        }
        let traits: RequestTraits = request.traits
        if case .key(let named) = traits.scope { key = named }
        return RequestSubject(
            command: traits.command, app: String(decoding: traits.app ?? [], as: UTF8.self), key: key, user: user,
            isReport: traits.right == .look)
    }
}
