internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import Codes
internal import Loops
internal import Wire

/// Asks all nodes for their status twice a second and keeps the newest documents.
final class NodeWatch: Sendable {
    /// The nodes' counters. A node that does not answer keeps its last document.
    struct Readings: Sendable {
        var newest: [String: StatusReport.Stages] = [:]

        /// A metric of a stage over all nodes, as text.
        func sum(_ metric: (StatusReport.Stages) -> Int64?) -> String {
            Reported.number(newest.values.map(metric).total)
        }
    }

    private struct State {
        var readings = Readings()
        var responses: [NodeResponse] = []
        var mustStop = false
    }

    private let shared = Lock(State())
    private let connections: NodeConnections
    private let thread = LoopThread(name: "demo-watch")

    init(_ connections: NodeConnections) { self.connections = connections }

    var state: Readings { shared.withLock { $0.readings } }

    /// The cluster's health at the last poll.
    var health: ClusterHealth { ClusterHealth(shared.withLock { $0.responses }) }

    /// The nodes that responded to the last poll.
    var responding: Set<String> { Set(shared.withLock { $0.responses }.filter { $0.status != nil }.map(\.name)) }

    /// The coordinator's name; empty when no node reports one.
    var coordinator: String {
        shared.withLock { $0.responses }.compactMap { $0.status?.cluster?.coordinator }.first ?? ""
    }

    func start() {
        let shared = shared
        let connections = connections
        thread.start {
            while !shared.withLock({ $0.mustStop }) {
                let responses = connections.ask(.status)
                shared.withLock { Self.apply(responses, &$0) }
                Waiting.pause(milliseconds: 500)
            }
        }
    }

    private static func apply(_ responses: [NodeResponse], _ state: inout State) {
        state.responses = responses
        for response in responses {
            if let status = response.status { state.readings.newest[response.name] = status.stages }
        }
    }

    /// Stops polling and closes the connections.
    func stop() {
        shared.withLock { $0.mustStop = true }
        thread.join()
        connections.close()
    }
}
