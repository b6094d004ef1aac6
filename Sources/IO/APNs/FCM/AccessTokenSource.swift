internal import CarillonHTTP2
internal import Codes
internal import Loops

/// Keeps a service account's access token fresh on a thread of its own, so that sending never waits for Google's OAuth
/// server while it has one. Times are in milliseconds since boot.
///
/// Threads: any.
final class AccessTokenSource: Sendable {
    private struct State {
        var current: (request: ClientRequest, expiresAt: Int64)?
        var serial: UInt32 = 0
        var refreshAt: Int64 = 0
        var fetchedAt: Int64?
        var failures: Int64 = 0
        /// Tokens in a row that FCM has refused without accepting a request.
        var refusals: Int64 = 0
        var fault: Fault?
        var isStopped: Bool = false
    }

    private static let timeoutMilliseconds: Int64 = 10_000
    private static let pauseMillisecondsMax: Int64 = 60_000

    let access: FCMAccess
    private let state = Lock<State>(State())
    private let wakeup = Wakeup()

    init(_ access: FCMAccess) { self.access = access }

    /// Why there is no valid access token; nil while there is one, or if nothing has failed yet.
    var fault: Fault? { state.withLock { $0.current?.expiresAt ?? .min > Clock.bootMilliseconds() ? nil : $0.fault } }
    var ageMilliseconds: Int64? { state.withLock { $0.fetchedAt.map { Clock.bootMilliseconds() - $0 } } }

    /// Starts the thread that fetches access tokens. `onFault` is called on that thread for each failed fetch.
    func start(onFault: @escaping @Sendable (Fault) -> Void) {
        let hasStarted: Bool = LoopThread(name: "fcm-auth").startIfPossible { [self] in
            while let due = state.withLock({ $0.isStopped ? nil : $0.refreshAt }) {
                // A wait does not count the time in which the machine is suspended.
                let wait: Int64 = min(due - Clock.bootMilliseconds(), 1_000)
                if wait > 0 { _ = wakeup.wait(milliseconds: wait) } else if let fault = refresh() { onFault(fault) }
                wakeup.clear()
            }
        }
        if !hasStarted {
            state.withLock { $0.fault = Fault(.fcmUnavailable, "cannot start a thread; restart the node") }
        }
    }

    func stop() {
        state.withLock { $0.isStopped = true }
        wakeup.signal()
    }

    /// An FCM request without a body that carries the current access token, and that token's serial; nil while no token
    /// is valid.
    func current(now: Int64) -> (request: ClientRequest, serial: UInt32)? {
        state.withLock { state in state.current.flatMap { $0.expiresAt > now ? ($0.request, state.serial) : nil } }
    }

    /// Drops the access token with this serial after a 401 from FCM. A new one is fetched at once the first time, and
    /// after a growing pause if FCM keeps refusing.
    func refused(serial: UInt32, now: Int64) {
        state.withLock { state in
            guard serial == state.serial, state.current != nil else { return }
            state.current = nil
            state.refreshAt = now + min(state.refusals * 10_000, Self.pauseMillisecondsMax)
            if state.refusals > 0 { state.fault = Fault(.fcmUnavailable, "FCM refuses new access tokens (401)") }
            state.refusals += 1
        }
        wakeup.signal()
    }

    func accepted() { state.withLock { $0.refusals = 0 } }

    private func refresh() -> Fault? {
        let began: Int64 = Clock.bootMilliseconds()
        do throws(Fault) {
            let token: FCMAccess.Token = try access.fetchToken(timeoutMilliseconds: Self.timeoutMilliseconds)
            state.withLock { state in
                state.current = (access.request(with: token), began + token.lifetimeMilliseconds)
                state.refreshAt = began + token.lifetimeMilliseconds * 3 / 4
                state.serial += 1
                state.fetchedAt = began
                state.failures = 0
                state.fault = nil
            }
            return nil
        } catch {
            state.withLock { state in
                let pause: Int64 = min(1_000 << min(state.failures, 6), Self.pauseMillisecondsMax)
                state.refreshAt = Clock.bootMilliseconds() + Int64.random(in: pause / 2...pause)
                state.failures += 1
                state.fault = error
            }
            return error
        }
    }
}
