package import Delivery
import Wire

/// Decides which outcomes are misses, and answers the status' questions about them.
extension OwnerCore {
    /// Names whose last state was refused or has expired for a device, and of which APNs has taken none since.
    package var missedCount: Int { misses.count }
    /// Activities whose last state found no token to go to.
    package var tokenlessCount: Int { misses.tokenless.names.count }

    /// How many of the names that `missedCount` counts had their miss in the last 15 minutes, and some of them.
    package func recentMisses(atMost count: Int, now: Moment) -> (count: Int, rows: [NameRow]) {
        let found = misses.recent(now: now)
        let rows: [NameRow] = found.prefix(count).map { nameRow($0, now) }
        return (found.count, rows)
    }

    /// Some of the names that `tokenlessCount` counts.
    package func tokenlessNames(atMost count: Int, now: Moment) -> [NameRow] {
        misses.tokenless.names.suffix(count).reversed().map { nameRow($0, now) }
    }

    /// `isRefusal` says that APNs objected to the request, and not to its destination.
    func noteOutcome(_ name: Name, _ sequence: UInt64, _ outcome: EventOutcome, isRefusal: Bool = false) {
        if outcome == .apnsAccepted { return misses.clear(name, upTo: sequence) }
        guard outcome.isMiss, sequence >= (misses[name]?.sequence ?? 0) else { return }
        if name.recent.hasAccepted(where: { $0 >= sequence }) { return }
        // Tokens die whenever users close activities, and then no phone shows anything wrong.
        guard isRefusal || outcome.blamesSettings || name.tokenCount > 0 || name.isChannel else {
            return noteTokenless(name)
        }
        misses.add(Miss(sequence: sequence, outcome: outcome, at: now.wallMilliseconds), of: name)
    }

    /// An event counts as accepted when APNs took it for one device, which says nothing of the others.
    func notePartialMiss(_ name: Name, _ event: Sending) {
        guard event.tally.failed > 0 || event.tally.expired > 0, misses[name] == nil else { return }
        if name.recent.hasAccepted(where: { $0 > event.sequence }) { return }
        let outcome: EventOutcome = event.tally.failed > 0 ? .failed(reason: event.refusal) : .expired
        misses.add(
            Miss(sequence: event.sequence, outcome: outcome, at: now.wallMilliseconds, isPartial: true), of: name)
    }

    func noteTokenless(_ name: Name) {
        guard !name.isChannel else { return }
        // Later states find no token because APNs has refused them all, so that refusal is still the reason.
        if misses[name]?.outcome.blamesSettings == true, quarantine.byName[name] != nil { return }
        misses.markTokenless(name)
    }

    /// Rebuilds a name's miss from its stored outcome after a take-over.
    func resumeMiss(_ name: Name) {
        guard let last = name.recent.last else { return }
        // An event that has found all tokens refused has no outcome, and their refusal is still the reason.
        let refusal = last.outcome.isFinal ? nil : refusalOfAllTokens(of: name)
        noteOutcome(name, last.sequence, refusal.map { .failed(reason: $0) } ?? last.outcome)
        // The time of the miss is not stored. Use the record's, so that a take-over does not make the miss recent
        // again.
        if let accepted = name.newest?.record.acceptedAtMilliseconds { misses.backdate(name, to: accepted) }
    }

    private func refusalOfAllTokens(of name: Name) -> String? {
        guard name.tokenCount == 0 else { return nil }
        for destination in quarantine.destinations(of: name) {
            guard let token = quarantine[destination], token.row.instance == name.instance else { continue }
            if let refusal = token.doubt.fault.refusal { return refusal }
        }
        return nil
    }

    func lastOutcome(_ name: Name) -> EventOutcome? {
        if let miss = misses[name] { return miss.outcome }
        guard let outcome = name.recent.last?.outcome else { return nil }
        // An event's outcome stays a miss even if its state later reaches a new token or channel, so do not show it
        // then.
        return outcome.isMiss && !misses.tokenless.contains(name) ? nil : outcome
    }
}

extension EventOutcome {
    /// Whether APNs called the tokens foreign. Unlike their death, that points to a wrong environment or bundle ID.
    package var blamesSettings: Bool {
        guard case .failed(let reason) = self else { return false }
        return TokenFault(status: 400, reason: reason) != nil
    }

    fileprivate var isMiss: Bool {
        if case .failed = self { return true }
        return self == .expired
    }
}
