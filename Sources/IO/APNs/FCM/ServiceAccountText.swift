internal import Codes
internal import LiveActivity

/// Extracts the JSON object from a service account's file, even if a shell, env file, secret store or editor has quoted
/// or encoded it.
struct ServiceAccountText {
    static let bytesMax: Int = 65_536
    /// The most layers of quotes and encodings that are removed.
    private static let layersMax: Int = 4
    private static let quote = UInt8(ascii: "\"")
    private static let backslash = UInt8(ascii: "\\")

    private let bytes: [UInt8]
    private let place: String

    /// Takes the file's bytes, and turns typographic quotes and spaces into plain ones, because a real key is all
    /// ASCII. `place` names the file in faults.
    init(_ saved: [UInt8], at place: String) {
        bytes = Array(SavedText(saved).plain.utf8)
        self.place = place
    }

    /// Parses the object. A fault gives the cause and its position, but never quotes the text, which is secret.
    func object() throws(Fault) -> JSONValue {
        var text: ServiceAccountText = self
        for _ in 0..<Self.layersMax {
            guard let inner = text.unwrapped else { break }
            text = ServiceAccountText(inner, at: place)
        }
        return try text.parsed()
    }

    private var trimmed: ArraySlice<UInt8> {
        let end: Int = bytes.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? 0
        return bytes[..<end].drop { $0 <= 0x20 }
    }

    /// The text with its outermost layer of quotes, JSON escaping or base64 removed; nil if it has none.
    private var unwrapped: [UInt8]? {
        if let string = (try? Self.parse(bytes))?.string { return Array(string.utf8) }
        let text: ArraySlice<UInt8> = trimmed
        if text.count > 1, let first = text.first, "'\"`".utf8.contains(first), text.last == first {
            return Array(text.dropFirst().dropLast())
        }
        // A JSON string that has lost its own quotes still has the others escaped.
        if let first = bytes.firstIndex(of: Self.quote), bytes[..<first].last == Self.backslash {
            let quoted: [UInt8] = [Self.quote] + Array(text) + [Self.quote]
            let string: String? = (try? Self.parse(quoted))?.string
            return Array((string ?? String(decoding: text, as: UTF8.self).replacing("\\\"", with: "\"")).utf8)
        }
        guard let decoded = Base64.decode(text.filter { $0 > 0x20 }) else { return nil }
        return SavedText(decoded).firstInvalidLine == nil ? decoded : nil
    }

    private func parsed() throws(Fault) -> JSONValue {
        guard trimmed.first == UInt8(ascii: "{") else { throw Fault(.fcmKeyInvalid, otherContent, at: place) }
        do throws(JSONFault) { return try Self.parse(repaired) } catch {
            let location = JSONLocation(of: error.offset, in: bytes.span)
            let position: String = "line \(location.line), column \(location.column)"
            let cause: String =
                error.reason == .unexpectedEnd
                ? "the JSON is cut off at \(position); if only one line fits, give the file in base64"
                : "the JSON is invalid at \(position) (\(error.words)); give the file unchanged, or in base64"
            throw Fault(.fcmKeyInvalid, cause, at: place)
        }
    }

    private var otherContent: String {
        let text = String(decoding: trimmed, as: UTF8.self)
        if text.isEmpty { return "the content is empty" }
        if text.hasSuffix(".json") { return "expected the JSON, found a file name" }
        if text.hasPrefix("-") { return "expected the whole JSON file, found only a PEM key" }
        let location = JSONLocation(of: trimmed.startIndex, in: bytes.span)
        return "the content is not a JSON object: expected { at line \(location.line), column \(location.column)"
    }

    /// The text with common damage replaced by spaces: raw line breaks and tabs, escaped ones outside strings, and
    /// trailing commas. The PEM reader ignores spaces, and every byte keeps its position for error messages.
    private var repaired: [UInt8] {
        var text: [UInt8] = bytes
        var index: Int = 0
        var isInString: Bool = false
        while index < text.count {
            switch text[index] {
            case Self.quote: isInString.toggle()
            case 0x09, 0x0A: text[index] = 0x20
            case Self.backslash where index + 1 < text.count:
                let next: UInt8 = text[index + 1]
                let isSpace: Bool = next == 0x0A || !isInString && "nrt".utf8.contains(next)
                if isSpace {
                    text[index] = 0x20
                    text[index + 1] = 0x20
                }
                index += 1
            case UInt8(ascii: "}") where !isInString:
                if let last = text[..<index].lastIndex(where: { $0 > 0x20 }), text[last] == UInt8(ascii: ",") {
                    text[last] = 0x20
                }
            default: break
            }
            index += 1
        }
        return text
    }

    private static func parse(_ bytes: [UInt8]) throws(JSONFault) -> JSONValue {
        try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: bytesMax))
    }
}
