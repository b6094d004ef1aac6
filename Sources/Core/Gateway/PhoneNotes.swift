import CarillonPrimitives
import LiveActivity
import Wire

/// Finds the notes for an ack: what a real iPhone may drop, delay or play silently.
struct PhoneNotes {
    /// The app's lifecycle settings.
    let defaults: LifecycleOptions
    /// How long APNs stores a push that has no expiry of its own.
    let storedSeconds: Int64
    let nowMilliseconds: WallTime

    func findings(of publish: Publish, _ report: PayloadReport) -> [WireFinding] {
        let isPlainUpdate: Bool = report.event == .update && report.layout?.hasAlert != true
        var doubts: [PhoneDoubt] = isPlainUpdate ? [] : PhoneDoubt.all(in: publish.payload)
        if report.event == .start, mayArriveStale(publish, report) { doubts.append(.staleStart) }
        var notes: [WireFinding] = doubts.map { WireFinding(note: $0) }
        for (index, entry) in (publish.timeline ?? []).enumerated() {
            // An entry without a state takes the latest one.
            for doubt in PhoneDoubt.all(in: entry.payload) where doubt != .endWithoutState && !doubts.contains(doubt) {
                doubts.append(doubt)
                notes.append(WireFinding(note: doubt, at: TimelineEntry.path(index, doubt.path)))
            }
        }
        return notes
    }

    /// Whether APNs keeps the start for an offline phone beyond its stale date.
    func mayArriveStale(_ start: Publish, _ report: PayloadReport) -> Bool {
        let due: Int64 =
            max(nowMilliseconds, start.notBeforeMilliseconds.map(WallTime.init(milliseconds:)) ?? .zero).milliseconds
            / 1_000
        guard let staleAt = report.staleDateSeconds ?? staleDate(of: start, due: due) else { return false }
        // A date that has passed is left out of the start.
        guard staleAt > due else { return false }
        let usual: Int32? = start.expiresAtMilliseconds == nil ? defaults.startExpirationSeconds : nil
        let kept: Int32 = start.lifecycle.startExpirationSeconds ?? usual ?? 0
        let expiry: Int64 = start.noStore ? due : due + (kept > 0 ? Int64(kept) : storedSeconds)
        return staleAt < min(expiry, (start.expiresAtMilliseconds ?? .max) / 1_000)
    }

    private func staleDate(of start: Publish, due: Int64) -> Int64? {
        guard let seconds = start.lifecycle.staleAfterSeconds ?? defaults.staleAfterSeconds, seconds > 0 else {
            return nil
        }
        let next: Int64? = start.timeline?.lazy.map { $0.atMilliseconds / 1_000 }.first { $0 > due }
        return (start.lifecycle.isStaleFromEvent ? due : next ?? due) + Int64(seconds)
    }
}

extension WireFinding {
    /// Use it only while `GatewaySettings.repeatsPriority5` is off.
    static var unrepeatedPriority5: WireFinding {
        var note = WireFinding(note: .lowPriority)
        note.text += " Or turn on `budget.app.repeat_priority_5`, which needs frequent updates."
        return note
    }

    init(note doubt: PhoneDoubt, at path: String? = nil) {
        self.init(
            rule: doubt.rawValue, severity: .info, path: path ?? doubt.path, text: doubt.text, line: 0, column: 0)
    }
}

extension GatewaySettings {
    func phoneNotes(app: UInt16, nowMilliseconds: WallTime) -> PhoneNotes {
        PhoneNotes(
            defaults: lifecycles[app] ?? LifecycleOptions(), storedSeconds: storedSeconds,
            nowMilliseconds: nowMilliseconds)
    }
}
