internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCards
import CarillonPrimitives
internal import CarillonTransfer
internal import Wire

/// Joins what is stored of a key's past with the details that are still in its owner's memory.
struct KeyPast {
    private let view: KeyView
    private let stored: KeyHistory?
    private let acceptedEvents: AcceptedEvents
    private let times: [UInt64: (first: Int64, settled: Int64?)]
    private let showsPayloads: Bool

    init(_ view: KeyView, stored: KeyHistory?, remembered: EventHistory, showsPayloads: Bool) {
        self.view = view
        self.stored = stored
        self.showsPayloads = showsPayloads
        acceptedEvents = remembered.acceptedEvents
        times = remembered.trace.times(of: view.row.key)
    }

    var recentEvents: [RecentEventReport] {
        let records: [EventRecord] =
            (view.record.map { [$0] } ?? []) + (stored?.starts.map(\.record) ?? [])
            + acceptedEvents.records(of: view.row.key, marks: Set(view.events.map(\.mark)))
        return view.events.map { event in
            let record: EventRecord? = records.first { $0.instance == event.instance && $0.eventMark == event.mark }
            var report: RecentEventReport = self.report(record, mark: event.mark, outcome: event.outcome)
            report.instance = Int64(event.instance)
            report.sequence = Int64(clamping: event.sequence)
            return report
        }
    }

    var history: HistoryReport? {
        guard let stored else { return nil }
        var report = HistoryReport()
        report.otherEvents = otherEvents(stored)
        report.steps = stored.steps.map { HistoryReport.Step($0) }
        report.hasMoreDevices = stored.hasMoreDevices
        report.revision = stored.revision
        report.attributesType = stored.attributesType
        if showsPayloads { report.attributes = stored.attributes.map { .stored($0) } }
        return report
    }

    /// The recent events never include the start that a `put` makes, and lose the opening call after 16 others.
    private func otherEvents(_ stored: KeyHistory) -> [RecentEventReport] {
        var found: [(record: EventRecord, outcome: EventOutcome?)] = stored.starts.map { ($0.record, $0.outcome) }
        if let oldest = acceptedEvents.oldestRecord(keyHandle: stored.keyHandle, instance: view.row.key.instance),
            !found.contains(where: { $0.record.eventMark == oldest.eventMark })
        {
            found.insert((oldest, nil), at: 0)
        }
        return found.filter { record, _ in
            !view.events.contains { $0.mark == record.eventMark && $0.instance == record.instance }
        }.map { record, outcome in
            var report: RecentEventReport = self.report(record, mark: record.eventMark, outcome: outcome)
            // iOS needs an alert in every start, so a `put` without one sends an empty alert.
            if CardLayer.silenced(start: record.payloadCopy) == record.payloadCopy { report.record.hasAlert = false }
            report.instance = Int64(record.instance)
            report.sequence = Int64(clamping: record.originalSequence)
            return report
        }
    }

    private func report(_ record: EventRecord?, mark: UInt64, outcome: EventOutcome?) -> RecentEventReport {
        var report = RecentEventReport()
        report.outcome = outcome?.name ?? ""
        report.reason = outcome?.reason ?? ""
        if let record { report.record = RecordReport(record, showsPayload: showsPayloads) }
        report.publishedAt = record?.acceptedAtMilliseconds.milliseconds ?? times[mark]?.first
        report.settledAt = outcome == nil ? nil : times[mark]?.settled
        return report
    }
}

extension HistoryReport.Step {
    fileprivate init(_ step: CardStep) {
        self.init()
        let holder = RecipientReport(step.device)
        time = step.time.milliseconds
        kind = step.kind.rawValue
        user = holder.user
        device = holder.device
        reason = step.reason
    }
}
