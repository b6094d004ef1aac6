internal import CarillonAPI
internal import CarillonOverview
internal import Codes
internal import Wire

/// The event log as the pages see it.
extension PageData {
    /// Merges the nodes' responses to `query`. A node that was not asked counts as not responding.
    func log(_ query: LogQuery) -> LogReport {
        let silence: Response = .failure(Fault(.noAnswer))
        return LogReport(
            query, merging: nodes.map { ($0.name, responses[Question(log: query, of: $0.name)] ?? silence) })
    }

    /// The query with this view that the nodes were asked, if any.
    func logQuery(_ view: LogQuery.View) -> LogQuery? {
        responses.keys.compactMap(\.log).first { $0.view == view }
    }
}

extension LogCause {
    /// The code that explains a refusal best: its lint rule, or else its reason.
    var explanation: Code? {
        guard kind == .refused else { return nil }
        return (reason == Code.lintFailed.slug ? Code.named(detail) : nil) ?? Code.named(reason)
    }
}
