internal import CarillonHTTP2
internal import Codes
internal import Loops

/// Substitutes a host's last known addresses for a lookup that fails or times out.
///
/// Threads: any, but one call of `resolve` at a time for each endpoint.
final class DNSFallback: Sendable {
    typealias Outcome = Result<[SocketAddress], Fault>

    /// The last successful result for a host, which stands in for a lookup that fails.
    private struct Known {
        private(set) var addresses: [SocketAddress] = []
        private var hasWarned = false
        /// Whether a lookup has timed out and is still running.
        var isOverdue: Bool = false
        /// The result of a background lookup that finished in time, until its caller takes it.
        var finished: Outcome?

        /// Records a lookup's outcome. Returns it, or the last known addresses if it failed, with a warning when an
        /// outage begins. A late success does not end the outage, or a slow name server would warn on every connection.
        mutating func apply(_ outcome: Outcome, isLate: Bool) -> (Outcome, warning: Fault?) {
            switch outcome {
            case .success(let fresh):
                addresses = fresh
                if !isLate { hasWarned = false }
                return (outcome, nil)
            case .failure(let fault):
                guard !addresses.isEmpty else { return (outcome, nil) }
                defer { hasWarned = true }
                let warning = Fault(fault.code, "\(fault.detail); using the last known addresses", at: fault.place)
                return (.success(addresses), hasWarned ? nil : warning)
            }
        }
    }

    private let lookUp: Resolver.LookUp
    private let settings: Resolver.Fallback
    private let wakeup: Wakeup
    private let hosts = Lock<[APNsEndpoint: Known]>([:])

    init(_ lookUp: @escaping Resolver.LookUp, settings: Resolver.Fallback, wakeup: Wakeup) {
        self.lookUp = lookUp
        self.settings = settings
        self.wakeup = wakeup
    }

    /// Looks up a host's addresses, blocking the caller. Once addresses are known, a second thread does the lookup, so
    /// that this one can return them if it hangs.
    func resolve(_ endpoint: APNsEndpoint) -> Outcome {
        let known = hosts.withLock { $0[endpoint] } ?? Known()
        if known.isOverdue { return .success(known.addresses) }
        guard !known.addresses.isEmpty, let done = startLookup(endpoint) else {
            return record(lookUp(endpoint), for: endpoint)
        }
        _ = done.wait(milliseconds: settings.timeoutMilliseconds)
        return update(endpoint) { known in
            if let outcome = known.finished.take() { return known.apply(outcome, isLate: false) }
            known.isOverdue = true
            let fault = Fault(.resolveFailed, "the DNS lookup timed out", at: endpoint.host)
            return known.apply(.failure(fault), isLate: true)
        }
    }

    /// Remembers a success, or replaces a failure with the last known addresses if there are any.
    func record(_ outcome: Outcome, for endpoint: APNsEndpoint) -> Outcome {
        update(endpoint) { $0.apply(outcome, isLate: false) }
    }

    /// Starts a lookup on a new thread. Returns a latch that opens when it has finished; nil if no thread can be
    /// started.
    private func startLookup(_ endpoint: APNsEndpoint) -> Latch? {
        let done = Latch()
        let isStarted = LoopThread(name: "apns-resolver", wakeup: wakeup).startIfPossible { [self] in
            let outcome = lookUp(endpoint)
            _ = update(endpoint) { known in
                defer { known.isOverdue = false }
                if known.isOverdue { return known.apply(outcome, isLate: true) }
                known.finished = outcome
                return (outcome, nil)
            }
            done.open()
        }
        return isStarted ? done : nil
    }

    private func update(_ endpoint: APNsEndpoint, _ change: (inout Known) -> (Outcome, warning: Fault?)) -> Outcome {
        let (outcome, warning) = hosts.withLock { change(&$0[endpoint, default: Known()]) }
        if let warning { settings.warn(warning) }
        return outcome
    }
}
