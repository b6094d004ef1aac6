/// A family of control or data messages, which are told apart by their kind.
protocol MeshMessage {
    /// Which message it is.
    var kind: MeshKind { get }
    /// Returns a placeholder message of `kind` for the decoder to fill in; nil if this type has no such message.
    static func blank(_ kind: MeshKind) -> Self?
    /// Reads or writes the fields in their order.
    mutating func code(_ coder: inout Coder)
}
