/// What a caller wants from a node's event log. An empty filter matches everything.
public struct LogQuery: Hashable, Sendable {
    /// What an entry of the log records.
    package enum Kind: String, CaseIterable, Sendable {
        case accepted, refused, failed, expired, admin

        package var isFailure: Bool { self != .accepted && self != .admin }
    }

    package enum View: String, CaseIterable, Sendable {
        /// The latest matching entries, and the hourly counts.
        case entries
        /// The last hour's refusals that need attention, with one entry for each cause.
        case refusals
        /// The latest refused event of each of `names`, and of `user`.
        case latest
        /// Keyed hashes of the activities that the node has erased since `since`. Nodes ask each other for them.
        case erased
    }

    package static let limitMax: Int = 500
    package static let namesMax: Int = 16
    package static let cursorBytesMax: Int = 2048

    package var view: View
    /// The period, in milliseconds since 1970, with both ends included.
    package var since: Int64?
    package var until: Int64?
    package var kind: Kind?
    package var wantsFailures: Bool = false
    package var app: String = ""
    package var producer: String = ""
    package var prefix: String = ""
    package var user: String = ""
    package var reason: String = ""
    package var names: [String] = []
    /// The last entry of each node that the caller has seen, as in `n1:17,n2:4`.
    package var cursor: String = ""
    package var limit: Int = 50

    package init(_ view: View = .entries) { self.view = view }

    /// The entry numbers in `cursor`, by node.
    package var positions: [String: Int64] {
        var positions: [String: Int64] = [:]
        for part in cursor.split(separator: ",").map({ $0.split(separator: ":") }) where part.count == 2 {
            positions[String(part[0])] = Int64(part[1])
        }
        return positions
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        view = try header.text("view").isEmpty ? .entries : header.requireWord("view", View.self)
        since = try header.integer("since_ms", in: 0...Int64.max)
        until = try header.integer("until_ms", in: 0...Int64.max)
        kind = try header.text("kind").isEmpty ? nil : header.requireWord("kind", Kind.self)
        wantsFailures = try header.flag("failed")
        app = try header.text("app", limit: Key.nameBytesMax)
        producer = try header.text("producer", limit: Key.nameBytesMax)
        prefix = try header.text("prefix", limit: Key.nameBytesMax)
        user = try header.text("user", limit: Key.nameBytesMax)
        reason = try header.text("reason", limit: Key.nameBytesMax)
        names = try header.strings("names", entries: Self.namesMax, limit: Key.nameBytesMax)
        cursor = try header.text("cursor", limit: Self.cursorBytesMax)
        if let limit = try header.integer("limit", in: 1...Int64(Self.limitMax)) { self.limit = Int(limit) }
    }

    func write(_ header: inout HeaderWriter) {
        header.string("view", view.rawValue)
        header.integer("since_ms", since)
        header.integer("until_ms", until)
        header.text("kind", kind?.rawValue ?? "")
        if wantsFailures { header.flag("failed", true) }
        header.text("app", app)
        header.text("producer", producer)
        header.text("prefix", prefix)
        header.text("user", user)
        header.text("reason", reason)
        header.strings("names", names)
        header.text("cursor", cursor)
        header.integer("limit", Int64(limit))
    }
}
