import CarillonAPI

/// The Overview's warning about activities whose calls keep being refused. It does not affect health.
struct LockoutSection {
    private static let rowsMax: Int = 3

    let data: PageData

    /// Nil if there are no such activities.
    var summary: String? {
        let count: Int64 = data.waiting.reduce(0) { $0 + $1.report.lockedOutCount }
        guard count > 0 else { return nil }
        let subject: String = count == 1 ? "activity has" : "activities have"
        return "\(Format.count(count)) \(subject) refused every call for five minutes"
    }

    var body: HTML {
        guard let summary else { return "" }
        let keys: [KeyListRow] = data.waiting.flatMap { node, report in
            report.lockedOut.map { KeyListRow($0, node: node) }
        }
        let rows: [HTML] = DisputedName.all(in: keys).prefix(Self.rowsMax).map { name in
            let finding: DiagnosisFinding = name.finding(now: data.now)
            return "<li class=\"warning\"><strong>\(finding.fact)</strong>\n<span>\(.prose(finding.advice))</span></li>"
        }
        return "<section class=\"troubles\"><h2>\(summary)</h2><ul>\(rows)</ul></section>"
    }
}
