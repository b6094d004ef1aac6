internal import CarillonAPI

/// The findings about activities that `put` serves, and whose cards the app starts.
extension DiagnosisFinding {
    /// Nil unless the token's card waits for a run: the one that it names, or the next.
    static func waitingCard(_ token: TokenReport, of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard let end = token.awaitsRunUntil else { return token.awaitsNextRun ? waitingCard(of: key, now: now) : nil }
        return DiagnosisFinding(
            isCause: false, fact: "A card of \(key.link) waits, because its token names a `run` that is not open.",
            advice: "A `put` with that `run` updates it. Without one, it ends in \(Format.duration(max(0, end - now)))."
        )
    }

    /// Nil if no card waits for the next run.
    static func waitingCard(of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard let end = key.waitingCardsEndAt else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "A card that the app started after the end of \(key.link) waits for the next run.",
            advice: "The next `put` updates it. Without one, it gets the old end in \(Format.duration(end - now)).")
    }

    /// The finding for a device without a card, whose user a `put` names without an attributes type.
    static func cardLeftToApp(of key: KeyListRow, on platform: Platform) -> DiagnosisFinding {
        guard platform != .android else {
            return DiagnosisFinding(
                fact: "The device has no card of \(key.link), because only a push can start one on Android.",
                advice: "Add `attributes_type` to the `put`.")
        }
        return DiagnosisFinding(
            isCause: false, fact: "The app has registered no card of \(key.link), and the backend starts none.",
            advice: "An alert with `fallback` arrives as a notification, if the device has an `ordinary_token`.")
    }

    /// The finding for a running activity without any card, whose users get notifications; nil for any other.
    static func notificationsOnly(of key: KeyListRow) -> DiagnosisFinding? {
        guard key.isTokenless, key.event == "update", key.notifiesUsers, !key.isDeclined else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "\(key.link) has no card, so its users get its alerts as notifications.",
            advice: "If an app has started a card, check that it registers the update token for this name.")
    }
}
