internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import Codes
internal import Loops
internal import Wire

/// Asks all nodes for their status twice a second and keeps the newest documents with the ones before, for rates.
final class NodeWatch: Sendable {
    /// Two readings and the time between them. A node that does not answer keeps its last document.
    struct Readings: Sendable {
        var former: [String: StatusReport.Stages] = [:]
        var newest: [String: StatusReport.Stages] = [:]
        var seconds = 1.0

        /// A metric of a stage over all nodes, as text.
        func sum(_ metric: (StatusReport.Stages) -> Int64?) -> String {
            Reported.number(newest.values.map(metric).total)
        }

        /// A counter's growth per second over the nodes that report it. A restarted node counts from 0.
        func rate(_ metric: (StatusReport.Stages) -> Int64?) -> Double {
            let growth = newest.reduce(Int64(0)) { sum, node in
                guard let now = metric(node.value) else { return sum }
                let before: Int64 = former[node.key].flatMap(metric) ?? 0
                return sum + (now < before ? now : now - before)
            }
            return Double(growth) / seconds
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

    /// The coordinator's name; empty when no node reports one.
    var coordinator: String {
        shared.withLock { $0.responses }.compactMap { $0.status?.cluster?.coordinator }.first ?? ""
    }

    func start() {
        let (shared, connections) = (shared, connections)
        thread.start {
            var readAt = Clock.monotonicNanoseconds()
            while !shared.withLock({ $0.mustStop }) {
                let responses = connections.ask(.status)
                let now = Clock.monotonicNanoseconds()
                shared.withLock { Self.apply(responses, Double(now - readAt) / 1e9, &$0) }
                readAt = now
                Waiting.pause(milliseconds: 500)
            }
        }
    }

    private static func apply(_ responses: [NodeResponse], _ seconds: Double, _ state: inout State) {
        state.responses = responses
        state.readings.former = state.readings.newest
        state.readings.seconds = max(0.001, seconds)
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
