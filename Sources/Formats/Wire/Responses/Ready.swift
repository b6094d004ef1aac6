/// `ready`: the session is open.
public struct Ready: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "ready"

    /// The sequence number of the `hello` that this responds to.
    public var sequence: Int64
    /// The node's name.
    public var node: String
    /// Product and version, for logs.
    public var software: String
    /// The cluster's UUID; empty when the node has none yet.
    public var cluster: String
    /// The authenticated name from the client's certificate; empty without CURVE.
    public var producer: String
    /// The role of the client's certificate, such as `producer`, `reader` or `admin`.
    public var role: String
    /// How many publishes may be unanswered, 0…65535.
    public var credit: Int
    /// The optional protocol features that the node supports, such as `timelines`.
    public var capabilities: [String]
    /// The largest frame that the node takes, if `limits.frame_bytes` is below its default. A larger one closes the
    /// connection without a response.
    public var frameBytesMax: Int?

    /// Makes the message.
    public init(
        sequence: Int64, node: String, software: String, cluster: String = "", producer: String = "",
        role: String = "producer", credit: Int, capabilities: [String] = []
    ) {
        self.sequence = sequence
        self.node = node
        self.software = software
        self.cluster = cluster
        self.producer = producer
        self.role = role
        self.credit = credit
        self.capabilities = capabilities
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        node = try header.text("node")
        software = try header.text("software")
        cluster = try header.text("cluster")
        producer = try header.text("producer")
        role = try header.text("role")
        credit = Int(try header.require("credit", in: 0...Int64(ProducerProtocol.creditMax)))
        capabilities = try header.strings("capabilities")
        frameBytesMax = try header.integer("frame_bytes", in: 0...Int64(Int32.max)).map { Int($0) }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.text("node", node)
        header.text("software", software)
        header.text("cluster", cluster)
        header.text("producer", producer)
        header.text("role", role)
        header.integer("credit", Int64(credit))
        header.strings("capabilities", capabilities)
        header.integer("frame_bytes", frameBytesMax.map { Int64($0) })
    }
}
