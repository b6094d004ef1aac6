internal import CarillonAPI
internal import CarillonOverview
internal import LiveActivity

/// The progress of a key rotation, computed from the nodes' answers.
struct KeyChange {
    /// One node's view of the keys being rotated.
    struct Sight: Equatable {
        let node: String
        /// Nil when the node does not answer.
        var known: Known?

        struct Known: Equatable {
            /// Whether it lets the new key in.
            var letsIn = false
            /// Connections with each of the two keys.
            var former = 0
            var next = 0
            /// The key that the node itself has.
            var own = ""
        }
    }

    let name: String
    let role: String
    /// The keys, in Z85.
    let former: String
    let next: String
    /// The paths of the new key pair.
    let publicFile: String
    let secretFile: String
    var sights: [Sight] = []

    private var isNode: Bool { role == "node" }

    /// Whether every answering node accepts the new key. A node need not accept its own key.
    var isKnownEverywhere: Bool {
        sights.allSatisfy { sight in sight.known?.letsIn ?? true || isNode && sight.node == name }
    }

    mutating func read(_ responses: [NodeResponse]) {
        sights = responses.map { response in
            guard let document = response.document else { return Sight(node: response.name, known: nil) }
            let report = KeysReport(json: document)
            var known = Sight.Known(own: report.ownKey)
            for key in report.keys where key.role == role {
                if key.publicKey == former { known.former = key.connections }
                if key.publicKey == next {
                    known.letsIn = true
                    known.next = key.connections
                }
            }
            return Sight(node: response.name, known: known)
        }
    }

    /// Nobody needs the former key any more.
    var isDone: Bool { leftToDo.isEmpty }

    /// What has to be done before the former key can go, a sentence each; empty when nobody needs it any more, as far
    /// as the nodes can see.
    var leftToDo: [String] {
        var steps = silent
        let strangers = sights.filter { $0.known?.letsIn == false && !(isNode && $0.node == name) }.map(\.node)
        if !strangers.isEmpty {
            steps.append("the new key is missing on \(list(strangers)): copy \(publicFile) there")
        }
        if isNode {
            let isFormer = sights.contains { $0.node == name && $0.known?.own != next }
            if isFormer {
                steps.append(
                    "\(name) still uses its old key: first give every producer \(publicFile) in addition to the old "
                        + "one, so that they can reconnect; then restart the node with \(secretFile)")
            }
            return steps
        }
        let users = sights.filter { $0.known?.former ?? 0 > 0 }
        if !users.isEmpty {
            let count = users.reduce(0) { $0 + ($1.known?.former ?? 0) }
            steps.append(
                "\(count) connection\(count == 1 ? "" : "s") of \(name) to \(list(users.map(\.node))) with the old "
                    + "key: give it \(secretFile) and restart it")
        } else if role == "producer", sights.allSatisfy({ $0.known?.next ?? 0 == 0 }) {
            steps.append("\(name) has not connected with its new key yet: give it \(secretFile) and restart it")
        }
        return steps
    }

    /// What to say when nothing is left to do. Nodes cannot see which server key a producer was given.
    var conclusion: String {
        guard isNode else { return "The old key is no longer in use." }
        return "\(name) runs with its new key. This command cannot see producers that still lack \(publicFile): "
            + "they cannot connect to \(name), whose log says server-key-wrong."
    }

    /// What has to be done before the new key can be taken back.
    var leftToTakeBack: [String] {
        let users = sights.filter { sight in
            guard let known = sight.known else { return false }
            return isNode ? sight.node == name && known.own == next : known.next > 0
        }
        guard !users.isEmpty else { return silent }
        return silent + ["\(name) uses its new key on \(list(users.map(\.node))): restart it with the old one"]
    }

    /// The table cell for a key's use on a node: the node's name for a node key, otherwise the number of connections.
    func users(of key: String, at sight: Sight) -> String {
        guard let known = sight.known else { return "" }
        if isNode { return sight.node == name && known.own == key ? name : "" }
        return "\(key == former ? known.former : known.next)"
    }

    private var silent: [String] {
        sights.filter { $0.known == nil }.map { "\($0.node) is not responding, so its connections are unknown" }
    }

    private func list(_ names: [String]) -> String { names.joined(separator: ", ") }

    func json(state: String, left: [String]) -> JSONValue {
        [
            "name": .string(name), "role": .string(role), "state": .string(state), "former_key": .string(former),
            "next_key": .string(next), "public_file": .string(publicFile), "secret_file": .string(secretFile),
            "left_to_do": .array(left.map { .string($0) }),
            "nodes": .array(
                sights.map { sight in
                    guard let known = sight.known else { return ["name": .string(sight.node), "answered": false] }
                    return [
                        "name": .string(sight.node), "answered": true, "lets_in": .bool(known.letsIn),
                        "former_connections": .integer(Int64(known.former)),
                        "next_connections": .integer(Int64(known.next)),
                    ]
                }),
        ]
    }
}
