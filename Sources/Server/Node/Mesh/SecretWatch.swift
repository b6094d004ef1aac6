internal import CarillonConfiguration
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Messaging

/// Finds the seeds that this node cannot reach because their cluster secret, or shared key, differs from its own.
///
/// Threads: the core's. The probes run on threads of their own.
struct SecretWatch {
    private let seeds: [(name: String, control: Endpoint)]
    private let probes: LookupPool<String, Bool>
    private let refusing = Lock<Set<String>>([])
    private let log: Logger
    private var unreachable: Set<String> = []

    /// Nil unless the nodes share a key.
    init?(_ mesh: MeshPort, _ settings: Settings, log: Logger) {
        guard let probe = SharedKeyProbe(mesh) else { return nil }
        seeds = settings.cluster.seedEndpoints.filter { settings.node($0.name) == nil }
        probes = LookupPool(threadName: "key-probe", threadsMax: 4, waitersPerKeyMax: 1, wakeup: Wakeup()) {
            probe.isRefused(at: $0)
        }
        self.log = log
    }

    var refusingSeeds: [String] { refusing.withLock { $0.intersection(unreachable).sorted() } }

    /// Probes the seeds that were unreachable at the last call too. Call it every few seconds.
    mutating func check(isReachable: (String) -> Bool) {
        let before: Set<String> = unreachable
        unreachable = Set(seeds.map(\.name).filter { !isReachable($0) })
        let suspects: Set<String> = unreachable.intersection(before)
        refusing.withLock { $0.formIntersection(suspects) }
        for seed in seeds where suspects.contains(seed.name) { probe(seed.name, at: seed.control) }
    }

    private func probe(_ name: String, at endpoint: Endpoint) {
        _ = probes.submit(endpoint.description) { [refusing, log] isRefused in
            guard isRefused else { return refusing.withLock { $0.subtract([name]) } }
            guard refusing.withLock({ $0.insert(name).inserted }) else { return }
            let fault = Fault(.secretsDiffer, at: endpoint.description)
            log.warning(
                "peer unreachable", ["member": .string(name), "code": .string(fault.code.id), "error": .text(fault)])
        }
    }
}
