/// `member-remove`: an admin says that a member does not come back; answered by `node-status` with a document that
/// names it.
public struct MemberRemoval: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "member-remove"

    /// Echoed by the answer.
    public var sequence: Int64
    /// Name of the member.
    public var node: String
    /// Whether to remove the member even if it may hold the only copies of some data.
    public var acceptsLoss: Bool

    /// Makes the message; `CarillonProducer` sets the number itself.
    public init(sequence: Int64 = 0, node: String, acceptsLoss: Bool = false) {
        self.sequence = sequence
        self.node = node
        self.acceptsLoss = acceptsLoss
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        node = String(decoding: try header.requireName("node", limit: Member.nameBytesMax), as: UTF8.self)
        acceptsLoss = try header.flag("accept_loss")
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.string("node", node)
        header.flag("accept_loss", acceptsLoss)
    }
}
