/// What a node must know about a request to authorize, rate-limit and audit it. Each request type gives its own
/// `traits`, next to its fields.
package struct RequestTraits: Sendable {
    /// What a request is about. That decides its app, its shard, and which of the caller's grants apply.
    package enum Scope: Sendable {
        /// The session itself.
        case session
        /// An event for a channel or activity. It is authorized and forwarded together with its linted payload.
        case event(Key)
        /// A channel or activity, which must match the caller's `apps` and `prefixes`.
        case key(Key)
        /// A token that belongs to one of a user's devices, and to no activity.
        case deviceToken(app: String, user: String)
        /// The coordinator's channel catalog.
        case channels(ChannelRequest)
        /// Devices, topics or cards. The grants that apply depend on the request's action.
        case devices(DeviceRequest)
        /// A whole app, which must be among the admin's `apps`. It need not be configured any more.
        case app(String)
        /// The cluster or a named member. The caller's role alone decides.
        case cluster
        /// A report on a channel or activity, from the owner of its shard. The caller's role alone decides.
        case report(Key)
        /// The node that receives the request, which never forwards it. The caller's role alone decides.
        case localNode
    }

    /// Whose requests are written to the audit log. A request that the role does not allow always is.
    package enum Audit: Sendable {
        case never
        /// The request changes something, but is routine work for a producer.
        case admins
        case always
    }

    /// The request's name in the audit log, which is that of its `carillon` command.
    package let command: String
    package let right: Right
    package let scope: Scope
    /// How many publishes the request counts as in the rate limit, by its cost on the core thread. Admins' requests
    /// are not weighted, since admins need them when something is wrong.
    package let weight: Int
    /// Whether the request changes keys, tokens, devices, channels or the cluster, so that its order among its
    /// caller's requests matters.
    package let dependsOnOrder: Bool
    private let audit: Audit
    private let subject: String?
    private let token: (kind: Registration.TokenKind, value: PushToken)?

    /// `subject` is what the audit log names as the request's target, by default the scope's key or app. It must not
    /// contain payloads, tokens or user IDs. A `token` is logged after it, redacted.
    init(
        _ command: String, right: Right, scope: Scope, weight: Int = 1, dependsOnOrder: Bool = false, audit: Audit,
        subject: String? = nil, token: (kind: Registration.TokenKind, value: PushToken)? = nil
    ) {
        self.command = command
        self.right = right
        self.scope = scope
        self.weight = weight
        self.dependsOnOrder = dependsOnOrder
        self.audit = audit
        self.subject = subject
        self.token = token
    }

    /// The traits of `hello`, `ping`, `bye` and `batch`.
    static func session(dependsOnOrder: Bool = false) -> RequestTraits {
        RequestTraits("session", right: .speak, scope: .session, dependsOnOrder: dependsOnOrder, audit: .never)
    }

    /// The name of the app that must be configured for the request; nil if it needs none.
    package var app: ArraySlice<UInt8>? {
        switch scope {
        case .event(let key), .key(let key): key.appBytes
        case .deviceToken(let app, _): ArraySlice(app.utf8)
        case .channels(let request): ArraySlice(request.app.utf8)
        case .devices(let request): request.transfer == nil ? ArraySlice(request.app.utf8) : nil
        case .session, .app, .cluster, .report, .localNode: nil
        }
    }

    package func isAudited(ofAdmin isAdmin: Bool) -> Bool { audit == .always || audit == .admins && isAdmin }

    /// The request's target for the audit log. `redact` turns a token's digits into text that may be logged.
    package func auditSubject(redact: ([UInt8]) -> String) -> String {
        let target: String = subject ?? scopeText
        guard let token else { return target }
        return "\(target), \(token.kind.rawValue) token \(redact(token.value.digits))"
    }

    private var scopeText: String {
        switch scope {
        case .event(let key), .key(let key): Self.text(of: key)
        case .deviceToken(let app, _), .app(let app): app
        case .channels(let request): "\(request.app)/channel/\(request.channel)\(request.channelID)"
        case .devices(let request): request.target.map { Self.text(of: $0.name) } ?? request.app
        case .session, .cluster, .report, .localNode: ""
        }
    }

    /// The key in the form that `carillon shards --key` accepts.
    private static func text(of key: Key) -> String { "\(key.app)/\(key.kind.name)/\(key.name)" }
}
