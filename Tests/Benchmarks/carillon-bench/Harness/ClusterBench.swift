import CLinux
import CarillonClient
import CarillonLocalCluster
import Codes
import Loops
import Wire

/// A cluster of several real nodes with an admin's client at each of them, for the benchmarks that need one.
final class ClusterBench {
    let cluster: LocalCluster
    private(set) var map: ClusterMap
    private var admins: [String: CarillonProducer] = [:]
    private let weights: [Int]

    /// Starts the nodes, lets them make a cluster, reads where keys lie, and waits until every shard has its copies.
    /// `places`: where nodes run, by name. `weights`: their shares of the shards, which are equal by default.
    init(
        nodes: Int = 3, insecure: Bool, keysMax: Int, places: [String: LocalCluster.Place] = [:],
        weights: [Int]? = nil, variables: [String: String] = [:]
    ) throws(Fault) {
        self.weights = weights ?? Array(repeating: 1, count: nodes)
        var variables: [String: String] = variables
        for (number, weight) in zip(1..., weights ?? []) { variables["CARILLON_NODE_N\(number)_WEIGHT"] = "\(weight)" }
        cluster = try NodeBench.cluster(
            nodes: nodes, insecure: insecure, places: places,
            variables.merging(["CARILLON_LIMITS_KEYS": "\(max(keysMax, 200_000))"]) { own, _ in own })
        _ = try cluster.startSimulator()
        try cluster.startNodes()
        let first = cluster.nodes[0].name
        try Self.awaitResponse(cluster, first)
        cluster.endNode(first)
        map = try ClusterMap(of: cluster.nodes[0])
        try cluster.startNode(first)
        for node in cluster.nodes {
            admins[node.name] = try CarillonProducer(try cluster.clientSettings(admin: true, nodes: [node.name]))
        }
        try waitUntilHealthy()
    }

    /// Waits until a node takes an event: then the cluster is made.
    private static func awaitResponse(_ cluster: LocalCluster, _ name: String) throws(Fault) {
        var settings = try cluster.clientSettings(nodes: [name])
        settings.answerMilliseconds = 60_000
        let producer = try CarillonProducer(settings)
        guard let target = Target(app: LocalCluster.app, kind: .activity, name: "first") else { return }
        let event = Publish(target: target, id: NodeBench.identifier(1), payload: NodeBench.payload(1))
        _ = try NodeBench.wait { () async throws(Refusal) in try await producer.publish(event) }
    }

    func end() {
        admins = [:]
        cluster.stop()
        cluster.remove()
    }

    /// Asks nodes until together they serve every shard, have all copies, and none owns less than its part; then notes
    /// who owns what. `every`: milliseconds between two looks.
    func waitUntilHealthy(limit: Int64 = 180_000, every: Int32 = 200) throws(Fault) {
        let deadline = Clock.bootMilliseconds() + limit
        var seen = ""
        repeat {
            do throws(Fault) {
                let responses = try cluster.nodes.map { node throws(Fault) in try shards(of: node.name) }
                if isHealthy(responses) { return map.update(responses[0]) }
                seen = responses.map { "\($0.active) served, \($0.replicas) copies" }.joined(separator: "; ")
            } catch {
                seen = "\(error)"
            }
            poll(nil, 0, every)
        } while Clock.bootMilliseconds() < deadline
        throw Fault(.internalTrouble, "the cluster does not come to rest: " + seen)
    }

    private func isHealthy(_ responses: [ShardsResponse]) -> Bool {
        let all = responses[0].owners.count
        let replicas = min(3, responses.count) * all
        let shares: [Int] = weights.map { all * $0 / weights.reduce(0, +) }
        let slack: Int = (shares.min() ?? 0) / 10 + 1
        return responses.reduce(0) { $0 + $1.active } == all
            && responses.reduce(0) { $0 + $1.active + $1.replicas } >= replicas
            && zip(responses, shares).allSatisfy { $0.active >= $1 - slack }
    }

    /// What a node says of the shards.
    func shards(of name: String) throws(Fault) -> ShardsResponse { try ShardsResponse(try admin(at: name)) }

    /// What a node has counted of pings.
    func pings(of name: String) throws(Fault) -> PingMetrics {
        try PingMetrics(try admin(at: name), cluster.node(name))
    }

    private func admin(at name: String) throws(Fault) -> CarillonProducer {
        guard let admin = admins[name] else { throw Fault(.noAnswer) }
        return admin
    }

    /// The name of the coordinator, as a node's status says; nil when it knows none.
    func coordinator() throws(Fault) -> String? {
        guard let admin = admins[cluster.nodes[0].name] else { return nil }
        let document = try NodeBench.wait { () async throws(Refusal) in try await admin.nodeStatus() }
        let text = String(decoding: document, as: UTF8.self)
        guard let start = text.firstRange(of: "\"coordinator\":\"")?.upperBound else { return nil }
        return String(text[start...].prefix { $0 != "\"" })
    }

    /// CPU time of all nodes so far, in microseconds.
    var cpuMicroseconds: Double {
        cluster.nodes.compactMap(\.processID).reduce(0) { $0 + ProcessMetrics.cpuMicroseconds($1) }
    }

    /// Resident memory of all nodes in MiB.
    var residentMebibytes: Double {
        cluster.nodes.compactMap(\.processID).reduce(0) { $0 + ProcessMetrics.mebibytes($1, "VmRSS") }
    }
}
