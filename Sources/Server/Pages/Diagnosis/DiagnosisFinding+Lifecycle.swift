internal import CarillonAPI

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
