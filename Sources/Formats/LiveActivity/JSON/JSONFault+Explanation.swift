/// Names the usual reasons why JSON that looks right in an editor does not parse.
extension JSONFault {
    /// Returns the fault's message (`words`), followed by the likely cause and its fix if `bytes` suggests one.
    public func explanation(in bytes: Span<UInt8>) -> String {
        guard let cause = cause(in: bytes) else { return words }
        return "\(words): \(cause)"
    }

    private func cause(in bytes: Span<UInt8>) -> String? {
        func byte(_ index: Int) -> Int { bytes.indices.contains(index) ? Int(bytes[index]) : -1 }
        switch (byte(0), byte(1)) {
        case (0xFF, 0xFE), (0xFE, 0xFF), (0x7B, 0), (0, 0x7B): return "the text is UTF-16; save it as UTF-8"
        default: break
        }
        if reason == .notUTF8 { return "the text may be Windows-1252; save it as UTF-8" }
        guard reason == .unexpectedByte || reason == .trailingBytes else { return nil }
        var previous = offset - 1
        while (0...0x20).contains(byte(previous)) { previous -= 1 }
        switch (byte(offset), byte(offset + 1), byte(offset + 2)) {
        case (0xEF, 0xBB, 0xBF): return "found a byte order mark; save the text as UTF-8 without one"
        case (0xE2, 0x80, 0x98...0x9F): return "found a typographic quote; replace it with \""
        case (0xC2, 0xA0, _), (0xE2, 0x80, 0x80...0x8F), (0xE2, 0x80, 0xAF):
            return "found a non-breaking or invisible space; remove it"
        case (0xE2, 0x80, 0x90...0x95), (0xE2, 0x88, 0x92): return "found a typographic dash; replace it with -"
        case (0x4E, 0x61, 0x4E), (0x49, 0x6E, 0x66): return "JSON does not allow NaN or Infinity"
        case (0x7B, _, _) where reason == .trailingBytes: return "expected one JSON object, found several"
        case (0x27, _, _): return "JSON strings need double quotes"
        case (0x2F, 0x2F, _), (0x2F, 0x2A, _): return "JSON does not allow comments"
        case (0x60, 0x60, 0x60): return "remove the Markdown code fence"
        case (0x5D, _, _), (0x7D, _, _): return byte(previous) == 0x2C ? "remove the trailing comma" : nil
        default: return nil
        }
    }
}
