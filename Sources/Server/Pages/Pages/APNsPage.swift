internal import CarillonAPI
internal import CarillonOverview

/// The page about the connections to APNs and FCM, and their responses.
struct APNsPage {
    /// Apple's limit of channels per app.
    private static let channelsMax: Int64 = 10_000

    private let data: PageData

    init(_ data: PageData) { self.data = data }

    private var apps: [(node: String, app: StatusReport.App)] {
        data.nodes.flatMap { node in (node.status?.apps ?? []).map { (node.name, $0) } }
            .sorted { ($0.app.name, $0.node) < ($1.app.name, $1.node) }
    }

    private var androidApps: [(node: String, app: StatusReport.AndroidApp)] {
        data.nodes.flatMap { node in (node.status?.android ?? []).map { (node.name, $0) } }
            .sorted { ($0.app.name, $0.node) < ($1.app.name, $1.node) }
    }

    var body: HTML {
        let failing = apps.filter { $0.app.metrics[.failingMilliseconds] ?? 0 > 0 }
        let about: HTML = "Apple Push Notification service\(androidApps.isEmpty ? "" : " and Firebase Cloud Messaging")"
        let verdict: HTML
        if let (node, app) = failing.first {
            let words: HTML = """
                Requests from \(node) for the app \(app.name) have been failing for \
                \(Format.duration(app.metrics[.failingMilliseconds] ?? 0)): \
                \(.prose(app.failingReason ?? "unknown")).
                """
            verdict = .answer("bad", about: about, "Requests are failing", words)
        } else if let (node, app) = androidApps.first(where: { $0.app.failingReason?.isEmpty == false }) {
            let words: HTML = "On \(node), for the app \(app.name): \(.prose(app.failingReason ?? "unknown"))."
            verdict = .answer("bad", about: about, "Requests to FCM are failing", words)
        } else {
            let streams = apps.map { $0.app.metrics[.streams] }.total
            let words: HTML = "\(Format.count(reported: streams, "request").capitalisedFirst) in flight."
            verdict = .answer("good", about: about, "No ongoing failures", words)
        }
        return """
            \(verdict)
            \(connections)
            <div class="pair">
            <section><h2>APNs responses</h2>\(ProviderResponses(data).table)</section>
            <div>\(channels)\(starts)</div>
            </div>
            \(fcm)
            """
    }

    private var fcm: HTML {
        let rows = androidApps.map { node, app -> HTML in
            """
            <tr><th scope="row">\(app.name)<small>\(node), \(app.project ?? "unknown")</small></th>
            <td class="number">\(Format.count(reported: app.metrics[.connections]))</td>
            <td class="number">\(Format.count(reported: app.metrics[.waiting]))</td></tr>
            """
        }
        guard !rows.isEmpty else { return "" }
        let table: HTML = .table([.text("App"), .number("Open"), .number("Waiting for quota")], rows)
        let responses: HTML = .section("FCM responses", ProviderResponses(data, on: .android).table)
        return "<div class=\"pair\">\(responses)\(.section("FCM connections", table))</div>"
    }

    private var connections: HTML {
        let rows = apps.map { node, app -> HTML in
            let reasons: [String]? = app.metrics.counts(.replaced)?.entries.filter { $0.value > 0 }.map {
                "\($0.name) \($0.value)"
            }
            let replaced: String = reasons?.joined(separator: ", ") ?? "unknown"
            let token = app.metrics[.tokenAgeMilliseconds].map { Format.duration($0) } ?? "–"
            return """
                <tr><th scope="row">\(app.name)<small>\(node), \(app.environment ?? "unknown")</small></th>
                <td class="number">\(Format.count(reported: app.metrics[.connections]))</td>
                <td class="number">\(Format.count(reported: app.metrics[.streams])) of \
                \(Format.count(reported: app.metrics[.streamsLimit]))</td>
                <td class="number wide">\(token)</td><td class="wide">\(replaced.isEmpty ? "none" : replaced)</td></tr>
                """
        }
        let columns: [Column] = [
            .text("App"), .number("Open"), .number("Streams"), .wideNumber("Provider token age"),
            .wide("Replaced"),
        ]
        return .section("APNs connections", .table(columns, rows))
    }

    /// The Starts section: how many starts were sent, and how many led to no update token. It reveals push-to-start
    /// tokens that died silently in an iOS upgrade, where APNs accepts the starts but no phone shows them.
    private var starts: HTML {
        guard let sent = data.sum(\.settle.metrics[.startsSent]), sent > 0 else { return "" }
        let overdue = data.sum(\.settle.metrics[.startsOverdue])
        let words: HTML =
            overdue == 0
            ? "No update token is overdue."
            : """
            <mark>Update tokens overdue: \(Format.count(reported: overdue)).</mark> \
            \(.prose(Words.start("overdue").advice))
            """
        let count: HTML = "<strong>\(Format.count(sent))</strong> sent, including rejected starts."
        return .section("Starts", "<p>\(count) \(words)</p>\(startsByType)")
    }

    /// A table of the starts that expect an update token, by app and attributes type, summed over all nodes.
    private var startsByType: HTML {
        let all: [StatusReport.Starts] = data.statuses.flatMap(\.stages.settle.startsByType)
        let counts: [[String]: [StatusReport.Starts]] = Dictionary(grouping: all) { [$0.app, $0.type] }
        guard !counts.isEmpty else { return "" }
        let rows = counts.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { key, parts -> HTML in
            """
            <tr><th scope="row">\(key[1].isEmpty ? "unknown" : key[1])<small>\(key[0])</small></th>
            <td class="number">\(Format.count(reported: parts.map { $0.metrics[.sent] }.total))</td>
            <td class="number">\(Format.count(reported: parts.map { $0.metrics[.overdue] }.total))</td></tr>
            """
        }
        return .table([.text("Type"), .number("Expected a token"), .number("No update token")], rows)
    }

    private var channels: HTML {
        // Every node knows all channels, so the nodes' counts are not added up.
        var counts: [String: Int64] = [:]
        for (_, app) in apps {
            if let count = app.metrics[.channels] { counts[app.name] = max(counts[app.name] ?? 0, count) }
        }
        let gauges = counts.sorted { $0.key < $1.key }.map { app, count -> HTML in
            """
            <p>\(app) uses <strong>\(Format.count(count))</strong> of the \(Format.count(Self.channelsMax)) that Apple \
            allows per app.</p><p class="gauge">\(SVGBar.share(count, of: Self.channelsMax))</p>
            """
        }
        return "<section><h2>Channels</h2>\(gauges)</section>"
    }
}
