internal import CarillonAPI
internal import LiveActivity
internal import Wire

/// The page of a user or device: each device's cards with their reasons, its topics, settings and tokens.
struct DevicesPage {
    /// The list takes a request for each app, and a session may have only 256 open.
    static let appsMax: Int = 100

    let data: PageData
    let found: Diagnosis

    var body: HTML {
        let head: HTML = """
            <section class="head"><h1>Devices</h1>
            \(WhyPage.form(.devices, label: "User, device or push token", value: found.shown))</section>
            """
        guard !found.text.isEmpty else { return "\(head)\(scope)\(list)" }
        let devices: [HTML] = found.groups.compactMap { group in group.report.map { section($0, group) } }
        return "\(head)\(WhyPage.verdict(of: found))\(devices)"
    }

    private var scope: HTML {
        guard data.statuses.first?.apps.count ?? 0 > Self.appsMax else { return "" }
        return "<p>This list covers the first \(Int64(Self.appsMax)) apps. A search covers all.</p>"
    }

    /// The 20 latest registrations among the first page of each app's devices.
    private var list: HTML {
        var devices: [(device: DiagnosedDevice, time: Int64)] = []
        var total: Int64 = 0
        for (question, response) in data.responses {
            guard case .devices(let app) = question.errand else { continue }
            guard let json = try? response.get() else { return "<p><mark>The list is unavailable.</mark></p>" }
            let page = DeviceList(json)
            total += Int64(page.total)
            devices += page.devices.map {
                (DiagnosedDevice(listed: $0, app: app), $0.tokens.map(\.registeredAtMilliseconds).max() ?? 0)
            }
        }
        let rows: [HTML] = devices.sorted { ($0.time, $1.device.label) > ($1.time, $0.device.label) }.prefix(20).map {
            """
            <tr><th scope="row">\($0.link)<small>\($0.app)</small></th><td>\($0.platform.name) \($0.osVersion)</td>
            <td class="wide">\($1 > 0 ? Format.date($1) : "no token")</td></tr>
            """
        }
        guard total > 0 else { return "<p class=\"none\">No device has registered yet.</p>" }
        let title: HTML = "\(total > rows.count ? "\(rows.count) of " : "")\(Format.count(total, "device"))"
        return .section(title, .table([.text("Device"), .text("Platform"), .wide("Registered")], rows))
    }

    private func section(_ report: DeviceReport, _ group: Diagnosis.Group) -> HTML {
        let cards: [HTML] = group.findings.map { "<li>\($0.html)</li>" } + group.contents.map(\.html)
        let former: HTML = report.isFormer ? "<small>Probably an earlier installation</small>" : ""
        return """
            <section class="device"><h2><bdi>\(report.device.label.capitalisedFirst)</bdi>\(former)</h2>
            <div class="pair">
            <div><div><h3>Cards</h3><ul class="findings">\(cards)</ul></div>\(tokens(report))</div>
            <div><div><h3>Details</h3><dl class="facts">\(facts(report))</dl></div></div></div></section>
            """
    }

    private func facts(_ report: DeviceReport) -> [HTML] {
        let device: DiagnosedDevice = report.device
        let details: ProfileReport = report.device.details
        func word(_ flag: Bool?, _ on: HTML, _ off: HTML) -> HTML { flag.map { $0 ? on : off } ?? "" }
        let isAndroid: Bool = device.platform == .android
        let facts: [(String, HTML)] = [
            ("App", "\(device.app)"), ("Platform", isAndroid ? "Android" : ""),
            (isAndroid ? "OS version" : device.platform.name, "\(device.osVersion)"),
            ("Language", "\(details.language)"),
            (
                isAndroid ? "Notifications" : "Live Activities",
                word(details.activitiesEnabled, "on", "<mark>off</mark>")
            ),
            ("Frequent updates", word(details.frequentUpdates, "on", "off")),
            ("Muted", word(details.isMuted, "yes", "")),
            ("Follows", details.topics == nil ? "" : device.topics(atMost: .max)),
            ("Last heard from", report.seenAt > 0 ? Format.date(report.seenAt) : ""),
            ("Signed out", device.signedOutAt.map(Format.date) ?? ""),
        ]
        return facts.filter { !$1.isEmpty }.map { "<div><dt>\($0)</dt><dd>\($1)</dd></div>" }
    }

    private func tokens(_ report: DeviceReport) -> HTML {
        let rows: [HTML] = report.rows.compactMap { row -> HTML? in
            guard let token = row.token else { return nil }
            let type: String = token.attributesType.isEmpty ? "all types" : token.attributesType
            let other: HTML = token.isFCMToken ? "Starts through FCM" : "Notifications"
            let own: HTML = token.kind == "start" ? "Starts of <bdi>\(type)</bdi>" : other
            let use: HTML = row.key.map { "Updates of \(KeyListRow($0, node: "").link)" } ?? own
            let fault: String = token.quarantine
            let state: HTML = fault.isEmpty ? "" : "<small><mark>rejected: \(fault)</mark></small>"
            return """
                <tr><th scope="row"><code>\(token.abbreviation)</code></th><td>\(use)\(state)</td>
                <td class="wide">\(token.registeredAt.map(Format.date) ?? "unknown")</td></tr>
                """
        }
        let columns: [Column] = [.text("Token"), .text("Used for"), .wide("Registered")]
        let none: HTML = "<p class=\"none\">No token was found.</p>"
        return "<div><h3>Tokens</h3>\(rows.isEmpty ? none : .table(columns, rows))</div>"
    }
}
