internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Connections to several nodes, kept open between queries. Calls block, so never use it on a loop's thread.
final class NodeConnections: Sendable {
    /// A node and how it is reached.
    typealias Member = (name: String, connection: CarillonClient.ProducerSettings)

    /// How long a node's port may refuse connections before the node counts as stopped, in milliseconds.
    private static let absentMilliseconds: Int64 = 500

    private typealias Link = (name: String, client: Result<CarillonProducer, Fault>)
    /// The cluster's members, and a client whose node relays requests to them.
    private typealias Relay = (roster: Roster, client: CarillonProducer)

    /// The least timeout for `--url`, which may need a TLS handshake over a long distance.
    private static let remoteMilliseconds: Int64 = 2000

    private let members: [Link]
    /// Set if all members are reached through one URL.
    private let entrance: (cluster: RemoteCluster, client: CarillonProducer)?
    /// Whether to query the cluster's other members too, by relay.
    private let discovers: Bool
    private let relay = Lock<Relay?>(nil)

    /// The cluster's members as of the last query; nil if they are unknown.
    var roster: Roster? { relay.withLock { $0?.roster } }

    /// Reaches all members, or the one that the command line names, by `--url` or by the configuration.
    convenience init(
        _ program: Program, _ invocation: Invocation, patience: Int64 = .max, asksAll: Bool = false
    ) throws(Fault) {
        let only = asksAll ? nil : invocation.text("node")
        guard let remote = try RemoteCluster(program, invocation) else {
            if let only, let own = program.peers?.own.name, only != own {
                try self.init(program, invocation, relayingTo: only)
                return
            }
            let discovers = asksAll || only == nil && invocation.text("endpoint") == nil
            try self.init(configured: program, invocation, patience: patience, asksAll: asksAll, discovers: discovers)
            return
        }
        let timeout = min(NodeReach(invocation).timeoutMilliseconds, max(patience, Self.remoteMilliseconds))
        let client = remote.client(timeoutMilliseconds: timeout)
        if let only {
            try RemoteCluster.requireMember(only, client)
            self.init(links: [(only, .success(client.relaying(to: only)))], discovers: false)
        } else {
            self.init(links: [], entrance: (remote, client), discovers: true)
        }
    }

    /// A container's admin key is valid only on its own node, which therefore relays.
    private convenience init(_ program: Program, _ invocation: Invocation, relayingTo name: String) throws(Fault) {
        let settings: Settings = try program.settingsToAsk()
        let client = try CarillonProducer(
            program.connection(settings, NodeReach(invocation), settings.nodes))
        try RemoteCluster.requireMember(name, client)
        self.init(links: [(name, .success(client.relaying(to: name)))], discovers: false)
    }

    /// Connects to every node that the command line or the configuration names. `patience` caps `--timeout`, in
    /// milliseconds. With `asksAll`, every configured node is asked even if `--node` or `--endpoint` names one.
    convenience init(
        configured program: Program, _ invocation: Invocation, patience: Int64, asksAll: Bool, discovers: Bool = false
    ) throws(Fault) {
        let settings = try program.settingsToAsk()
        var reach = NodeReach(invocation)
        reach.timeoutMilliseconds = min(reach.timeoutMilliseconds, patience)
        let within: Int64 = invocation.command == "status" ? invocation.milliseconds("within") ?? .max : .max
        reach.limitPatienceMilliseconds = min(reach.limitPatienceMilliseconds, patience, within)
        var members: [(name: String, connection: Result<CarillonClient.ProducerSettings, Fault>)] = []
        let named = try program.nodes(settings, invocation)
        for node in asksAll ? settings.nodes : named {
            var reach = reach
            if !named.contains(where: { $0.name == node.name }) { reach.endpoint = nil }
            let connection = Result { [reach] () throws(Fault) in
                var connection = try program.connection(settings, reach, [node])
                // Where others are asked too, a stopped node must not hold their answers up.
                if asksAll || named.count > 1 { connection.absentMilliseconds = Self.absentMilliseconds }
                return connection
            }
            members.append((node.name, connection))
        }
        self.init(connections: members, discovers: discovers)
    }

    /// Connects to nodes.
    convenience init(_ members: [Member]) {
        self.init(connections: members.map { ($0.name, .success($0.connection)) })
    }

    private convenience init(
        connections: [(name: String, connection: Result<CarillonClient.ProducerSettings, Fault>)],
        discovers: Bool = false
    ) {
        let links: [Link] = connections.map { member in
            (member.name, Result { () throws(Fault) in try CarillonProducer(try member.connection.get()) })
        }
        self.init(links: links, discovers: discovers)
    }

    private init(links: [Link], entrance: (cluster: RemoteCluster, client: CarillonProducer)? = nil, discovers: Bool) {
        members = links
        self.entrance = entrance
        self.discovers = discovers
    }

    /// Queries all nodes except `others` in parallel and waits for each answer or timeout. The results are in the order
    /// of the configuration, followed by the members that it does not list.
    func ask(_ subject: DocumentQuery.Subject, except others: [String] = []) -> [NodeResponse] {
        ask(except: others, isStatus: subject == .status) { client throws(Refusal) in try await client.document(subject)
        }
    }

