import Codes

/// Applies all lint rules to a payload: those of `PayloadInspector`, and those that need the app's schema or facts
/// about earlier pushes (Docs/APNs.md 4.8).
public struct PayloadLinter: Sendable {
    /// Applies the rules that need only the payload, without a schema or history.
    public var inspector: PayloadInspector
    /// The app's types; nil if they are unknown, in which case decoding is not checked. A start names its type. An
    /// update or end names none, so if the set has several, it only gets a warning when it fits none of them.
    public var schemas: SchemaSet?
    /// Whether to warn about payload keys that are not in the schema. They may be intended for a newer app version.
    public var warnsOfUnknownKeys: Bool
    /// Whether to warn at least about keys that differ from a property only in case, `_` or `-`.
    package var warnsOfMisspelledKeys: Bool = false

    /// Makes a linter.
    public init(
        inspector: PayloadInspector = PayloadInspector(requireTimestamp: true), schemas: SchemaSet? = nil,
        warnsOfUnknownKeys: Bool = false
    ) {
        self.inspector = inspector
        self.schemas = schemas
        self.warnsOfUnknownKeys = warnsOfUnknownKeys
    }

    /// Applies all rules to one payload for one kind of request.
    ///
    /// `nowMilliseconds` is the time since 1970. Any input is safe. The time is linear in its size, except for keys
    /// that do not match those of the type. Schema findings come last, in the order of the payload.
    public func lint(
        _ payload: Span<UInt8>, as kind: RequestKind, nowMilliseconds: Int64, history: SentHistory = SentHistory()
    ) -> PayloadReport {
        var report = inspector.inspect(payload, as: kind, nowMilliseconds: nowMilliseconds)
        checkHistory(&report, history, payload)
        let advice = SchemaCheck.Advice(
            unknownKeys: warnsOfUnknownKeys, misspelledKeys: warnsOfMisspelledKeys, nowSeconds: nowMilliseconds / 1000)
        if let schemas { check(&report, schemas, payload, advice) }
        if !report.isAcceptable {
            report.layout = nil
            // Drop the unknown-key warnings. If such a key is a misspelled required one, the missing-key error names
            // it.
            report.findings.removeAll { $0.code == .schemaUnknownKey }
        }
        return report
    }

    private func checkHistory(_ report: inout PayloadReport, _ history: SentHistory, _ payload: Span<UInt8>) {
        if inspector.requireTimestamp, let last = history.lastTimestampSeconds,
            let timestamp = report.producerTimestampSeconds, timestamp <= last
        {
            report.add(
                Finding(
                    .timestampNotNewer, .error, at: report.timestampOffset, path: "aps.timestamp",
                    detail: timestamp == last
                        ? "the previous payload had the same timestamp"
                        : "the previous timestamp was \(last - timestamp) s later"))
        }
        guard history.attributesBytes > 0, report.attributesRange == nil, let state = report.contentStateRange else {
            return
        }
        let total = state.count + history.attributesBytes
        if total > PayloadInspector.activityBytesMax, state.count <= PayloadInspector.activityBytesMax {
            report.add(
                Finding(
                    .contentStateTooLarge, .warning, at: state.lowerBound, path: "aps.content-state",
                    detail: "content-state and the attributes of the start total \(total) bytes; the limit is 4096"))
        }
    }

    private func check(
        _ report: inout PayloadReport, _ schemas: SchemaSet, _ payload: Span<UInt8>, _ advice: SchemaCheck.Advice
    ) {
        guard let type = type(of: &report, schemas, payload) else {
            return checkAnyType(&report, schemas, payload, advice)
        }
        if let range = report.contentStateRange {
            let findings = type.contentStateTable.findings(in: payload, at: range, root: "aps.content-state", advice)
            for finding in findings { report.add(finding) }
        }
        if report.event == .start, let range = report.attributesRange {
            let findings = type.attributesTable.findings(in: payload, at: range, root: "aps.attributes", advice)
            for finding in findings { report.add(finding) }
        }
    }

    /// Warns if none of several types decodes the state of an update or end, and names the first error of the type that
    /// has the fewest.
    private func checkAnyType(
        _ report: inout PayloadReport, _ schemas: SchemaSet, _ payload: Span<UInt8>, _ advice: SchemaCheck.Advice
    ) {
        guard report.event != .start, report.isAcceptable, let range = report.contentStateRange else { return }
        for type in schemas.types where type.contentStateTable.decodes(payload.extracting(range)) { return }
        var closest: (name: String, errors: [Finding])?
        for type in schemas.types {
            let errors: [Finding] = type.contentStateTable
                .findings(in: payload, at: range, root: "aps.content-state", advice).filter { $0.severity == .error }
            if errors.count < closest?.errors.count ?? .max { closest = (type.name, errors) }
        }
        guard let closest, let error = closest.errors.first else { return }
        let detail: String =
            "no type in the schema decodes the state, so phones will drop it; `attributes_types` would select one. "
            + "For \(closest.name): \(error.detail.isEmpty ? error.code.meaning : error.detail)"
        report.add(Finding(.fitsNoType, .warning, at: error.offset, path: error.path, detail: detail))
    }

    /// Returns the activity type against which to check the payload: the one that a start names, or else the app's only
    /// type, or else nil. Adds a finding if a start names a type that is not in `schemas`.
    private func type(of report: inout PayloadReport, _ schemas: SchemaSet, _ payload: Span<UInt8>) -> ActivitySchema? {
        let only = schemas.types.count == 1 ? schemas.types[0] : nil
        guard report.event == .start, let range = report.attributesTypeRange else { return only }
        let name = JSONText.string(payload, range)
        // If the name is that of a generic type, such as `Match<Score>`, also try it without its arguments.
        if let type = schemas[name] ?? schemas[String(name.prefix { $0 != "<" })] { return type }
        let guess = Suggestion.phrase(for: name, among: schemas.types.map(\.name))
        report.add(
            Finding(
                .attributesTypeUnknown, .error, at: range.lowerBound - 1, path: "aps.attributes-type",
                detail: "the schema has no such type\(guess)"))
        return only
    }
}
