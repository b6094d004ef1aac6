internal import LiveActivity

/// The page of a user or device: each device's cards with their reasons, its topics, settings and tokens.
struct DevicesPage {
    let found: Diagnosis

    var body: HTML {
        let head: HTML = """
            <section class="head"><h1>Devices</h1>
            \(WhyPage.form(.devices, label: "User, device or push token", value: found.shown))</section>
            """
        guard !found.text.isEmpty else {
            return "\(head)<p class=\"none\">Shows the cards, topics and tokens of each of a user's devices.</p>"
        }
        let devices: [HTML] = found.groups.compactMap { group in group.report.map { section($0, group.findings) } }
        return "\(head)\(WhyPage.verdict(of: found))\(devices)"
    }

    private func section(_ report: DeviceReport, _ findings: [Finding]) -> HTML {
        let cards: [HTML] = findings.map { "<li>\($0.html)</li>" }
        let former: HTML = report.isFormer ? "<small>Probably an earlier installation</small>" : ""
        return """
            <section class="device"><h2><bdi>\(report.device.label.capitalisedFirst)</bdi>\(former)</h2>
            <div class="pair">
            <div><div><h3>Cards</h3><ul class="findings">\(cards)</ul></div>\(tokens(report))</div>
            <div><div><h3>Details</h3><dl class="facts">\(facts(report))</dl></div></div></div></section>
            """
    }

    private func facts(_ report: DeviceReport) -> [HTML] {
        let device: Device = report.device
        func word(_ field: String, _ on: HTML, _ off: HTML) -> HTML {
            device.details[field]?.bool.map { $0 ? on : off } ?? ""
        }
        let isAndroid: Bool = device.platform == .android
        let facts: [(String, HTML)] = [
            ("App", "\(device.app)"), ("Platform", isAndroid ? "Android" : ""),
            (isAndroid ? "OS version" : device.platform.name, "\(device.osVersion)"),
            ("Language", "\(device.details.text("language"))"),
            (isAndroid ? "Notifications" : "Live Activities", word("activities_enabled", "on", "<mark>off</mark>")),
            ("Frequent updates", word("frequent_updates", "on", "off")), ("Muted", word("muted", "yes", "")),
            ("Follows", device.details["topics"] == nil ? "" : device.topics(atMost: .max)),
            ("Last heard from", report.seenAt > 0 ? Format.date(report.seenAt) : ""),
            ("Signed out", device.signedOutAt.map(Format.date) ?? ""),
        ]
        return facts.filter { !$1.isEmpty }.map { "<div><dt>\($0)</dt><dd>\($1)</dd></div>" }
    }

    private func tokens(_ report: DeviceReport) -> HTML {
        let rows: [HTML] = report.rows.compactMap { row -> HTML? in
            guard let token = row["token"] else { return nil }
            let type: String = token.text("attributes_type").isEmpty ? "all types" : token.text("attributes_type")
            let other: HTML = token.isFCMToken ? "Starts through FCM" : "Notifications"
            let own: HTML = token.text("kind") == "start" ? "Starts of <bdi>\(type)</bdi>" : other
            let use: HTML = row["name"].map { "Updates of \(KeyRow($0, node: "").link)" } ?? own
            let fault: String = token.text("quarantine")
            let state: HTML = fault.isEmpty ? "" : "<small><mark>rejected: \(fault)</mark></small>"
            return """
                <tr><th scope="row"><code>\(token.text("token"))</code></th><td>\(use)\(state)</td>
                <td class="wide">\(Format.date(token.metric("registered_at_ms")))</td></tr>
                """
        }
        let columns: [Column] = [.text("Token"), .text("Used for"), .wide("Registered")]
        let none: HTML = "<p class=\"none\">No token was found.</p>"
        return "<div><h3>Tokens</h3>\(rows.isEmpty ? none : .table(columns, rows))</div>"
    }
}
