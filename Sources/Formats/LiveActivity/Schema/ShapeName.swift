extension Shape {
    /// Parses a Swift type such as `[String: Int]?`; nil if the schema language cannot express it.
    public init?(named text: String) {
        guard let shape = ValueType(named: text)?.publicShape else { return nil }
        self = shape
    }
}

extension ValueType {
    init?(named text: String) {
        var reader = ShapeNameReader(text)
        guard let shape = reader.type(depth: 0), reader.isAtEnd else { return nil }
        self = shape
    }

    /// Returns the type of a Swift dictionary: `.dictionary` (a JSON object) for `String` and `Int` keys, and otherwise
    /// `.pairs` (an array of alternating keys and values).
    static func dictionary(from key: ValueType, to value: ValueType) -> ValueType {
        switch key {
        case .string: .dictionary(keysAreIntegers: false, value)
        case .integer(.int): .dictionary(keysAreIntegers: true, value)
        default: .pairs(key: key, value)
        }
    }
}

/// A recursive-descent parser for a type name in a schema file, such as `[String: Int]?`.
private struct ShapeNameReader {
    private static let depthMax = 32
    private let text: [UInt8]
    private var position = 0

    init(_ text: String) { self.text = Array(text.utf8) }

    var isAtEnd: Bool { position == text.count }

    mutating func type(depth: Int) -> ValueType? {
        guard depth < Self.depthMax, var shape = base(depth) else { return nil }
        while consume("?") {
            if !shape.isOptional { shape = .optional(shape) }
        }
        return shape
    }

    private mutating func base(_ depth: Int) -> ValueType? {
        if consume("[") { return collection(depth) }
        let name = word()
        if let integer = Shape.IntegerType(named: name) { return .integer(integer) }
        switch name {
        case "Any": return .unchecked
        case "Double": return .double
        case "Float": return .float
        case "Float16": return .float16
        case "Bool": return .boolean
        case "String": return .string
        case "Date": return .date
        case "URL": return .url
        case "UUID": return .uuid
        case "Data": return .data
        case "Duration": return .duration
        case "ClosedRange": return range(depth)
        default: return nil
        }
    }

    private mutating func range(_ depth: Int) -> ValueType? {
        guard consume("<"), let bound = type(depth: depth + 1), bound.isOrdered, consume(">") else { return nil }
        return .range(bound)
    }

    private mutating func collection(_ depth: Int) -> ValueType? {
        guard let first = type(depth: depth + 1) else { return nil }
        guard consume(":") else { return consume("]") ? .array(first) : nil }
        guard let value = type(depth: depth + 1), consume("]") else { return nil }
        return .dictionary(from: first, to: value)
    }

    private mutating func word() -> String {
        skipSpaces()
        let start = position
        while position < text.count, isLetter(text[position]) { position += 1 }
        return String(decoding: text[start..<position], as: UTF8.self)
    }

    private mutating func consume(_ character: Character) -> Bool {
        skipSpaces()
        guard position < text.count, text[position] == character.asciiValue else { return false }
        position += 1
        return true
    }

    private mutating func skipSpaces() {
        while position < text.count, text[position] == UInt8(ascii: " ") { position += 1 }
    }

    private func isLetter(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"): true
        case UInt8(ascii: "0")...UInt8(ascii: "9"): true
        default: false
        }
    }
}
