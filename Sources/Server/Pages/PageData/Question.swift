package import Wire

/// A query for a document that a page needs.
package struct Question: Hashable, Sendable {
    /// A request other than a query for a document.
    enum Errand: Hashable {
        /// The coordinator's report on the moves of shards.
        case placement
        case devices(app: String)
        case sample(Publish)
    }

    /// The console's callers: one lists devices, one publishes sample cards to apps that send to the simulator, and one
    /// diagnoses the simulated phones.
    package static let callers: (devices: String, samples: String, diagnoses: String) = (
        "@console", "@samples", "@diagnoses"
    )

    /// The document that is asked for; nil for an errand.
    package let subject: DocumentQuery.Subject?
    /// The node to ask; nil means the node that serves the page, or the owner of the key.
    package let node: String?
    private var list: DocumentQuery.List?
    private(set) var errand: Errand?
    /// The query for the event log, if this is one. It has no `subject`.
    private(set) var log: LogQuery?
    private var isOfSimulatedPhone: Bool = false

    /// Asks for a document.
    package init(_ subject: DocumentQuery.Subject, of node: String? = nil) {
        self.subject = subject
        self.node = node
    }

    init(_ list: DocumentQuery.List?, holding text: String, after: Int64 = 0, of node: String) {
        self.init(.names(holding: text, after: after), of: node)
        self.list = list
    }

    package init(log: LogQuery, of node: String) {
        subject = nil
        self.node = node
        self.log = log
    }

    init(_ errand: Errand) {
        subject = nil
        node = nil
        self.errand = errand
    }

    init(simulatedPhone holder: String, of node: String) {
        self.init(.phone(holder), of: node)
        isOfSimulatedPhone = true
    }

    /// Who makes the request in the visitor's place: readers may not list devices or publish, and a page of simulated
    /// phones would use up their rate limit.
    package var caller: (name: String, role: String)? {
        switch errand {
        case .sample: (Self.callers.samples, "producer")
        case .devices: (Self.callers.devices, "producer")
        case .placement, nil: isOfSimulatedPhone ? (Self.callers.diagnoses, "reader") : nil
        }
    }

    /// Whether the response may be cached and reused for other callers with the same role.
    package var isShared: Bool {
        subject == .status || subject == .waiting || errand == .placement || log?.view == .refusals
    }

    /// The message that asks this question, including payloads if the caller may see them.
    package func message(sequence: Int64) -> ProducerMessage {
        if let log { return .nodeStatus(DocumentQuery(sequence: sequence, log: log, of: node)) }
        if case .devices(let app) = errand {
            return .devices(DeviceRequest(sequence: sequence, app: app, .list(topic: "", cursor: 0, limit: 200)))
        }
        if errand == .placement {
            var request = PlacementRequest(.status)
            request.sequence = sequence
            return .placement(request)
        }
        if case .sample(var publish) = errand {
            publish.sequence = sequence
            return .publish(publish)
        }
        var query = DocumentQuery(sequence: sequence, subject ?? .status, of: node)
        query.wantsPayloads = !isOfSimulatedPhone
        query.list = list
        return .nodeStatus(query)
    }
}
