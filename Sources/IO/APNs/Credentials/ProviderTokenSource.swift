internal import CarillonDelivery
import CarillonPrimitives
internal import Codes
internal import Loops

/// The only source of provider tokens for a signing key on this node. It outlives connections and is shared by all
/// loops, so that APNs sees at most one new token in 20 minutes from here.
///
/// Threads: any. Signing (about 20 µs every 45 minutes) holds the lock, so that two threads cannot both sign.
final class ProviderTokenSource: Sendable {
    /// The token to use, or how long to wait for one.
    enum Response: Sendable {
        case token(ProviderToken)
        /// Send nothing until this time since boot: APNs refused the token and it may not be renewed yet, or signing
        /// failed.
        case hold(untilMilliseconds: Int64)
    }

    private struct State {
        var schedule: ProviderTokenSchedule
        var token: ProviderToken?
        var signings: UInt64 = 0
        var failedUntilMilliseconds: Int64 = .min
    }

    /// The wait after signing failed. It is long because a retry is unlikely to help.
    private static let signingRetryMilliseconds: Int64 = 60_000

    let signer: ProviderTokenSigner
    /// The file or variable that holds the signing key, for error messages.
    let keyFile: String
    private let state: Lock<State>
    private let notice: @Sendable (Fault) -> Void

    /// Creates a source that signs on first use. Its token serials continue after `former`, the last one of the source
    /// that it replaces. `notice` is called when signing fails.
    init(
        signer: ProviderTokenSigner, keyFile: String = "", renewAfterMilliseconds: Int64, after former: UInt32 = 0,
        notice: @escaping @Sendable (Fault) -> Void
    ) {
        self.signer = signer
        self.keyFile = keyFile
        self.notice = notice
        state = Lock(
            State(schedule: ProviderTokenSchedule(renewAfterMilliseconds: renewAfterMilliseconds, after: former)))
    }

    /// The newest token's serial.
    var serial: UInt32 { state.withLock { $0.schedule.serial } }

    /// Returns the provider token to send with, signing a new one if that is due, or else how long to wait for one.
    func current(_ now: Moment) -> Response {
        let (response, fault) = state.withLock { state in obtainToken(&state, now) }
        if let fault { notice(fault) }
        return response
    }

    private func obtainToken(_ state: inout State, _ now: Moment) -> (Response, Fault?) {
        switch state.schedule.decide(bootMilliseconds: now.boot.milliseconds, wallMilliseconds: now.wall.milliseconds) {
        case .hold(let until): return (.hold(untilMilliseconds: until), nil)
        case .keep:
            if let token = state.token { return (.token(token), nil) }
            return sign(&state, now)
        case .sign: return sign(&state, now)
        }
    }

    private func sign(_ state: inout State, _ now: Moment) -> (Response, Fault?) {
        guard now.boot.milliseconds >= state.failedUntilMilliseconds else {
            return (.hold(untilMilliseconds: state.failedUntilMilliseconds), nil)
        }
        do throws(Fault) {
            let signed = try signer.sign(issuedAtSeconds: now.wall.seconds)
            state.schedule.signed(bootMilliseconds: now.boot.milliseconds, wallMilliseconds: now.wall.milliseconds)
            state.signings += 1
            let token = ProviderToken(serial: state.schedule.serial, token: signed)
            state.token = token
            return (.token(token), nil)
        } catch {
            state.failedUntilMilliseconds = now.boot.milliseconds + Self.signingRetryMilliseconds
            return (.hold(untilMilliseconds: state.failedUntilMilliseconds), error)
        }
    }

    /// Notes that APNs called the token with this serial expired.
    func expired(serial: UInt32, _ now: Moment) {
        state.withLock { $0.schedule.expired(serial: serial, bootMilliseconds: now.boot.milliseconds) }
    }

    /// Notes that APNs refused the token with this serial, for a reason other than expiry.
    func refused(serial: UInt32) {
        state.withLock { $0.schedule.refused(serial: serial) }
    }

    /// Notes that APNs accepted a request that carried the token with this serial.
    func accepted(serial: UInt32) {
        state.withLock { $0.schedule.accepted(serial: serial) }
    }

    /// Age of the token in milliseconds (nil before the first) and how many were signed, for the statistics.
    func metrics(bootMilliseconds: Int64) -> (ageMilliseconds: Int64?, signings: UInt64) {
        state.withLock { ($0.schedule.age(bootMilliseconds: bootMilliseconds), $0.signings) }
    }
}
