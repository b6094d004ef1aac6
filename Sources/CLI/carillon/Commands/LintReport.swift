internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// What the linter found in all payloads of a call, for people and programs.
struct LintReport {
    /// Payloads beyond this number are counted but not shown.
    static let payloadsMax = 10_000

    /// One finding with its place; headers have none.
    struct Item {
        let finding: Finding
        var line: Int?
        var column: Int?

        init(_ finding: Finding, line: Int? = nil, column: Int? = nil) {
            self.finding = finding
            self.line = line
            self.column = column
        }
    }

    /// One payload.
    struct Payload {
        let file: String
        /// The line number in an NDJSON file; nil when the whole file is the payload.
        let line: Int?
        let bytes: Int
        let items: [Item]
        var notes: [PhoneDoubt] = []

        var verdict: String {
            switch items.map(\.finding.severity).max() {
            case .error: "reject"
            case .warning: "warn"
            case .info, nil: "accept"
            }
        }
    }

    private var payloads: [Payload] = []
    private var counts: [Finding.Severity: Int] = [:]
    private var total = 0
    private var leftOut = 0

    func count(_ severity: Finding.Severity) -> Int { counts[severity] ?? 0 }

    mutating func add(_ payload: Payload) {
        total += 1
        for item in payload.items { counts[item.finding.severity, default: 0] += 1 }
        // Payloads with findings have room of their own, so that clean ones cannot crowd them out.
        let room = payload.items.isEmpty ? Self.payloadsMax : 2 * Self.payloadsMax
        if payloads.count < room { payloads.append(payload) } else { leftOut += 1 }
    }

    /// Writes the findings to standard output and the summary to standard error.
    func show(_ console: Console) {
        if console.format == .table {
            for payload in payloads { for item in payload.items { console.write(line(item, payload, console)) } }
            showNotes(console)
        } else {
            console.show(table, json: json)
        }
        console.say(
            "\(total) \(total == 1 ? "payload" : "payloads"): \(count(.error)) errors, \(count(.warning)) warnings, "
                + "\(count(.info)) infos" + (leftOut > 0 ? "; \(leftOut) payloads are counted but not shown" : ""))
    }

    /// Names the first payload with each doubt. Standard output stays empty for payloads without findings.
    private func showNotes(_ console: Console) {
        for note in PhoneDoubt.allCases {
            guard let first = payloads.first(where: { $0.notes.contains(note) }) else { continue }
            let place: String = Printable.text(first.file) + (first.line.map { ":\($0)" } ?? "")
            console.say("\(place): note: \(note.text) (\(note.rawValue))")
        }
    }

    /// As compilers write it, so that editors and CI find the place: `goal.json:1:8: error: aps.timestamp: …`.
    private func line(_ item: Item, _ payload: Payload, _ console: Console) -> String {
        let finding = item.finding
        let path = finding.path.isEmpty ? "" : Printable.text(finding.path) + ": "
        let meaning = Printable.text(finding.detail.isEmpty ? finding.code.meaning : finding.detail)
        let end = meaning.hasSuffix(".") ? "" : "."
        let name = finding.severity.name
        let severity = Self.style(finding.severity).map { console.painter(name, $0) } ?? name
        return "\(place(item, payload)): \(severity): "
            + "\(path)\(meaning)\(end) \(finding.code.action) (\(finding.code.slug))\n"
    }

    private func place(_ item: Item, _ payload: Payload) -> String {
        var place = Printable.text(payload.file)
        if let line = item.line ?? payload.line { place += ":\(line)" }
        if let column = item.column { place += ":\(column)" }
        return place
    }

    private static func style(_ severity: Finding.Severity) -> Style? {
        switch severity {
        case .error: .red
        case .warning: .yellow
        case .info: nil
        }
    }

    private var table: Table {
        var table = Table([
            .text("SEVERITY"), .text("CODE"), .text("RULE"), .text("LOCATION"), .text("PATH"), .text("MESSAGE"),
            .text("FIX"), .number("BYTES", wide: true),
        ])
        for payload in payloads {
            for item in payload.items { table.append(row(item, payload)) }
        }
        return table
    }

    private func row(_ item: Item, _ payload: Payload) -> [Table.Cell] {
        let finding = item.finding
        return [
            .init(finding.severity.name, Self.style(finding.severity)), .init(finding.code.id),
            .init(finding.code.slug), .init(place(item, payload)),
            .init(finding.path.isEmpty ? "-" : finding.path),
            .init(finding.detail.isEmpty ? finding.code.meaning : finding.detail), .init(finding.code.action),
            .init("\(payload.bytes)"),
        ]
    }

    private var json: JSONValue {
        [
            "payloads": .array(payloads.map(document)), "count": .count(total), "errors": .count(count(.error)),
            "warnings": .count(count(.warning)), "infos": .count(count(.info)), "left_out": .count(leftOut),
        ]
    }

    private func document(_ payload: Payload) -> JSONValue {
        [
            "file": .string(payload.file), "line": payload.line.map { .count($0) } ?? .null,
            "bytes": .count(payload.bytes), "verdict": .string(payload.verdict),
            "findings": .array(payload.items.map(document)), "notes": .array(payload.notes.map(\.json)),
        ]
    }

    private func document(_ item: Item) -> JSONValue {
        let finding = item.finding
        return [
            "severity": .string(finding.severity.name), "code": .string(finding.code.id),
            "rule": .string(finding.code.slug), "path": .string(finding.path),
            "line": item.line.map { .count($0) } ?? .null, "column": item.column.map { .count($0) } ?? .null,
            "offset": item.line == nil ? .null : .count(finding.offset), "meaning": .string(finding.code.meaning),
            "detail": .string(finding.detail), "action": .string(finding.code.action),
        ]
    }
}
