import Codes
import LiveActivity

/// One field of a line in a batch, or one element of an array in it.
struct LineField {
    private let bytes: [UInt8]
    private let member: HeaderMember

    /// Parses a line, and calls `body` for each field that is not null.
    static func each(in line: [UInt8], _ body: (LineField) throws(WireFault) -> Void) throws(WireFault) {
        guard line.count <= JSONLines.lineBytesMax else {
            throw WireFault(.malformed, "The line exceeds the fixed limit of \(JSONLines.lineBytesMax) bytes")
        }
        guard let members = try? HeaderScanner.members(ofHeader: line) else {
            let advice = SavedText(line).lookalike().map { "; it " + $0.advice } ?? ""
            guard let fault = JSONScanner.validate(line.span, limits: JSONLimits(bytesMax: line.count)),
                fault.offset > 0
            else { throw WireFault(.malformed, "Expected a JSON object with the fields of one device" + advice) }
            throw WireFault(.malformed, "Invalid JSON: \(fault.words)" + advice)
        }
        for member in members where member.kind != .null { try body(LineField(bytes: line, member: member)) }
    }

    /// Lets a `switch` compare the field's name.
    static func ~= (name: StaticString, field: LineField) -> Bool {
        JSONText.equals(field.bytes.span, field.member.name, escaped: field.member.nameEscaped, name)
    }

    /// The field's name, shortened because a secret token may have been written there by mistake.
    private var name: String { String(decoding: JSONText.bytes(bytes.span, member.name).prefix(20), as: UTF8.self) }

    private var spelling: String { String(decoding: bytes[member.value], as: UTF8.self) }

    func fault(_ rule: String) -> WireFault { WireFault(.badField, "`\(name)` \(rule)", field: name) }

    func unknown(among names: [String]) -> WireFault {
        WireFault(.badField, "Unknown field '\(name)'" + Suggestion.phrase(for: name, among: names), field: name)
    }

    /// Reads the value as text with a byte length in `sizes`. An integer is accepted as its digits, because other
    /// systems often export numeric IDs.
    func text(_ sizes: ClosedRange<Int>, allowsDecimal: Bool = false) throws(WireFault) -> [UInt8] {
        let whole: Int64? = member.kind == .decimal && !allowsDecimal ? Int64.wholeNumber(spelling) : nil
        guard member.kind.isString || member.kind == .integer || allowsDecimal && member.kind.isNumber || whole != nil
        else {
            throw fault("needs a string, not \(member.kind.words)")
        }
        let value: [UInt8] = whole.map { Array(String($0).utf8) } ?? JSONText.bytes(bytes.span, member.value)
        guard sizes.contains(value.count) else {
            throw fault("needs \(sizes.lowerBound) to \(sizes.upperBound) bytes, not \(value.count)")
        }
        guard !value.contains(where: { $0 < 0x20 || $0 == 0x7F }) else { throw fault("contains a control character") }
        return value
    }

    func flag() throws(WireFault) -> Bool {
        guard member.kind == .bool else { throw fault("must be true or false") }
        return bytes[member.value].elementsEqual("true".utf8)
    }

    func integer<Number: FixedWidthInteger>(_ range: ClosedRange<Number>) throws(WireFault) -> Number {
        guard let value = Number.wholeNumber(spelling), range.contains(value) else {
            throw fault(member.kind.integerRule(range))
        }
        return value
    }

    func subject() throws(WireFault) -> [UInt8] { try text(1...ProducerProtocol.subjectBytesMax) }

    /// Reads the value as an APNs token, and returns its hexadecimal digits in lower case.
    func token() throws(WireFault) -> [UInt8] {
        var digits =
            member.kind == .escapedString ? JSONText.bytes(bytes.span, member.value) : Array(bytes[member.value])
        // Validate and lowercase without branching, because branches on random hex digits would be mispredicted.
        let invalid: UInt8 = digits.withUnsafeMutableBufferPointer { digits in
            var invalid: UInt8 = 0
            for index in digits.indices {
                let byte = digits[index]
                let isNoDigit: UInt8 = byte &- 0x30 > 9 ? 1 : 0
                let isNoLetter: UInt8 = (byte | 0x20) &- 0x61 > 5 ? 1 : 0
                invalid |= isNoDigit & isNoLetter
                digits[index] = byte | 0x20
            }
            return invalid
        }
        guard member.kind.isString, invalid == 0, digits.count.isMultiple(of: 2),
            (2...ProducerProtocol.tokenDigitsMax).contains(digits.count)
        else { throw fault("must be a string with an even number of hexadecimal digits, 2 to 512") }
        return digits
    }

    /// Reads an array. Its elements report errors under the array's name.
    func list<Element>(_ body: (LineField) throws(WireFault) -> Element) throws(WireFault) -> [Element] {
        guard member.kind == .array else { throw fault("must be an array") }
        var elements: [Element] = []
        for var part in HeaderScanner.parts(of: member.value, in: bytes) {
            part.name = member.name
            elements.append(try body(LineField(bytes: bytes, member: part)))
        }
        return elements
    }

    /// Calls `body` for each field of a nested object.
    func each(_ body: (LineField) throws(WireFault) -> Void) throws(WireFault) {
        guard member.kind == .object else { throw fault("must contain objects") }
        try Self.each(in: Array(bytes[member.value]), body)
    }
}
