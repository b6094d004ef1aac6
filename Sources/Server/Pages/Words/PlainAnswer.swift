public import CarillonOverview
public import LiveActivity
internal import Wire

/// The console's answers as plain text, so that the command line uses the same wording.
public enum PlainAnswer {
    /// Why a phone is wrong, from what the nodes have answered to `phone`. `activity` fetches the document of an
    /// activity from its owner, which has the outcome of an earlier start.
    public static func why(
        _ text: String, _ nodes: [NodeResponse],
        activity: (_ node: String, _ app: String, _ name: String) -> JSONValue? = { _, _, _ in nil }
    ) -> (isWell: Bool, text: String, json: JSONValue) {
        var responses: [Question: Knowledge.Response] = [:]
        for node in nodes { responses[Question(.phone(text), of: node.name)] = node.result }
        let page = WhyPage(Knowledge(own: "", nodes: nodes, responses: responses, earlier: [:], now: 0), text: text) {
            activity($0.node, $0.app, $0.name)?["events"]?.array ?? []
        }
        let (mood, fact, advice) = page.verdict
        var lines: [String] = [fact.plain, printable(advice)]
        var findings: [JSONValue] = []
        for finding in page.findings {
            let isHeadline: Bool = page.findings.count == 1 && finding.fact.plain == fact.plain
            lines.append(
                isHeadline ? "Found: \(finding.about.plain)" : "- \(finding.about.plain): \(finding.fact.plain)")
            if !finding.advice.isEmpty, finding.advice != advice { lines.append("  " + printable(finding.advice)) }
            let entry: JSONValue = [
                "about": .string(finding.about.plain), "is_cause": .bool(finding.isCause),
                "fact": .string(finding.fact.plain), "advice": .string(finding.advice),
            ]
            findings.append(entry)
        }
        if !page.isWhole { lines.append(WhyPage.partly.plain) }
        let isWell = mood == "good" && nodes.allSatisfy { $0.document != nil }
        let json: JSONValue = [
            "is_well": .bool(isWell), "verdict": .string(fact.plain), "advice": .string(advice),
            "is_whole": .bool(page.isWhole), "findings": .array(findings),
        ]
        return (isWell, lines.joined(separator: "\n") + "\n", json)
    }

    /// App, kind, name and state of a name in a node's list.
    public static func cells(ofName document: JSONValue) -> [String] {
        let row = KeyRow(document, node: "")
        return [printable(row.app), printable(row.kind), printable(row.name), KeyListPage.state(of: row).plain]
    }

    /// Escaping takes out the control characters that a terminal would obey.
    private static func printable(_ text: String) -> String { ("\(text)" as HTML).plain }
}

extension HTML {
    /// The text without markup; the content of `<small>` is put in parentheses.
    fileprivate var plain: String {
        let signs: [String: String] = [
            "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": "\"", "&#39;": "'", "<small>": " (", "</small>": ")",
        ]
        var result = ""
        var markup = ""
        var end: Unicode.Scalar?
        for scalar in text.unicodeScalars {
            if end == nil, scalar == "<" { end = ">" }
            if end == nil, scalar == "&" { end = ";" }
            if end == nil { result.unicodeScalars.append(scalar) } else { markup.unicodeScalars.append(scalar) }
            guard scalar == end else { continue }
            result += signs[markup] ?? ""
            markup = ""
            end = nil
        }
        return result
    }
}
