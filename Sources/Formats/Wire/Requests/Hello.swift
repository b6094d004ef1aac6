/// `hello`: opens a session. Every connection needs its own, and other requests get `hello-required` until it has one.
public struct Hello: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "hello"

    /// The request's sequence number, which the `ready` response echoes.
    public var sequence: Int64
    /// What the client calls itself, for logs: name and version.
    public var client: String
    /// The optional protocol features that the client supports. A node ignores those that it does not know.
    public var capabilities: [String]

    /// Makes the message.
    public init(sequence: Int64, client: String, capabilities: [String] = []) {
        self.sequence = sequence
        self.client = client
        self.capabilities = capabilities
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        client = try header.text("client")
        capabilities = try header.strings("capabilities")
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.text("client", client)
        header.strings("capabilities", capabilities)
    }
}
