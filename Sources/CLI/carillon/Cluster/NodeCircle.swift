internal import CarillonClient
internal import Codes
internal import Configuration
internal import LiveActivity
internal import Overview
internal import Terminal
internal import Wire

/// Connections to several nodes, kept open between queries. Calls block, so never use it on a loop's thread.
final class NodeCircle: Sendable {
    /// A node and how it is reached.
    typealias Member = (name: String, connection: CarillonClient.ProducerSettings)

    /// How long a node's port may refuse connections before the node counts as stopped, in milliseconds.
    private static let absentMilliseconds: Int64 = 500

    private let members: [(name: String, client: Result<CarillonProducer, Fault>)]

    /// Connects to every node that the command line or the configuration names. `patience` caps `--timeout`, in
    /// milliseconds. With `asksAll`, every configured node is asked even if `--node` or `--endpoint` names one.
    convenience init(
        _ program: Program, _ invocation: Invocation, patience: Int64 = .max, asksAll: Bool = false
    ) throws(Fault) {
        let settings = try program.settingsToAsk()
        var reach = Reach(invocation)
        reach.timeoutMilliseconds = min(reach.timeoutMilliseconds, patience)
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
        self.init(connections: members)
    }

    /// Connects to nodes.
    convenience init(_ members: [Member]) {
        self.init(connections: members.map { ($0.name, .success($0.connection)) })
    }

    private init(connections: [(name: String, connection: Result<CarillonClient.ProducerSettings, Fault>)]) {
        members = connections.map { member in
            (member.name, Result { () throws(Fault) in try CarillonProducer(try member.connection.get()) })
        }
    }

    /// Queries all nodes except `others` in parallel and waits for each answer or timeout. The results are in the order
    /// of the configuration.
    func ask(_ subject: DocumentQuery.Subject, except others: [String] = []) -> [NodeAnswer] {
        ask(except: others) { client throws(Refusal) in try await client.document(subject) }
    }

    /// Asks all nodes for their status. A node without descriptors leaves a new connection waiting but keeps those to
    /// its peers, so one that lets the time run out is asked again through a node that has answered.
    func askStatus() -> [NodeAnswer] {
        var answers = ask(.status)
        guard let relay = answers.first(where: { $0.document != nil })?.name else { return answers }
        let others = members.map(\.name).filter { $0 != relay }
        for (index, answer) in answers.enumerated() {
            // A refusing port or a failed look-up gives another detail. Such a node must not hold the command up.
            guard case .failure(let fault) = answer.result,
                fault == Fault(.noAnswer) || fault == Refusal.lookUpPending.fault
            else { continue }
            let name = answer.name
            let again = ask(except: others) { client throws(Refusal) in try await client.document(.status, of: name) }
            answers[index].relayed = again.first?.document
        }
        return answers
    }

    /// The same as `ask` for another request that is answered by a document.
    func ask(except others: [String] = [], _ question: @escaping Question) -> [NodeAnswer] {
        let members = members.filter { !others.contains($0.name) }
        let answers = Waiting.result { () async throws(Refusal) -> [NodeAnswer] in
            await Self.ask(members, question)
        }
        return (try? answers.get()) ?? []
    }

    /// A request to one node.
    typealias Question = @Sendable (CarillonProducer) async throws(Refusal) -> [UInt8]

    private static func ask(
        _ members: [(name: String, client: Result<CarillonProducer, Fault>)], _ question: @escaping Question
    ) async -> [NodeAnswer] {
        await withTaskGroup(of: (Int, NodeAnswer).self) { group in
            for (index, member) in members.enumerated() {
                group.addTask { (index, await ask(member.name, member.client, question)) }
            }
            var answers: [(Int, NodeAnswer)] = []
            for await answer in group { answers.append(answer) }
            return answers.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    private static func ask(
        _ name: String, _ client: Result<CarillonProducer, Fault>, _ question: Question
    ) async -> NodeAnswer {
        do throws(Fault) {
            let client = try client.get()
            do throws(Refusal) {
                return NodeAnswer(name: name, result: NodeAnswer.read(try await question(client)))
            } catch { throw error.fault }
        } catch { return NodeAnswer(name: name, result: .failure(error)) }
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

extension [NodeAnswer] {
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
