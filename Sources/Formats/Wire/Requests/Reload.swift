/// `reload`: an admin asks a node to read its configuration again. The response is a `node-status` document with the
/// result.
public struct Reload: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "reload"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// Report what the reload would do, without applying it.
    public var isTrial: Bool
    /// The node to reload; nil means the one that receives the request.
    package var node: String?

    /// Creates the request. `CarillonProducer` assigns `sequence` when it sends it.
    public init(sequence: Int64 = 0, isTrial: Bool = false) {
        self.sequence = sequence
        self.isTrial = isTrial
    }

    var traits: RequestTraits {
        RequestTraits(
            "reload", right: .administer, scope: node == nil ? .localNode : .cluster, audit: .always,
            subject: isTrial ? "check" : "")
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        isTrial = try header.flag("trial")
        node = try header.name("node", limit: Member.nameBytesMax).map { String(decoding: $0, as: UTF8.self) }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.flag("trial", isTrial)
        if let node { header.string("node", node) }
    }
}
