internal import CarillonAPI
internal import Wire

/// The keys whose last state did not reach their phones and is not waiting to be sent.
struct Undelivered {
    enum Kind {
        case missed, tokenless
    }

    /// Failures are widespread from one key in this many.
    private static let widespreadRatio: Int64 = 20
    /// A key with this many devices matters however many other keys there are.
    private static let largeAudience: Int64 = 100

    private let kind: Kind
    private let count: Int64
    /// How many channels and activities the cluster has.
    private let keyCount: Int64
    /// Some of the `count` undelivered keys, large ones first. Each node lists only a few.
    private let rows: [KeyListRow]

    init(_ data: PageData, _ kind: Kind) {
        var total: Int64 = 0
        var found: [KeyListRow] = []
        for (node, report) in data.waiting {
            let keys: [KeyReport] = kind == .missed ? report.missed : report.tokenless
            total += (kind == .missed ? report.missedCount : report.tokenlessCount) ?? Int64(keys.count)
            found += keys.map { KeyListRow($0, node: node).listed(in: data) }
        }
        self.kind = kind
        count = total
        keyCount = max(total, data.sum(\.route[.keys]) ?? 0)
        rows = found.sorted { (Self.isLarge($0) ? 0 : 1, $0.name) < (Self.isLarge($1) ? 0 : 1, $1.name) }
    }

    private static func isLarge(_ row: KeyListRow) -> Bool {
        row.kind == "channel" || (row.phoneCount ?? 0) + row.refusedCount >= largeAudience
    }

    private static func isDue(_ row: KeyListRow) -> Bool { row.startsAt == nil && !row.isCancelled }

    /// Whether the failures are more than the few bad tokens that every app has.
    var isSerious: Bool {
        let (rows, count): ([KeyListRow], Int64) = affected
        return count * Self.widespreadRatio >= keyCount || rows.contains { Self.isLarge($0) && !$0.isMissMinor }
    }

    /// The keys without scheduled or cancelled activities, and without those that missed only a few bad tokens.
    private var affected: (rows: [KeyListRow], count: Int64) {
        let serious: [KeyListRow] = self.rows.filter { !$0.isMissMinor && Self.isDue($0) }
        // If no listed key is serious but there are unlisted ones, report the listed ones anyway: the others may be
        // worse.
        let rows: [KeyListRow] = serious.isEmpty && self.count > self.rows.count ? self.rows : serious
        return (rows, count - Int64(self.rows.count - rows.count))
    }

    /// A sentence that compares the undelivered keys with all.
    var share: String {
        keyCount > 1
            ? "This affects \(Format.count(affected.count)) of \(Format.count(keyCount)) channels and activities. " : ""
    }

    /// A sentence for the headline that names an undelivered key and counts the others; nil if there are none.
    var sentence: HTML? {
        let (rows, count): ([KeyListRow], Int64) = affected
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
        let rows: [KeyListRow] = kind == .missed ? self.rows : self.rows.filter { Self.isDue($0) && $0.miss != nil }
        guard !rows.isEmpty else { return "" }
        let lines = rows.prefix(8).map { row -> HTML in
            let why: String = (row.isPartial ? "for some devices, " : "") + (row.miss ?? "")
            return "<tr><th scope=\"row\">\(row.link)</th><td>\(why.capitalisedFirst). \(.prose(row.remedy))</td></tr>"
        }
        let title: HTML = kind == .missed ? "Failed updates" : "Updates that reached no phone"
        return .section(title, .table([.text("Name"), .text("Reason")], lines))
    }
}
