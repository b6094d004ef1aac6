/// `registered`: the response to `register`, `unregister` and `forget`, once it is on disk.
public struct Registered: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "registered"

    /// The sequence number of the request that this responds to.
    public var sequence: Int64
    /// The activity's instance; 0 for a token whose `run` has not opened, or was followed by another.
    public var instance: UInt32
    /// How many tokens follow the activity now.
    public var tokens: UInt32
    /// Whether the request changed anything. False for registering a known token, or removing an unknown one.
    public var changed: Bool
    /// Whether the registered update token belongs to an instance that has ended, so that its card gets that end. A
    /// card of the next instance must be registered after that instance's first event.
    public var ended: Bool = false
    /// Whether the update token names a `run` that is not open, and waits for it.
    public var awaitsRun: Bool = false
    /// Why the registration may not do what was intended.
    public var warnings: [WireFinding] = []

    /// Makes the message.
    public init(sequence: Int64, instance: UInt32, tokens: UInt32, changed: Bool) {
        self.sequence = sequence
        self.instance = instance
        self.tokens = tokens
        self.changed = changed
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        instance = try header.count("instance")
        tokens = try header.count("tokens")
        changed = try header.flag("changed")
        ended = try header.flag("ended")
        awaitsRun = try header.flag("awaits_run")
        warnings = try header.objects("warnings", entries: ProducerProtocol.findingsMax, WireFinding.init)
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.integer("instance", Int64(instance))
        header.integer("tokens", Int64(tokens))
        header.flag("changed", changed)
        header.flag("ended", ended)
        header.flag("awaits_run", awaitsRun)
        if !warnings.isEmpty { header.objects("warnings", warnings) { $1.write(&$0) } }
    }
}
