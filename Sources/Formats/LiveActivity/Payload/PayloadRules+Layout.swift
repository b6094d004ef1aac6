import Codes

/// Computes the layout, and checks the size of the payload with its timestamp.
extension PayloadRules {
    mutating func checkSize(_ aps: Range<Int>, _ bytes: Span<UInt8>) {
        let layout = layout(aps, bytes)
        if let layout {
            report.sizeWithStamp = layout.renderedBytes(
                payloadBytes: bytes.count, stampSeconds: nowSeconds, quiet: false)
        }
        let most = kind.payloadBytesMax
        if report.sizeWithStamp > most {
            add(
                .bodyTooLarge, .error, at: min(most, bytes.count), "",
                "the payload is \(report.sizeWithStamp) bytes including its timestamp; the limit is \(most)")
        }
        report.uncheckedLayout = layout
        if report.isAcceptable { report.layout = layout }
    }

    /// Computes the positions of the timestamp and the alert. Nil if the payload is too large for 16-bit offsets, and
    /// thus far too large to send.
    func layout(_ aps: Range<Int>, _ bytes: Span<UInt8>) -> PayloadLayout? {
        guard bytes.count <= Int(UInt16.max) else { return nil }
        let timestamp = visitor[.timestamp]
        let timestampSeconds: Range<Int>
        let insertion: PayloadLayout.Insertion
        if timestamp.isPresent {
            timestampSeconds = timestamp.spelled
            insertion = .replace
        } else {
            timestampSeconds = aps.lowerBound + 1..<aps.lowerBound + 1
            insertion = visitor.apsHasMembers ? .beforeMembers : .alone
        }
        let alert = alertWithComma(bytes)
        return PayloadLayout(
            stampOffset: UInt16(timestampSeconds.lowerBound), stampLength: UInt16(timestampSeconds.count),
            stampInsertion: insertion,
            alertOffset: UInt16(alert.lowerBound), alertLength: UInt16(alert.count))
    }

    /// Returns the byte range of the `alert` field with the comma after it or, if it is the last field, the one before
    /// it. Empty if there is no alert.
    private func alertWithComma(_ bytes: Span<UInt8>) -> Range<Int> {
        let alert = visitor[.alert]
        guard alert.isPresent else { return 0..<0 }
        var end = alert.spelled.upperBound
        while Self.isBlank(bytes[end]) { end += 1 }
        if bytes[end] == 0x2C { return alert.nameStart..<end + 1 }
        var start = alert.nameStart - 1
        while Self.isBlank(bytes[start]) { start -= 1 }
        return (bytes[start] == 0x2C ? start : alert.nameStart)..<alert.spelled.upperBound
    }

    private static func isBlank(_ byte: UInt8) -> Bool {
        byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09
    }
}
