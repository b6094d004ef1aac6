internal import Codes
public import LiveActivity

/// Works out which nodes can be stopped, or lost with their disks, one at a time, without data loss or an outage.
public struct SafeStops: Sendable {
    /// Why a node is needed.
    public enum Why: Equatable, Sendable {
        /// This many shards would have too few replicas.
        case replicas(Int64)
        /// No coordinator could be elected; the value is the number of voters.
        case votes(Int)
        /// No coordinator could be elected, because these voters are running but cannot vote.
        case muteVoters([String])
        /// There is no coordinator, some shards are not served, or the node is the only one.
        case unknown

        /// The reason in words.
        public var text: String {
            switch self {
            case .replicas(let shards): "\(shards) shards would have too few replicas"
            case .votes: "no coordinator could be elected"
            case .muteVoters(let nodes):
                "the health conditions of \(nodes.joined(separator: ", ")) must clear before the next election"
            case .unknown: "the remaining nodes might not serve all shards"
            }
        }
    }

    /// The nodes that can be stopped, in the order of the configuration.
    public private(set) var safe: [String] = []
    /// The nodes that must keep running, and why.
    public private(set) var notSafe: [(node: String, why: Why)] = []
    /// The zones whose nodes can all be stopped together, with the nodes that run in each.
    public private(set) var safeZones: [String: Set<String>] = [:]
    /// Why the other zones cannot be stopped. No zone is in either list while some node's release does not report on
    /// zones.
    public private(set) var notSafeZones: [String: Why] = [:]

    /// Judges the nodes' status documents.
    public init(_ responses: [NodeResponse]) {
        let documents = responses.compactMap(\.document)
        let names = responses.filter { $0.document != nil }.map(\.name)
        guard let leader = documents.first(where: { $0["cluster"]?["coordinator"]?.string != nil })?["cluster"],
            leader["is_single"]?.bool != true
        else {
            notSafe = names.map { ($0, .unknown) }
            return
        }
        let voters = leader["voters"]?.array?.compactMap(\.string) ?? []
        let owned = documents.reduce(Int64(0)) { $0 + ($1["shards"]?["active"]?.integer ?? 0) }
        let total = documents.compactMap { $0["shards"]?["total"]?.integer }.max() ?? 0
        // These nodes respond but cannot vote.
        let mute = documents.flatMap(ClusterHealth.conditions(toldBy:)).filter { Self.withoutVote.contains($0.code) }
        let able = Set(names).subtracting(mute.map(\.about))
        func obstacle(toStop nodes: [String], neededBy shards: Int64) -> Why? {
            if shards > 0 { return .replicas(shards) }
            let left = voters.count { !nodes.contains($0) && able.contains($0) }
            let running = voters.count { !nodes.contains($0) && names.contains($0) }
            if running < voters.count / 2 + 1 { return .votes(voters.count) }
            if left < voters.count / 2 + 1 {
                return .muteVoters(voters.filter { names.contains($0) && !able.contains($0) })
            }
            return owned < total ? .unknown : nil
        }
        for name in names {
            if let why = obstacle(toStop: [name], neededBy: Self.needed(name, documents)) {
                notSafe.append((name, why))
            } else {
                safe.append(name)
            }
        }
        let needs = documents.compactMap { $0["copies"]?["needed_zones"]?.array }
        guard needs.count == documents.count else { return }
        let zones = Dictionary(grouping: responses) { $0.document?["cluster"]?["node"]?["zone"]?.string ?? "" }
        for (zone, nodes) in zones where !zone.isEmpty {
            let shards = needs.joined().filter { $0["zone"]?.string == zone }.compactMap { $0["shards"]?.integer }
            let count = shards.reduce(0) { $0 + Int64(UInt16(clamping: $1)) }
            notSafeZones[zone] = obstacle(toStop: nodes.map(\.name), neededBy: count)
            if notSafeZones[zone] == nil { safeZones[zone] = Set(nodes.map(\.name)) }
        }
    }

    private static let withoutVote: [Code] = [
        .voteDamaged, .historiesDiffer, .nodeLeftBehind, .diskFailing, .directoryGone,
    ]

    /// The number of shards that cannot be served without this node, according to their owners.
    private static func needed(_ name: String, _ documents: [JSONValue]) -> Int64 {
        documents.flatMap { $0["copies"]?["needed"]?.array ?? [] }.reduce(0) { sum, row in
            row["node"]?.string == name && row["is_removed"]?.bool != true ? sum + (row["shards"]?.integer ?? 0) : sum
        }
    }

    /// The result as one line of text.
    public var text: String {
        let first = safe.isEmpty ? "none" : safe.joined(separator: ", ") + (safe.count > 1 ? ", one at a time" : "")
        var reasons: [(why: String, nodes: [String])] = []
        for (node, why) in notSafe {
            if let place = reasons.firstIndex(where: { $0.why == why.text }) {
                reasons[place].nodes.append(node)
            } else {
                reasons.append((why.text, [node]))
            }
        }
        return (["safe to stop: \(first)"] + reasons.map { "not \($0.nodes.joined(separator: ", ")): \($0.why)" })
            .joined(separator: "; ")
    }

    /// The result as JSON.
    public var json: JSONValue {
        [
            "nodes": .array(safe.map { .string($0) }),
            "not": .array(notSafe.map { ["node": .string($0.node), "reason": .string($0.why.text)] }),
        ]
    }
}
