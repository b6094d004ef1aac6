internal import CarillonAPI
internal import Codes
internal import Wire

/// What the visitor of the event log's page has chosen: its form, its query and the equivalent command.
struct LogFilter: Sendable, Hashable {
    private typealias Choice = (value: String, title: String)

    private static let periods: [Choice] = [("24", "Last 24 hours"), ("72", "Last 3 days"), ("168", "Last 7 days")]
    private static let kinds: [Choice] =
        [("", "Everything"), ("failures", "All failures")]
        + LogQuery.Kind.allCases.map { ($0.rawValue, $0.rawValue.capitalisedFirst) }
    private static var texts: [(name: String, title: String, field: WritableKeyPath<LogQuery, String>)] {
        [
            ("producer", "Producer", \.producer), ("reason", "Reason", \.reason), ("app", "App", \.app),
            ("prefix", "Name starts with", \.prefix), ("user", "User", \.user),
        ]
    }

    let hours: Int64
    private let kind: String
    private var base = LogQuery()

    /// Reads the parameters of the page's address; nil if one is invalid.
    init?(_ value: (String) -> String) {
        kind = value("kind")
        hours = Int64(value("hours")) ?? 24
        guard Self.kinds.map(\.value).contains(kind), Self.periods.map(\.value).contains(String(hours)),
            Self.texts.allSatisfy({ value($0.name).utf8.count <= Key.nameBytesMax })
        else { return nil }
        base.kind = LogQuery.Kind(rawValue: kind)
        base.wantsFailures = kind == "failures"
        base.until = Int64(value("until")).map { max(0, $0) }
        for text in Self.texts { base[keyPath: text.field] = value(text.name) }
    }

    /// Whether it narrows the entries by something that the hourly counts do not have.
    var isFinerThanCounts: Bool { !(base.app + base.prefix + base.user).isEmpty }

    func query(now: Int64) -> LogQuery {
        var query: LogQuery = base
        query.since = max(0, LogCount.hour(of: now) - (hours - 1) * LogCount.hourMilliseconds)
        return query
    }

    private var chosen: [(name: String, value: String)] {
        Self.texts.map { ($0.name, base[keyPath: $0.field]) }.filter { !$1.isEmpty }
    }

    var command: String {
        let only: String = base.wantsFailures ? " --failed" : kind.isEmpty ? "" : " --kind \(kind)"
        return "carillon log --since \(hours)h" + only + chosen.map { " --\($0) \(ShellWord.quoted($1))" }.joined()
    }

    func link(until time: Int64) -> Link {
        var link = Link(Frame.Place.log.address, ("kind", kind), ("hours", "\(hours)"), ("until", "\(time)"))
        link.query += chosen
        return link
    }

    var form: HTML {
        let inputs: [HTML] = Self.texts.map { name, title, field in
            """
            <p><label for="\(name)">\(title)</label><input id="\(name)" name="\(name)" type="search" \
            value="\(base[keyPath: field])" maxlength="200" autocomplete="off" spellcheck="false"></p>
            """
        }
        return """
            <form action="\(Frame.Place.log.address)" class="filters">\(Self.select("kind", "Show", Self.kinds, kind))
            \(Self.select("hours", "Period", Self.periods, String(hours)))\(inputs)<button>Filter</button></form>
            """
    }

    private static func select(_ name: String, _ title: String, _ choices: [Choice], _ chosen: String) -> HTML {
        let options: [HTML] = choices.map {
            let mark: String = $0.value == chosen ? " selected" : ""
            return "<option value=\"\($0.value)\"\(mark)>\($0.title)</option>"
        }
        return
            "<p><label for=\"\(name)\">\(title)</label><select id=\"\(name)\" name=\"\(name)\">\(options)</select></p>"
    }
}
