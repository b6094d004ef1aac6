import Codes

/// A start whose `aps.localized-alerts` maps language tags to alerts. That field is Carillon's and never goes to APNs.
package struct LocalizedStart {
    /// The value of `aps.alert`, as JSON, for one language.
    package struct Alert: Hashable, Sendable {
        package var language: String
        package var json: [UInt8]

        package init(language: String, json: [UInt8]) { (self.language, self.json) = (language, json) }
    }

    package static let path: String = "aps.localized-alerts"
    package static let languagesMax: Int = 128
    package static let languageBytesMax: Int = 64

    /// The payload without the field. Its other bytes are unchanged.
    package let payload: [UInt8]
    package let alerts: [Alert]
    /// Where the field, with one comma, and each alert are in the producer's payload.
    private let removed: Range<Int>
    private let offsets: [Int]
    private let isObject: Bool

    /// Returns nil if the payload does not have the field.
    package init?(_ bytes: [UInt8]) {
        let root: [JSONMember] = Self.members(of: bytes.indices, in: bytes)
        guard let aps = root.first(where: { $0.kind == .object && $0.isNamed("aps", in: bytes.span) }) else {
            return nil
        }
        let fields: [JSONMember] = Self.members(of: aps.value, in: bytes)
        guard let index = fields.firstIndex(where: { $0.isNamed("localized-alerts", in: bytes.span) }) else {
            return nil
        }
        let field: JSONMember = fields[index]
        let end: Int = Self.spelled(field).upperBound
        if index > 0 {
            removed = Self.spelled(fields[index - 1]).upperBound..<end
        } else {
            removed = (field.name.lowerBound - 1)..<(fields.count > 1 ? fields[1].name.lowerBound - 1 : end)
        }
        payload = Array(bytes[..<removed.lowerBound]) + bytes[removed.upperBound...]
        isObject = field.kind == .object || field.kind == .null
        let entries: [JSONMember] = field.kind == .object ? Self.members(of: field.value, in: bytes) : []
        offsets = entries.map { $0.name.lowerBound - 1 }
        alerts = entries.map {
            Alert(language: JSONText.string(bytes.span, $0.name), json: Array(bytes[Self.spelled($0)]))
        }
    }

    /// Lints the start and each translation. The findings point into the producer's payload; the layout and the ranges
    /// belong to `payload`.
    package func lint(
        with linter: PayloadLinter, nowMilliseconds: Int64, history: SentHistory = SentHistory()
    ) -> PayloadReport {
        var report = linter.lint(payload.span, as: .start, nowMilliseconds: nowMilliseconds, history: history)
        report.findings = report.findings.map {
            let offset: Int = $0.offset < removed.lowerBound ? $0.offset : $0.offset + removed.count
            return Finding($0.code, $0.severity, at: offset, path: $0.path, detail: $0.detail)
        }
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

    /// The range of a value, including the quotes of a string.
    private static func spelled(_ member: JSONMember) -> Range<Int> {
        member.kind.isString ? (member.value.lowerBound - 1)..<(member.value.upperBound + 1) : member.value
    }

    /// The fields of the object at `range`, with positions in `bytes`; none if it is not a valid object.
    private static func members(of range: Range<Int>, in bytes: [UInt8]) -> [JSONMember] {
        func moved(_ part: Range<Int>) -> Range<Int> {
            (part.lowerBound + range.lowerBound)..<(part.upperBound + range.lowerBound)
        }
        var members: [JSONMember] = []
        do {
            try JSONScanner.forEachMember(bytes.span.extracting(range)) {
                members.append(
                    JSONMember(name: moved($0.name), nameEscaped: $0.nameEscaped, kind: $0.kind, value: moved($0.value))
                )
            }
        } catch { return [] }
        return members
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
