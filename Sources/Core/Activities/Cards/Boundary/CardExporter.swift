import CarillonActivityTypes
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
package import Wire

/// Turns cards into export records.
package struct CardExporter {
    let records: StartRecords
    let channels: ActivityChannels
    let frozen: FrozenCounter

    /// The channels that Carillon has created for topic starts, in all of this node's shards and in no order.
    package var links: [(shard: UInt16, key: Key, row: ActivityChannelRow)] { channels.rows }

    /// The export sections of an instance's starts and start records, and of the former starts, with four consecutive
    /// IDs from `firstID`.
    package func sections(of keyState: KeyState, instance: UInt32, firstID: UInt64) -> [ExportSection] {
        let own: [ExportSection] = planSections(of: keyState, instance: instance, firstID: firstID)
        guard let table = records.formerStarts.tables[keyState] else { return own }
        let former = ExportSection(id: firstID + 3, count: table.starts.count) { index in
            let start: FormerStart = table.starts.entry(at: index).value
            return start.instance < instance ? TransferRecord(start, of: keyState.key) : nil
        }
        return own + [former]
    }

    private func planSections(of keyState: KeyState, instance: UInt32, firstID: UInt64) -> [ExportSection] {
        guard let plan = records[keyState], plan.instance == instance else { return [] }
        let key: Key = keyState.key
        let rules: FreezeRules = frozen.rules(for: plan)
        return [
            ExportSection(id: firstID, count: 1) { _ in plan.anchor.map { TransferRecord($0) } },
            ExportSection(id: firstID + 1, count: plan.requests.count) { index in
                let request: StartRequest = plan.requests.entry(at: index).value
                return request === plan.anchor ? nil : TransferRecord(request)
            },
            ExportSection(id: firstID + 2, count: plan.ledger.count, isReadBackward: false) {
                TransferRecord(startAt: $0, in: plan, of: key, rules)
            },
        ]
    }
}

extension TransferRecord {
    fileprivate init(_ request: StartRequest) {
        var record = TransferRecord.Audience()
        record.key = request.keyState.key
        record.event = Event(request.storedEvent.record, request.outcome)
        record.topics = request.targets.topics
        record.channelStorage = request.targets.channelStorage
        record.recipients = request.targets.recipients.map { recipient in
            var entry = Recipient()
            entry.user = recipient.user
            entry.device = recipient.device
            return entry
        }
        record.alerts = request.targets.alerts.map { alert in
            var entry = Alert()
            entry.language = alert.language
            entry.json = alert.json
            return entry
        }
        self = .audience(record)
    }

    /// A start record of an earlier instance; nil if its token has come.
    fileprivate init?(_ start: FormerStart, of key: Key) {
        guard start.tokenMark == nil else { return nil }
        var record = Start()
        record.key = key
        record.instance = start.instance
        record.user = start.name.user
        record.device = start.name.device
        record.state = StartState.overdue.name
        record.since = start.since.milliseconds
        record.marks = CardMarks.sent.rawValue
        self = .start(record)
    }

    fileprivate init?(startAt ordinal: Int, in plan: StartPlan, of key: Key, _ rules: FreezeRules) {
        let ledger: StartLedger = plan.ledger
        let device = ledger.device(at: ordinal)
        let status = ledger.status(at: ordinal)
        guard device.isNamed else { return nil }
        var record = Start()
        record.key = key
        record.instance = ledger.instance
        record.user = device.user
        record.device = device.device
        record.state = status.state.name
        record.reason = status.state.hasFailed ? status.reason : rules.exportedLabel(of: status).text
        record.since = status.since.milliseconds
        record.marks = status.marks.rawValue
        record.card = ledger.storedCard(at: ordinal).flatMap {
            $0.exported(startID: plan.requests[$0.card.request]?.storedEvent.record.eventID)
        }
        self = .start(record)
    }
}
