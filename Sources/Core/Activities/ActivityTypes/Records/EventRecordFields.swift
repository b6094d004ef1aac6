import CarillonDelivery
package import CarillonPrimitives
package import LiveActivity
package import Wire

/// The fields of an `EventRecord` one by one, and their stored form. `EventRecord` says what each means.
///
/// Byte 0 is the layout's version; a reader refuses versions it does not know. All integers are big-endian.
@usableFromInline package struct EventRecordFields: Hashable, Sendable {
    /// The layout version of a record with neither an audience nor a lifecycle.
    static let layoutVersion: UInt8 = 5
    /// The layout version of a start with an audience, which is appended to the basic layout.
    static let startLayoutVersion: UInt8 = 6
    /// The layout version of a record with a `StoredLifecycle`. That follows the audience, which may then be empty.
    package static let lifecycleLayoutVersion: UInt8 = 7
    /// The layout version of a record that names its run. That follows the audience, and a lifecycle may follow it.
    package static let runLayoutVersion: UInt8 = 8
    /// The longest payload that a stored record may have, in bytes.
    package static let payloadBytesMax = 32_768
    /// The longest event ID and producer name that a stored record may have, in bytes.
    package static let nameBytesMax = 255

    /// An event's options, stored in one byte. A release ignores the bits that it does not know.
    @usableFromInline package struct Flags: OptionSet, Hashable, Sendable {
        @usableFromInline package var rawValue: UInt8

        @inlinable package init(rawValue: UInt8) { self.rawValue = rawValue }

        /// The event is an update with an alert, which a plain update must not replace. Bit 0 stays unused, because
        /// rows of release 0.1 may have it set.
        @inlinable package static var keepsAlert: Flags { Flags(rawValue: 2) }
        /// The event is sent with `apns-expiration: 0`, so APNs does not store it for offline phones.
        @inlinable package static var unstored: Flags { Flags(rawValue: 4) }
        /// An update or end whose alert also goes to the devices without a card.
        @inlinable package static var fallback: Flags { Flags(rawValue: 8) }
        /// The event came from a timeline entry, or an earlier one of its instance did.
        @inlinable package static var followsEntry: Flags { Flags(rawValue: 16) }
        /// Another run has since taken over the event's instance. A record without a `run` has only this.
        @inlinable package static var ofFormerRun: Flags { Flags(rawValue: 32) }
        /// The event belongs to an instance that a start with `replace` began.
        @inlinable package static var replacement: Flags { Flags(rawValue: 64) }
    }

    package var version: Version
    package var originalSequence: UInt64
    package var instance: UInt32
    package var timestampSeconds: Int64
    package var event: EventKind
    var important: Bool
    package var flags: Flags
    package var priority: UInt8
    package var revision: Optional<Int64>
    package var notBeforeMilliseconds: Optional<WallTime>
    package var expiresAtMilliseconds: Optional<WallTime>
    package var acceptedAtMilliseconds: WallTime
    package var eventID: [UInt8]
    var producer: [UInt8]
    package var audience: [UInt8]
    package var layout: PayloadLayout
    package var payload: [UInt8]
    package var lifecycle: Optional<StoredLifecycle>
    package var run: Optional<UInt64>

    /// The properties have no initial values, not even an implicit nil, because replacing one copies the whole value.
    package init(
        version: Version = Version(epoch: 0, sequence: 0), originalSequence: UInt64 = 0, instance: UInt32 = 0,
        timestampSeconds: Int64 = 0, event: EventKind = EventKind.update, important: Bool = false, flags: Flags = [],
        priority: UInt8 = 0, revision: Int64? = nil, notBeforeMilliseconds: WallTime? = nil,
        expiresAtMilliseconds: WallTime? = nil, acceptedAtMilliseconds: WallTime = .zero, eventID: [UInt8] = [],
        producer: [UInt8] = [], audience: [UInt8] = [],
        layout: PayloadLayout = PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace),
        payload: [UInt8] = [], lifecycle: StoredLifecycle? = nil, run: UInt64? = nil
    ) {
        self.version = version
        self.originalSequence = originalSequence
        self.instance = instance
        self.timestampSeconds = timestampSeconds
        self.event = event
        self.important = important
        self.flags = flags
        self.priority = priority
        self.revision = revision
        self.notBeforeMilliseconds = notBeforeMilliseconds
        self.expiresAtMilliseconds = expiresAtMilliseconds
        self.acceptedAtMilliseconds = acceptedAtMilliseconds
        self.eventID = eventID
        self.producer = producer
        self.audience = audience
        self.layout = layout
        self.payload = payload
        self.lifecycle = lifecycle
        self.run = run
    }

    /// Encodes the fields with an empty list of recent events, or validates and decodes a row's value. Decoding skips
    /// the event ID, producer and payload instead of copying them. Returns the byte range of the recent events.
    mutating func code(_ coder: inout Coder) -> Range<Int> {
        var form = audience.isEmpty ? Self.layoutVersion : Self.startLayoutVersion
        if lifecycle != nil { form = Self.lifecycleLayoutVersion }
        if run != nil { form = Self.runLayoutVersion }
        coder.field(&form)
        coder.require(form >= Self.layoutVersion && form <= Self.runLayoutVersion)
        coder.field(&version.epoch)
        coder.field(&version.sequence)
        coder.field(&originalSequence)
        coder.require(originalSequence <= version.sequence && version.sequence <= Version.sequenceMax)
        coder.field(&instance)
        coder.require(instance > 0)
        coder.field(&timestampSeconds)
        coder.choice(&event)
        coder.field(&important)
        // Unknown flags are accepted, so that a later release can add some that this one may ignore.
        coder.field(&flags.rawValue)
        coder.field(&priority)
        coder.optional(&revision)
        coder.optional(&notBeforeMilliseconds.milliseconds)
        coder.optional(&expiresAtMilliseconds.milliseconds)
        coder.field(&acceptedAtMilliseconds.milliseconds)
        _ = eventID.withUnsafeBytes { coder.place(of: $0, limit: Self.nameBytesMax) }
        _ = producer.withUnsafeBytes { coder.place(of: $0, limit: Self.nameBytesMax) }
        layout.code(&coder)
        let place = payload.withUnsafeBytes { coder.place(of: $0, limit: Self.payloadBytesMax) }
        coder.require(layout.fits(payloadBytes: place.count))
        if coder.isReading { RecentEvents.check(&coder) } else { coder.write(0 as UInt8) }
        let recent = place.upperBound..<coder.offset
        guard form != Self.layoutVersion else { return recent }
        coder.bytes(&audience, limit: StartAudience.bytesMax)
        var hasLifecycle: Bool = form == Self.lifecycleLayoutVersion
        if form == Self.runLayoutVersion {
            run = coder.coded(run ?? 0)
            hasLifecycle = coder.coded(UInt8(lifecycle == nil ? 0 : 1)) != 0
        }
        if hasLifecycle {
            lifecycle = lifecycle ?? StoredLifecycle()
            lifecycle?.code(row: &coder)
        }
        coder.require(form > Self.startLayoutVersion && audience.isEmpty || StartAudience(packed: audience) != nil)
        return recent
    }

    /// The byte offsets of the leading fields in an encoded record, up to the first one whose length varies.
    @usableFromInline enum Offset: Int {
        case epoch = 1, sequence = 9, originalSequence = 17, instance = 25, timestamp = 29, event = 37, important = 38,
            flags = 39
        case priority = 40, revision = 41
    }

    /// The size of an encoded `PayloadLayout`, in bytes.
    static let layoutBytes = 9
}
