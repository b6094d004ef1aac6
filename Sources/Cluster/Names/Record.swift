import Delivery
public import LiveActivity

/// Whether an instance still takes events.
public enum InstanceState: UInt8, Sendable, CaseIterable {
    /// The instance takes events.
    case live = 1
    /// The instance's `end` was accepted; this state is final.
    case ended = 2

    /// The state's name in the protocol and on the command line.
    public var name: String { self == .live ? "live" : "ended" }
}

/// The most recent message of a name: what is stored, copied and brought to the devices.
///
/// The fields are ordered to leave little padding (`InstanceSizeTests`).
public struct Record: Hashable, Sendable {
    /// The record's version. A fresh stamp makes a new version of the same event.
    public var version: Version
    /// Sequence of the first version of this event: stays when a fresh stamp is given, so that an alert's intent is
    /// found again.
    public var born: UInt64
    /// `aps.timestamp` in seconds since 1970.
    public var stampSeconds: Int64
    /// When the event was accepted, in milliseconds since 1970.
    public var acceptedAtMilliseconds: Int64
    /// The caller's event ID, 1…64 bytes.
    public var eventID: [UInt8]
    /// Name of the producer, for its receipts.
    public var producer: [UInt8]
    /// The packed `StartAudience` of an activity's start; empty for other events.
    var audience: [UInt8]
    /// Once the record is written, its payload is a part of its row in the shard's table, and so lies in memory once.
    var storedPayload: SharedBytes
    /// Highest revision that a producer gave for this instance; nil when none did.
    public var revision: Int64?
    /// start, update or end.
    public var event: EventKind
    /// Keeps a waiting place of its own until sent or expired.
    public var important: Bool
    /// `apns-priority`: 5 or 10.
    public var priority: UInt8
    /// Which instance of the name it belongs to, from 1.
    public var instance: UInt32
    /// Not to be sent earlier, in milliseconds since 1970.
    public var notBeforeMilliseconds: Int64?
    /// When the event expires, in milliseconds since 1970.
    public var expiresAtMilliseconds: Int64?
    /// The positions of the stamp and the alert in the payload.
    public var layout: PayloadLayout

    /// Makes a record from its parts. Times are clamped to a safe range, because producers may send any number, and
    /// disks and replicas hold what they sent.
    public init(
        version: Version, born: UInt64, instance: UInt32, stampSeconds: Int64, event: EventKind, important: Bool,
        priority: UInt8, revision: Int64?, notBeforeMilliseconds: Int64?, expiresAtMilliseconds: Int64?,
        acceptedAtMilliseconds: Int64, eventID: [UInt8], producer: [UInt8], audience: StartAudience? = nil,
        layout: PayloadLayout, payload: [UInt8]
    ) {
        self.version = version
        self.born = born
        self.instance = instance
        self.stampSeconds = Moment.bounded(seconds: stampSeconds)
        self.event = event
        self.important = important
        self.priority = priority
        self.revision = revision
        self.notBeforeMilliseconds = notBeforeMilliseconds.map(Moment.bounded(milliseconds:))
        self.expiresAtMilliseconds = expiresAtMilliseconds.map(Moment.bounded(milliseconds:))
        self.acceptedAtMilliseconds = Moment.bounded(milliseconds: acceptedAtMilliseconds)
        self.eventID = eventID
        self.producer = producer
        self.audience = audience?.packed ?? []
        self.layout = layout
        storedPayload = SharedBytes(payload.indices, of: payload)
    }

    /// The payload as the producer wrote it.
    public var payload: ArraySlice<UInt8> { storedPayload.slice }

    /// Ended by its `end`, else live.
    public var state: InstanceState { event == .end ? .ended : .live }
}
