public import Wire

/// A query for a document that a page needs.
public struct Question: Hashable, Sendable {
    /// The document that is asked for.
    public let subject: DocumentQuery.Subject
    /// The node to ask; nil means the node that serves the page, or the owner of the key.
    public let node: String?
    private var list: DocumentQuery.List?

    /// Asks for a document.
    public init(_ subject: DocumentQuery.Subject, of node: String? = nil) {
        (self.subject, self.node) = (subject, node)
    }

    init(_ list: DocumentQuery.List?, holding text: String, after: Int64 = 0, of node: String) {
        self.init(.names(holding: text, after: after), of: node)
        self.list = list
    }

    /// Whether the response may be cached and reused for other callers with the same role.
    public var isShared: Bool { subject == .status || subject == .waiting }

    /// The `nodeStatus` message that asks this question, including payloads if the caller may see them.
    public func message(sequence: Int64) -> ProducerMessage {
        var query = DocumentQuery(sequence: sequence, subject, of: node)
        (query.wantsPayloads, query.list) = (true, list)
        return .nodeStatus(query)
    }
}
