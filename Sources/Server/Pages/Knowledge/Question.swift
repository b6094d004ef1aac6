public import Wire

/// A query for a document that a page needs.
public struct Question: Hashable, Sendable {
    /// The document that is asked for.
    public let subject: DocumentQuery.Subject
    /// The node to ask; nil means the node that serves the page, or the owner of the name.
    public let node: String?

    /// Asks for a document.
    public init(_ subject: DocumentQuery.Subject, of node: String? = nil) {
        (self.subject, self.node) = (subject, node)
    }

    /// Whether everybody who may ask gets the same answer.
    public var isShared: Bool { subject == .status || subject == .waiting }

    /// The request to the node.
    public func message(sequence: Int64) -> ProducerMessage {
        var query = DocumentQuery(sequence: sequence, subject, of: node)
        query.wantsPayloads = true
        return .nodeStatus(query)
    }
}
