internal import CarillonAPI
internal import Wire

/// The nodes' reports about keys and phones, sorted by node name.
extension PageData {
    var waiting: [(node: String, report: WaitingReport)] {
        responses { $0.subject == .waiting }.map { ($0.node, WaitingReport(json: $0.document)) }
    }

    func searches(for text: String) -> [(node: String, report: SearchReport)] {
        responses { $0.subject == .phone(text) }.map { ($0.node, SearchReport(json: $0.document)) }
    }
}
