import Codes

/// A start whose `aps.localized-alerts` maps language tags to alerts. That field is Carillon's and never goes to APNs.
package struct LocalizedStart {
    /// The value of `aps.alert`, as JSON, for one language.
    package struct Alert: Hashable, Sendable {
        package var language: String
        package var json: [UInt8]

        package init(language: String, json: [UInt8]) {
            self.language = language
            self.json = json
        }
    }

    package static let path: String = "aps.localized-alerts"
    package static let languagesMax: Int = 128
    package static let languageBytesMax: Int = 64

    /// The producer's payload without `aps.localized-alerts`, and with its null fields dropped. Other bytes are
    /// unchanged.
    package let payload: [UInt8]
    package let alerts: [Alert]
    /// The byte range of `localized-alerts`, with one comma, in the producer's payload. `offsets` has the position of
    /// each translation there.
    private let removed: Range<Int>
    private let offsets: [Int]
    private let isObject: Bool
    /// The lint warnings for the null fields that were dropped from the payload.
    private var warnings: [Finding] = []

    /// Separates a start's payload from its translations. Nil if `aps.localized-alerts` is missing or null.
    package init?(_ bytes: [UInt8]) {
        let fields: [JSONMember] = JSONMember.aps(in: bytes).map { JSONMember.all(of: $0.value, in: bytes) } ?? []
        guard let index = fields.firstIndex(where: { $0.isNamed("localized-alerts", in: bytes.span) }) else {
            return nil
        }
        guard let nulls = NullFields(bytes) else {
            self.init(bytes, fields: fields, at: index)
            return
        }
        self.init(nulls.payload)
        warnings = nulls.findings
    }

    private init(_ bytes: [UInt8], fields: [JSONMember], at index: Int) {
        let field: JSONMember = fields[index]
        removed = JSONMember.withComma(at: index, of: fields, takesPrevious: index > 0)
        payload = Array(bytes[..<removed.lowerBound]) + bytes[removed.upperBound...]
        isObject = field.kind == .object
        let entries: [JSONMember] = isObject ? JSONMember.all(of: field.value, in: bytes) : []
        offsets = entries.map { $0.name.lowerBound - 1 }
        alerts = entries.map {
            Alert(language: JSONText.string(bytes.span, $0.name), json: Array(bytes[$0.spelled]))
        }
    }

    /// Lints the start and each translation. The offsets of the findings refer to the producer's original payload, but
    /// the report's layout and ranges refer to `payload`, which lacks the translations.
    package func lint(
        with linter: PayloadLinter, nowMilliseconds: Int64, history: SentHistory = SentHistory()
    ) -> PayloadReport {
        var report = linter.lint(payload.span, as: .start, nowMilliseconds: nowMilliseconds, history: history)
        report.findings = report.findings.map {
            let offset: Int = $0.offset < removed.lowerBound ? $0.offset : $0.offset + removed.count
            return Finding($0.code, $0.severity, at: offset, path: $0.path, detail: $0.detail)
        }
        for warning in warnings { report.add(warning) }
        guard report.isAcceptable else { return report }
        for finding in findings(nowMilliseconds: nowMilliseconds) { report.add(finding) }
        if !report.isAcceptable { report.layout = nil }
        return report
    }

    private func findings(nowMilliseconds: Int64) -> [Finding] {
        guard isObject, alerts.count <= Self.languagesMax else {
            let detail: String = "expected an object that maps up to \(Self.languagesMax) language tags to alerts"
            return [Finding(.alertType, .error, at: removed.lowerBound, path: Self.path, detail: detail)]
        }
        var found: [Finding] = []
        var seen: Set<[UInt8]> = []
        for (alert, offset) in zip(alerts, offsets) {
            let path: String = "\(Self.path).\(alert.language.prefix(Self.languageBytesMax))"
            let tag: [UInt8] = alert.language.utf8.map(LanguageTag.folded)
            guard Self.isLanguageTag(tag), seen.insert(tag).inserted else {
                let detail: String = "expected a language tag such as de or pt-BR, and each language only once"
                found.append(Finding(.alertType, .error, at: offset, path: path, detail: detail))
                continue
            }
            let variant: [UInt8] =
                StartPayload.compose(start: payload, update: nil, alert: alert.json, subscription: .unchanged) ?? []
            let report = PayloadInspector().inspect(variant.span, as: .start, nowMilliseconds: nowMilliseconds)
            // The start has no error of its own, so each one is caused by the translation.
            for error in report.findings where error.severity == .error {
                let place: String = path + error.path.dropFirst("aps.alert".count)
                found.append(Finding(error.code, .error, at: offset, path: place, detail: error.detail))
            }
        }
        return found
    }

    private static func isLanguageTag(_ tag: [UInt8]) -> Bool {
        let parts: [ArraySlice<UInt8>] = tag.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
        return tag.count <= languageBytesMax
            && parts.allSatisfy { !$0.isEmpty && $0.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789".utf8.contains) }
    }
}

extension PayloadLinter {
    /// Lints a payload that is to be published through Carillon, where a start may have localized alerts.
    package func lint(
        event payload: [UInt8], as kind: RequestKind, nowMilliseconds: Int64, history: SentHistory = SentHistory()
    ) -> PayloadReport {
        guard kind == .start, let start = LocalizedStart(payload) else {
            return lint(payload.span, as: kind, nowMilliseconds: nowMilliseconds, history: history)
        }
        return start.lint(with: self, nowMilliseconds: nowMilliseconds, history: history)
    }
}
