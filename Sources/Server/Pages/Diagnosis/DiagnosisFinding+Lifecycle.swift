internal import CarillonAPI
internal import Codes
internal import Wire

/// The findings about starts that were never sent, and about ends.
extension DiagnosisFinding {
    /// The event ID of the end that a node publishes after `end_after_idle_s`.
    private static let idleEndID: String = "carillon-idle-end"
    /// The reason given for a start that is held back because the phone already shows five cards.
    static let phoneFull: String = "phone-full"

    static func cancellation(of key: KeyListRow, at time: Int64?, now: Int64) -> DiagnosisFinding {
        let age: String = time.map { " \(Format.duration(now - $0)) ago" } ?? ""
        return DiagnosisFinding(
            isCause: false, fact: "The start of \(key.link) was cancelled\(age).",
            advice: "To start it after all, publish a start with a new event ID.")
    }

    /// The finding for a start whose attributes type differs from that of the device's push-to-start token. `mismatch`
    /// is the `type_mismatch` field of a card or an activity; without one, this returns nil.
    static func typeMismatch(_ mismatch: TypeMismatchReport?, of key: KeyListRow) -> DiagnosisFinding? {
        guard let mismatch else { return nil }
        let registered: [HTML] = mismatch.registered.map { "<bdi>\($0)</bdi>" }
        return DiagnosisFinding(
            fact: """
                The start of \(key.link) has the attributes type <bdi>\(mismatch.started)</bdi>, but the \
                device's push-to-start token is for \(Format.list(registered)).
                """,
            advice: "Both must be the exact name of the app's `ActivityAttributes` type. Correct the start's "
                + "`attributes-type` or the token's `attributes_type`.")
    }

    /// The finding for a start that names an unregistered user or device.
    static func unregistered(_ start: SearchReport.UnregisteredStart, now: Int64) -> DiagnosisFinding {
        let key = KeyListRow(start.key, node: "")
        if let time = start.cancelledAt { return cancellation(of: key, at: time, now: now) }
        let recipient = DiagnosedDevice(start.recipient, app: key.app)
        let obstacle: String = recipient.name.isEmpty ? "who has no registered device" : "which is not registered"
        return DiagnosisFinding(
            fact: "The start of \(key.link) is for <bdi>\(recipient.label)</bdi>, \(obstacle).",
            advice: "Check the spelling, and that the app registers its push-to-start or FCM token under that name.")
    }

    /// The finding that a token has joined a run after its end; nil if none has. `token` is that token, if known. It
    /// is a cause only if the next run is under way without that card, since a late token alone is normal.
    static func lateToken(_ token: TokenReport? = nil, of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard let instance = key.lateTokenInstance else { return nil }
        let time: Int64 = token?.registeredAt ?? key.lateTokenAt ?? now
        return DiagnosisFinding(
            isCause: key.event != "end" && key.isTokenless && key.cardless == nil,
            fact: """
                A token that was registered \(Format.duration(now - time)) ago joined instance \(instance) of \
                \(key.link), which had ended, so its card got that end.
                """,
            advice: "If the card was meant for the next run, the app must start another. Publish a run's first event, "
                + "with `begin=true`, before you register its tokens.")
    }

    static func fullPhone(_ key: KeyListRow) -> DiagnosisFinding {
        DiagnosisFinding(
            fact: """
                The start of \(key.link) is waiting: the phone has reported five running cards, the most that iOS shows.
                """,
            advice: "It is sent when one of them ends or is dismissed. Until then, alerts need `fallback`.")
    }

    /// If `end_after_idle_s` has ended the activity, returns a finding that says so; otherwise returns `self`. If
    /// `self` is a problem, its text is appended to that finding.
    func explainingIdleEnd(of key: KeyListRow, now: Int64) -> DiagnosisFinding {
        guard key.event == "end", key.eventID == Self.idleEndID, let time = key.acceptedAt else { return self }
        let end: HTML = """
            Carillon ended \(key.link) at \(Format.date(time)), \(Format.duration(now - time)) ago, because it had no \
            event within <code>end_after_idle_s</code>.
            """
        guard !isCause else { return DiagnosisFinding(fact: "\(end) \(fact)", advice: advice) }
        return DiagnosisFinding(
            isCause: false, fact: end,
            advice: "Publish updates more often, or raise `end_after_idle_s`; 0 turns it off.")
    }
}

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

/// The finding about scheduled events that a recovery or restore has dropped.
extension DiagnosisFinding {
    /// It names the end if that is lost, and otherwise the earliest; nil if there is none.
    static func lostPlan(of key: KeyListRow) -> DiagnosisFinding? {
        let count: Int64 = key.lost.count
        guard count > 0 else { return nil }
        let kind: String = key.lost.kind
        let id: String = key.lost.id
        let due: HTML = Format.date(key.lost.dueAt)
        let what: String = kind == "timeline" ? "timeline entry" : "scheduled \(kind)"
        var fact: HTML = """
            The \(what) <bdi>\(id)</bdi> of \(key.link), due at \(due), was lost in a recovery or restore.
            """
        if count > 1 { fact += " It is one of \(count) lost plans." }
        return DiagnosisFinding(fact: fact, advice: "It may not have been sent. " + remedy(forLost: kind, of: key))
    }

    private static func remedy(forLost kind: String, of key: KeyListRow) -> String {
        switch kind {
        case "end" where key.event == "end": "End the activity, or its cards keep running."
        case "end": "End the activity, or its cards keep running. To extend it instead, update it with a `timeline`."
        case "timeline": "Publish an update with a new ID, the current state and the remaining `timeline`."
        default: "Publish it again if it is still wanted; its ID may be reused."
        }
    }
}

/// The warning about a paused app.
extension DiagnosisFinding {
    /// Nil unless the key's app is paused. An admin has asked for that, so it does not count as a fault.
    static func pause(of key: KeyListRow) -> DiagnosisFinding? {
        guard key.isAppPaused else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "Nothing of \(key.link) is sent, because the app \(key.app) is paused.",
            advice: "Its cards get their latest state after `carillon app resume \(ShellWord.argument(key.app))`.")
    }
}

extension KeyListRow {
    var wasEndedByAdmin: Bool { self.event == "end" && eventID == "carillon-admin-end" }

    /// Such as "the admin ops"; nil unless the owner reports an admin's end.
    var endingAdmin: String? { self.endedBy.map { $0.isEmpty ? "an admin" : "the admin \($0)" } }
}
