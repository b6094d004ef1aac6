internal import CarillonAPI
internal import Codes
internal import Wire

/// The event log of all nodes: counts by the hour, the most frequent failures, and the latest entries.
struct LogPage {
    private static let causesMax: Int = 8

    private let filter: LogFilter
    private let query: LogQuery
    private let report: LogReport

    init(_ data: PageData, _ filter: LogFilter) {
        self.filter = filter
        query = data.logQuery(.entries) ?? filter.query(now: data.now)
        report = data.log(query)
    }

    var body: HTML {
        let gaps: [HTML] = report.omissions { "\(Format.clock($0)) UTC" }.map {
            "<p class=\"after\"><mark>\($0)</mark></p>"
        }
        return """
            <section class="head"><h1>Event log</h1>\(gaps)\(filter.form)</section>
            \(charts)\(causes)\(entries)
            """
    }

    private var charts: HTML {
        let series: [(title: String, kinds: [LogQuery.Kind])] = [
            ("Accepted events", [.accepted]), ("Refused requests", [.refused]),
            ("Failed or expired pushes", [.failed, .expired]),
        ]
        let charts: [HTML] = series.filter { $0.kinds.contains(where: isShown) }.map {
            HourChart(title: $0.title, counts: counts(of: $0.kinds), isAlarming: $0.kinds != [.accepted]).body
        }
        var notes: [String] = filter.isFinerThanCounts ? ["The counts cover all apps, names and users."] : []
        let forgetful: String = report.nodes.filter { !$0.isOnDisk }.map(\.name).joined(separator: ", ")
        if !forgetful.isEmpty {
            notes.append("The log of \(forgetful) is in memory, so a restart clears it. See `cluster.event_log`.")
        }
        let note: HTML = notes.isEmpty ? "" : "<p class=\"after\">\(.prose(notes.joined(separator: " ")))</p>"
        return "<section><h2 class=\"hidden\">By hour</h2><div class=\"figures hours\">\(charts)</div>\(note)</section>"
    }

    private func isShown(_ kind: LogQuery.Kind) -> Bool {
        query.wantsFailures ? kind.isFailure : query.kind == nil || query.kind == kind
    }

    private func counts(of kinds: [LogQuery.Kind]) -> [Int64] {
        var counts: [Int64] = Array(repeating: 0, count: Int(filter.hours))
        for row in report.hours where kinds.contains(row.cause.kind) {
            let index = Int((row.hour - (query.since ?? 0)) / LogCount.hourMilliseconds)
            if counts.indices.contains(index) { counts[index] += row.count }
        }
        return counts
    }

    private var causes: HTML {
        let rows: [HTML] = report.totals.filter(\.cause.kind.isFailure).prefix(Self.causesMax).map { total in
            let cause: LogCause = total.cause
            let link = Link(
                Frame.Place.log.address, ("hours", "\(filter.hours)"), ("producer", cause.producer),
                ("reason", cause.reason))
            let meaning: String? =
                cause.kind == .refused ? cause.explanation?.meaning : LogReason(named: cause.reason)?.meaning
            return """
                <tr><th scope="row"><a href="\(link.text)">\(cause.reason)</a>\
                <small>\(.prose(meaning ?? ""))</small></th>
                <td class="wide">\(cause.kind.rawValue)</td>
                <td>\(cause.producer)</td><td class="number">\(Format.count(total.count))</td></tr>
                """
        }
        let columns: [Column] = [.text("Reason"), .wide("Kind"), .text("Producer"), .number("Count")]
        return rows.isEmpty ? "" : .section("Most frequent failures", .table(columns, rows))
    }

    private var entries: HTML {
        guard let oldest = report.entries.first else { return "<p class=\"none\">No entries match.</p>" }
        let columns: [Column] = [.text("Time"), .text("Event"), .text("About"), .wide("Producer"), .wide("Node")]
        // The next page repeats the oldest millisecond, whose entries may not all have fit, unless that fills a page.
        let until: Int64 = oldest.time == report.entries.last?.time ? oldest.time - 1 : oldest.time
        let older: HTML = "<p class=\"after\"><a href=\"\(filter.link(until: until).text)\">Older entries</a></p>"
        let table: HTML = .table(columns, report.entries.reversed().map(row), kind: "log")
        return .section("Latest entries", report.isTruncated ? "\(table)\(older)" : table)
    }

    private func row(_ entry: LoggedEvent) -> HTML {
        let cause: LogCause = entry.cause
        let word: String = cause.kind.rawValue.capitalisedFirst
        let kind: HTML = cause.kind.isFailure ? "<mark>\(word)</mark>" : "\(word)"
        let similar: String = entry.count > 1 ? ", and \(Format.count(entry.count - 1)) similar" : ""
        let name: HTML = entry.name.isEmpty ? "<bdi>\(entry.about)</bdi>" : why(entry.name)
        let user: HTML = entry.user.isEmpty ? "" : ", user \(why(entry.user))"
        return """
            <tr><td>\(Format.date(entry.time))</td>
            <td>\(kind) \(cause.request)\(similar)<small>\(cause.fullReason)</small></td>
            <td>\(name)<small>\(cause.app)\(user)</small></td>
            <td class="wide">\(cause.producer)</td><td class="wide">\(entry.node)</td></tr>
            """
    }

    private func why(_ text: String) -> HTML {
        "<a href=\"\(Link(Frame.Place.why.address, ("phone", text)).text)\"><bdi>\(text)</bdi></a>"
    }
}
