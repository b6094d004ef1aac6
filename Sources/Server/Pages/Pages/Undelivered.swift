internal import LiveActivity
internal import Wire

/// The keys whose last state did not reach their phones and is not waiting to be sent.
struct Undelivered {
    enum Kind: String {
        case missed, tokenless
    }

    private let count: Int64
    /// Some of the `count` undelivered keys, sorted by name. Each node lists only a few.
    private let rows: [KeyRow]

    init(_ known: Knowledge, _ kind: Kind) {
        var total: Int64 = 0
        var found: [KeyRow] = []
        for (node, document) in known.responses(where: { $0.subject == .waiting }) {
            total += document.metric(kind.rawValue + "_count")
            for row in document[kind.rawValue]?.array ?? [] { found.append(KeyRow(row, node: node).listed(in: known)) }
        }
        count = total
        rows = found.sorted { $0.name < $1.name }
    }

    /// A sentence for the headline that names an undelivered key and counts the others. Nil if there are none, not
    /// counting scheduled or cancelled activities and those that missed only a few bad tokens.
    var sentence: HTML? {
        let serious: [KeyRow] = self.rows.filter { !$0.isMissMinor && $0.startsAt == nil && !$0.isCancelled }
        // If no listed key is serious but there are unlisted ones, report the listed ones anyway: the others may be
        // worse.
        let rows: [KeyRow] = serious.isEmpty && self.count > self.rows.count ? self.rows : serious
        let count: Int64 = self.count - Int64(self.rows.count - rows.count)
        guard let first = rows.first, let miss = first.miss else { return nil }
        var list: HTML = ""
        for (index, row) in rows.dropFirst().prefix(4).enumerated() {
            let before: String = index > 0 ? ", " : count > 5 ? ", including " : ": "
            list += "\(before)\(row.link)"
        }
        let others: HTML = count > 1 ? " Also affected: \(Format.count(count - 1, "other key"))\(list)." : ""
        let words: HTML = "The \(first.latest) of \(first.link) \(first.reach): \(miss).\(others)"
        return words
    }

    var table: HTML {
        guard !rows.isEmpty else { return "" }
        let lines = rows.prefix(8).map { row -> HTML in
            let why: String = (row.isPartial ? "for some devices, " : "") + (row.miss ?? "")
            return "<tr><th scope=\"row\">\(row.link)</th><td>\(why.capitalisedFirst). \(.prose(row.remedy))</td></tr>"
        }
        return .section("Failed updates", .table([.text("Name"), .text("Reason")], lines))
    }
}
