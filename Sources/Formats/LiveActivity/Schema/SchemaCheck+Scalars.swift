import Codes

/// Checks scalar JSON values (strings, numbers, booleans and null) against the schema.
extension SchemaCheck {
    mutating func check(_ kind: JSONKind, _ range: Range<Int>, _ node: SchemaTable.Node, _ bytes: Span<UInt8>) {
        if kind == .null, node.isOptional { return }
        let matches: Bool
        switch node.kind {
        case .unchecked: return
        case .float: matches = Self.number(kind, range, bytes).map { Float($0).isFinite } ?? false
        // 65,520 is the first value that Float16 rounds to infinity.
        case .float16: matches = Self.number(kind, range, bytes).map { Float($0).magnitude < 65_520 } ?? false
        case .string: matches = kind.isString
        case .boolean: matches = kind == .bool
        case .integer(let type): matches = Self.isInteger(kind, range, type, bytes)
        case .double: matches = Self.isFinite(kind, range, bytes)
        case .date: return checkDate(kind, range, node, bytes)
        case .url: matches = kind.isString && !range.isEmpty
        case .uuid: matches = kind.isString && Self.isUUID(JSONText.bytes(bytes, range))
        case .data:
            matches = kind.isString && (range.isEmpty || PayloadRules.isPaddedBase64(JSONText.bytes(bytes, range)))
        case .enumeration: return checkName(kind, range, node, bytes)
        case .numbers: return checkNumber(kind, range, node, bytes)
        default: matches = false
        }
        guard matches else { return noteType(kind, range, node) }
        if isBound, let value = Self.number(kind, range, bytes) { checkBound(value, range) }
        if kind.isNumber, range.count >= 9 { checkForDate(kind, range, bytes) }
    }

    /// Client libraries encode a date as Swift does, which is wrong for a property that holds Unix time. A count can
    /// have such a value too, so it takes a second sign.
    private mutating func checkForDate(_ kind: JSONKind, _ range: Range<Int>, _ bytes: Span<UInt8>) {
        guard let now = advice.nowSeconds, let value = Self.number(kind, range, bytes),
            (value + 978_307_200 - Double(now)).magnitude < 366 * 86_400
        else { return }
        var name: String = ""
        for case .name(let step) in steps() { name = JSONText.string(bytes, step) }
        guard Int64(exactly: value) == nil || Self.suggestsTime(name) else { return }
        recordMismatch(
            .schemaDateInNumber, at: range.lowerBound,
            "\(name.prefix(64)) is a number, not a Date, but its value looks like seconds since 2001")
    }

    private static func suggestsTime(_ name: String) -> Bool {
        let spaced: String = name.map { !$0.isLetter ? " " : $0.isUppercase ? " \($0)" : "\($0)" }.joined()
        let stems: [String] = [
            "time", "date", "start", "end", "expir", "arriv", "depart", "deadline", "milli", "epoch",
        ]
        return (spaced + " " + name).lowercased().split(separator: " ").contains { word in
            ["at", "ms", "eta", "due", "until", "since", "unix"].contains(word) || stems.contains { word.hasPrefix($0) }
        }
    }

    /// Whether the current value is a bound of a range.
    private var isBound: Bool {
        if depth > 0, case .range = top.node.kind { true } else { false }
    }

    /// Whether a number is in the range of Double; only exponents and very long numbers have to be read for that.
    private static func isFinite(_ kind: JSONKind, _ range: Range<Int>, _ bytes: Span<UInt8>) -> Bool {
        guard kind.isNumber else { return false }
        if range.count <= 300 {
            if kind == .integer { return true }
            var offset = range.lowerBound
            while offset < range.upperBound, bytes[offset] | 0x20 != UInt8(ascii: "e") { offset += 1 }
            if offset == range.upperBound { return true }
        }
        return JSONText.double(bytes, range) != nil
    }

    /// Any number as a Double; nil if the value is not a number or overflows.
    private static func number(_ kind: JSONKind, _ range: Range<Int>, _ bytes: Span<UInt8>) -> Double? {
        guard kind.isNumber else { return nil }
        if kind == .integer, let value = JSONText.integer(bytes, range) { return Double(value) }
        return JSONText.double(bytes, range)
    }

    private mutating func noteType(_ kind: JSONKind, _ range: Range<Int>, _ node: SchemaTable.Node) {
        recordMismatch(.schemaType, at: Self.start(kind, range), "\(node.kind.words), found \(kind.words)")
    }

