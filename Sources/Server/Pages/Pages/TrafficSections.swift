internal import CarillonAPI
internal import Wire

/// The traffic charts and the table of the busiest keys on the overview page.
struct TrafficSections {
    let data: PageData

    func charts(over span: TrafficSpan) -> HTML {
        let window: Traffic.Window = data.traffic.window(span, now: data.now)
        func chart(_ title: String, _ series: Traffic.Series, _ format: @escaping (Double) -> String) -> HTML {
            Chart(
                title: title, points: window.points(series), window: window, isAlarming: series == .errors,
                format: format
            ).body
        }
        func latency(_ microseconds: Double) -> String { Format.duration(microseconds: Int64(microseconds)) }
        let services: String = data.platform().services
        let charts: [HTML] = [
            chart("Events/s", .events, Format.rate), chart("Pushes accepted/s", .pushes, Format.rate),
            chart("\(services) errors/s", .errors, Format.rate),
            chart("Delivery lag", .lag) { Format.duration(Int64($0)) },
            chart("Ack latency, p99", .ackLatency, latency), chart("\(services) latency, p99", .pushLatency, latency),
        ]
        let reporting: [String] = data.waiting.filter { $0.report[span] != nil }.map(\.node)
        let missing: String = data.silent { $0.subject == .waiting && reporting.contains($0.node ?? data.own) }
            .joined(separator: ", ")
        let note: HTML = missing.isEmpty ? "" : "<p class=\"after\">The charts may lack the traffic of \(missing).</p>"
        return """
            <section><h2 class="hidden">Last \(span.words)</h2>\(Self.controls(span))
            <div class="figures charts">\(charts)</div>\(note)</section>
            """
    }

    /// The choice of the span, and the legend of the marks.
    private static func controls(_ shown: TrafficSpan) -> HTML {
        let spans: [HTML] = TrafficSpan.allCases.map { span in
            let current: HTML = span == shown ? " aria-current=\"true\"" : ""
            return "<a href=\"\(Link(Page.home, ("range", span.rawValue)).text)\"\(current)>\(span.words)</a>"
        }
        let marks: [HTML] = TrafficInterval.Mark.allCases.map { "<span class=\"\($0.style)\">\($0.words)</span>" }
        return "<div class=\"controls\"><p class=\"ranges\">\(spans)</p><p class=\"marks\">\(marks)</p></div>"
    }

    var busiest: HTML {
        func rank(_ row: WaitingReport.BusyKey) -> (Double, Int64, String) {
            let rate = Double(row.eventCount) / Double(max(1, row.windowMilliseconds))
            return (rate, (row.key.tokenCount ?? 0) + (row.key.onChannelCount ?? 0), row.key.name)
        }
        let all: [WaitingReport.BusyKey] = data.waiting.flatMap(\.report.busiest)
        let rows = all.sorted { rank($0) > rank($1) }.prefix(6).map { document -> HTML in
            let row = KeyListRow(document.key, node: "").listed(in: data)
            return """
                <tr><th scope="row">\(row.link)</th><td class="wide">\(row.app)</td>
                <td class="wide">\(row.audience)</td>
                <td>\(KeyListPage.state(of: row))</td><td class="number">\(Format.count(document.eventCount)) in \
                \(Format.duration(document.windowMilliseconds))</td></tr>
                """
        }
        let columns: [Column] = [.text("Name"), .wide("App"), .wide("Audience"), .text("Status"), .number("Events")]
        let none: HTML = "<p class=\"none\">The responding nodes report no events in the last minute.</p>"
        return .section("Busiest channels and activities", rows.isEmpty ? none : .table(columns, rows, kind: "busiest"))
    }
}
