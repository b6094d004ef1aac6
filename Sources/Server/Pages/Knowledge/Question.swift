public import Wire

/// A query for a document that a page needs.
public struct Question: Hashable, Sendable {
    /// A request other than a query for a document.
    enum Errand: Hashable {
        /// The coordinator's report on the moves of shards.
        case placement
        case devices(app: String)
        case sample(Publish)
    }

    /// The console's callers: one lists devices, and one publishes sample cards to apps that send to the simulator.
    package static let callers: (devices: String, samples: String) = ("@console", "@samples")

    /// The document that is asked for; nil for an errand.
    public let subject: DocumentQuery.Subject?
    /// The node to ask; nil means the node that serves the page, or the owner of the key.
    public let node: String?
    private var list: DocumentQuery.List?
    private(set) var errand: Errand?

    /// Asks for a document.
    public init(_ subject: DocumentQuery.Subject, of node: String? = nil) {
        (self.subject, self.node) = (subject, node)
    }

    init(_ list: DocumentQuery.List?, holding text: String, after: Int64 = 0, of node: String) {
        self.init(.names(holding: text, after: after), of: node)
        self.list = list
    }

    init(_ errand: Errand) { (subject, node, self.errand) = (nil, nil, errand) }

    /// The producer that makes the request in the visitor's place, because readers may not.
    package var caller: String? {
        switch errand {
        case .sample: Self.callers.samples
        case .devices: Self.callers.devices
        case .placement, nil: nil
        }
    }

    /// Whether the response may be cached and reused for other callers with the same role.
    public var isShared: Bool { subject == .status || subject == .waiting || errand == .placement }

    /// The message that asks this question, including payloads if the caller may see them.
    public func message(sequence: Int64) -> ProducerMessage {
        if case .devices(let app) = errand {
            return .devices(DeviceRequest(sequence: sequence, app: app, .list(topic: "", cursor: 0, limit: 200)))
        }
        if errand == .placement {
            var request: PlacementRequest = PlacementRequest(.status)
            request.sequence = sequence
            return .placement(request)
        }
        if case .sample(var publish) = errand {
            publish.sequence = sequence
            return .publish(publish)
        }
        var query = DocumentQuery(sequence: sequence, subject ?? .status, of: node)
        (query.wantsPayloads, query.list) = (true, list)
        return .nodeStatus(query)
    }
}
