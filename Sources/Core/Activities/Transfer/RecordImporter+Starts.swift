import Codes
import Delivery
import LiveActivity
import Primitives
import Wire

/// Imports audiences and start records. An audience is stored closed, because it would start every device whose record
/// has not arrived yet. The client opens it with a second request, after the whole file is stored.
extension RecordImporter {
    private static let states: [StartState] = (0...UInt8.max).compactMap(StartState.init)

    func missing(_ type: String, of key: Key) -> Fault {
        Fault(.badField, "the `\(type)` line of \(key.name) must be imported before this one")
    }

    func add(_ audience: TransferRecord.Audience) throws(Fault) -> Bool {
        let (key, instance) = (audience.key, audience.event.instance)
        var event = try ImportedEvent(audience.event, of: key, epoch: core.shards[core.shards.shard(of: key)].epoch)
        guard let recipient = StartAudience(packed: event.fields.audience) else {
            throw Fault(.badField, "the `event` of an audience must be a start", at: "event")
        }
        guard let name = try find(key), name.newest != nil else {
            guard options.isDryRun else { throw missing("state", of: key) }
            return true
        }
        guard instance <= name.instance else { throw conflict(name, instance) }
        let opens: Bool = options.opensAudiences && options.keepsAlive(audience.event, now: now.wallMilliseconds)
        let known: StartRequest? = core.starts.records[name]?.requests[EventID.mark(of: audience.event.id)]
        // A state that is a start has a request without targets, which this line completes.
        let isIncomplete: Bool? = known.map {
            $0.sending.isRetired && $0.sending.record.acceptedAtMilliseconds == audience.event.acceptedAt
                && (opens || $0.storage != .ownRow)
        }
        guard instance == name.instance, isIncomplete ?? !options.opensAudiences else { return false }
        guard !options.isDryRun else { return true }
        if !opens { event.retire() }
        let sequence: UInt64 = known?.sending.born ?? freeSequence(for: audience.event, in: name)
        (event.fields.version.sequence, event.fields.born) = (sequence, sequence)
        let sending = Sending(loaded: Record(event.fields), ticket: name.tickets.current)
        let request = StartRequest(
            sending, options: recipient, targets: StartTargets(audience), in: core.starts.records.plan(of: name))
        request.outcome = event.outcome
        install(request, replacing: known)
        return true
    }

    /// Only the start that began the instance keeps its version, since the key may have used the others by now.
    private func freeSequence(for event: TransferRecord.Event, in name: Name) -> UInt64 {
        let isOwn: Bool =
            name.recent.find(id: event.id, instance: event.instance)?.sequence == event.version
            || name.recent.items.allSatisfy { $0.sequence > event.version }
        if isOwn, core.starts.records[name]?.anchor == nil, name.sending(born: event.version) == nil {
            return event.version
        }
        return name.nextSequence()
    }

    private func install(_ request: StartRequest, replacing known: StartRequest?) {
        let (name, plan, sending) = (request.name, request.plan, request.sending)
        if let known { core.starts.reconciler.stop(known, as: .expired) }
        if let anchor = plan.anchor, anchor !== known {
            if anchor.storage != .ownRow { core.starts.records.store(anchor) }
        } else {
            plan.anchor = request
        }
        if name.restore(importedStart: sending, outcome: request.outcome, replacing: known?.sending) {
            core.buffer.touchRecord(name)
            core.buffer.touchSettlement(name)
        }
        core.retention.idleEnds.watch(loaded: name, now: now)
        request.loadedAt = now.wallMilliseconds
        name.noteUse(stored: request.dueAt)
        core.starts.records.store(request)
        core.starts.reconciler.open(request)
        if sending.isRetired { core.starts.reconciler.stop(request, as: .expired) }
    }

    func add(_ start: TransferRecord.Start) throws(Fault) -> Bool {
        let state: StartState = try Self.states.named(start.state, by: \.name, field: "state")
        let status = StartLedger.Status(
            state: state == .sending ? .unknown : state, marks: StartLedger.Marks(rawValue: start.marks),
            reason: start.reason)
        let (known, records) = (try find(start.key), core.starts.records)
        guard known?.newest != nil || !options.isDryRun else { return true }
        let name: Name
        if let known { name = known } else { name = try findOrCreate(start.key, usedAt: start.since) }
        guard start.instance <= name.instance else { throw conflict(name, start.instance) }
        let device = DeviceName(app: name.account.app, user: start.user, device: start.device)
        guard start.instance == records[name]?.instance ?? name.instance,
            records[name]?.ledger.place(of: device) == nil,
            !core.registry.wasErased(device, since: start.since)
        else { return false }
        guard !options.isDryRun else { return true }
        let (plan, settings) = (records.plan(of: name), core.context.settings)
        if status.marks.contains(.ofTopic) {
            guard plan.anchor?.storage == .ownRow else { throw missing("audience", of: start.key) }
        } else if !core.starts.limits.hasRoom(in: plan) {
            throw Fault(.producerLimit, "\(start.key.name) has its maximum of \(settings.startsPerActivityMax) starts")
        }
        let place: Int = records.put(status, of: device, at: nil, in: plan, since: start.since)
        core.starts.overdue.watch(place, in: plan, attributesType: [])
        if let card = start.card { records.setCard(Card(card), at: place, in: plan) }
        return true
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
