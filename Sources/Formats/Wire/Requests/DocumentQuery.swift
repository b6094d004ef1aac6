/// `node-status`: a reader or admin asks a node for a JSON document, such as its status or an event's trace. The
/// response is `node-status`.
public struct DocumentQuery: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "node-status"

    /// What the document is about.
    public enum Subject: Hashable, Sendable {
        /// The node's status, and what it knows of its cluster.
        case status
        /// The owner and replicas of each shard and, if a target is given, which shard it belongs to.
        case shards(of: Target?)
        /// The node's trace of an event.
        case trace(EventID)
        /// The authentication keys that the node accepts for this name, and who uses them.
        case keys(of: String)
        /// The channels and activities whose devices have lacked the newest state longest, and what each is waiting
        /// for.
        case waiting
        /// One page of the channels and activities whose names contain the text `holding`. `after` is where the
        /// previous page ended, or 0.
        case names(holding: String, after: Int64)
        /// The details of a channel or activity, and what its devices showed `at` a time in milliseconds since 1970.
        /// The owner of its shard responds, whichever node is asked. The document lists one page of the subscribers
        /// whose user or device contains the text `holding`; `after` is where the previous page ended.
        case name(Target, at: Int64? = nil, holding: String = "", after: Int64 = 0)
        /// What is known of a token, a user or a device.
        case phone(String)
    }

    /// Narrows a `.names` query to one status, or makes it list topics or scheduled starts instead. The response
    /// repeats the choice, so that a client can tell when an older node has ignored it.
    package enum List: String, CaseIterable, Sendable {
        /// Only the channels and activities that have this status.
        case live, scheduled, ended, failing
        /// The activities that were started for the topic that the query's text names.
        case ofTopic = "of-topic"
        case topics
        /// The scheduled starts.
        case starts
    }

    private enum What: String, CaseIterable {
        case status, shards, trace, keys, waiting, names, name, phone, apps, log
    }

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// Which document is requested.
    public var subject: Subject
    /// The name of the node that should respond; nil for the node that receives the request.
    public var node: String?
    /// Whether to include payloads. Nodes ignore this for callers that may not see them.
    public var wantsPayloads = false
    package var list: List?
    /// Asks for the apps that the caller may use instead of `subject`. Every role may do so.
    package var wantsApps: Bool = false
    /// Holds `log`. An array keeps every other message small.
    private var logs: [LogQuery] = []

    /// Asks for a part of the node's event log instead of `subject`.
    package var log: LogQuery? { logs.first }

    package init(sequence: Int64, log: LogQuery, of node: String? = nil) {
        self.init(sequence: sequence, of: node)
        logs = [log]
    }

    /// Makes the message.
    public init(sequence: Int64, _ subject: Subject = .status, of node: String? = nil) {
        self.sequence = sequence
        self.subject = subject
        self.node = node
    }

    /// The key that the query is about; nil unless its subject is a single activity or channel.
    package var name: Key? {
        if case .name(let target, _, _, _) = subject { return target.name }
        return nil
    }

    /// Whether the query may have to be forwarded. A `keys` query is always answered locally.
    package var mayNeedAnother: Bool {
        if case .keys = subject { return false }
        return node != nil || name != nil
    }

    var traits: RequestTraits {
        let scope: RequestTraits.Scope = name.map { .report($0) } ?? (mayNeedAnother ? .cluster : .localNode)
        guard !wantsApps else { return RequestTraits("status", right: .speak, scope: scope, audit: .never) }
        guard log == nil else { return RequestTraits("log", right: .inspect, scope: scope, weight: 100, audit: .never) }
        let weight: Int =
            switch subject {
            // Listing thousands of shards or scanning all tokens takes milliseconds.
            case .status, .shards, .phone: 2_500
            // Scanning all waiting records or the latest steps of all events also takes milliseconds.
            case .names, .waiting, .trace: 1_000
            case .keys, .name: 100
            }
        return RequestTraits("status", right: .inspect, scope: scope, weight: weight, audit: .never)
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        node = try header.name("node", limit: 64).map { String(decoding: $0, as: UTF8.self) }
        wantsPayloads = try header.flag("payloads")
        guard try header.name("what", limit: 32) != nil else {
            subject = .status
            return
        }
        switch try header.requireWord("what", What.self) {
        case .status: subject = .status
        case .apps:
            subject = .status
            wantsApps = true
        case .log:
            subject = .status
            logs = [try LogQuery(&header)]
        case .shards:
            let isOfKey = try header.name("app", limit: Key.appBytesMax) != nil
            subject = .shards(of: isOfKey ? try Target(&header) : nil)
        case .trace: subject = .trace(try header.requireEventID())
        case .keys:
            subject = .keys(of: String(decoding: try header.requireName("name", limit: 64), as: UTF8.self))
        case .waiting: subject = .waiting
        case .names:
            list = try header.text("list").isEmpty ? nil : header.requireWord("list", List.self)
            let text = try header.text("text", limit: Key.nameBytesMax)
            subject = .names(holding: text, after: try header.integer("after", in: 0...Int64(Int32.max)) ?? 0)
        case .name:
            let target = try Target(&header)
            let time = try header.integer("at", in: 0...Int64.max)
            let text = try header.text("text", limit: Key.nameBytesMax)
            let after = try header.integer("after", in: 0...Int64(Int32.max)) ?? 0
            subject = .name(target, at: time, holding: text, after: after)
        case .phone:
            let limit = ProducerProtocol.tokenDigitsMax
            subject = .phone(String(decoding: try header.requireName("text", limit: limit), as: UTF8.self))
        }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        if let node { header.string("node", node) }
        if wantsPayloads { header.flag("payloads", true) }
        if let log {
            header.string("what", What.log.rawValue)
            return log.write(&header)
        }
        switch subject {
        case .status: if wantsApps { header.string("what", What.apps.rawValue) }
        case .shards(let target):
            header.string("what", What.shards.rawValue)
            target?.write(&header)
        case .trace(let id):
            header.string("what", What.trace.rawValue)
            header.string("id", id.bytes)
        case .keys(let name):
            header.string("what", What.keys.rawValue)
            header.string("name", name)
        case .waiting: header.string("what", What.waiting.rawValue)
        case .names(let text, let after):
            header.string("what", What.names.rawValue)
            if let list { header.string("list", list.rawValue) }
            header.text("text", text)
            header.integer("after", after)
        case .name(let target, let time, let text, let after):
            header.string("what", What.name.rawValue)
            target.write(&header)
            if let time { header.integer("at", time) }
            header.text("text", text)
            if after != 0 { header.integer("after", after) }
        case .phone(let text):
            header.string("what", What.phone.rawValue)
            header.string("text", text)
        }
    }
}
