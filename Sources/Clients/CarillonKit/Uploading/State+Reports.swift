import Foundation

/// Derives the outbox from what is known about the phone.
extension Store.State {
    /// The IDs of the reports that can be sent and of the cards that still need their first token.
    var awaited: Set<String> {
        let reports = outbox.pending.filter { user != nil || $0.report.formerUser != nil }
        let tokenless = cards.current.filter { $0.status == .running && !$0.card.channel && $0.token == nil }
        return Set(reports.map(\.id.uuidString) + tokenless.map(\.id))
    }

    mutating func queueChanges(_ settings: PhoneSettings, now: Date) {
        // The server starts cards for the former user until it learns of the sign-out.
        if isSignedOut { cards.remove(now: now, disown: true) { $0.card.generation > 0 } }
        // First, because the OS version and language decide how the device is started.
        outbox.putIfChanged(.profile(settings))
        for entry in cards.current { queue(entry, in: settings.environment, now: now) }
        for (type, token) in startTokens.sorted(by: { $0.key < $1.key }) {
            outbox.putIfChanged(.startToken(token, type: type, in: settings.environment))
        }
        if let notificationToken {
            outbox.putIfChanged(.notificationToken(notificationToken, in: settings.environment))
        }
        // An outdated list, or one that overtakes a dismissal, would make the server repeat a start.
        let list = Report.cards(cards.received)
        let pending = outbox.pending.map(\.report).filter { $0.body.token == nil }
        if pending.last != list, pending.contains(where: { $0.subject == list.subject }) { outbox.put(list) }
    }

    mutating func queueCardList() { outbox.put(.cards(cards.received)) }

    /// Keeps the start and notification tokens, which iOS does not yield again.
    mutating func signOut(now: Date) {
        cards.remove(now: now, disown: true) { _ in true }
        outbox.removeAllButSignOuts()
        if let user { outbox.put(.signOut(user)) }
        (user, isSignedOut) = (nil, true)
    }

    private mutating func queue(_ entry: CardLedger.Entry, in environment: PushEnvironment, now: Date) {
        let report = Report.activity(entry, in: environment)
        if let report { outbox.putIfChanged(report) } else { outbox.remove(subject: Report.subject(of: entry.card)) }
        // Until the server has the new token, only the old card gets updates.
        let getsUpdates = report.map(outbox.isAccepted) ?? entry.card.channel
        if entry.status == .running { cards.removeDuplicates(of: entry, sparingOldest: !getsUpdates, now: now) }
    }
}
