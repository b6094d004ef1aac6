import CarillonCoreTypes
package import CarillonPrimitives
import LiveActivity
package import Wire

/// An event or other change that a split activity has accepted. Each of its partitions applies these changes in the
/// same order.
package struct ActivityChange: Hashable, Sendable {
    /// What the change does. Raw values are stored, so never renumber them.
    package enum Kind: UInt8, Sendable {
        case event, move, cancellation
        /// Resends the newest event or a scheduled start to a partition that lacks it after an import or a data loss.
        case repair
        /// Tells the partitions about the users whose cards a producer had ended before the activity was split.
        case revocation
    }

    /// The change's position in the activity's `ChangeLog`, which orders the changes that are sent to its partitions.
    package var position = Version(epoch: 0, sequence: 0)
    package private(set) var kind: Kind = .event
    /// The encoded `EventRecord` of an `event` or `repair`; empty for the other kinds.
    private var recordBytes: [UInt8] = []
    private var targets: StartTargets?
    private var channelsMax: Int64 = 0
    private var startsMax: Int64 = 0
    /// The event ID of the scheduled start to move or cancel; empty means all scheduled starts.
    private var eventID: [UInt8] = []
    private var notBeforeMilliseconds: WallTime = .zero

    package init() {}

    package init(
        _ kind: Kind = .event, _ record: EventRecord, targets: StartTargets? = nil, channelsMax: Int = .max,
        startsMax: Int = .max
    ) {
        var record: EventRecord = record
        var none = RecentEvents()
        recordBytes = record.moveIntoRow(.record, key: [], recent: &none).bytes
        self.kind = kind
        self.targets = targets
        self.channelsMax = Int64(channelsMax)
        self.startsMax = Int64(startsMax)
    }

    package init(_ input: ScheduleInput) {
        kind = .cancellation
        eventID = input.eventID ?? []
        if case .move(let time) = input.operation {
            kind = .move
            notBeforeMilliseconds = time
        }
    }

    /// Makes a `revocation` for the users of `devices`. One device is enough to identify each user.
    package init(revoking devices: some Sequence<DeviceName>) {
        kind = .revocation
        targets = StartTargets(recipients: devices.map { StartTargets.Recipient(user: $0.user, device: $0.device) })
    }

    package func revokedDevices(app: UInt16) -> [DeviceName] { targets?.names(app: app) ?? [] }

    package var record: EventRecord? {
        EventRecord.decode(RowContent(kind: StoredKind.record.rawValue, bytes: recordBytes, keyCount: 0))?.record
    }

    /// Returns whether the change is an update of `instance` that was not marked yet.
    package mutating func markAsOfFormerRun(in instance: UInt32) -> Bool {
        guard var record, record.event == .update, record.instance == instance, !record.flags.contains(.ofFormerRun)
        else { return false }
        record.fields.flags.insert(.ofFormerRun)
        recordBytes = ActivityChange(kind, record).recordBytes
        return true
    }

    package func schedule(for key: Key) -> ScheduleInput {
        ScheduleInput(
            origin: 0, kind == .move ? .move(notBeforeMilliseconds: notBeforeMilliseconds) : .cancel, key: key,
            eventID: eventID.isEmpty ? nil : eventID)
    }

    /// The change's event as an input for the partition `key`; nil if the change carries no event. The automatic end is
    /// removed, because the activity publishes that itself.
    package func event(for key: Key, app: UInt16, now: WallTime) -> PublishInput? {
        guard let record else { return nil }
        let acceptedAt: WallTime = min(now, record.acceptedAtMilliseconds)
        var lifecycle: StoredLifecycle? = record.lifecycle
        lifecycle?.idleEndSeconds = 0
        var event = PublishInput(
            origin: 0, producer: record.producer, app: app, key: key, instance: record.instance, begins: false,
            replaces: record.flags.contains(.replacement), eventID: record.eventID, event: record.event,
            important: record.important, priority: record.priority, revision: record.revision,
            notBeforeMilliseconds: record.notBeforeMilliseconds,
            expiresAtMilliseconds: record.expiry(ofCopyAcceptedAt: acceptedAt), acceptedAtMilliseconds: acceptedAt,
            audience: StartAudience(packed: record.audience), targets: targets, payload: Array(record.payload),
            layout: record.layout, wantsReceipts: false, conflates: !record.flags.contains(.keepsAlert),
            isUnstored: record.flags.contains(.unstored), wantsFallback: record.flags.contains(.fallback),
            isEntry: false, lifecycle: LifecycleOptions(), storedLifecycle: lifecycle, timeline: nil,
            limits: PublishInput.Limits(keys: .max, starts: Int(startsMax), channels: Int(channelsMax)))
        event.run = record.run
        return event
    }

    package mutating func code(_ coder: inout Coder) {
        position.code(&coder)
        coder.choice(&kind)
        coder.bytes(&recordBytes, limit: Int(UInt16.max))
        coder.require(kind != .event && kind != .repair || record != nil)
        coder.optional(&targets, blank: StartTargets()) { $0.code(&$1) }
        coder.field(&channelsMax)
        coder.field(&startsMax)
        coder.bytes(&eventID, limit: EventID.bytesMax)
        coder.time(&notBeforeMilliseconds)
    }
}

extension Version {
    package static let zero = Version(epoch: 0, sequence: 0)

    package mutating func code(_ coder: inout Coder) {
        coder.field(&epoch)
        coder.field(&sequence)
        coder.require(sequence <= Self.sequenceMax)
    }
}
