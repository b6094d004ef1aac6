package import ActivityTypes
package import Codes
import CoreTypes
import Delivery
import Events
package import Keys
import Primitives
package import Rows
package import Wire

/// Adds the audiences, start records and automatic channels of an export. The caller has checked their keys.
package final class CardImporter {
    private let context: OwnerContext
    private let events: EventLayer
    private let records: StartRecords
    private let limits: StartLimits
    private let overdue: OverdueStarts
    private let reconciler: StartReconciler
    private let channels: ActivityChannels

    init(
        context: OwnerContext, events: EventLayer, records: StartRecords, limits: StartLimits, overdue: OverdueStarts,
        reconciler: StartReconciler, channels: ActivityChannels
    ) {
        self.context = context
        self.events = events
        self.records = records
        self.limits = limits
        self.overdue = overdue
        self.reconciler = reconciler
        self.channels = channels
    }

    private var now: Moment { context.now }

    /// Whether the first audience of the activity is stored, on which its start records depend.
    package func hasAudience(_ name: Name) -> Bool { records[name]?.anchor?.storage == .ownRow }

    /// Whether the line completes a known start; nil if the start is unknown. A state that is a start has a request
    /// without targets.
    package func completes(_ audience: TransferRecord.Audience, of name: Name, opens: Bool) -> Bool? {
        request(for: audience, of: name).map {
            $0.sending.isRetired && $0.sending.record.acceptedAtMilliseconds == audience.event.acceptedAt
                && (opens || $0.storage != .ownRow)
        }
    }

    package func add(
        _ audience: TransferRecord.Audience, _ fields: RecordFields, options: StartAudience, outcome: EventOutcome,
        to name: Name
    ) {
        let known: StartRequest? = request(for: audience, of: name)
        var fields: RecordFields = fields
        fields.born = known?.sending.born ?? freeSequence(for: audience.event, in: name)
        fields.version.sequence = fields.born
        let request: StartRequest = StartRequest(
            Sending(loaded: Record(fields), ticket: name.tickets.current), options: options,
            targets: StartTargets(audience), in: records.plan(of: name))
        request.outcome = outcome
        install(request, replacing: known)
    }

    /// Returns false if the record needs an audience that has not been imported.
    package func add(_ start: TransferRecord.Start, as state: StartState, to name: Name) throws(Fault) -> Bool {
        let status: StartLedger.Status = StartLedger.Status(
            state: state == .sending ? .unknown : state, marks: StartLedger.Marks(rawValue: start.marks),
            reason: start.reason)
        let plan: StartPlan = records.plan(of: name)
        if status.marks.contains(.ofTopic) {
            guard hasAudience(name) else { return false }
        } else if !limits.hasRoom(in: plan) {
            let most: Int = context.settings.startsPerActivityMax
            throw Fault(.producerLimit, "\(start.key.name) has its maximum of \(most) starts")
        }
        let device: DeviceName = DeviceName(app: name.account.app, user: start.user, device: start.device)
        let place: Int = records.put(status, of: device, at: nil, in: plan, since: start.since)
        overdue.watch(place, in: plan, attributesType: [])
        if let card = start.card { records.setCard(Card(card), at: place, in: plan) }
        return true
    }

    package func isLinked(_ channel: Key) -> Bool { channels.isLinked(channel) }

    package func link(_ channel: Key, _ row: ActivityChannelRow, in shard: UInt16, to name: Name?) {
        context.buffer.write(shard, .activityChannel, Array(channel.nameBytes), row.bytes)
        channels.load(row, of: channel, in: shard)
        if let name, name.hasEnded { channels.noteEnd(of: name) }
    }

    /// Writes what was added in this batch.
    package func flush() {
        records.flushSoon()
        records.flushIfDue()
    }

    private func request(for audience: TransferRecord.Audience, of name: Name) -> StartRequest? {
        records[name]?.requests[EventID.mark(of: audience.event.id)]
    }

    /// Only the start that began the instance keeps its version, since the key may have used the others by now.
    private func freeSequence(for event: TransferRecord.Event, in name: Name) -> UInt64 {
        let isOwn: Bool =
            name.recent.find(id: event.id, instance: event.instance)?.sequence == event.version
            || name.recent.items.allSatisfy { $0.sequence > event.version }
        if isOwn, records[name]?.anchor == nil, name.sending(born: event.version) == nil {
            return event.version
        }
        return name.nextSequence()
    }

    private func install(_ request: StartRequest, replacing known: StartRequest?) {
        let (name, plan, sending) = (request.name, request.plan, request.sending)
        if let known { reconciler.stop(known, as: .expired) }
        if let anchor = plan.anchor, anchor !== known {
            if anchor.storage != .ownRow { records.store(anchor) }
        } else {
            plan.anchor = request
        }
        if name.restore(importedStart: sending, outcome: request.outcome, replacing: known?.sending) {
            events.writer.touchRecord(name)
            events.writer.touchSettlement(name)
        }
        events.idleEnds.watch(loaded: name, now: now)
        request.loadedAt = now.wallMilliseconds
        name.noteUse(stored: request.dueAt)
        records.store(request)
        reconciler.open(request)
        if sending.isRetired { reconciler.stop(request, as: .expired) }
    }
}

extension StartTargets {
    /// Nil if only the event names the recipient.
    fileprivate init?(_ audience: TransferRecord.Audience) {
        let isSingle: Bool = !audience.event.user.isEmpty || !audience.event.device.isEmpty
        if isSingle, audience.topics.isEmpty, audience.recipients.isEmpty { return nil }
        self.init(
            topics: audience.topics, recipients: audience.recipients.map { Recipient(user: $0.user, device: $0.device) }
        )
        alerts = audience.alerts.map { Alert(language: $0.language, json: $0.json) }
        channelStorage = audience.channelStorage
    }
}
