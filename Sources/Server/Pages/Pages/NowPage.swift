internal import CarillonAPI
internal import CarillonOverview
internal import Codes
internal import Wire

/// The console's overview page: delivery status, charts, the busiest keys and the pipeline.
struct NowPage {
    let data: PageData
    private let span: TrafficSpan
    private let health: ClusterHealth
    /// The keys with a pending update, the longest wait first.
    private let waiting: [KeyListRow]
    private let stages: [String: Times]
    let verdict: Headline

    init(_ data: PageData, span: TrafficSpan = .quarterHour) {
        self.data = data
        self.span = span
        health = ClusterHealth(data.nodes)
        let reports: [(node: String, report: WaitingReport)] = data.waiting
        waiting = reports.flatMap { node, report in
            report.delayed.map { KeyListRow($0, node: node).listed(in: data) }
        }.sorted { ($0.unsent ?? 0, $1.name) > ($1.unsent ?? 0, $0.name) }
        var stages: [String: Times] = [:]
        for stage in reports.flatMap(\.report.stages.entries) {
            stages[stage.name, default: Times()].add(stage.value)
        }
        self.stages = stages
        verdict = Headline(data, waiting, health)
    }

    var body: HTML {
        let title: HTML = health.isHealthy ? "Warnings" : "Problems"
        let first: HTML = """
            <div class="first">
            \(.answer(verdict.mood.rawValue, about: "Delivery status", "\(verdict.word)", verdict.sentence))
            \(.conditions(title, health.conditions, atMost: 6))
            \(LockoutSection(data: data).body)\(RefusalSection(data: data).body)
            \(data.nodes.count > 1 ? NodeStrip(data).shards : "")
            </div>
            """
        if verdict.word == Headline.unused { return first }
        return """
            \(first)
            \(TrafficSections(data: data).charts(over: span))
            \(waits)
            \(Undelivered(data, .missed).table)
            \(Undelivered(data, .tokenless).table)
            \(TrafficSections(data: data).busiest)
            \(metrics)
            \(NodeStrip(data).memory)
            <div class="pair">
            \(way)
            \(answers)
            </div>
            """
    }

    // MARK: Metrics

    private var metrics: HTML {
        var ack = Times()
        var apns = Times()
        for node in data.nodes {
            guard let status = node.status else { continue }
            let before: StatusReport? = data.earlier[node.name]
            ack.add(status.stages.replicate.histogram(.ackCounts))
            ack.subtract(before?.stages.replicate.histogram(.ackCounts))
            for app in status.apps { apns.add(app.metrics.histogram(.latencyCounts)) }
            for app in before?.apps ?? [] { apns.subtract(app.metrics.histogram(.latencyCounts)) }
        }
        func count(_ metric: RouteMetric) -> String { Format.count(reported: data.sum { $0.route[metric] }) }
        return """
            <dl class="figures">
            <div><dt>Channels and activities</dt><dd>\(count(.keys))</dd></div>
            <div><dt>Update tokens</dt><dd>\(count(.tokens))</dd>
            <dd class="more">\(count(.tokensQuarantined)) rejected</dd></div>
            <div><dt>Ack latency, p50</dt>\(Self.spread(ack))</div>
            <div><dt>APNs latency, p50</dt>\(Self.spread(apns))</div>
            </dl>
            """
    }

    /// Renders the p50 and p99 of a latency histogram as `<dd>` elements.
    private static func spread(_ times: Times) -> HTML {
        guard let half = times.percentile(0.5), let most = times.percentile(0.99) else {
            return "<dd class=\"none\">–</dd><dd class=\"more\">no recent samples</dd>"
        }
        return """
            <dd>\(Format.duration(microseconds: half))</dd>
            <dd class="more">p99 \(Format.duration(microseconds: most))</dd>
            """
    }

    // MARK: Tables

    private var waits: HTML {
        // Leave out short waits, which would make the table flicker with every refresh.
        let late = waiting.filter(\.isLate)
        guard !late.isEmpty else { return "" }
        let rows = late.prefix(8).map { row -> HTML in
            """
            <tr><th scope="row">\(row.link)</th><td>\(row.wait.capitalisedFirst)</td>
            <td class="number">\(Format.duration(row.unsent ?? 0))</td></tr>
            """
        }
        return .section("Delayed updates", .table([.text("Name"), .text("Reason"), .number("Pending for")], rows))
    }

    private typealias Stage = (name: String, meaning: String, counter: @Sendable (StatusReport.Stages) -> Int64?)

    private static let stageWords: [Stage] = [
        ("ingest", "validated", { $0.ingest[.events] }),
        ("route", "at the owner", { $0.route[.events] }),
        ("replicate", "stored", { $0.replicate[.accepted] }),
        ("admit", "paced", { $0.admit[.released] }),
        ("dispatch", "queued", { $0.dispatch[.offered] }),
        ("settle", "responded", { $0.settle.metrics[.reports] }),
    ]

    /// The Pipeline table: for each of the six stages, its rate and the p50 and p99 time since an event's arrival.
    private var way: HTML {
        let longest = stages.values.compactMap { $0.percentile(0.99) }.max() ?? 0
        let rows = Self.stageWords.map { stage, meaning, counter -> HTML in
            let rate = data.rate(counter)
            let subject: String = stage == "settle" ? data.platform().service + " " : ""
            let half = stages[stage]?.percentile(0.5)
            let most = stages[stage]?.percentile(0.99)
            return """
                <tr><th scope="row">\(stage.capitalisedFirst)<small>\(subject)\(meaning)</small></th>
                <td class="number">\(rate.map { Format.rate($0) } ?? "…")</td>
                <td class="number">\(half.map { Format.duration($0 / 1000) } ?? "–")</td>
                <td class="number">\(most.map { Format.duration($0 / 1000) } ?? "–")</td>
                <td class="bar">\(SVGBar.spread(half ?? 0, most ?? 0, of: longest))</td></tr>
                """
        }
        let columns: [Column] = [
            .text("Stage"), .number("Per second"), .number("p50"), .number("p99"), .picture,
        ]
        return .section("Pipeline: time since arrival, last minute", .table(columns, rows, kind: "stages"))
    }

    private var answers: HTML {
        let responses = ProviderResponses(data)
        let fcm: HTML =
            data.platform() == .ios ? "" : .section("FCM responses", ProviderResponses(data, on: .android).table)
        return """
            <div><section><h2>APNs responses</h2>\(responses.table)
            <p class="after"><a href="/console/apns">\(data.platform().services) details</a></p></section>\(fcm)</div>
            """
    }
}

extension String {
    /// The string with its first letter in upper case.
    var capitalisedFirst: String { prefix(1).uppercased() + dropFirst() }
}
