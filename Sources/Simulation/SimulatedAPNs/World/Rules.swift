/// How a simulated APNs behaves when nothing goes wrong on purpose.
package struct Rules: Hashable, Sendable {
    /// The environment to imitate.
    package var environment: Environment
    /// Answers to what Apple leaves open.
    package var readings: Readings
    /// The stream limit of a connection after a valid token was accepted (Docs/APNs.md 1.3). Until then
    /// `streamsAtFirst` applies.
    package var streamsMax: Int
    /// Streams on a connection before a valid token was accepted: one at Apple. Load generators that open many at once
    /// need more.
    package var streamsAtFirst: Int
    /// Least time between two provider tokens on one connection.
    package var tokenUpdateMilliseconds: Int64
    /// Pushes in a row that one token or channel takes, refilled one every `pushRefillMilliseconds`; nil: no limit.
    package var pushBurst: Int?
    /// See `pushBurst`.
    package var pushRefillMilliseconds: Int64
    /// Management requests in a row that one app takes, refilled one every `pushRefillMilliseconds`; nil: no limit.
    package var manageBurst: Int?
    /// A connection without requests for so long gets GOAWAY with `IdleTimeout`; nil: never.
    package var idleMilliseconds: Int64?
    /// Whether an idle connection gets its GOAWAY only after its next request has been answered 400 `IdleTimeout`.
    package var idleIsAnswered: Bool
    /// The error count at which a connection gets GOAWAY (Docs/APNs.md 1.3); nil for no limit. A valid request lowers
    /// the count by one, and `BadDeviceToken` raises it by `deadTokenErrors`.
    package var errorsMax: Int?
    /// See `errorsMax`; Apple says that such errors close a connection sooner, but no number.
    package static let deadTokenErrors = 10
    /// Whether a push to a well-formed but unknown token is answered 200 and discarded, for load generators.
    package var acceptsUnknownTokens: Bool
    /// How the phones behave.
    package var phones = SimulatedPhoneRules()

    /// Apple's behavior as far as known unless said otherwise.
    package init(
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
