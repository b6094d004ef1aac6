import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// An event of an export, checked and in the form in which an owner stores it.
struct ImportedEvent {
    var fields: EventRecordFields
    private(set) var outcome: EventOutcome
    let mayBeSent: Bool
    /// The event as the import report lists it; nil unless it was scheduled and has no outcome, or was lost.
    let plan: PlanView?

    init(_ event: TransferRecord.Event, of key: Key, epoch: UInt64) throws(Fault) {
        // Lint errors are ignored, because an earlier release may have accepted what this one would refuse.
        let payload: [UInt8] = event.payload
        func inspect(as kind: RequestKind) -> PayloadReport {
            PayloadInspector().inspect(payload.span, as: kind, nowMilliseconds: event.acceptedAt)
        }
        var report: PayloadReport = inspect(as: .device)
        if report.event ?? .start == .start { report = inspect(as: .start) }
        guard let kind = report.event, let layout = report.uncheckedLayout,
            payload.count - Int(layout.stampLength) <= RequestKind.broadcast.payloadBytesMax
        else { throw Fault(.badField, "`payload` is not a Live Activity payload; see `carillon lint`", at: "payload") }
        var flags: EventRecordFields.Flags = event.keepsAlert ? .keepsAlert : []
        if event.isUnstored { flags.insert(.unstored) }
        if event.isOfFormerRun { flags.insert(.ofFormerRun) }
        if event.fallback, kind != .start { flags.insert(.fallback) }
        fields = EventRecordFields(
            version: Version(epoch: epoch, sequence: event.version), originalSequence: event.version,
            instance: event.instance,
            timestampSeconds: event.timestamp, event: kind, important: event.important, flags: flags,
            priority: event.priority, revision: event.revision,
            notBeforeMilliseconds: event.notBefore.map(WallTime.init(milliseconds:)),
            expiresAtMilliseconds: event.expiresAt.map(WallTime.init(milliseconds:)),
            acceptedAtMilliseconds: WallTime(milliseconds: event.acceptedAt), eventID: event.id,
            producer: event.producer, layout: layout, payload: report.payloadWithoutNulls ?? payload,
            lifecycle: event.lifecycle, run: event.run)
        outcome = try EventOutcome(name: event.outcome, reason: event.reason)
        mayBeSent = event.mayBeSent
        let record = EventRecord(fields)
        plan = [.lost, .pending].contains(record.state(isSettled: outcome.isFinal)) ? record.plan : nil
        guard kind == .start else { return }
        var options = StartAudience(
            user: event.user, device: event.device,
            attributesType: Array(report.attributesTypeRange.map { payload[$0] } ?? []),
            followsChannel: report.followsChannel, fallback: event.fallback)
        options.isLasting = event.isLasting
        options.isStaleFromEvent = event.isStaleFromEvent
        options.channelCardsSince = event.channelCardsSince.map(WallTime.init(milliseconds:))
        guard key.kind == .activity, options.isShort else {
            throw Fault(.badField, "a start needs an activity and an attributes type of at most 128 bytes")
        }
        fields.audience = options.packed
    }

    var sequence: UInt64 { fields.version.sequence }

    /// Whether the event may still be sent after the import.
    func survives(_ loss: DataLoss) -> Bool {
        let record = EventRecord(fields)
        let state: FutureState = record.state(isSettled: outcome.isFinal)
        return state.isOpen && !loss.affects(state, dueAt: record.dueAtMilliseconds, mayHaveLeft: mayBeSent)
    }

    /// Keeps the event from ever being sent, even to later subscribers or by later owners. A start is opened again if
    /// the import's last step lets it take new devices.
    mutating func close(by cause: FutureState.Event) {
        var record = EventRecord(fields)
        record.apply(cause, isSettled: outcome.isFinal)
        fields = record.fields
        fields.lifecycle?.idleEndSeconds = 0
        if !outcome.isFinal { outcome = .unknown }
    }
}

extension EventOutcome {
    fileprivate init(name: String, reason: String) throws(Fault) {
        let all: [EventOutcome] = [.accepted, .apnsAccepted, .superseded, .expired, .failed(reason: reason), .unknown]
        self = try all.named(name, by: \.name, field: "outcome")
    }
}

extension RecentEvents {
    /// Builds a key's recent events from an export's `list`. The imported `events` are added if it lacks them, and
    /// their outcomes override the list's.
    init(_ list: [TransferRecord.RecentEvent], with events: [ImportedEvent]) throws(Fault) {
        let items: [Item] = list.map {
            var item = Item(
                mark: $0.idHash, sequence: $0.version, instance: $0.instance, code: 0, content: $0.payloadHash)
            item.isEntry = $0.isEntry
            return item
        }
        let bytes: [UInt8] = Self.encode(items, reasons: UnsafeRawBufferPointer(start: nil, count: 0))
        self.init(checked: bytes.indices, of: bytes)
        for entry in list {
            let outcome = try EventOutcome(name: entry.outcome, reason: entry.reason)
            settle(entry.version, outcome.isFinal ? outcome : .unknown)
        }
        for event in events {
            let fields = event.fields
            let isNewest = event.sequence == events.last?.sequence
            if outcome(ofSequence: event.sequence) == nil, isNewest || list.isEmpty {
                let content: UInt16 = fields.lifecycle?.payloadHash ?? Self.content(of: fields.payload, fields.layout)
                append(id: fields.eventID, content: content, sequence: event.sequence, instance: fields.instance)
            }
            settle(event.sequence, event.outcome)
        }
    }
}

extension Array {
    /// Returns the element whose name is `word`, or throws an error that lists the valid names.
    func named(_ word: String, by name: (Element) -> String, field: String) throws(Fault) -> Element {
        if let found = first(where: { name($0) == word }) { return found }
        throw Fault(.badField, "`\(field)` must be one of \(map(name).joined(separator: ", "))", at: field)
    }
}
