import Foundation

/// Derives the outbox from what is known about the phone.
extension Store.State {
    private static let freshTokenTime: TimeInterval = 20
    /// How long after a sign-out APNs may still deliver a start for the former user.
    private static let storedStartTime: TimeInterval = 24 * 3_600

    /// The reports that can be sent now.
    var sendable: [Outbox.Entry] { outbox.pending.filter { user != nil || $0.report.formerUser != nil } }

    /// The IDs of the reports that can be sent and of the cards that still need their first token.
    var awaited: Set<String> {
        let tokenless = cards.current.filter { $0.status == .running && !$0.card.channel && $0.token == nil }
        return Set(sendable.map(\.id.uuidString) + tokenless.map(\.id))
    }

    /// `awaitsResponse` means that a request of the current user is under way, whose starts can overtake its response.
    mutating func queueChanges(_ settings: PhoneSettings, now: Date, awaitsResponse: Bool = false) {
        outbox.removeExpired(now: now)
        let unsent: [Report?] = outbox.pending.map(\.report)
        cards.restateLateReports(now: now) { unsent.contains(Report.activity($0, in: settings.environment)) }
        // The server starts cards for the former user until it learns of the sign-out.
        let mayHaveOwnCard: Bool =
            awaitsResponse
            && (outbox.pending + outbox.settled).allSatisfy { $0.report.formerUser == nil || $0.isAccepted }
        if isSignedOut, !mayHaveOwnCard {
            // A token that is still sent would hide the card's loss from the server.
            for entry in cards.current where entry.card.generation > 0 && !entry.status.isRefusal {
                outbox.remove(subject: Report.subject(of: entry.card))
            }
            cards.remove(as: .disowned, now: now) { $0.card.generation > 0 }
        }
        // The server withdraws every card once Live Activities are off, and would then ignore an earlier swipe.
        for entry in cards.current where entry.status == .dismissed && !settings.activitiesEnabled {
            queue(entry, in: settings.environment, now: now)
        }
        // Before the tokens, because the OS version and language decide how the device is started.
        outbox.putIfChanged(.profile(settings))
        for entry in cards.current { queue(entry, in: settings.environment, now: now) }
        for report in tokenReports(in: settings.environment) { outbox.putToken(report) }
        // An outdated list, or one that overtakes a dismissal, would make the server repeat a start.
        let list = cardList(now: now)
        let pending = outbox.pending.map(\.report).filter { !$0.mayWait }
        if pending.last != list, pending.contains(where: { $0.subject == list.subject }) { outbox.put(list) }
    }

    func cardList(now: Date) -> Report { .cards(cards.listed(now: now)) }

    /// Whether a card may have been started for a former user. Only its check removes such a card.
    func mayHaveStrayCard(now: Date) -> Bool {
        now.timeIntervalSince(signOutAcceptedAt ?? .distantPast) < Self.storedStartTime
    }

    /// Asks the server about each running card. Only the app can end one that has no update token. A token that
    /// was registered just now has had the same answer by push, unless its start may have been the former user's.
    mutating func queueChecks(in environment: PushEnvironment, except skipped: Set<String> = [], now: Date) {
        guard user != nil else { return }
        // A check would refuse a guest's card until a token has moved it to the user.
        if guestChoices != nil, outbox.pending.contains(where: \.report.decidesOwner) { return }
        let mayBeStray: Bool = mayHaveStrayCard(now: now)
        for entry in cards.entries where entry.status == .running && entry.card.isKnownToServer {
            let registeredAt: Date? = Report.activity(entry, in: environment).flatMap(outbox.acceptanceTime)
            let isFresh: Bool = abs(now.timeIntervalSince(registeredAt ?? .distantPast)) <= Self.freshTokenTime
            if mayBeStray || !isFresh, !skipped.contains(entry.id) { outbox.put(.check(entry)) }
        }
        // A former user's card may have ended before it could be checked.
        for entry in cards.entries where mayBeStray && entry.isEndedPush(now: now) && !skipped.contains(entry.id) {
            outbox.put(.check(entry))
        }
    }

    /// A guest keeps its cards. The server moves its topics with its tokens, but it may have none that the
    /// server knows, so its choices follow those again.
    mutating func signIn(_ name: String, _ settings: PhoneSettings, now: Date) {
        guard user == "" else {
            if user != nil { signOut(settings, now: now) } else { outbox.retrySignOut(of: name) }
            return user = name
        }
        let all: [Report] = (choices ?? []) + outbox.pending.map(\.report).filter(\.isChoice)
        outbox.removeAllButSignOuts()
        user = name
        guestChoices = (guestChoices ?? []).filter { old in !all.contains { $0.subject == old.subject } } + all
        queueChanges(settings, now: now)
        for choice in all { outbox.put(choice) }
    }

    /// Draws the consequences of the final response to a report of the current user.
    mutating func applyResponse(_ response: CarillonResponse, to report: Report, now: Date) {
        if report.checkedID != nil { outbox.remove(subject: report.subject) }
        guard response.outcome == .accepted else { return }
        // A guest's sign-out names no user, and could now hit this one.
        if user != "" { outbox.remove(subject: Report.signOut("").subject) }
        if isSignedOut {
            isSignedOut = false
            signOutAcceptedAt = now
        }
        if report.body.startToken != nil { guestChoices = nil }
        if report == cardList(now: now) { cards.noteListAccepted(now: now) }
    }

    /// Keeps the start and notification tokens, which iOS does not yield again.
    mutating func signOut(_ settings: PhoneSettings, now: Date) {
        cards.remove(as: .disowned, now: now) { _ in true }
        let tokens: [Report] = tokenReports(in: settings.environment)
        let isKnownToServer: Bool = tokens.contains(where: outbox.isAccepted)
        outbox.removeAllButSignOuts()
        if let user {
            if !isKnownToServer, !user.isEmpty, let token = tokens.first {
                outbox.put(token.preparingSignOut(of: user))
            }
            outbox.put(.signOut(user))
        }
        user = nil
        isSignedOut = true
        choices = nil
        guard let guestChoices else { return }
        // The app may have no credentials for the guest any more, whose record then moves to the next user.
        outbox.put(.signOut(""))
        queueChanges(settings, now: now)
        for reversal in guestChoices.compactMap(\.reversal) { outbox.put(reversal) }
    }

    private func tokenReports(in environment: PushEnvironment) -> [Report] {
        startTokens.sorted { $0.key < $1.key }.map { .startToken($0.value, type: $0.key, in: environment) }
            + [notificationToken].compactMap { $0.map { .notificationToken($0, in: environment) } }
    }

    private mutating func queue(_ entry: CardLedger.Entry, in environment: PushEnvironment, now: Date) {
        guard !entry.isLongOver(now: now) else { return }
        let report = Report.activity(entry, in: environment)
        if let report { outbox.putIfChanged(report) } else { outbox.remove(subject: Report.subject(of: entry.card)) }
        // Until the server has the new token, only the old card gets updates.
        let getsUpdates = report.map(outbox.isAccepted) ?? entry.card.channel
        if entry.status == .running { cards.removeDuplicates(of: entry, sparingOldest: !getsUpdates, now: now) }
    }
}
