import Codes

/// What is wrong with the bytes of a message or a row.
public enum CodingProblem: Sendable {
    /// The bytes end within a field.
    case short
    /// Bytes are left after the last field, and they cannot be extra fields of a newer protocol version.
    case trailing
    /// A count or length is above its bound.
    case tooLong
    /// A value outside its valid range.
    case outOfRange
    /// Text that is not UTF-8.
    case badText

    /// The problem as a readable fault; `field` is the kind of the message.
    func fault(in field: StaticString) -> WireFault {
        switch self {
        case .short: WireFault(.malformed, "truncated", field: field.description)
        case .trailing: WireFault(.malformed, "trailing bytes", field: field.description)
        case .tooLong: WireFault(.badField, "a count exceeds its limit", field: field.description)
        case .outOfRange: WireFault(.badField, "a value is out of range", field: field.description)
        case .badText: WireFault(.badField, "invalid UTF-8", field: field.description)
        }
    }
}
