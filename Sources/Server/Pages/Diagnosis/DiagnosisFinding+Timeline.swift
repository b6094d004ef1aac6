internal import CarillonAPI
internal import Wire

/// The findings about a key's scheduled end and timeline, including entries that were not published as planned.
extension DiagnosisFinding {
    /// A timeline entry that is overdue by more milliseconds than this is a problem. Even a failover takes less.
    private static let entryDelayMax: Int64 = 5_000

    /// The findings about the key's scheduled end and its next timeline entry, and then one for each `EntryOmission`
    /// that occurred in its timeline.
    static func plans(of key: KeyListRow, now: Int64) -> [DiagnosisFinding] {
        let entries: [TimelineView.Entry] = key.timeline?.entries ?? []
        let omissions: [DiagnosisFinding] = EntryOmission.allCases.compactMap { kind in
            omission(kind, of: entries.filter { $0.result == kind.rawValue }, in: key)
        }
        return [scheduledEnd(of: key, now: now), nextEntry(of: key, now: now)].compactMap(\.self) + omissions
    }

    /// A sentence that says that the activity has ended. If its timeline ended it, the sentence also gives the time.
    static func end(of key: KeyListRow) -> HTML {
        if let admin = key.endingAdmin { return "\(key.link) has ended, by command of \(admin)." }
        guard let entry = key.timeline?.entries.last, entry.id == key.eventID, let time = key.acceptedAt else {
            return "\(key.link) has ended."
        }
        return "\(key.link) was ended by its timeline at \(Format.date(time))."
    }

    private static func scheduledEnd(of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard let time = key.endsAt else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "The end of \(key.link) is scheduled for \(Format.due(time, now: now)).",
            advice: "Until then, only an immediate end is accepted. An end in a `timeline` can still be changed.")
    }

    private static func nextEntry(of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard let timeline = key.timeline, let next = timeline.next, let last = timeline.entries.last else {
            return nil
        }
        guard now - next.atMilliseconds <= entryDelayMax else {
            return DiagnosisFinding(
                fact: "A timeline entry of \(key.link) has been due for \(Format.duration(now - next.atMilliseconds)).",
                advice: "Run `carillon status`, and check that its producer may still publish to this name.")
        }
        var fact: HTML = """
            Next in the timeline of \(key.link): \(next.words), at \(Format.due(next.atMilliseconds, now: now)).
            """
        if last != next { fact += " The last entry is \(last.words), at \(Format.date(last.atMilliseconds))." }
        return DiagnosisFinding(isCause: false, fact: fact)
    }

    private static func omission(_ kind: EntryOmission, of entries: [TimelineView.Entry], in key: KeyListRow)
        -> DiagnosisFinding?
    {
        guard let last = entries.last else { return nil }
        if kind == .missed || kind == .noState, let lost = lostPlan(of: key) { return lost }
        let time: HTML = Format.date(last.atMilliseconds)
        let subject: HTML =
            entries.count == 1
            ? "The timeline entry of \(key.link) for \(time) was"
            : "\(Int64(entries.count)) timeline entries of \(key.link), the last for \(time), were"
        var fact: HTML = "\(subject) \(kind.words)."
        let alertCount = Int64(entries.count(where: \.hasAlert))
        if !kind.isPublished, alertCount > 0 { fact += " That includes \(Format.count(alertCount, "alert"))." }
        if kind == .skipped, hadLateAlert(last) { fact += " By then, the alert was over 2 minutes late." }
        let isOvertaken: Bool = key.acceptedAt ?? 0 > last.handledAtMilliseconds ?? last.atMilliseconds
        guard !kind.leavesOldState || !isOvertaken else { return DiagnosisFinding(isCause: false, fact: fact) }
        return DiagnosisFinding(isCause: kind.leavesOldState, fact: fact, advice: kind.advice)
    }

    private static func hadLateAlert(_ entry: TimelineView.Entry) -> Bool {
        entry.hasAlert && (entry.handledAtMilliseconds ?? 0) - entry.atMilliseconds > 120_000
    }
}
