/// What `register` and `unregister` carry: a token, what it is for, and whose it is.
public struct Registration: Hashable, Sendable {
    /// Which of APNs' tokens it is.
    public enum TokenKind: String, Sendable, CaseIterable {
        /// The update token of one running activity.
        case update
        /// The push-to-start token of one attributes type on one device.
        case start
        /// The token for ordinary notifications of an app on one device.
        case ordinary
    }

    /// Why a token is unregistered.
    public enum Reason: String, Sendable, CaseIterable {
        /// The user took the activity off the screen: it is not started there again.
        case dismissed
        /// The activity ended on the device.
        case ended
    }

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The name of the app that the token belongs to.
    public var app: String
    /// The activity that an update token follows; nil for the other kinds, which belong to a device.
    public var target: Target?
    /// For an update token: the `generation` in its card's attributes; nil if unknown.
    public var generation: UInt16?
    /// For `register` of an update token: the `run` of `put` that its card belongs to; empty if unknown.
    public var run: String = ""
    /// The token.
    public var token: PushToken
    /// The token's APNs environment. With nil, a known token keeps its own and a new one uses the app's.
    public var environment: TokenEnvironment?
    /// Whether this is an update token, a push-to-start token or a token for ordinary notifications.
    public var kind: TokenKind
    /// The attributes type that a push-to-start token starts; empty for the other kinds.
    public var attributesType: String
    /// The caller's ID for the user; empty if none was given.
    public var user: String
    /// The caller's name for the device; a new token of the same user and device replaces the old one. It may be empty
    /// only for an update token.
    public var device: String
    /// For `unregister` of an update token: the reason, if one was given.
    public var reason: Reason?
    /// Set by the phone listener if the phone's JWT lacks the activity, so that its owner checks for a started card.
    package var isOutsideClaim: Bool = false

    /// Creates the registration of an update token. `CarillonProducer` assigns `sequence` when it sends it.
    public init(
        sequence: Int64 = 0, target: Target, token: PushToken, user: String = "", device: String = "",
        reason: Reason? = nil
    ) {
        self.sequence = sequence
        app = target.name.app
        self.target = target
        self.token = token
        kind = .update
        attributesType = ""
        self.user = user
        self.device = device
        self.reason = reason
    }

    /// Makes the registration of a device's push-to-start token for an attributes type.
    public init(
        sequence: Int64 = 0, app: String, startToken: PushToken, attributesType: String, user: String = "",
        device: String
    ) {
        self.init(sequence, app, startToken, .start, user, device)
        self.attributesType = attributesType
    }

    /// Makes the registration of a device's token for ordinary notifications.
    public init(sequence: Int64 = 0, app: String, ordinaryToken: PushToken, user: String = "", device: String) {
        self.init(sequence, app, ordinaryToken, .ordinary, user, device)
    }

    private init(
        _ sequence: Int64, _ app: String, _ token: PushToken, _ kind: TokenKind, _ user: String, _ device: String
    ) {
        self.sequence = sequence
        self.app = app
        self.token = token
        self.kind = kind
        attributesType = ""
        self.user = user
        self.device = device
    }

    func traits(command: String) -> RequestTraits {
        RequestTraits(
            command, right: .publish, scope: target.map { .key($0.name) } ?? .deviceToken(app: app, user: user),
            dependsOnOrder: true, audit: .admins, token: (kind, token))
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        let kind = try header.text("kind", limit: 16)
        guard let known = kind.isEmpty ? .update : TokenKind(rawValue: kind) else {
            throw header.fault("kind", "must be update, start or ordinary")
        }
        self.kind = known
        app = try header.requireText("app", limit: Key.appBytesMax)
        attributesType = ""
        user = try header.subject("user")
        device = try header.subject("device")
        guard let token = PushToken(try header.requireName("token", limit: ProducerProtocol.tokenDigitsMax)) else {
            throw header.fault("token", "must be an even number of hexadecimal digits")
        }
        self.token = token
        environment = try header.environment()
        switch known {
        case .update: try readActivity(&header)
        case .start, .ordinary: try readDevice(&header)
        }
    }

    private mutating func readActivity(_ header: inout HeaderReader) throws(WireFault) {
        let target = try Target(&header)
        guard target.name.kind == .activity else {
            throw header.fault("channel", "tokens are registered for activities, not channels")
        }
        self.target = target
        generation = try header.integer("generation", in: 0...Int64(UInt16.max)).map { UInt16($0) }
        run = try header.label("run")
        isOutsideClaim = try header.flag("outside_claim")
        let word = try header.text("reason", limit: 32)
        guard word.isEmpty || Reason(rawValue: word) != nil else {
            throw header.fault("reason", "must be dismissed or ended")
        }
        reason = Reason(rawValue: word)
    }

    private mutating func readDevice(_ header: inout HeaderReader) throws(WireFault) {
        guard !device.isEmpty else { throw header.fault("device", "required for start and ordinary tokens") }
        guard kind == .start else { return }
        attributesType = try header.requireText(
            "attributes_type", limit: ProducerProtocol.attributesTypeBytesMax)
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        if let target { target.write(&header) } else { header.string("app", app) }
        header.integer("generation", generation.map { Int64($0) })
        header.text("run", run)
        // With `strict`, an older node refuses `run` instead of silently ignoring it.
        header.flag("strict", !run.isEmpty)
        header.flag("outside_claim", isOutsideClaim)
        header.string("token", token.digits)
        header.text("environment", environment?.rawValue ?? "")
        if kind != .update { header.string("kind", kind.rawValue) }
        header.text("attributes_type", attributesType)
        header.text("user", user)
        header.text("device", device)
        header.text("reason", reason?.rawValue ?? "")
    }
}
