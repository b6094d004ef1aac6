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
        record.key = key
        record.channelID = id
        record.storage = entry.policy
        record.formerIDs = entry.alsoServed.map(\.id)
        record.isPermanent = entry.isPermanent
        record.isAdopted = entry.marks.contains(.adopted)
        self = .channel(record)
    }

    init?(_ channel: Key, _ row: ActivityChannelRow, of keyState: KeyState?) {
        guard let key = Key(nameBytes: row.activity) else { return nil }
        var record = ActivityChannel()
        record.key = key
        record.instance = keyState?.newest == nil ? 0 : row.instance
        record.channel = channel.name
        record.createdAt = row.createdAt.milliseconds
        record.deleteAt = row.deleteAt?.milliseconds
        if let keyState, let state = keyState.current {
            record.isBehind = keyState.channels(of: row.instance).contains { $0.key == channel && $0.lacks(state) }
        }
        self = .activityChannel(record)
    }

    init?(deviceAt slot: Int, in table: DeviceTable, apps: [String]) {
        guard let name = table.name(at: slot) else { return nil }
        var record = Device()
        record.app = apps[Int(name.app)]
        record.user = name.user
        record.device = name.device
        if let profile = table.profile(at: slot) {
            record.traits = profile.traits
            record.topics = profile.topics
            record.updatedAt = profile.updatedAtMilliseconds.milliseconds
            record.mutedTopics = profile.mutedTopics
            record.endedTopics = profile.endedTopics.suffix(EndedTopic.countMax).map { ended in
                var entry = EndedTopic()
                entry.topic = ended.name
                entry.endedAt = ended.atMilliseconds.milliseconds
                return entry
            }
            record.formerNames = profile.formerNames.map { former in
                var entry = Recipient()
                entry.user = former.user
                entry.device = former.device
                return entry
            }
        }
        record.tokens = table.tokens(at: slot).map { token in
            var entry = TransferRecord.DeviceToken()
            entry.isStart = token.destination.kind == .startToken
            entry.digits = token.destination.address
            entry.attributesType = token.attributesType
            entry.registeredAt = token.registeredAtMilliseconds.milliseconds
            entry.quarantine = token.fault?.name ?? ""
            entry.environment = TokenEnvironment(token.destination.environment)
            return entry
        }
        self = .device(record)
    }

    init(_ split: AudienceSplit, of key: Key) {
        var record = Split()
        record.key = key
        record.id = split.id
        record.shards = split.shards
        record.residents = split.residents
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
        record.key = keyState.key
        record.newest = event(newest)
        record.previous = keyState.protected.map(event)
        record.recent = zip(keyState.recent.items, keyState.recent.entries).map { item, entry in
            var recent = RecentEvent()
            recent.idHash = item.mark
            recent.payloadHash = item.content
            recent.instance = item.instance
            recent.version = item.sequence
            recent.outcome = entry.outcome.name
            recent.reason = entry.outcome.reason
            recent.isEntry = item.isEntry
            return recent
        }
        record.openings = keyState.openings.all
        record.alerts = keyState.knownAlerts.all
        record.timeline = keyState.timeline
        record.runs = keyState.runRecord
        self = .state(record)
    }
}
