internal import CarillonOverview
internal import LiveActivity

/// The page about the connections to APNs and FCM, and their responses.
struct APNsPage {
    /// Apple's limit of channels per app.
    private static let channelsMax: Int64 = 10_000

    private let known: Knowledge

    init(_ known: Knowledge) { self.known = known }

    private var apps: [(node: String, app: JSONValue)] {
        known.nodes.flatMap { node in (node.document?["apps"]?.array ?? []).map { (node.name, $0) } }
            .sorted { ($0.app.text("app"), $0.node) < ($1.app.text("app"), $1.node) }
    }

    private var androidApps: [(node: String, app: JSONValue)] {
        known.nodes.flatMap { node in (node.document?["android"]?.array ?? []).map { (node.name, $0) } }
            .sorted { ($0.app.text("app"), $0.node) < ($1.app.text("app"), $1.node) }
    }

    var body: HTML {
        let failing = apps.filter { $0.app.metric("failing_ms") > 0 }
        let about: HTML = "Apple Push Notification service\(androidApps.isEmpty ? "" : " and Firebase Cloud Messaging")"
        let verdict: HTML
        if let (node, app) = failing.first {
            let words: HTML = """
                Requests from \(node) for the app \(app.text("app")) have been failing for \
                \(Format.duration(app.metric("failing_ms"))): \
                \(.prose(app.text("failing_reason"))).
                """
            verdict = .answer("bad", about: about, "Requests are failing", words)
        } else if let (node, app) = androidApps.first(where: { !$0.app.text("failing_reason").isEmpty }) {
            let words: HTML = "On \(node), for the app \(app.text("app")): \(.prose(app.text("failing_reason")))."
            verdict = .answer("bad", about: about, "Requests to FCM are failing", words)
        } else {
            let streams = apps.reduce(0) { $0 + $1.app.metric("streams") }
            let words: HTML = "\(Format.count(streams, "request")) in flight."
            verdict = .answer("good", about: about, "No ongoing failures", words)
        }
        return """
            \(verdict)
            \(connections)
            <div class="pair">
            <section><h2>APNs responses</h2>\(ProviderResponses(known).table)</section>
            <div>\(channels)\(starts)</div>
            </div>
            \(fcm)
            """
    }

    private var fcm: HTML {
        let rows = androidApps.map { node, app -> HTML in
            """
            <tr><th scope="row">\(app.text("app"))<small>\(node), \(app.text("project"))</small></th>
            <td class="number">\(app.metric("connections"))</td>
            <td class="number">\(Format.count(app.metric("waiting")))</td></tr>
            """
        }
        guard !rows.isEmpty else { return "" }
        let table: HTML = .table([.text("App"), .number("Open"), .number("Waiting for quota")], rows)
        let responses: HTML = .section("FCM responses", ProviderResponses(known, on: .android).table)
        return "<div class=\"pair\">\(responses)\(.section("FCM connections", table))</div>"
    }

    private var connections: HTML {
        let rows = apps.map { node, app -> HTML in
            let replaced = (app["replaced"]?.object ?? []).filter { ($0.value.integer ?? 0) > 0 }
                .map { "\($0.name) \($0.value.integer ?? 0)" }.joined(separator: ", ")
            let token = app["token_age_ms"]?.integer.map { Format.duration($0) } ?? "–"
            return """
                <tr><th scope="row">\(app.text("app"))<small>\(node), \(app.text("environment"))</small></th>
                <td class="number">\(app.metric("connections"))</td>
                <td class="number">\(app.metric("streams")) of \(Format.count(app.metric("streams_limit")))</td>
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
        let sent = known.sum("stages", "settle", "starts_sent")
        guard sent > 0 else { return "" }
        let overdue = known.sum("stages", "settle", "starts_overdue")
        let words: HTML =
            overdue == 0
            ? "No update token is overdue."
            : """
            <mark>Update tokens overdue: \(Format.count(overdue)).</mark> \(.prose(Words.start("overdue").advice))
            """
        let count: HTML = "<strong>\(Format.count(sent))</strong> sent, including rejected starts."
        return .section("Starts", "<p>\(count) \(words)</p>\(startsByType)")
    }

    /// A table of the starts that expect an update token, by app and attributes type, summed over all nodes.
    private var startsByType: HTML {
        var counts: [[String]: (sent: Int64, overdue: Int64)] = [:]
        for document in known.documents {
            for row in document["stages"]?["settle"]?["starts_by_type"]?.array ?? [] {
                let before = counts[[row.text("app"), row.text("type")]] ?? (0, 0)
                counts[[row.text("app"), row.text("type")]] = (
                    before.sent + row.metric("sent"), before.overdue + row.metric("overdue")
                )
            }
        }
        guard !counts.isEmpty else { return "" }
        let rows = counts.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { key, count -> HTML in
            """
            <tr><th scope="row">\(key[1].isEmpty ? "unknown" : key[1])<small>\(key[0])</small></th>
            <td class="number">\(Format.count(count.sent))</td>
            <td class="number">\(Format.count(count.overdue))</td></tr>
            """
        }
        return .table([.text("Type"), .number("Expected a token"), .number("No update token")], rows)
    }

    private var channels: HTML {
        // Every node knows all channels, so the nodes' counts are not added up.
        var counts: [String: Int64] = [:]
        for (_, app) in apps {
            let name = app.text("app")
            counts[name] = max(counts[name] ?? 0, app.metric("channels"))
        }
        let gauges = counts.sorted { $0.key < $1.key }.map { app, count -> HTML in
            """
            <p>\(app) uses <strong>\(Format.count(count))</strong> of the \(Format.count(Self.channelsMax)) that Apple \
            allows per app.</p><p class="gauge">\(Bar.share(count, of: Self.channelsMax))</p>
            """
        }
        return "<section><h2>Channels</h2>\(gauges)</section>"
    }
}
