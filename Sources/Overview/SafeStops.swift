internal import Codes
public import LiveActivity

/// Which nodes may be stopped, or lost with their disks, without anything else being lost or standing still; one at a
/// time.
public struct SafeStops: Sendable {
    /// Why a node is needed.
    public enum Why: Equatable, Sendable {
        /// So many shards would have too few copies.
        case copies(Int64)
        /// No coordinator could be elected; so many vote.
        case votes(Int)
        /// Not all is known that it depends on.
        case unknown

        /// For people.
        public var text: String {
            switch self {
            case .copies(let shards): "\(shards) shards would have too few copies"
            case .votes: "no coordinator could be elected"
            case .unknown: "the cluster is not whole"
            }
        }
    }

    /// In the order of the configuration.
    public private(set) var safe: [String] = []
    /// Those that are needed, and why.
    public private(set) var notSafe: [(node: String, why: Why)] = []

    /// Judges what all nodes said.
    public init(_ answers: [NodeAnswer]) {
        let documents = answers.compactMap(\.document)
        let names = answers.filter { $0.document != nil }.map(\.name)
        guard let leader = documents.first(where: { $0["cluster"]?["coordinator"]?.string != nil })?["cluster"],
            leader["is_single"]?.bool != true
        else {
            notSafe = names.map { ($0, .unknown) }
            return
        }
        let voters = leader["voters"]?.array?.compactMap(\.string) ?? []
        let owned = documents.reduce(Int64(0)) { $0 + ($1["shards"]?["active"]?.integer ?? 0) }
        let total = documents.compactMap { $0["shards"]?["total"]?.integer }.max() ?? 0
        // These nodes answer, and would give no vote.
        let mute = documents.flatMap(ClusterHealth.troubles(toldBy:)).filter { Self.withoutVote.contains($0.code) }
        let able = Set(names).subtracting(mute.map(\.about))
        for name in names {
            let shards = Self.needed(name, documents)
            let left = voters.count { $0 != name && able.contains($0) }
            if shards > 0 {
                notSafe.append((name, .copies(shards)))
            } else if left < voters.count / 2 + 1 {
                notSafe.append((name, .votes(voters.count)))
            } else if owned < total {
                notSafe.append((name, .unknown))
            } else {
                safe.append(name)
            }
        }
    }

    private static let withoutVote: [Code] = [.voteDamaged, .historiesDiffer, .diskFailing, .directoryGone]

    /// Shards that could not go on without a node, as their owners say.
    private static func needed(_ name: String, _ documents: [JSONValue]) -> Int64 {
        documents.flatMap { $0["copies"]?["needed"]?.array ?? [] }.reduce(0) { sum, row in
            row["node"]?.string == name && row["is_removed"]?.bool != true ? sum + (row["shards"]?.integer ?? 0) : sum
        }
    }

    /// For people, in one line.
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

    /// For programs.
    public var json: JSONValue {
        [
            "nodes": .array(safe.map { .string($0) }),
            "not": .array(notSafe.map { ["node": .string($0.node), "reason": .string($0.why.text)] }),
        ]
    }
}
