internal import CarillonAPI
package import CarillonOverview
package import LiveActivity
package import Wire

/// The console's answers as plain text, so that the command line uses the same wording.
package enum PlainAnswer {
    /// Explains why a phone is not updating, from the nodes' responses to a `phone` query. `activity` fetches the
    /// document of an activity from its owner, which has the outcome of an earlier start. `isWide` adds tokens and
    /// general causes. `log` queries the event logs of the nodes that have responded. `statuses` are the responses to a
    /// `status` query, which give the remedy for a node that has not.
    package static func why(
        _ text: String, _ nodes: [NodeResponse], statuses: [NodeResponse] = [], isWide: Bool = false,
        activity: (_ node: String, _ app: String, _ name: String) -> JSONValue? = { _, _, _ in nil },
        log: (LogQuery) -> [NodeResponse] = { _ in [] }
    ) -> (isWell: Bool, text: String, json: JSONValue) {
        var responses: [Question: PageData.Response] = [:]
        for node in nodes { responses[Question(.phone(text), of: node.name)] = node.result }
        if let query = RefusedEvents.questions(after: responses, text: text).first?.log {
            for node in log(query) { responses[Question(log: query, of: node.name)] = node.result }
        }
        let data = PageData(own: "", nodes: nodes, responses: responses, earlier: [:], now: 0)
        let found = Diagnosis(data, text: text, statuses: statuses) { key in
            activity(key.node, key.app, key.name).map { KeyPageReport(json: $0).events } ?? []
        }
        let (_, fact, advice) = found.verdict
        var findings: [JSONValue] = []
        for finding in found.findings.filter(\.isCause) + found.findings.filter({ !$0.isCause }) {
            let entry: JSONValue = [
                "about": .string(finding.about.plain), "is_cause": .bool(finding.isCause),
                "fact": .string(finding.fact.plain), "advice": .string(finding.advice),
                "reason": .string(finding.reason),
            ]
            findings.append(entry)
        }
        let isWell = found.isWell && nodes.allSatisfy { $0.document != nil }
        let json: JSONValue = [
            "is_well": .bool(isWell), "verdict": .string(fact.plain), "advice": .string(advice),
            "is_whole": .bool(found.isWhole), "findings": .array(findings),
            "cards": .array(found.groups.flatMap { group in group.contents.map { $0.json(on: group.report?.device) } }),
            "not_applied": .array(found.disputed.filter { !$0.isChannel }.map(\.json)),
            "refused_channels": .array(found.disputed.filter(\.isChannel).map(\.json)),
            "notes": .array(found.notes.map(\.json)),
        ]
        return (isWell, lines(of: found, isWide: isWide).joined(separator: "\n") + "\n", json)
    }

    private static func lines(of found: Diagnosis, isWide: Bool) -> [String] {
        let (mood, fact, advice) = found.verdict
        var lines: [String] = [fact.plain, printable(advice)].filter { !$0.isEmpty }
        var said: Set<String> = ["", advice]
        for group in found.groups {
            lines += ["", group.title.plain]
            for finding in group.findings where found.groups.count > 1 || finding.fact != fact {
                lines.append("- " + finding.fact.plain)
                if said.insert(finding.advice).inserted { lines.append("  " + printable(finding.advice)) }
            }
            lines += group.contents.map { "- " + $0.line }
            if isWide { lines += group.details.map { "- \($0.about.plain): \($0.fact.plain)" } }
        }
        if !found.notes.isEmpty { lines += [""] + found.notes.map { "Note: " + $0.text } }
        if !found.isWhole { lines += ["", Diagnosis.partly] }
        if isWide {
            lines += [""] + found.caveats
        } else if mood == "good" {
            lines += ["", "For causes that Carillon cannot see, add -o wide."]
        }
        return lines
    }

    /// The table cells for a key in a node's list: app, kind, name and state.
    package static func cells(ofName document: JSONValue) -> [String] {
        let row = KeyListRow(KeyReport(json: document), node: "")
        return [printable(row.app), printable(row.kind), printable(row.name), KeyListPage.state(of: row).plain]
    }

    /// Replaces the control characters that a terminal would interpret, by way of HTML escaping.
    private static func printable(_ text: String) -> String { ("\(text)" as HTML).plain }
}

extension HTML {
    /// The text without markup; the content of `<small>` is put in parentheses.
    var plain: String {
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
