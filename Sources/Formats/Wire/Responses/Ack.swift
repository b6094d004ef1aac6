/// `ack`: the event is accepted and stored on `copies` disks. Whether it was sent is reported later, as its `Outcome`.
public struct Ack: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "ack"

    /// The sequence number of the `publish` that this acknowledges.
    public var sequence: Int64
    /// The instance of the activity or channel in which the event was stored.
    public var instance: UInt32
    /// The epoch of the key's shard, which grows with each new owner. The pair (`epoch`, `version`) increases with each
    /// event of the key.
    public var epoch: Int64
    /// The event's number, to be compared together with `epoch`. If `repeated` is set, the pair can be higher than in
    /// the event's first ack, so do not order events by it then.
    public var version: Int64
    /// The number of replicas that have written the event.
    public var copies: Int
    /// The activity's result if the event was for both a channel and an activity; nil otherwise.
    public var activity: Half?
    /// Whether the event ID was already known, so that nothing was stored or sent again.
    public var repeated: Bool
    /// Why the accepted event may not do what was intended, such as a misspelled key or a stale date in the past.
    public var warnings: [WireFinding] = []
    /// What a real iPhone may drop, delay or play silently although the event is valid, each with its remedy.
    public var notes: [WireFinding] = []
    /// What a `put` or an `end` did; nil for a `publish`.
    public var put: PutReport? { putReports.first }
    /// Empty or one report. An array keeps the ack of a `publish` small.
    package var putReports: [PutReport] = []

    /// The activity's instance and version for a publish that named both a channel and an activity. The ack's own
    /// fields are then the channel's.
    public struct Half: Hashable, Sendable {
        /// The instance of the activity in which the event was stored.
        public var instance: UInt32
        /// Like `Ack.epoch`, for the activity: the ownership epoch of its shard.
        public var epoch: Int64
        /// Like `Ack.version`, for the activity: the event's number, to be compared together with `epoch`.
        public var version: Int64
        /// Whether the activity already knew this event ID, so that nothing was stored or sent again for it.
        public var repeated: Bool

        /// Creates the activity's part of an ack.
        public init(instance: UInt32, epoch: Int64, version: Int64, repeated: Bool = false) {
            self.instance = instance
            self.epoch = epoch
            self.version = version
            self.repeated = repeated
        }
    }

    /// Makes the message.
    public init(
        sequence: Int64, instance: UInt32, epoch: Int64, version: Int64, copies: Int, repeated: Bool = false,
        activity: Half? = nil
    ) {
        self.sequence = sequence
        self.instance = instance
        self.epoch = epoch
        self.version = version
        self.copies = copies
        self.repeated = repeated
        self.activity = activity
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        instance = try header.count("instance")
        epoch = try header.time("epoch")
        version = try header.time("version")
        copies = Int(try header.count("copies"))
        repeated = try header.flag("repeated")
        warnings = try header.objects("warnings", entries: ProducerProtocol.findingsMax, WireFinding.init)
        notes = try header.objects("notes", entries: ProducerProtocol.findingsMax, WireFinding.init)
        if let report = try PutReport(&header) { putReports = [report] }
        activity = nil
        guard let instance = try header.integer("activity_instance", in: 0...Int64(UInt32.max)) else { return }
        activity = Half(
            instance: UInt32(instance), epoch: try header.time("activity_epoch"),
            version: try header.time("activity_version"), repeated: try header.flag("activity_repeated"))
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.integer("instance", Int64(instance))
        header.integer("epoch", epoch)
        header.integer("version", version)
        header.integer("copies", Int64(copies))
        header.flag("repeated", repeated)
        put?.write(&header)
        if !warnings.isEmpty { header.objects("warnings", warnings) { $1.write(&$0) } }
        if !notes.isEmpty { header.objects("notes", notes) { $1.write(&$0) } }
        guard let activity else { return }
        header.integer("activity_instance", Int64(activity.instance))
        header.integer("activity_epoch", activity.epoch)
        header.integer("activity_version", activity.version)
        header.flag("activity_repeated", activity.repeated)
    }
}
