/// The value of a log field.
public enum LogValue: Sendable, Equatable, ExpressibleByStringLiteral, ExpressibleByStringInterpolation,
    ExpressibleByIntegerLiteral, ExpressibleByFloatLiteral, ExpressibleByBooleanLiteral
{
    /// Text, which is truncated if it is longer than `LogLine.valueBytesMax`.
    case string(String)
    /// A whole number.
    case integer(Int64)
    /// A floating-point number. NaN and infinities are written as text.
    case number(Double)
    /// true or false.
    case boolean(Bool)

    /// Creates a `.string` value from a literal.
    public init(stringLiteral value: String) { self = .string(value) }
    /// Creates an `.integer` value from a literal.
    public init(integerLiteral value: Int64) { self = .integer(value) }
    /// Creates a `.number` value from a literal.
    public init(floatLiteral value: Double) { self = .number(value) }
    /// Creates a `.boolean` value from a literal.
    public init(booleanLiteral value: Bool) { self = .boolean(value) }

    /// An `.integer` value from any integer type, clamped to the range of `Int64`.
    public static func count(_ value: some BinaryInteger) -> LogValue { .integer(Int64(clamping: value)) }

    /// The value's `description`. Never pass tokens, payloads or credentials; use `Redacted` for them.
    public static func text(_ value: some CustomStringConvertible) -> LogValue { .string(value.description) }
}

/// The variable part of a log line, in the order written. Keys are dotted lower-case words: `event.id`, `apns.reason`.
public struct LogFields: Sendable, Equatable, ExpressibleByDictionaryLiteral {
    /// Key and value pairs.
    public var pairs: [(key: String, value: LogValue)]

    /// Creates fields from a literal such as `["event.id": .string(id), "copies": 2]`, and keeps their order.
    public init(dictionaryLiteral elements: (String, LogValue)...) {
        pairs = elements.map { (key: $0.0, value: $0.1) }
    }

    /// Adds one field.
    public mutating func append(_ key: String, _ value: LogValue) {
        pairs.append((key, value))
    }

    /// Whether both have the same keys and values in the same order.
    public static func == (left: LogFields, right: LogFields) -> Bool {
        left.pairs.count == right.pairs.count
            && zip(left.pairs, right.pairs).allSatisfy { $0.key == $1.key && $0.value == $1.value }
    }
}
