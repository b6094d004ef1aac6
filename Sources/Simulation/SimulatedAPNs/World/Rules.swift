/// How a simulated APNs behaves when nothing goes wrong on purpose.
public struct Rules: Hashable, Sendable {
    /// The environment to imitate.
    public var environment: Environment
    /// Answers to what Apple leaves open.
    public var readings: Readings
    /// The stream limit of a connection after a valid token was accepted (Docs/APNs.md 1.3). Until then
    /// `streamsAtFirst` applies.
    public var streamsMax: Int
    /// Streams on a connection before a valid token was accepted: one at Apple. Load generators that open many at once
    /// need more.
    public var streamsAtFirst: Int
    /// Least time between two provider tokens on one connection.
    public var tokenUpdateMilliseconds: Int64
    /// Pushes in a row that one token or channel takes, refilled one every `pushRefillMilliseconds`; nil: no limit.
    public var pushBurst: Int?
    /// See `pushBurst`.
    public var pushRefillMilliseconds: Int64
    /// Management requests in a row that one app takes, refilled one every `pushRefillMilliseconds`; nil: no limit.
    public var manageBurst: Int?
    /// A connection without requests for so long gets GOAWAY with `IdleTimeout`; nil: never.
    public var idleMilliseconds: Int64?
    /// Whether an idle connection gets its GOAWAY only after its next request has been answered 400 `IdleTimeout`.
    public var idleIsAnswered: Bool
    /// The error count at which a connection gets GOAWAY (Docs/APNs.md 1.3); nil for no limit. A valid request lowers
    /// the count by one, and `BadDeviceToken` raises it by `deadTokenErrors`.
    public var errorsMax: Int?
    /// See `errorsMax`; Apple says that such errors close a connection sooner, but no number.
    public static let deadTokenErrors = 10
    /// Whether a push to a well-formed but unknown token is answered 200 and discarded, for load generators.
    public var acceptsUnknownTokens: Bool
    /// How the phones behave.
    package var phones = SimulatedPhoneRules()

    /// Apple's behavior as far as known unless said otherwise.
    public init(
        environment: Environment = .sandbox, readings: Readings = Readings(), streamsMax: Int = 1000,
        streamsAtFirst: Int = 1,
        tokenUpdateMilliseconds: Int64 = 20 * 60_000, pushBurst: Int? = nil, pushRefillMilliseconds: Int64 = 1000,
        manageBurst: Int? = nil, idleMilliseconds: Int64? = nil, idleIsAnswered: Bool = false, errorsMax: Int? = 500,
        acceptsUnknownTokens: Bool = false
    ) {
        self.environment = environment
        self.readings = readings
        self.streamsMax = streamsMax
        self.streamsAtFirst = streamsAtFirst
        self.tokenUpdateMilliseconds = tokenUpdateMilliseconds
        self.pushBurst = pushBurst
        self.pushRefillMilliseconds = pushRefillMilliseconds
        self.manageBurst = manageBurst
        self.idleMilliseconds = idleMilliseconds
        self.idleIsAnswered = idleIsAnswered
        self.errorsMax = errorsMax
        self.acceptsUnknownTokens = acceptsUnknownTokens
    }
}
