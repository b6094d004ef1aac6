import CLinux
import CarillonClient
import CarillonLocalCluster
import Codes
import Loops
import Wire

/// Running nodes with CURVE that send to the neutral server, which is much cheaper than the simulator and takes any
/// token. The simulator is started too, because it writes the app's key.
final class GoalCluster {
    let server: NeutralServer
    let cluster: LocalCluster
    /// The producer's settings. It talks to the first node, and waits long for a busy one.
    let settings: ProducerSettings

    init(
        nodes: Int = 1, weights: [Int]? = nil, delayMilliseconds: Int = 0, keyIntervalMilliseconds: Int = 1000,
        gatherMilliseconds: Int? = nil
    ) throws(Fault) {
        let server = try NeutralServer(cpu: -1, delayMilliseconds: delayMilliseconds)
        var variables = [
            "CARILLON_ENVIRONMENT_SIMULATOR_SEND_PORT": "\(server.port)",
            "CARILLON_ENVIRONMENT_SIMULATOR_CA_FILE": server.authorityFile,
            "CARILLON_DELIVERY_KEY_INTERVAL_MS": "\(keyIntervalMilliseconds)",
        ]
        variables["CARILLON_DELIVERY_GATHER_MS"] = gatherMilliseconds.map { "\($0)" }
        self.server = server
        if nodes > 1 {
            let bench = try ClusterBench(
                nodes: nodes, insecure: false, keysMax: 0, weights: weights, variables: variables)
            cluster = bench.cluster
        } else {
            cluster = try NodeBench.cluster(variables)
            _ = try cluster.startSimulator()
            try cluster.startNode()
        }
        var settings = try cluster.clientSettings()
        settings.answerMilliseconds = 120_000
        self.settings = settings
        try publishFirst(1)
    }

    /// Kills the nodes, because an orderly end would hand over data that nobody needs.
    func end() {
        cluster.killNodes()
        cluster.stop()
        cluster.remove()
    }

    /// Connects anew and waits for the ack of one event. Returns the time of the ack.
    @discardableResult
    func publishFirst(_ number: Int) throws(Fault) -> Double {
        guard let target = Target(app: LocalCluster.app, kind: .activity, name: "ready") else {
            preconditionFailure("a well-formed name")
        }
        let producer = try CarillonProducer(settings)
        let event = Publish(target: target, id: NodeBench.identifier(number), payload: NodeBench.payload(number))
        return try NodeBench.wait { () async throws(Refusal) in
            _ = try await producer.publish(event)
            return GoalCluster.now
        }
    }

    /// Seconds of the monotonic clock.
    static var now: Double { Double(Clock.monotonicNanoseconds()) / 1e9 }

    var cpuMicroseconds: Double {
        cluster.nodes.compactMap(\.processID).reduce(0) { $0 + ProcessMetrics.cpuMicroseconds($1) }
    }

    /// Resident memory of the first node at rest, in units of 1,000 bytes. jemalloc keeps what was freed for 10 s.
    func restingKilobytes() throws(Fault) -> Double {
        try rest()
        poll(nil, 0, 10_000)
        return ProcessMetrics.mebibytes(cluster.nodeProcess ?? 0, "VmRSS") * 1048.576
    }

    /// The most that it has ever been.
    var peakKilobytes: Double { ProcessMetrics.mebibytes(cluster.nodeProcess ?? 0, "VmHWM") * 1048.576 }

    /// Waits until each node has used less than a tenth of a CPU for two seconds on average, so that work that was put
    /// off is not charged to the next measurement. `meanwhile` is called every 50 ms.
    func rest(meanwhile: () throws(Fault) -> Void = {}) throws(Fault) {
        for _ in 0..<150 {
            let (cpu, until) = (cpuMicroseconds, Self.now + 2)
            while Self.now < until {
                try meanwhile()
                poll(nil, 0, 50)
            }
            if cpuMicroseconds - cpu < 200_000 * Double(cluster.nodes.count) { return }
        }
        throw Fault(.internalTrouble, "the nodes are still busy after five minutes")
    }

    /// Waits until the server has answered so many pushes in all. Gives up after 20 s without one.
    func awaitResponses(_ count: Int) throws(Fault) {
        var (seen, seenAt) = (0, Self.now)
        while Self.now < seenAt + 20 {
            let responses = try server.responses()
            if responses >= count { return }
            if responses > seen { (seen, seenAt) = (responses, Self.now) }
            poll(nil, 0, 5)
        }
        throw Fault(.internalTrouble, "\(count - seen) pushes were not sent")
    }

    /// One run of h2load against the same server; nil when it is not installed.
    func h2load(requests: Int) throws(Fault) -> TransportBenchmark.Sample? {
        guard commandOutput(["h2load", "--version"]) != nil else { return nil }
        let (shape, directory) = (RequestShape(port: server.port), makeDirectory())
        shape.writeFiles(directory)
        defer { shape.removeFiles(directory) }
        guard let sample = TransportBenchmark.h2load(shape, directory, .init(["\(requests)"]), on: -1) else {
            throw Fault(.internalTrouble, "h2load failed")
        }
        return sample
    }
}
