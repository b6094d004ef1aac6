internal import CarillonHTTP2
internal import Codes
internal import Loops

/// Resolves host names, anew for every connection (Docs/APNs.md 1.6).
///
/// Threads: any, also for the callbacks.
final class Resolver: Sendable {
    typealias Answer = @Sendable (Result<[SocketAddress], Fault>) -> Void
    typealias LookUp = @Sendable (APNsEndpoint) -> Result<[SocketAddress], Fault>

    /// The settings for using a host's last known addresses when a DNS lookup fails or is slow.
    struct Fallback: Sendable {
        /// How long a lookup may take before it counts as failed.
        var timeoutMilliseconds: Int64 = 1000
        /// Called with a warning when a host's last known addresses are used, once per DNS outage.
        var warn: @Sendable (Fault) -> Void = { _ in }
    }

    /// Which of the resolved addresses have recently worked or failed.
    let memory = AddressMemory()
    private let known: DNSFallback
    private let pool: LookupPool<APNsEndpoint, DNSFallback.Outcome>
    private let isStopped = Lock<Bool>(false)

    /// `lookUp` is the blocking lookup; tests replace it.
    init(fallback: Fallback = Fallback(), _ lookUp: @escaping LookUp = Resolver.ask) {
        let wakeup = Wakeup()
        let known = DNSFallback(lookUp, settings: fallback, wakeup: wakeup)
        self.known = known
        // Threads need no limit, because there is at most one per configured host. Each new connection is one waiter.
        pool = LookupPool(threadName: "apns-resolver", threadsMax: .max, waitersPerKeyMax: 4096, wakeup: wakeup) {
            known.resolve($0)
        }
    }

    /// Asks for the addresses of `target`, or of its proxy. Returns false after `stop`, or if no lookup can be started
    /// and no earlier addresses are known.
    func resolve(_ target: APNsEndpoint, _ answer: @escaping Answer) -> Bool {
        guard !isStopped.withLock({ $0 }) else { return false }
        let endpoint: APNsEndpoint = target.firstHop
        if pool.submit(endpoint, { answer($0.mapError(target.attributed)) }) { return true }
        let fault = Fault(.resolveFailed, "cannot start a DNS lookup", at: endpoint.host)
        guard case .success(let addresses) = known.record(.failure(fault), for: endpoint) else { return false }
        answer(.success(addresses))
        return true
    }

    /// Ends the threads after their current lookups. Does not wait, because a lookup may block for half a minute.
    func stop() {
        isStopped.withLock { $0 = true }
        pool.cancelQueued()
    }

    static func ask(_ endpoint: APNsEndpoint) -> Result<[SocketAddress], Fault> {
        do throws(Fault) {
            return .success(try SocketAddress.resolve(host: endpoint.host, port: endpoint.port))
        } catch {
            return .failure(error)
        }
    }
}
