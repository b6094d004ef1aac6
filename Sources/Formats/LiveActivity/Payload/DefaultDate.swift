/// Adds a date to a payload that does not set it.
package enum DefaultDate {
    /// Returns `payload` with the date field `name` added to `aps`. Nil if `aps` already has that field or cannot be
    /// parsed. The field goes last, so the payload's `PayloadLayout` stays valid.
    package static func adding(_ name: StaticString, seconds: Int64, to payload: [UInt8]) -> [UInt8]? {
        var aps: Range<Int> = 0..<0
        var isSet: Bool = false
        do {
            try JSONScanner.forEachMember(payload.span) { if $0.isNamed("aps", in: payload.span) { aps = $0.value } }
            let range: Range<Int> = aps
            try JSONScanner.forEachMember(payload.span.extracting(range)) {
                if $0.isNamed(name, in: payload.span.extracting(range)) { isSet = true }
            }
        } catch { return nil }
        guard !isSet else { return nil }
        var dated: [UInt8] = []
        dated.reserveCapacity(payload.count + 32)
        dated += payload[..<(aps.upperBound - 1)]
        dated += ",\"".utf8
        name.withUTF8Buffer { dated += $0 }
        dated += "\":\(seconds)".utf8
        dated += payload[(aps.upperBound - 1)...]
        return dated
    }
}
