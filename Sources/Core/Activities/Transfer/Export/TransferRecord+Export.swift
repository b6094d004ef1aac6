import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Converts an owner's state into export records.
extension TransferRecord {
    init?(_ key: Key, _ entry: ChannelEntry) {
        guard entry.takesEvents, let id = entry.channelID else { return nil }
        var record = Channel()
        (record.key, record.channelID, record.storage, record.formerIDs) = (key, id, entry.policy, entry.alsoServed)
        (record.isPermanent, record.isAdopted) = (entry.isPermanent, entry.marks.contains(.adopted))
        self = .channel(record)
    }

    init?(_ channel: Key, _ row: ActivityChannelRow, of keyState: KeyState?) {
        guard let key = Key(nameBytes: row.activity) else { return nil }
        var record = ActivityChannel()
        (record.key, record.instance, record.channel) = (key, keyState?.newest == nil ? 0 : row.instance, channel.name)
        (record.createdAt, record.deleteAt) = (row.createdAt.milliseconds, row.deleteAt?.milliseconds)
        if let keyState, let state = keyState.current {
            record.isBehind = keyState.channels(of: row.instance).contains { $0.key == channel && $0.lacks(state) }
        }
        self = .activityChannel(record)
    }

    init?(deviceAt slot: Int, in table: DeviceTable, apps: [String]) {
        guard let name = table.name(at: slot) else { return nil }
        var record = Device()
        (record.app, record.user, record.device) = (apps[Int(name.app)], name.user, name.device)
        if let profile = table.profile(at: slot) {
            record.traits = profile.traits
            (record.topics, record.updatedAt) = (profile.topics, profile.updatedAtMilliseconds.milliseconds)
            record.mutedTopics = profile.mutedTopics
            record.endedTopics = profile.endedTopics.suffix(EndedTopic.countMax).map { ended in
                var entry = EndedTopic()
                (entry.topic, entry.endedAt) = (ended.name, ended.atMilliseconds.milliseconds)
                return entry
            }
            record.formerNames = profile.formerNames.map { former in
                var entry = Recipient()
                (entry.user, entry.device) = (former.user, former.device)
                return entry
            }
        }
        record.tokens = table.tokens(at: slot).map { token in
            var entry = TransferRecord.DeviceToken()
            (entry.isStart, entry.digits) = (token.destination.kind == .startToken, token.destination.address)
            (entry.attributesType, entry.registeredAt) = (
                token.attributesType, token.registeredAtMilliseconds.milliseconds
            )
            entry.quarantine = token.fault?.name ?? ""
            entry.environment = TokenEnvironment(token.destination.environment)
            return entry
        }
        self = .device(record)
    }

    init(_ split: AudienceSplit, of key: Key) {
        var record = Split()
        (record.key, record.id, record.shards, record.residents) = (key, split.id, split.shards, split.residents)
        self = .split(record)
    }

    init?(stateOf keyState: KeyState) {
        guard let newest = keyState.newest else { return nil }
        func event(_ stored: StoredEvent) -> Event {
            let outcome: EventOutcome? = keyState.recent.outcome(ofSequence: stored.sequence)
            var event = Event(stored.record, outcome ?? (stored.isSettled ? .unknown : .accepted))
            event.mayBeSent = !stored.isSettled && (keyState.hasIntent(for: stored) || stored.tally.offered > 0)
            return event
        }
        var record = State()
        (record.key, record.newest, record.previous) = (keyState.key, event(newest), keyState.protected.map(event))
        record.recent = zip(keyState.recent.items, keyState.recent.entries).map { item, entry in
            var recent = RecentEvent()
            (recent.idHash, recent.payloadHash) = (item.mark, item.content)
            (recent.instance, recent.version) = (item.instance, item.sequence)
            (recent.outcome, recent.reason) = (entry.outcome.name, entry.outcome.reason)
            recent.isEntry = item.isEntry
            return recent
        }
        (record.openings, record.timeline) = (keyState.openings.all, keyState.timeline)
        record.runs = keyState.runRecord
        self = .state(record)
    }
}
