internal import CarillonAPI
internal import Wire

/// The history of a channel or activity, newest first: its calls with content, alert, priority and outcome, and what
/// has happened to each card.
struct HistoryTable {
    /// An older time is shown with its date.
    private static let recentMilliseconds: Int64 = 12 * 3_600_000

    let document: KeyPageReport
    let row: KeyListRow
    let now: Int64

    var body: HTML {
        let history = ActivityHistory(document)
        guard !history.entries.isEmpty else { return .section("History", "<p class=\"none\">No events yet.</p>") }
        var notes: [String] = [
            "The opening call and the last 16 events. Details stay in the owner's memory until newer events need the "
                + "space."
        ]
        if document.events.contains(where: { $0.outcome == "failed" }) {
            notes.append("A failed event keeps its outcome even if its state later reaches a new token.")
        }
        if let omission = history.omission { notes.append(omission) }
        let columns: [Column] = [.text("Time"), .text("Event"), .text("Outcome")]
        let table: HTML = .table(columns, lines(history.entries.reversed()), kind: "timeline")
        return .section("History", "\(table)<p class=\"after\">\(notes.joined(separator: " "))</p>")
    }

    private func lines(_ entries: [ActivityHistory.Entry]) -> [HTML] {
        var rest: ArraySlice<ActivityHistory.Entry> = entries[...]
        var lines: [HTML] = []
        while let entry = rest.popFirst() {
            switch entry {
            case .call(let call):
                // Consecutive events whose details were evicted, and whose outcomes are equal, share one table row.
                let similar: Int = rest.prefix { $0.call?.isIndistinguishable(from: call) == true }.count
                rest.removeFirst(similar)
                lines.append(line(call, count: similar + 1, previous: rest.compactMap(\.call).first))
            case .step(let step): lines.append(line(step))
            case .refusal(let dispute):
                lines.append(
                    """
                    <tr class="failed"><th scope="row">\(time(dispute.lastAt))</th>
                    <td>\(ActivityHistory.words(for: dispute))</td><td>refused</td></tr>
                    """)
            }
        }
        return lines
    }

    private func line(_ step: HistoryReport.Step) -> HTML {
        let holder = RecipientReport(user: step.user, device: step.device)
        let isNamed: Bool = !step.user.isEmpty || !step.device.isEmpty
        let device: HTML = isNamed ? "\(DiagnosedDevice(holder, app: row.app).link): " : ""
        return """
            <tr class="of-card"><th scope="row">\(time(step.time))</th>
            <td>\(device)\(ActivityHistory.words(for: step))</td><td></td></tr>
            """
    }

    private func line(_ event: RecentEventReport, count: Int, previous: RecentEventReport?) -> HTML {
        var outcome: HTML = "\(Words.outcome(event.outcome, on: row.platform))"
        if !event.reason.isEmpty { outcome += " <code>\(event.reason)</code>" }
        if let first = event.publishedAt, let settled = event.settledAt {
            outcome += "<small>after \(Format.duration(settled - first))</small>"
        }
        let gone: HTML = "<small>\(Format.count(Int64(count), "event")), details no longer available</small>"
        return """
            <tr class="\(event.outcome)"><th scope="row">\(time(event.publishedAt))</th>
            <td>\(event.record.id == nil ? gone : details(event, previous: previous))</td><td>\(outcome)</td></tr>
            """
    }

    private func details(_ event: RecentEventReport, previous: RecentEventReport?) -> HTML {
        let facts: String = ActivityHistory.words(for: event.record)
        let content: HTML = screen(event)?.summary(changedFrom: screen(previous)) ?? ""
        return "\(content)<p class=\"call\">\(facts) · \(row.trace(of: event.record.id ?? ""))</p>"
    }

    private func time(_ milliseconds: Int64?) -> HTML {
        guard let milliseconds, now - Self.recentMilliseconds > milliseconds else { return Format.time(milliseconds) }
        return Format.date(milliseconds)
    }

    private func screen(_ event: RecentEventReport?) -> LockScreen? {
        event?.record.payload.map { LockScreen($0.value, declared: document.stateFields, now: now) }
    }
}

extension ActivityHistory.Entry {
    fileprivate var call: RecentEventReport? { if case .call(let call) = self { call } else { nil } }
}

extension RecentEventReport {
    fileprivate func isIndistinguishable(from other: RecentEventReport) -> Bool {
        var renumbered: RecentEventReport = self
        renumbered.sequence = other.sequence
        return record.id == nil && renumbered == other
    }
}