    private static func start(_ kind: JSONKind, _ range: Range<Int>) -> Int {
        kind.isString ? range.lowerBound - 1 : range.lowerBound
    }

    private mutating func checkDate(
        _ kind: JSONKind, _ range: Range<Int>, _ node: SchemaTable.Node, _ bytes: Span<UInt8>
    ) {
        if kind.isString {
            return recordMismatch(
                .schemaDateString, at: Self.start(kind, range),
                "\(node.kind.words), found a string; ISO 8601 is not decoded")
        }
        guard let seconds = Self.number(kind, range, bytes) else { return noteType(kind, range, node) }
        if isBound { checkBound(seconds, range) }
        if seconds > Self.epochFrom, !Self.distantFuture.contains(seconds) {
            recordMismatch(
                .schemaDateEpoch, at: range.lowerBound,
                "\(node.kind.words); this date is after 2040, so it is probably Unix time")
        }
    }

    /// Remembers `value` if it is a range's lower bound. If it is the upper bound, records a mismatch if it is smaller.
    private mutating func checkBound(_ value: Double, _ range: Range<Int>) {
        if top.position == 1 {
            top.lower = value
            top.lowerIsKnown = true
        } else if top.position == 2, top.lowerIsKnown, top.lower > value {
            recordMismatch(
                .schemaType, at: range.lowerBound, "the upper bound of the range is less than its lower bound")
        }
    }

    private mutating func checkName(
        _ kind: JSONKind, _ range: Range<Int>, _ node: SchemaTable.Node, _ bytes: Span<UInt8>
    ) {
        guard kind.isString else { return noteType(kind, range, node) }
        let isKnown =
            kind == .string
            ? table.member(of: node, named: range, in: bytes, hint: 0) != nil
            : table.member(of: node, unescaped: JSONText.bytes(bytes, range)) != nil
        guard !isKnown else { return }
        let text = JSONText.string(bytes, range)
        let known = table.members[node.first..<node.first + node.count].lazy.map(table.name)
        // Swift compares strings by canonical equivalence, not by bytes.
        guard !known.contains(text) else { return }
        let hint = known.first { Lookalike.isLike($0, text) }.map { "; the closest is \($0)" } ?? ""
        recordMismatch(.schemaEnum, at: range.lowerBound - 1, "expected one of \(names(of: node))\(hint)")
    }

    private mutating func checkNumber(
        _ kind: JSONKind, _ range: Range<Int>, _ node: SchemaTable.Node, _ bytes: Span<UInt8>
    ) {
        guard Self.isInteger(kind, range, .int, bytes) else { return noteType(kind, range, node) }
        let value = JSONText.integer(bytes, range) ?? Int64(JSONText.double(bytes, range) ?? 0)
        let known = table.numbers[node.first..<node.first + node.count]
        guard !known.contains(value) else { return }
        let list = known.prefix(12).map(String.init).joined(separator: ", ")
        recordMismatch(.schemaEnum, at: range.lowerBound, "expected one of \(list)")
    }

    /// Whether the value is a whole number within the range of `type`, even if it is written like `1.0` or `1e3`.
    static func isInteger(
        _ kind: JSONKind, _ range: Range<Int>, _ type: Shape.IntegerType, _ bytes: Span<UInt8>
    ) -> Bool {
        guard kind.isNumber else { return false }
        if let value = JSONText.integer(bytes, range) { return type.bounds.contains(value) }
        if kind == .integer { return type == .uint && UInt64(JSONText.string(bytes, range)) != nil }
        // Test for a whole number by conversion, because rounding would need the C library.
        guard let value = JSONText.double(bytes, range) else { return false }
        guard value.magnitude < 0x1p63 else { return type == .uint && value > 0 && value < 0x1p64 }
        let whole = Int64(value)
        return Double(whole) == value && type.bounds.contains(whole)
    }

    /// Whether `text` is a UUID: 8-4-4-4-12 hexadecimal digits of either case.
    static func isUUID(_ text: [UInt8]) -> Bool {
        guard text.count == 36 else { return false }
        return text.indices.allSatisfy { index in
            switch index {
            case 8, 13, 18, 23: text[index] == UInt8(ascii: "-")
            default: Hex.value(of: text[index]) != nil
            }
        }
    }
}
