internal import Codes

/// A column of a table.
enum Column {
    case text(HTML)
    case number(HTML)
    /// A text column that is hidden on narrow screens, as `wideNumber` is.
    case wide(HTML)
    case wideNumber(HTML)
    /// A column of bars that illustrate the numbers beside them.
    case picture

    fileprivate var head: HTML {
        switch self {
        case .text(let title): "<th scope=\"col\">\(title)</th>"
        case .number(let title): "<th scope=\"col\" class=\"number\">\(title)</th>"
        case .wide(let title): "<th scope=\"col\" class=\"wide\">\(title)</th>"
        case .wideNumber(let title): "<th scope=\"col\" class=\"number wide\">\(title)</th>"
        case .picture: "<th scope=\"col\" class=\"bar\"><span class=\"hidden\">Chart</span></th>"
        }
    }
}

extension HTML {
    static func table(_ columns: [Column], _ rows: [HTML], kind: String = "") -> HTML {
        """
        <table class="\(kind)"><thead><tr>\(columns.map(\.head))</tr></thead>
        <tbody>\(rows)</tbody></table>
        """
    }

    /// A page section that lists up to `count` health conditions with their advice, the unhealthy ones before warnings.
    static func conditions(_ title: HTML, _ conditions: [HealthCondition], atMost count: Int) -> HTML {
        guard !conditions.isEmpty else { return "" }
        let sorted = conditions.filter(\.code.isUnhealthy) + conditions.filter { !$0.code.isUnhealthy }
        let rows = sorted.prefix(count).map { condition -> HTML in
            // Do not capitalise a text that begins with a name, such as that of a node or an app.
            let isName = !condition.about.isEmpty && condition.text.hasPrefix(condition.about)
            return """
                <li class="\(condition.code.isUnhealthy ? "bad" : "warning")">
                <strong>\(.prose(isName ? condition.text : condition.text.capitalisedFirst))</strong>
                <span>\(.prose(condition.advice))</span></li>
                """
        }
        let rest = conditions.count - rows.count
        let more: HTML = rest > 0 ? "<p class=\"after\">\(Int64(rest)) more: run <code>carillon status</code>.</p>" : ""
        return "<section class=\"troubles\"><h2>\(title)</h2><ul>\(rows)</ul>\(more)</section>"
    }

    /// Escapes a message and renders its backtick spans as code. An unpaired backtick stays as it is.
    /// A name in a command must come from `ShellWord`, which spells out its backticks.
    static func prose(_ text: String) -> HTML {
        let parts: [String] = text.split(separator: "`", omittingEmptySubsequences: false).map(String.init)
        var html = HTML()
        for (index, part) in parts.enumerated() {
            if index % 2 == 0 {
                html += "\(part)"
            } else {
                html += index + 1 < parts.count ? "<code>\(part)</code>" : "`\(part)"
            }
        }
        return html
    }

    static func topic(_ name: String) -> HTML {
        "<a href=\"\(Link(Frame.Place.topics.address, ("text", name)).text)\"><bdi>\(name)</bdi></a>"
    }

    static func activity(_ name: String, app: String) -> HTML {
        "<a href=\"\(Link("/console/name", ("app", app), ("activity", name)).text)\"><bdi>\(name)</bdi></a>"
    }

    static func section(_ title: HTML, _ body: HTML) -> HTML { "<section><h2>\(title)</h2>\(body)</section>" }

    /// The verdict at the top of a page.
    static func answer(_ mood: String, about: HTML, _ words: HTML, _ more: HTML) -> HTML {
        """
        <section class="answer \(mood)"><p class="question">\(about)</p>
        <h1>\(words)</h1><p class="lead">\(more)</p></section>
        """
    }
}
