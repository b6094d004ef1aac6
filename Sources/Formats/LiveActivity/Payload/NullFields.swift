import Codes

/// Drops the null fields of `aps` and of its alerts. JSON libraries write them for values that are not set, and Apple
/// does not document how a phone treats them. Nulls in the state and the attributes belong to the app, and are kept.
struct NullFields {
    /// The payload with spaces in place of the null fields, so that every other byte keeps its offset, line and column.
    private(set) var payload: [UInt8]
    /// A warning for each null field that was dropped.
    private(set) var findings: [Finding] = []

    /// Blanks out the payload's null fields. Nil if it has none to drop, or has no valid `aps`.
    init?(_ bytes: [UInt8]) {
        guard let aps = JSONMember.aps(in: bytes) else { return nil }
        payload = bytes
        // The deepest fields are those of a translation's title: `localized-alerts.de.title.loc-args`.
        drop(from: aps.value, in: bytes, path: "aps", levels: 4)
        if findings.isEmpty { return nil }
    }

    private mutating func drop(from object: Range<Int>, in bytes: [UInt8], path: String, levels: Int) {
        let fields: [JSONMember] = JSONMember.all(of: object, in: bytes)
        var hasKeptField: Bool = false
        for (index, field) in fields.enumerated() {
            let place: String = "\(path).\(JSONText.string(bytes.span, field.name).prefix(64))"
            // A null timestamp can stay, because the node replaces the timestamp anyway.
            if field.kind == .null, place != ApsKey.timestamp.path {
                blank(JSONMember.withComma(at: index, of: fields, takesPrevious: hasKeptField))
                let isDate: Bool = place == ApsKey.staleDate.path || place == ApsKey.dismissalDate.path
                findings.append(
                    Finding(isDate ? .dateNull : .apsNull, .warning, at: field.value.lowerBound, path: place))
                continue
            }
            hasKeptField = true
            let isInAlert: Bool = path != "aps" || place == ApsKey.alert.path || place == LocalizedStart.path
            if field.kind == .object, isInAlert, levels > 1 {
                drop(from: field.value, in: bytes, path: place, levels: levels - 1)
            }
        }
    }

    private mutating func blank(_ range: Range<Int>) {
        for offset in range where payload[offset] > 0x20 { payload[offset] = 0x20 }
    }
}
