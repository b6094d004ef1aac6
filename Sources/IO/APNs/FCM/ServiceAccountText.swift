internal import Codes
internal import LiveActivity

/// The JSON object of a service account's file, as it is or in base64. An env file may have left quotes around either.
struct ServiceAccountText {
    static let bytesMax: Int = 65_536

    private let bytes: [UInt8]
    private let place: String

    /// Takes the file's bytes. `place` names the file in faults.
    init(_ saved: [UInt8], at place: String) {
        let text: String = SavedText(saved).string
        let unquoted: [UInt8] = Array((Quotes.inside(text) ?? text).utf8)
        bytes = Base64.decode(unquoted.filter { $0 > 0x20 }).map { SavedText($0).bytes } ?? unquoted
        self.place = place
    }

    /// Parses the object. A fault gives the cause and its position, but never quotes the text, which is secret.
    func object() throws(Fault) -> JSONValue {
        try TextDecoder.requireMark(bytes, code: .fcmKeyInvalid, at: place)
        guard trimmed.first == UInt8(ascii: "{") else { throw Fault(.fcmKeyInvalid, otherContent, at: place) }
        // Shells and env files turn the private key's `\n` into line breaks, which JSON forbids in a string.
        let oneLine: [UInt8] = bytes.map { $0 == 0x0A ? 0x20 : $0 }
        do throws(JSONFault) {
            return try JSONValue(parsing: oneLine.span, limits: JSONLimits(bytesMax: Self.bytesMax))
        } catch {
            throw Fault(.fcmKeyInvalid, describe(error), at: place)
        }
    }

    private var trimmed: ArraySlice<UInt8> {
        let end: Int = bytes.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? 0
        return bytes[..<end].drop { $0 <= 0x20 }
    }

    private func describe(_ fault: JSONFault) -> String {
        guard fault.reason != .unexpectedEnd else {
            return "the JSON is cut off at \(position(fault.offset)); if only one line fits, give the file in base64"
        }
        let isEscaped: Bool =
            fault.reason == .unexpectedByte && bytes.dropFirst(fault.offset).first == UInt8(ascii: "\\")
        let cause: String = isEscaped ? "it is escaped like a string" : fault.explanation(in: bytes.span)
        return "the JSON is invalid at \(position(fault.offset)) (\(cause)); give the file unchanged, or in base64"
    }

    private var otherContent: String {
        let text = String(decoding: trimmed, as: UTF8.self)
        if text.isEmpty { return "the content is empty" }
        if text.hasSuffix(".json") { return "expected the JSON, found a file name" }
        if text.hasPrefix("-") { return "expected the whole JSON file, found only a PEM key" }
        if text.hasPrefix("```") { return "the JSON is in a Markdown code fence; remove it" }
        if let first = text.first, "\"'`“".contains(first) { return "the JSON is in quotes; remove them" }
        return "the content is not a JSON object: expected { at \(position(trimmed.startIndex))"
    }

    private func position(_ offset: Int) -> String {
        let location = JSONLocation(of: offset, in: bytes.span)
        return "line \(location.line), column \(location.column)"
    }
}
