internal import CarillonAPI
internal import Codes
package import LiveActivity

/// Works out which nodes can be stopped, or lost with their disks, one at a time, without data loss or an outage.
package struct SafeStops: Sendable {
    /// Why a node or a zone must not be stopped.
    package enum Why: Equatable, Sendable {
        /// Stopping would leave this many shards with too few replicas.
        case replicas(Int64)
        /// Stopping would leave too few voters to elect a coordinator. The value is the total number of voters.
        case votes(Int)
        /// After the stop no coordinator could be elected, because these voters are running but cannot vote.
        case muteVoters([String])
        /// A stop is not known to be safe: there is no coordinator, some shards are not served, or there is only one
        /// node.
        case unknown

        /// The reason in words.
        package var text: String {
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
    package private(set) var safe: [String] = []
    /// The nodes that must keep running, and why.
    package private(set) var notSafe: [(node: String, why: Why)] = []
    /// The zones whose nodes can all be stopped together, with the nodes that run in each.
    package private(set) var safeZones: [String: Set<String>] = [:]
    /// The zones that must not be stopped as a whole, and why. This and `safeZones` are both empty while some node runs
    /// a release that does not report on zones.
    package private(set) var notSafeZones: [String: Why] = [:]

    /// Works out the safe stops from each node's response to a status query.
    package init(_ responses: [NodeResponse]) {
        let statuses: [StatusReport] = responses.compactMap(\.status)
        let names = responses.filter { $0.document != nil }.map(\.name)
        guard let leader = statuses.compactMap(\.cluster).first(where: { $0.coordinator != nil }), !leader.isSingle
        else {
            notSafe = names.map { ($0, .unknown) }
            return
        }
        let voters = leader.voters
        let owned = statuses.reduce(Int64(0)) { $0 + ($1.shards[.active] ?? 0) }
        let total = statuses.compactMap { $0.shards[.total] }.max() ?? 0
        // The health conditions of the nodes that respond but cannot vote, as with a failing disk.
        let mute = statuses.flatMap(ClusterHealth.conditions(toldBy:)).filter { Self.withoutVote.contains($0.code) }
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
            if let why = obstacle(toStop: [name], neededBy: Self.needed(name, statuses)) {
                notSafe.append((name, why))
            } else {
                safe.append(name)
            }
        }
        let needs = statuses.compactMap { $0.replicas.neededZones }
        guard needs.count == statuses.count else { return }
        let zones = Dictionary(grouping: responses) { $0.status?.cluster?.node.zone ?? "" }
        for (zone, nodes) in zones where !zone.isEmpty {
            let shards = needs.joined().filter { $0.zone == zone }.map(\.shards)
            let count = shards.reduce(0) { $0 + Int64(UInt16(clamping: $1)) }
            notSafeZones[zone] = obstacle(toStop: nodes.map(\.name), neededBy: count)
            if notSafeZones[zone] == nil { safeZones[zone] = Set(nodes.map(\.name)) }
        }
    }

    private static let withoutVote: [Code] = [
        .voteDamaged, .historiesDiffer, .nodeLeftBehind, .diskFailing, .directoryGone,
    ]

    /// The number of shards that cannot be served without the node `name`, according to their owners.
    private static func needed(_ name: String, _ statuses: [StatusReport]) -> Int64 {
        statuses.flatMap(\.replicas.needed).filter { $0.node == name && !$0.isRemoved }.reduce(0) { $0 + $1.shards }
    }

    /// The safe and unsafe nodes as one line, such as `safe to stop: n1, n2, one at a time; not n3: REASON`.
    package var text: String {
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

    /// A JSON object with the nodes that are safe to stop in `nodes`, and the others with their reasons in `not`.
    package var json: JSONValue {
        [
            "nodes": .array(safe.map { .string($0) }),
            "not": .array(notSafe.map { ["node": .string($0.node), "reason": .string($0.why.text)] }),
        ]
    }
}
