internal import CarillonAPI
internal import CarillonOverview
internal import Codes
internal import Loops
internal import Wire

/// Follows which node owns the match, on its own thread.
///
/// Acks show each change of owner by their epoch. Only then does it ask for the match's report, which the owner
/// writes. The table of all shards would keep a slow node busy for longer than its lease.
final class OwnerWatch: Sendable {
    private struct State {
        var owner: Outage.Owner?
        var killed: String?
        var questions: Int = 0
        var mustStop: Bool = false
    }

    private let shared = Lock<State>(State())
    private let thread = LoopThread(name: "demo-owner")
    private let nodes: [String]
    private let connections: NodeConnections
    private let commentary: Commentary

    init(_ cluster: DemoCluster, _ commentary: Commentary) throws(Fault) {
        nodes = cluster.nodes
        self.commentary = commentary
        connections = try cluster.connections(timeoutMilliseconds: 5000)
    }

    /// The last known owner.
    var owner: Outage.Owner? { shared.withLock { $0.owner } }

    func start() {
        thread.start { [self] in
            while !shared.withLock({ $0.mustStop }) {
                if let epoch = commentary.state.epoch, epoch.number != owner?.epoch, let name = askForOwner() {
                    shared.withLock { $0.owner = Outage.Owner(name: name, epoch: epoch.number, since: epoch.since) }
                }
                Waiting.pause(milliseconds: 50)
            }
        }
    }

    /// Sends no more questions to this node.
    func avoid(_ name: String) { shared.withLock { $0.killed = name } }

    /// Asks the next node in turn; nil if the match has no active owner, or the response is late.
    func askForOwner() -> String? {
        let asked: String = shared.withLock { state in
            let running: [String] = nodes.filter { $0 != state.killed }
            state.questions += 1
            return running[state.questions % running.count]
        }
        let responses: [NodeResponse] = connections.ask(
            .name(commentary.activity), except: nodes.filter { $0 != asked })
        return responses.first?.document.map { KeyPageReport(json: $0).node }
    }

    func stop() {
        shared.withLock { $0.mustStop = true }
        thread.join()
        connections.close()
    }
}
