internal import CarillonAPI
internal import Wire

/// The traffic charts and the table of the busiest keys on the overview page.
struct TrafficSections {
    let data: PageData

    var charts: HTML {
        func points(_ series: Traffic.Series) -> [Double?] { data.traffic.points(series, now: data.now) }
        let charts: [Chart] = [
            Chart(title: "Events/s", points: points(.events), format: Format.rate),
            Chart(title: "Pushes accepted/s", points: points(.pushes), format: Format.rate),
            Chart(title: "Delivery lag", points: points(.lag)) { Format.duration(Int64($0)) },
            Chart(
                title: "\(data.platform().services) errors/s", points: points(.errors), isAlarming: true,
                format: Format.rate),
        ]
        let reporting: [String] = data.waiting.filter { $0.report.traffic != nil }.map(\.node)
        let missing: String = data.silent { $0.subject == .waiting && reporting.contains($0.node ?? data.own) }
            .joined(separator: ", ")
        let note: HTML = missing.isEmpty ? "" : "<p class=\"after\">The charts may lack the traffic of \(missing).</p>"
        return """
            <section><h2 class="hidden">Last 15 minutes</h2><div class="figures">\(charts.map(\.body))</div>\(note)\
            </section>
            """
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
