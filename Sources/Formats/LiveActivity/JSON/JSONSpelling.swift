/// Evens out the ways in which serializers write the same JSON.
package enum JSONSpelling {
    private static let quote = UInt8(ascii: "\"")
    private static let backslash = UInt8(ascii: "\\")
    private static let spaces: [UInt8] = Array(" \t\r\n".utf8)
    private static let emptyValues: [String] = ["", "{}", "[]", "null", "\"\""]

    /// Whether the text is nothing, or an object, array or string with nothing in it.
    package static func isEmpty(_ json: ArraySlice<UInt8>) -> Bool {
        emptyValues.contains { json.lazy.filter { !spaces.contains($0) }.elementsEqual($0.utf8) }
    }

    /// Valid JSON without spacing and needless escapes. Numbers and the order of keys stay.
    package static func compact(_ json: [UInt8]) -> [UInt8] {
        var result: [UInt8] = []
        result.reserveCapacity(json.count)
        var index: Int = 0
        while index < json.count {
            if json[index] == quote {
                index = appendString(at: index, of: json, to: &result)
            } else {
                if json[index] > UInt8(ascii: " ") { result.append(json[index]) }
                index += 1
            }
        }
        return result
    }

    /// Returns the offset after the closing quote.
    private static func appendString(at start: Int, of json: [UInt8], to result: inout [UInt8]) -> Int {
        var end: Int = start + 1
        while json[end] != quote { end += json[end] == backslash ? 2 : 1 }
        var literal: ArraySlice<UInt8> = json[start...end]
        if literal.contains(backslash) {
            let plain: [UInt8] = Array(JSONValue.string(JSONText.string(json.span, start + 1..<end)).line.utf8)
            if plain.count < literal.count { literal = plain[...] }
        }
        result += literal
        return end + 1
    }
}
