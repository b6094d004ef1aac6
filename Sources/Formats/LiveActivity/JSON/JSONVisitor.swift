/// Receives every part of a document while `JSONScanner` reads it.
///
/// Parts are given as byte ranges of the document, and nothing is copied. Depth counts the containers around a part:
/// the root has depth 0, and its fields and their values have depth 1. If the scan throws, discard what was received.
public protocol JSONVisitor {
    /// Reports a field's name, whose value comes next. `escaped` says that the bytes contain escapes.
    mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>)
    /// A string, number, boolean or null.
    mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>)
    /// An object or array opens at `offset`.
    mutating func open(_ kind: JSONKind, at offset: Int, depth: Int)
    /// An object or array is complete; `depth` is the same as when it opened.
    mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int)
}

/// A visitor that ignores everything, for checking only that a document is well-formed.
public struct JSONValidator: JSONVisitor, Sendable {
    /// Creates a validator.
    @inlinable
    public init() {}

    /// Ignores the name.
    @inlinable
    public mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {}

    /// Ignores the value.
    @inlinable
    public mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {}

    /// Ignores the opening.
    @inlinable
    public mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {}

    /// Ignores the closing.
    @inlinable
    public mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {}
}
