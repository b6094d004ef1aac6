internal import Codes
internal import HTTP2
internal import Loops

/// Resolves host names, anew for every connection (Docs/APNs.md 1.6). The system's resolver blocks, so each configured
/// host (usually two per environment) has its own thread, and a slow lookup delays no other host.
///
/// Threads: `resolve` and `stop` from any; answers come on the host's thread.
final class Resolver: Sendable {
    typealias Answer = @Sendable (Result<[SocketAddress], Fault>) -> Void
    typealias LookUp = @Sendable (APNsEndpoint) -> Result<[SocketAddress], Fault>

    /// When a host's last known addresses stand in for a lookup, and who hears of it.
    struct Fallback: Sendable {
        /// How long a lookup may take before it counts as failed.
        var patienceMilliseconds: Int64 = 1000
        /// Called once per outage and host, on the host's thread.
        var warn: @Sendable (Fault) -> Void = { _ in }
    }

    private struct State {
        var lanes: [APNsEndpoint: ResolverLane] = [:]
        var isStopped = false
    }

    /// What is known of the addresses that it found.
    let memory = AddressMemory()
    private let lookUp: LookUp
    private let fallback: Fallback
    private let state = Lock(State())

    /// `lookUp` is the blocking lookup; tests replace it.
    init(fallback: Fallback = Fallback(), _ lookUp: @escaping LookUp = Resolver.ask) {
        self.fallback = fallback
        self.lookUp = lookUp
    }

    /// Asks for the addresses of `endpoint`; false when too many questions wait, descriptors or threads have run
    /// out, or after `stop`.
    func resolve(_ endpoint: APNsEndpoint, _ answer: @escaping Answer) -> Bool {
        lane(of: endpoint)?.questions.post(answer) ?? false
    }

    private func lane(of endpoint: APNsEndpoint) -> ResolverLane? {
        state.withLock { state in
            guard !state.isStopped else { return nil }
            if let lane = state.lanes[endpoint] { return lane }
            guard let lane = ResolverLane(endpoint, lookUp, fallback), lane.start() else { return nil }
            state.lanes[endpoint] = lane
            return lane
        }
    }

    /// Ends the threads after their current lookups. Does not wait, because a lookup may block for half a minute.
    func stop() {
        let lanes = state.withLock { state in
            state.isStopped = true
            return state.lanes.values.map { $0 }
        }
        for lane in lanes { lane.stop() }
    }

    static func ask(_ endpoint: APNsEndpoint) -> Result<[SocketAddress], Fault> {
        do throws(Fault) {
            return .success(try SocketAddress.resolve(host: endpoint.host, port: endpoint.port))
        } catch {
            return .failure(error)
        }
    }
}
