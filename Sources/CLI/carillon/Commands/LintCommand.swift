internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon lint`: what APNs will refuse and the device will drop, before it is sent.
enum LintCommand {
    /// The largest file of one payload, and the most that is read of one line. The scanner takes far less.
    fileprivate static let payloadBytesMax = 1_048_576

    static let command = Command(
        "lint", "Check payloads before you send them.",
        details: """
            Each FILE contains one JSON payload, or one per line with --ndjson or in a .ndjson or .jsonl file. \
            Exits with status 65 if there are errors. With --schema, content-state and attributes are checked against \
            the app's Swift types; generate the schema with `carillon schema`. If you use --header, pass every header \
            of the request. Docs/Reference/Lint.md lists the rules.
            """,
        arguments: [
            CommandArgument("FILE", "Payloads, or - for standard input.", repeated: true, path: true)
        ],
        options: [
            .word(
                "kind", ["device", "start", "broadcast"],
                "The destination: an update token, a push-to-start token or a channel."
            )
            .required(),
            .path("schema", "FILE", "The schema file, from `carillon schema`."),
            .text("attributes-type", "NAME", "The type to check against, if the schema has several."),
            .text("now", "TIME", "Check dates against this time: Unix seconds, or 2026-09-21T14:13:20Z."),
            .text("last-timestamp", "TIME", "The previous timestamp; the payload's must be later."),
            .flag(
                "sequence",
                "Treat the payloads as one stream, whose timestamps must increase."),
            .integer("attributes-bytes", 0...4096, "Size of the attributes that the activity was started with."),
            .flag("ndjson", "Each line of the input is a payload."),
            .flag("timeline", "Each FILE is a timeline, as for `carillon publish --timeline`."),
            .flag("publish", "Check as a node does: ignore aps.timestamp, which the node sets."),
            .flag("strict", "Exit with status 65 on warnings too."),
            .text("header", "NAME:VALUE", "A request header, or :path.").repeatable(),
            .word("policy", ["0", "1"], "The channel's storage policy: 0 for none, 1 for the most recent message."),
        ],
        examples: [
            CommandExample("carillon lint --kind broadcast --publish goal.json", "Checks a payload as a node does."),
            CommandExample("carillon lint --kind broadcast sent.json", "Checks a payload sent directly to APNs."),
            CommandExample(
                "carillon lint --kind device --schema schema.json --attributes-type MatchAttributes match.ndjson",
                "Checks each line against the app's type."),
            CommandExample(
                "carillon lint --kind broadcast --header apns-priority:10 --header apns-expiration:0 -o json -",
                "Checks standard input and headers, and prints JSON."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var run = try LintRun(invocation)
        for path in invocation.arguments("FILE") {
            if invocation.flag("timeline") {
                try run.lintTimeline(at: path)
                continue
            }
            let name: String = path == "-" ? "standard input" : path
            if invocation.flag("ndjson") || [".ndjson", ".jsonl"].contains(where: path.lowercased().hasSuffix) {
                try run.lintLines(at: path, file: name)
                continue
            }
            let saved = try CommandFiles.read(path, bytesMax: payloadBytesMax, notText: .bodyNotUTF8).get()
            if JSONScanner.validate(saved.span)?.explanation(in: saved.span).hasSuffix("found several") == true {
                program.console.say("If each line of \(Printable.text(name)) is a payload, pass --ndjson.")
            }
            // A file sent directly to APNs is checked byte for byte.
            run.lint(invocation.flag("publish") ? SavedText(saved).bytes : saved, file: name, line: nil)
        }
        run.report.show(program.console)
        let failures = run.report.count(.error) + (invocation.flag("strict") ? run.report.count(.warning) : 0)
        return failures > 0 ? .data : .success
    }
}

/// The options and the findings of one run of `carillon lint`.
struct LintRun {
    private let linter: PayloadLinter
    private let kind: RequestKind
    private let headers: RequestHeaders?
    private let nowMilliseconds: Int64
    private var history: SentHistory
    private let isSequence: Bool
    private(set) var report = LintReport()

    init(_ invocation: Invocation) throws(Fault) {
        kind = RequestKind(name: invocation.text("kind") ?? "") ?? .device
        guard kind == .broadcast || invocation.text("policy") == nil else {
            throw Fault(.badOptionValue, "this option requires --kind broadcast", at: "--policy")
        }
        if invocation.flag("timeline") {
            try invocation.refuse(
                ["ndjson", "sequence", "last-timestamp", "header", "attributes-bytes"],
                because: "not allowed with --timeline")
            guard kind != .start else {
                throw Fault(.badOptionValue, "entries are updates and ends; use device or broadcast", at: "--kind")
            }
        }
        linter = PayloadLinter(
            inspector: PayloadInspector(requireTimestamp: !invocation.flag("publish") && !invocation.flag("timeline")),
            schemas: try Self.schemas(invocation, kind), warnsOfUnknownKeys: true)
        nowMilliseconds = try invocation.seconds("now").map { $0 * 1000 } ?? Clock.wallMilliseconds()
        history = SentHistory(
            lastTimestampSeconds: try invocation.seconds("last-timestamp"),
            attributesBytes: invocation.integer("attributes-bytes") ?? 0)
        isSequence = invocation.flag("sequence")
        headers = try Self.headers(invocation)
    }

    private static func schemas(_ invocation: Invocation, _ kind: RequestKind) throws(Fault) -> SchemaSet? {
        guard let path = invocation.text("schema") else {
            guard invocation.text("attributes-type") == nil else {
                throw Fault(.badOptionValue, "this option requires --schema", at: "--attributes-type")
            }
            return nil
        }
        let schemas = try SchemaSet(reading: try CommandFiles.read(path, bytesMax: 1_048_576).get(), place: path)
        if let name = invocation.text("attributes-type") { return try schemas.only(name, place: "--attributes-type") }
        guard schemas.types.count == 1 || kind == .start else {
            let names = schemas.types.map(\.name).prefix(8).joined(separator: ", ")
            throw Fault(
                .schemaTypeUnknown, "the schema has several types: \(names)", at: "--attributes-type")
        }
        return schemas
    }

    private static func headers(_ invocation: Invocation) throws(Fault) -> RequestHeaders? {
        let texts = invocation.all("header")
        guard !texts.isEmpty else { return nil }
        var headers = RequestHeaders(
            policy: invocation.integer("policy").flatMap { StoragePolicy(rawValue: UInt8($0)) })
        for text in texts {
            // `:path` begins with a colon of its own.
            guard let colon = text.dropFirst().firstIndex(of: ":") else {
                throw Fault(.badOptionValue, "expected NAME:VALUE", at: "--header")
            }
            headers.add(String(text[..<colon]), String(text[text.index(after: colon)...].drop { $0 == " " }))
        }
        return headers
    }

    /// Lints each line that is not blank. A file without any is an empty payload: what should fill it has failed.
    mutating func lintLines(at path: String, file: String) throws(Fault) {
        let reader = try ChunkReader(path, notText: .bodyNotUTF8)
        var lines = SavedLines(bytesMax: LintCommand.payloadBytesMax, read: reader.next)
        var isEmpty: Bool = true
        do throws(Fault) {
            while let line = try lines.next() {
                if line.isBlank { continue }
                isEmpty = false
                lint(line.bytes, file: file, line: line.number, size: line.size)
            }
        } catch {
            // What the file contains is a finding, so the other files are still checked.
            guard error.code == .bodyNotUTF8 else { throw error }
            let item = LintReport.Item(Finding(error.code, .error, at: 0, path: "", detail: error.detail))
            return report.add(LintReport.Payload(file: file, line: nil, bytes: 0, items: [item]))
        }
        if isEmpty { lint([], file: file, line: nil) }
    }

    /// Lints each entry of a timeline file. Throws if the file or the order of its entries is wrong.
    mutating func lintTimeline(at path: String) throws(Fault) {
        let file = try TimelineFile(path: path, nowMilliseconds: nowMilliseconds)
        for (index, entry) in file.entries.enumerated() {
            let due: Int64 = max(nowMilliseconds, entry.atMilliseconds)
            var findings: [Finding] = linter.lint(entry: entry.payload, as: kind, dueMilliseconds: due).findings
            if entry.atMilliseconds < nowMilliseconds {
                findings.append(Finding(.timelineInPast, .warning, at: 0, path: "at_ms"))
            }
            let items: [LintReport.Item] = findings.map { finding in
                let place: JSONLocation = file.location(of: finding.offset, inEntry: index)
                let named = Finding(
                    finding.code, finding.severity, at: finding.offset, path: TimelineEntry.path(index, finding.path),
                    detail: finding.detail)
                return LintReport.Item(named, line: place.line, column: place.column)
            }
            let line: Int = file.location(of: 0, inEntry: index).line
            let notes: [PhoneDoubt] = PhoneDoubt.all(in: entry.payload).filter { $0 != .endWithoutState }
            report.add(
                LintReport.Payload(file: file.name, line: line, bytes: entry.payload.count, items: items, notes: notes))
        }
    }

    /// Lints one payload; `line` is its line number in an NDJSON file, and `size` its length before it was cut.
    mutating func lint(_ bytes: [UInt8], file: String, line: Int?, size: Int? = nil) {
        let result = linter.lint(event: bytes, as: kind, nowMilliseconds: nowMilliseconds, history: history)
        if isSequence, let timestamp = result.producerTimestampSeconds {
            history.lastTimestampSeconds = max(timestamp, history.lastTimestampSeconds ?? timestamp)
        }
        let about = headers.map { PayloadLinter.lint($0, as: kind, nowMilliseconds: nowMilliseconds) } ?? []
        let items = result.findings.map { finding in
            let place = JSONLocation(of: finding.offset, in: bytes.span)
            return LintReport.Item(finding, line: line ?? place.line, column: place.column)
        }
        report.add(
            LintReport.Payload(
                file: file, line: line, bytes: size ?? bytes.count, items: items + about.map { LintReport.Item($0) },
                notes: PhoneDoubt.all(in: bytes, result, nowMilliseconds: nowMilliseconds)))
    }
}
