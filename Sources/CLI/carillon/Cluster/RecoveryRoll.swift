internal import Codes
internal import Loops
internal import Messaging

/// Where `cluster recover` must ask before it may take the nodes for stopped. Names are resolved first, because the
/// silence of a node says nothing if it was never dialed.
struct RecoveryRoll: Equatable {
    /// A node and where it listens.
    struct Entry: Equatable {
        let name: String
        let endpoint: String
    }

    /// Every address of every node.
    private(set) var asked: [Entry] = []
    /// The nodes without an address, of which the operator must make sure.
    private(set) var unasked: [String] = []

    /// Resolves the nodes' host names, and blocks for at most `milliseconds`. Throws if a look-up fails or takes
    /// longer, unless the operator has named its node in `stopped`.
    init(
        _ nodes: [Entry], stopped: [String], milliseconds: Int64 = 6000,
        lookUp: @escaping NameResolver.LookUp = NameResolver.addresses(of:)
    ) throws(Fault) {
        var doubtful: [String] = []
        for (node, found) in zip(nodes, Self.resolve(nodes, milliseconds, lookUp)) {
            if found == nil, !stopped.contains(node.name) { doubtful.append(node.name) }
            if found?.isEmpty ?? true { unasked.append(node.name) }
            asked += (found ?? []).map { Entry(name: node.name, endpoint: $0) }
        }
        guard doubtful.isEmpty else {
            throw Fault(
                .resolveFailed,
                "\(doubtful.joined(separator: ", ")) may still be running: the DNS lookup failed or timed out. After "
                    + "verifying the shutdown, add --stopped "
                    + (stopped + doubtful).joined(separator: ","))
        }
    }

    /// Returns the endpoints of each node: none if its name is unknown, nil if the look-up could not tell.
    private static func resolve(
        _ nodes: [Entry], _ milliseconds: Int64, _ lookUp: @escaping NameResolver.LookUp
    ) -> [[String]?] {
        let resolver = NameResolver(lookUp)
        defer { resolver.stop() }
        var found: [[String]?] = nodes.map { [$0.endpoint] }
        var open = 0
        for (index, node) in nodes.enumerated() {
            guard let endpoint = Endpoint(named: node.endpoint) else { continue }
            found[index] = nil
            if resolver.ask(endpoint, number: UInt64(index)) { open += 1 }
        }
        let deadline = Clock.bootMilliseconds() + milliseconds
        var responses: [NameResolver.Answer] = []
        while open > 0, resolver.wakeup.wait(milliseconds: deadline - Clock.bootMilliseconds()) {
            resolver.wakeup.clear()
            resolver.take(into: &responses)
            open -= responses.count
            for response in responses { found[Int(response.number)] = try? response.result.get().map(\.description) }
        }
        return found
    }
}
