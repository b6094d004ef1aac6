/// `reload`: an admin asks a node to read its configuration again; answered by `node-status` with a document that says
/// what came of it.
public struct Reload: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "reload"

    /// Echoed by the answer.
    public var sequence: Int64
    /// Report what the reload would do, without applying it.
    public var isTrial: Bool

    /// Makes the message; `CarillonProducer` sets the number itself.
    public init(sequence: Int64 = 0, isTrial: Bool = false) {
        self.sequence = sequence
        self.isTrial = isTrial
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        isTrial = try header.flag("trial")
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.flag("trial", isTrial)
    }
}
