internal import CarillonAPI
package import CarillonOverview
package import Codes
package import LiveActivity
internal import Wire

/// The data from which a page is rendered.
package struct PageData: Sendable {
    /// The document that a `Question`, a page's query to a node, asked for, or why there is none.
    package typealias Response = Result<JSONValue, Fault>

    /// The name of the node that serves the page.
    let own: String
    /// The status of the cluster's nodes, the serving one first.
    let nodes: [NodeResponse]
    /// The responses to the queries that `Page.questions` listed for this page.
    let responses: [Question: Response]
    /// Earlier status documents by node name, for computing rates.
    let earlier: [String: StatusReport]
    /// The time at which the page is rendered, in milliseconds since 1970.
    let now: Int64
    private(set) var traffic = Traffic()
    /// The simulator's phones, for the Phones page. Nil without the simulator, or if the visitor may not use them.
    package var phones: SimulatedPhones?

    /// Collects the nodes' responses.
    package init(
        own: String, nodes: [NodeResponse], responses: [Question: Response], earlier: [String: JSONValue], now: Int64
    ) {
        self.own = own
        self.nodes = nodes
        self.responses = responses
        self.earlier = earlier.mapValues { StatusReport(json: $0) }
        self.now = now
    }

    /// Adds the nodes' traffic reports to `history` and uses it for the charts. A visitor who was refused these
    /// reports does not see the history either.
    package mutating func mergeTraffic(with history: inout Traffic) {
        let reports = responses { $0.subject == .waiting }
        guard !reports.isEmpty else { return }
        history.add(reports, now: now)
        traffic = history
    }

    /// The status documents of the nodes that have responded.
    var statuses: [StatusReport] { nodes.compactMap(\.status) }

    /// `.either` if the app sends to Android as well, otherwise `.ios`. With a nil `app`, `.either` if any app does.
    func platform(ofApp app: String? = nil) -> Platform {
        statuses.flatMap { $0.android ?? [] }.contains { app == nil || $0.name == app } ? .either : .ios
    }

    /// The documents that the nodes returned for the queries that `isMeant` selects, sorted by node name.
    func responses(where isMeant: (Question) -> Bool) -> [(node: String, document: JSONValue)] {
        responses.filter { isMeant($0.key) }.compactMap { question, response in
            (try? response.get()).map { (question.node ?? own, $0) }
        }.sorted { $0.node < $1.node }
    }

    /// The nodes that returned a document for none of the queries that `isMeant` selects, so their data is missing.
    func silent(where isMeant: (Question) -> Bool) -> [String] {
        let heard = responses(where: isMeant).map(\.node)
        return nodes.map(\.name).filter { !heard.contains($0) }
    }

    /// Whether `node` has refused one of the page's queries as `overloaded`, as when queries have used up their share
    /// of that node's time.
    func isBusy(_ node: String) -> Bool {
        responses.contains { question, response in
            guard case .failure(let fault) = response else { return false }
            return question.node == node && fault.code == .overloaded
        }
    }

    /// One sentence for each of `nodes`, saying that it is too busy or is not responding. Each ends with a space.
    func absence(of nodes: [String]) -> String {
        nodes.sorted().map { isBusy($0) ? "\($0) is too busy for this query. " : "\($0) is not responding. " }.joined()
    }

    /// The sum of a metric over the responding nodes; nil if one of them does not report it.
    func sum(_ metric: (StatusReport.Stages) -> Int64?) -> Int64? { statuses.map { metric($0.stages) }.total }

    /// The milliseconds between a node's earlier status and its current one; nil without two samples.
    func interval(of node: NodeResponse) -> Int64? {
        guard let end = node.status?.uptimeMilliseconds, let start = earlier[node.name]?.uptimeMilliseconds else {
            return nil
        }
        return end > start ? end - start : nil
    }

    /// A counter's growth per second, summed over all nodes; nil until there are two samples.
    func rate(_ metric: (StatusReport.Stages) -> Int64?) -> Double? {
        var total: Double?
        for response in nodes {
            guard let milliseconds = interval(of: response), let count = response.status.flatMap({ metric($0.stages) }),
                let before = earlier[response.name].flatMap({ metric($0.stages) })
            else { continue }
            let growth: Int64 = max(0, count - before)
            total = (total ?? 0) + Double(growth) * 1000 / Double(milliseconds)
        }
        return total
    }
}
