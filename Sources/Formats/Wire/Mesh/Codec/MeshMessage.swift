/// A family of control or data messages, which are told apart by their kind.
protocol MeshMessage {
    /// Which message it is.
    var kind: MeshKind { get }
    /// The message of this kind that reading fills in; nil when the kind is not of this family.
    static func blank(_ kind: MeshKind) -> Self?
    /// Reads or writes the fields in their order.
    mutating func code(_ coder: inout Coder)
}
