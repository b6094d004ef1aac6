import Delivery
import LiveActivity
import Wire

/// Turns what an owner keeps into export records.
extension TransferRecord {
    init?(_ key: Key, _ entry: ChannelEntry) {
        guard entry.takesEvents, let id = entry.channelID else { return nil }
        var record = Channel()
        (record.key, record.channelID, record.storage, record.formerIDs) = (key, id, entry.policy, entry.alsoServed)
        self = .channel(record)
    }

    init?(_ channel: Key, _ row: ActivityChannelRow, of name: Name?) {
        guard let key = Key(nameBytes: row.activity) else { return nil }
        var record = ActivityChannel()
        (record.key, record.instance, record.channel) = (key, name?.newest == nil ? 0 : row.instance, channel.name)
        (record.createdAt, record.deleteAt) = (row.createdAt, row.deleteAt)
        if let name, let state = name.current {
            record.isBehind = name.followers.channels.contains { $0.instance == row.instance && $0.lacks(state) }
        }
        self = .activityChannel(record)
    }

    init?(deviceAt slot: Int, in table: DeviceTable, apps: [String]) {
        guard let name = table.name(at: slot) else { return nil }
        var record = Device()
        (record.app, record.user, record.device) = (apps[Int(name.app)], name.user, name.device)
        if let profile = table.profile(at: slot) {
            record.traits = profile.traits
            (record.topics, record.updatedAt) = (profile.topics, profile.updatedAtMilliseconds)
        }
        record.tokens = table.tokens(at: slot).map { token in
            var entry = TransferRecord.DeviceToken()
            (entry.isStart, entry.digits) = (token.destination.kind == .startToken, token.destination.address)
            (entry.attributesType, entry.registeredAt) = (token.attributesType, token.registeredAtMilliseconds)
            entry.quarantine = token.fault?.name ?? ""
            entry.environment = TokenEnvironment(token.destination.environment)
            return entry
        }
        self = .device(record)
    }

    init?(stateOf name: Name) {
        guard let newest = name.newest else { return nil }
        func event(_ sending: Sending) -> Event {
            let outcome: EventOutcome? = name.recent.outcome(ofSequence: sending.sequence)
            var event = Event(sending.record, outcome ?? (sending.isSettled ? .unknown : .accepted))
            event.mayBeSent = !sending.isSettled && (name.hasIntent(for: sending) || sending.tally.offered > 0)
            return event
        }
        var record = State()
        (record.key, record.newest, record.previous) = (name.key, event(newest), name.beside.map(event))
        record.recent = zip(name.recent.items, name.recent.entries).map { item, entry in
            var recent = RecentEvent()
            (recent.idHash, recent.payloadHash) = (item.mark, item.content)
            (recent.instance, recent.version) = (item.instance, item.sequence)
            (recent.outcome, recent.reason) = (entry.outcome.name, entry.outcome.reason)
            return recent
        }
        self = .state(record)
    }

    init(_ request: StartRequest) {
        var record = TransferRecord.Audience()
        (record.key, record.event) = (request.name.key, Event(request.sending.record, request.outcome))
        (record.topics, record.channelStorage) = (request.targets.topics, request.targets.channelStorage)
        record.recipients = request.targets.recipients.map { recipient in
            var entry = Recipient()
            (entry.user, entry.device) = (recipient.user, recipient.device)
            return entry
        }
        record.alerts = request.targets.alerts.map { alert in
            var entry = Alert()
            (entry.language, entry.json) = (alert.language, alert.json)
            return entry
        }
        self = .audience(record)
    }

    init?(startAt place: Int, in plan: StartPlan, of key: Key) {
        let ledger: StartLedger = plan.ledger
        let (device, status) = (ledger.device(at: place), ledger.status(at: place))
        guard device.isNamed else { return nil }
        var record = Start()
        (record.key, record.instance, record.user, record.device) = (key, ledger.instance, device.user, device.device)
        (record.state, record.reason) = (status.state.name, status.reason)
        (record.since, record.marks) = (status.since, status.marks.rawValue)
        record.card = ledger.card(at: place)?.exported(from: plan)
        self = .start(record)
    }
}

extension TransferRecord.Event {
    fileprivate init(_ record: Record, _ outcome: EventOutcome) {
        self.init()
        (id, instance, version) = (record.eventID, record.instance, record.version.sequence)
        (timestamp, revision, acceptedAt) = (record.stampSeconds, record.revision, record.acceptedAtMilliseconds)
        (notBefore, expiresAt) = (record.notBeforeMilliseconds, record.expiresAtMilliseconds)
        (producer, priority, important) = (record.producer, record.priority, record.important)
        (keepsAlert, isUnstored) = (record.flags.contains(.keepsAlert), record.flags.contains(.unstored))
        (self.outcome, reason, payload) = (outcome.name, outcome.reason, Array(record.payload))
        (fallback, lifecycle) = (record.flags.contains(.fallback), record.lifecycle)
        guard let options = StartAudience(packed: record.audience) else { return }
        (user, device, fallback) = (options.user, options.device, options.fallback)
    }
}
