internal import Codes
public import LiveActivity
public import Wire

/// The responses of the lint routes.
extension HTTPResponse {
    /// Lints a payload for `target` and responds with the findings.
    public init(linting payload: [UInt8], for target: Target, _ linter: PayloadLinter, nowMilliseconds: Int64) {
        // For an activity, anything but a start is linted as an update, including unparsable payloads.
        let event = (try? JSONValue(parsing: payload.span))?["aps"]?["event"]?.string
        let kind: RequestKind = target.name.kind == .channel ? .broadcast : event == "start" ? .start : .device
        self.init(linting: payload, as: kind, linter, nowMilliseconds: nowMilliseconds)
    }

    /// Lints a payload and responds with the findings. The default linter has Apple's rules but no app schemas.
    init(
        linting payload: [UInt8], as kind: RequestKind,
        _ linter: PayloadLinter = PayloadLinter(inspector: PayloadInspector()), nowMilliseconds: Int64
    ) {
        let report = linter.lint(event: payload, as: kind, nowMilliseconds: nowMilliseconds)
        let worst = report.findings.map(\.severity).max()
        var json = JSONWriter()
        json.beginObject()
        json.member("verdict", worst == .error ? "reject" : worst == .warning ? "warn" : "accept")
        json.name("findings")
        json.beginArray()
        for finding in report.findings {
            let place = JSONLocation(of: finding.offset, in: payload.span)
            json.beginObject()
            json.member("rule", finding.code.slug)
            json.member("severity", finding.severity.name)
            json.member("path", finding.path)
            json.member("text", finding.detail.isEmpty ? finding.code.meaning : finding.detail)
            json.member("action", finding.code.action)
            json.member("line", Int64(place.line))
            json.member("column", Int64(place.column))
            json.endObject()
        }
        json.endArray()
        let notes: [PhoneDoubt] = PhoneDoubt.all(in: payload, report, nowMilliseconds: nowMilliseconds)
        if !notes.isEmpty {
            json.name("notes")
            json.value(.array(notes.map(\.json)))
        }
        json.endObject()
        self.init(200, json.bytes)
    }
}
