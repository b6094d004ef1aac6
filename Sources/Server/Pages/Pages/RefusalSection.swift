internal import CarillonAPI
internal import Codes
internal import Wire

/// The Overview's warning about the requests that were refused in the last hour. It does not affect health.
struct RefusalSection {
    static let query = LogQuery(.refusals)
    private static let rowsMax: Int = 3

    let data: PageData

    var body: HTML {
        let causes: [LoggedEvent] = data.log(Self.query).entries.merged(by: \.cause)
        guard !causes.isEmpty else { return "" }
        let total: String = Format.count(causes.reduce(0) { $0 + $1.count }, "refused request")
        return """
            <section class="troubles"><h2>\(total) in the last hour</h2><ul>\(causes.prefix(Self.rowsMax).map(row))</ul>
            <p class="after"><a href="\(Link(Frame.Place.log.address, ("kind", "refused")).text)">\
            Open the event log</a></p></section>
            """
    }

    private func row(_ latest: LoggedEvent) -> HTML {
        let sender: String = latest.cause.producer.isEmpty ? "an unauthenticated caller" : latest.cause.producer
        let name: HTML = latest.name.isEmpty ? "" : ", for <bdi>\(latest.name)</bdi>"
        return """
            <li class="warning"><strong>\(Format.count(latest.count)) from \(sender): \
            \(latest.cause.fullReason)</strong>
            <span>\(.prose(latest.cause.explanation?.meaning ?? "")) The latest was \
            \(Format.duration(data.now - latest.time)) ago\(name).</span></li>
            """
    }
}
