/// Decides when to sign a new provider token. Pure: times come in, a decision goes out.
///
/// APNs wants a token renewed at least every 60 minutes and at most every 20 (Docs/APNs.md 2.1). Age is measured with
/// the boot clock, which never steps; the wall clock only gives `iat`. A token is renewed early, but not before 20
/// minutes, when APNs says that it expired or when a step of the wall clock has made its `iat` wrong.
///
/// The exception is a token that was refused and never accepted: it is replaced as soon as the clock is corrected. That
/// is safe because APNs counts only accepted tokens as renewals, per connection, and closes the connection on which it
/// refused one. A token is also replaced at once if both APNs and the wall clock say that it has expired, because the
/// boot clock may have stopped while a virtual machine was paused.
///
/// Each new token gets a higher `serial`. A response that names any other serial changes nothing, so a late refusal
/// cannot affect the current token.
struct ProviderTokenSchedule: Sendable, Equatable {
    /// Whether to use the current provider token, replace it, or wait.
    enum Decision: Sendable, Equatable {
        /// Sign a new token, and then call `signed`.
        case sign
        /// Use the current token.
        case keep
        /// The token was refused and may not be renewed yet: send nothing before this boot time.
        case hold(untilMilliseconds: Int64)
    }

    static let renewalMillisecondsMin: Int64 = 20 * 60_000
    static let renewalMillisecondsMax: Int64 = 60 * 60_000
    /// If the wall clock jumps by more than this against the boot clock, the token's `iat` counts as wrong, and the
    /// token is renewed as soon as it is 20 minutes old.
    static let stepMillisecondsMax: Int64 = 5 * 60_000
    /// If the wall clock jumps by more than this, a token that APNs refused and never accepted is replaced at once.
    static let unprovenStepMillisecondsMax: Int64 = 10_000
    /// How long sending pauses the first time that APNs calls a previously accepted token expired. It is short, because
    /// the connection may be at fault.
    static let firstHoldMilliseconds: Int64 = 1_000
    /// How long sending pauses when APNs calls a token expired again, or one that it never accepted.
    static let holdMilliseconds: Int64 = 15_000

    let renewAfterMilliseconds: Int64
    private(set) var serial: UInt32 = 0
    private var isSigned = false
    private var signedAtMilliseconds: Int64 = 0
    private var wallOffsetMilliseconds: Int64 = 0
    private var refusals = 0
    /// Whether APNs has accepted the current token.
    private var isProven = false
    private var wasRefused = false
    private var renewalWanted = false
    private var heldUntilMilliseconds: Int64 = .min

    /// Renews after `renewAfterMilliseconds`, clamped to 20 to 55 minutes so that no token arrives expired. Serials
    /// continue from `former`, the previous key's last, so that late responses about that key's tokens are ignored.
    init(renewAfterMilliseconds: Int64 = 45 * 60_000, after former: UInt32 = 0) {
        serial = former
        let latest = Self.renewalMillisecondsMax - 5 * 60_000
        self.renewAfterMilliseconds = min(max(renewAfterMilliseconds, Self.renewalMillisecondsMin), latest)
    }

    /// Age of the token in milliseconds; nil before the first.
    func age(bootMilliseconds: Int64) -> Int64? {
        isSigned ? bootMilliseconds - signedAtMilliseconds : nil
    }

    /// Returns whether to sign a new token, keep the current one or pause sending. Call it before each batch of
    /// requests.
    mutating func decide(bootMilliseconds: Int64, wallMilliseconds: Int64) -> Decision {
        guard let age = age(bootMilliseconds: bootMilliseconds) else { return .sign }
        if age >= renewAfterMilliseconds { return .sign }
        let step = wallMilliseconds - bootMilliseconds - wallOffsetMilliseconds
        let stepped = abs(step) > Self.stepMillisecondsMax
        if age >= Self.renewalMillisecondsMin, stepped || renewalWanted { return .sign }
        if renewalWanted, age + step >= Self.renewalMillisecondsMax { return .sign }
        if !isProven, wasRefused, abs(step) > Self.unprovenStepMillisecondsMax { return .sign }
        return bootMilliseconds < heldUntilMilliseconds ? .hold(untilMilliseconds: heldUntilMilliseconds) : .keep
    }

    /// Notes that a new token was signed with `wallMilliseconds` as its `iat`, and advances `serial`.
    mutating func signed(bootMilliseconds: Int64, wallMilliseconds: Int64) {
        serial += 1
        isSigned = true
        signedAtMilliseconds = bootMilliseconds
        wallOffsetMilliseconds = wallMilliseconds - bootMilliseconds
        refusals = 0
        isProven = false
        wasRefused = false
        renewalWanted = false
        heldUntilMilliseconds = .min
    }

    /// Notes that APNs refused the token for a reason other than expiry, such as an `iat` in the future.
    mutating func refused(serial: UInt32) {
        if serial == self.serial { wasRefused = true }
    }

    /// Notes that APNs called the token expired, which asks for a renewal and pauses sending. Ignored for an older
    /// token and during that pause, because thousands of streams may get the same response.
    mutating func expired(serial: UInt32, bootMilliseconds: Int64) {
        guard serial == self.serial, bootMilliseconds >= heldUntilMilliseconds else { return }
        renewalWanted = true
        wasRefused = true
        let wait = isProven && refusals == 0 ? Self.firstHoldMilliseconds : Self.holdMilliseconds
        refusals += 1
        let renewalAt = signedAtMilliseconds + Self.renewalMillisecondsMin
        heldUntilMilliseconds = bootMilliseconds + wait
        if renewalAt > bootMilliseconds { heldUntilMilliseconds = min(heldUntilMilliseconds, renewalAt) }
    }

    /// Notes that APNs accepted the token, which ends any pause in sending. Ignored for an older token.
    mutating func accepted(serial: UInt32) {
        guard serial == self.serial else { return }
        isProven = true
        guard refusals > 0 else { return }
        refusals = 0
        renewalWanted = false
        heldUntilMilliseconds = .min
    }
}
