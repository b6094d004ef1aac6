internal import Wire

/// The Starts section of an activity's page: how many devices reached each step from being targeted to having a card,
/// and the activity's topics and automatic channel.
struct FunnelSection {
    let funnel: FunnelView

    var body: HTML {
        let rows: [HTML] = funnel.steps.map { step in
            let bar: HTML = SVGBar.share(Int64(step.count), of: Int64(funnel.targeted))
            return "<li><strong>\(Format.count(Int64(step.count)))</strong> <span>\(step.label)</span>\(bar)</li>"
        }
        var html: HTML = "<ol class=\"funnel\">\(rows)</ol>"
        if funnel.isInProgress { html += "<p>A start is scheduled or still being sent.</p>" }
        if !funnel.topics.isEmpty {
            let topics: [HTML] = funnel.topics.map { " \(.topic($0))" }
            html += "<p>Topics:\(topics)</p>"
        }
        if !funnel.channelID.isEmpty { html += "<p>Automatic channel: <code>\(funnel.channelID)</code></p>" }
        return .section("Starts", html)
    }
}
