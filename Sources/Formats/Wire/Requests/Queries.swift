/// `get`: asks for the latest event of a channel or activity, with its payload. The response is a `RecordState`.
public struct Get: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "get"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The channel or activity whose latest event is requested.
    public var target: Target

    /// Makes the message.
    public init(sequence: Int64, target: Target) {
        self.sequence = sequence
        self.target = target
    }

    var traits: RequestTraits { RequestTraits("get", right: .publish, scope: .key(target.name), audit: .never) }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        target = try Target(&header)
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        target.write(&header)
    }
}

/// `status`: asks what became of an event. The response is `outcome`.
public struct StatusQuery: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "status"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The channel or activity to which the event was published.
    public var target: Target
    /// The event's ID. A key remembers the outcomes of only its last 16 events.
    public var id: EventID

    /// Makes the message.
    public init(sequence: Int64, target: Target, id: EventID) {
        self.sequence = sequence
        self.target = target
        self.id = id
    }

    var traits: RequestTraits { RequestTraits("event show", right: .publish, scope: .key(target.name), audit: .never) }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        target = try Target(&header)
        id = try header.requireEventID()
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        target.write(&header)
        header.string("id", id.bytes)
    }
}

/// `activity`: asks for the tokens that follow an activity and for the starts of its devices. The response is
/// `activity`.
public struct ActivityQuery: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "activity"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The activity.
    public var target: Target

    /// Makes the message.
    public init(sequence: Int64, target: Target) {
        self.sequence = sequence
        self.target = target
    }

    var traits: RequestTraits {
        RequestTraits("activity show", right: .publish, scope: .key(target.name), weight: 10, audit: .never)
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        target = try Target(&header)
        guard target.name.kind == .activity else { throw header.fault("channel", "specify an activity") }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        target.write(&header)
    }
}

/// `forget`: deletes everything that is stored for a channel or activity. The response is `registered`.
public struct Forget: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "forget"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The channel or activity to forget. Its `instance` is ignored.
    public var target: Target

    /// Makes the message.
    public init(sequence: Int64, target: Target) {
        self.sequence = sequence
        self.target = target
    }

    var traits: RequestTraits {
        RequestTraits("forget", right: .publish, scope: .key(target.name), dependsOnOrder: true, audit: .always)
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        target = try Target(&header)
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        target.write(&header)
    }
}
