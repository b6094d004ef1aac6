internal import CarillonAPI
internal import CarillonOverview
internal import CarillonPages
internal import Codes
internal import LiveActivity
internal import Wire

/// A response of the API that is merged from the documents of all nodes.
enum ClusterReport {
    case budget
    case log(LogQuery)

    /// What the live `nodes` are asked, besides their status.
    func questions(_ nodes: [String]) -> [Question] {
        guard case .log(let query) = self else { return [] }
        return nodes.map { Question(log: query, of: $0) }
    }

    func response(_ statuses: [NodeResponse], _ responses: [Question: PageData.Response]) -> HTTPResponse {
        let document: JSONValue
        switch self {
        case .budget: document = BudgetReport(statuses).json
        case .log(let query):
            let logs: [(node: String, result: PageData.Response)] = statuses.map {
                ($0.name, responses[Question(log: query, of: $0.name)] ?? .failure(Fault(.noAnswer)))
            }
            document = LogReport(query, merging: logs).json
        }
        return HTTPResponse(200, Array(document.line.utf8))
    }
}