    /// Asks all nodes for their status. A node without descriptors leaves a new connection waiting but keeps those to
    /// its peers, so one that lets the time run out is asked again through a node that has answered.
    func askStatus() -> [NodeResponse] {
        var responses = ask(.status)
        guard let relay = responder(among: responses)?.link else { return responses }
        for (index, response) in responses.enumerated() where members.contains(where: { $0.name == response.name }) {
            // A refusing port or a failed look-up gives another detail. Such a node must not hold the command up.
            guard case .failure(let fault) = response.result,
                fault == Fault(.noAnswer) || fault == Refusal.lookUpPending.fault
            else { continue }
            let name = response.name
            let again = Self.wait(for: [relay]) { client throws(Refusal) in try await client.document(.status, of: name)
            }
            responses[index].relayed = again.first?.document
        }
        return responses
    }

    /// The same as `ask` for another request that is answered by a document.
    func ask(except others: [String] = [], isStatus: Bool = false, _ question: @escaping Question) -> [NodeResponse] {
        let direct = Self.wait(for: members.filter { !others.contains($0.name) }, question)
        guard discovers else { return direct }
        if isStatus || roster == nil, let failure = discover(direct, isStatus: isStatus) { return [failure] }
        guard let (roster, client) = relay.withLock({ $0 }) else { return direct }
        let known = others + members.map(\.name)
        // A dead, empty member that was deleted from cluster.toml is only worth a warning.
        let expected = roster.names.filter {
            entrance != nil || roster.reachable.contains($0) || roster.holders.contains($0)
        }
        let links = expected.filter { !known.contains($0) }.map { name -> Link in
            (name, roster.reachable.contains(name) ? .success(client.relaying(to: name)) : .failure(Fault(.noAnswer)))
        }
        return direct.filter { $0.document != nil || !roster.retired.contains($0.name) }
            + Self.wait(for: links, question)
    }

    /// Reads the roster from the URL, or from a node that has just responded. Returns the URL's failure, if any.
    private func discover(_ responses: [NodeResponse], isStatus: Bool) -> NodeResponse? {
        relay.withLock { $0 = nil }
        let responder = responder(among: responses)
        let remote: Link? = entrance.map { ($0.cluster.url, .success($0.client)) }
        guard let link = remote ?? responder?.link, case .success(let client) = link.client else { return nil }
        var status = isStatus ? responder?.response : nil
        if status == nil {
            status = Self.wait(for: [link]) { client throws(Refusal) in try await client.nodeStatus() }.first
        }
        // A node that reaches no majority may be cut off, and another URL may lead to the rest of the cluster.
        for _ in 1..<(entrance?.cluster.urlCount ?? 1) {
            guard let seen = status?.document.flatMap(Roster.init), 2 * seen.reachable.count <= seen.names.count else {
                break
            }
            entrance?.cluster.preferNextURL()
            status = Self.wait(for: [link]) { client throws(Refusal) in try await client.nodeStatus() }.first
        }
        guard let roster = status?.document.flatMap(Roster.init) else { return remote == nil ? nil : status }
        relay.withLock { $0 = (roster, client) }
        return nil
    }

    /// The first directly connected node that has responded.
    private func responder(among responses: [NodeResponse]) -> (link: Link, response: NodeResponse)? {
        guard let response = responses.first(where: { $0.document != nil }) else { return nil }
        return members.first { $0.name == response.name }.map { ($0, response) }
    }

    private static func wait(for members: [Link], _ question: @escaping Question) -> [NodeResponse] {
        let responses = Waiting.result { () async throws(Refusal) -> [NodeResponse] in
            await Self.ask(members, question)
        }
        return (try? responses.get()) ?? []
    }

    /// A request to one node.
    typealias Question = @Sendable (CarillonProducer) async throws(Refusal) -> [UInt8]

    private static func ask(
        _ members: [(name: String, client: Result<CarillonProducer, Fault>)], _ question: @escaping Question
    ) async -> [NodeResponse] {
        await withTaskGroup(of: (Int, NodeResponse).self) { group in
            for (index, member) in members.enumerated() {
                group.addTask { (index, await ask(member.name, member.client, question)) }
            }
            var responses: [(Int, NodeResponse)] = []
            for await response in group { responses.append(response) }
            return responses.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    private static func ask(
        _ name: String, _ client: Result<CarillonProducer, Fault>, _ question: Question
    ) async -> NodeResponse {
        do throws(Fault) {
            let client = try client.get()
            do throws(Refusal) {
                return NodeResponse(name: name, result: NodeResponse.read(try await question(client)))
            } catch { throw error.fault }
        } catch { return NodeResponse(name: name, result: .failure(error)) }
    }

    /// Closes all connections.
    func close() {
        let clients = members.compactMap { try? $0.client.get() }
        Waiting.until {
            await withTaskGroup(of: Void.self) { group in
                for client in clients { group.addTask { await client.close(flushMilliseconds: 200) } }
            }
        }
    }
}

extension [NodeResponse] {
    /// The documents received; throws the first node's fault when there are none.
    func documents() throws(Fault) -> [JSONValue] {
        let documents = compactMap(\.document)
        if documents.isEmpty, case .failure(let fault)? = first?.result {
            guard fault.code == .noAnswer else { throw fault }
            throw Fault(.noAnswer, fault.detail, at: map(\.name).joined(separator: ", "))
        }
        return documents
    }
}
