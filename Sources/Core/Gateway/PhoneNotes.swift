import LiveActivity
import Wire

/// Finds the notes for an ack: what a real iPhone may drop, delay or play silently.
enum PhoneNotes {
    static func findings(of publish: Publish, _ report: PayloadReport) -> [WireFinding] {
        let isPlainUpdate: Bool = report.event == .update && report.layout?.hasAlert != true
        var doubts: [PhoneDoubt] = isPlainUpdate ? [] : Self.doubts(about: publish.payload)
        var notes: [WireFinding] = doubts.map { WireFinding(note: $0) }
        for (index, entry) in (publish.timeline ?? []).enumerated() {
            for doubt in Self.doubts(about: entry.payload) where !doubts.contains(doubt) {
                doubts.append(doubt)
                notes.append(WireFinding(note: doubt, at: TimelineEntry.path(index, doubt.path)))
            }
        }
        return notes
    }

    /// An end without a state takes the latest one, so only the owner knows whether it lacks one.
    private static func doubts(about payload: [UInt8]) -> [PhoneDoubt] {
        PhoneDoubt.remaining(in: payload).filter { $0 != .endWithoutState }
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
