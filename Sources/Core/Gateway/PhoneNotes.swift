import LiveActivity
import Wire

/// Finds the notes for an ack: what a real iPhone may drop, delay or play silently.
enum PhoneNotes {
    static func findings(of publish: Publish, _ report: PayloadReport) -> [WireFinding] {
        let isPlainUpdate: Bool = report.event == .update && report.layout?.hasAlert != true
        // An end without a state takes the latest one, so only the owner knows whether it lacks one.
        var doubts: [PhoneDoubt] =
            isPlainUpdate ? [] : PhoneDoubt.all(in: publish.payload).filter { $0 != .endWithoutState }
        var notes: [WireFinding] = doubts.map { WireFinding(note: $0) }
        for (index, entry) in (publish.timeline ?? []).enumerated() {
            for doubt in PhoneDoubt.all(in: entry.payload) where doubt != .endWithoutState && !doubts.contains(doubt) {
                doubts.append(doubt)
                notes.append(WireFinding(note: doubt, at: TimelineEntry.path(index, doubt.path)))
            }
        }
        return notes
    }
}

extension WireFinding {
    /// Use it only while `GatewaySettings.repeatsPriority5` is off.
    static var unrepeatedPriority5: WireFinding {
        var note = WireFinding(note: .lowPriority)
        note.text += " Or turn on `budget.app.repeat_priority_5`."
        return note
    }

    init(note doubt: PhoneDoubt, at path: String? = nil) {
        self.init(
            rule: doubt.rawValue, severity: .info, path: path ?? doubt.path, text: doubt.text, line: 0, column: 0)
    }
}
