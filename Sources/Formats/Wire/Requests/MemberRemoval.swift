/// `member-remove`: an admin removes a member that will not return. The response is a `node-status` document that names
/// it.
public struct MemberRemoval: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "member-remove"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// Name of the member.
    public var node: String
    /// Whether to remove the member even if it may hold the only replicas of some data.
    public var acceptsLoss: Bool

    /// Creates the request. `CarillonProducer` assigns `sequence` when it sends it.
    public init(sequence: Int64 = 0, node: String, acceptsLoss: Bool = false) {
        self.sequence = sequence
        self.node = node
        self.acceptsLoss = acceptsLoss
    }

    var traits: RequestTraits {
        RequestTraits(
            "node remove", right: .administer, scope: .cluster, dependsOnOrder: true, audit: .always, subject: node)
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
