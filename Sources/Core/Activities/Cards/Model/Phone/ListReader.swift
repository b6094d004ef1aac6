import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Finds the `Presence` of a record's card in the phone's list.
struct ListReader {
    let card: Card
    let sent: CardRecord
    let seen: Seen
    /// At what age cards are renewed, in milliseconds; nil if they are not. A predecessor is taken to be that old.
    let renewalAge: Int64?

    var presence: Presence {
        let stopped: [ReportedCard] = seen.cards.filter { isValid($0.generation) && !hasRunningTwin($0) }
        for entry in stopped {
            if let end = deliberateEnd(of: entry) { return .closed(end, generation: entry.generation) }
        }
        let latest: [ReportedCard] = seen.cards.filter(standsForLatestCard)
        if latest.contains(where: { $0.status == .running }) { return .running }
        if latest.contains(where: { $0.status == nil }) { return .arrived }
        if stopped.contains(where: { $0.generation == card.generation }) {
            return .gone(atTimeLimit: hadRunOut(card.generation))
        }
        return shouldBeListed ? .missing(certainty) : .unknown
    }

    // MARK: Listed cards

    private func isValid(_ generation: UInt16) -> Bool {
        generation >= max(card.floor, min(1, card.generation)) && generation <= card.generation
    }

    private func hasRunningTwin(_ entry: ReportedCard) -> Bool {
        seen.cards.contains { $0.status == .running && [0, entry.generation].contains($0.generation) }
    }

    /// A card that the app has started serves as well as a first start's, but is nobody's successor.
    private func standsForLatestCard(_ entry: ReportedCard) -> Bool {
        if entry.generation >= card.generation { return true }
        return entry.generation == 0 && !card.isReplacing
    }

    /// How the user or the app has removed a listed card; nil if neither has.
    private func deliberateEnd(of entry: ReportedCard) -> ActivityEnd? {
        switch entry.status {
        case .dismissed: .dismissed
        case .closed: .ended
        case .vanished: hadRunOut(entry.generation) ? nil : .dismissed
        // Carillon itself ends a predecessor.
        case .ended where entry.generation == card.generation: hadRunOut(entry.generation) ? nil : .ended
        default: nil
        }
    }

    /// Whether the card of a generation was at its time limit when it was first known to have stopped.
    private func hadRunOut(_ generation: UInt16) -> Bool {
        guard let time = startTime(of: generation) else { return false }
        let noticedAt: WallTime = sent.phase == .closed(.ended) ? min(sent.since, seen.reportedAt) : seen.reportedAt
        return seen.phone.hasEnded(cardStartedAt: time, by: noticedAt + Tolerance.lifetimeMargin)
    }

    private func startTime(of generation: UInt16) -> WallTime? {
        if generation == card.generation { return card.sentAt }
        return [card.predecessor?.sentAt, renewalAge.map { card.sentAt - $0 }].compactMap(\.self).min()
    }

    // MARK: A card that is not listed

    private var shouldBeListed: Bool {
        guard seen.isComplete, seen.reportedAt > card.sentAt else { return false }
        guard card.isStartedByApp else { return !mayHaveNewerToken }
        // Only its token has ever told of such a card.
        guard seen.hasToken, !card.isRetired else { return false }
        return seen.hasTokenBeforeList || !mayHaveNewerToken
    }

    /// Whether the card's own update token may have overtaken the list.
    private var mayHaveNewerToken: Bool {
        guard case .updateToken(let since) = seen.link, !card.isReplacing else { return false }
        return since > seen.reportedAt - Tolerance.listTransit
    }

    private var certainty: Presence.Certainty {
        let mayHaveCrossedStart: Bool = seen.reportedAt < card.sentAt + Tolerance.startArrival
        guard seen.mayLackLaterList else {
            guard seen.link == .subscriber else { return .certain }
            return mayHaveCrossedStart ? .doubtful : .certain
        }
        if sent.phase == .showing(.channel), sent.since > seen.reportedAt { return .outdated }
        switch seen.link {
        case .subscriber where mayHaveCrossedStart: return sent.lacksResponse ? .doubtful : .outdated
        case .subscriber: return .doubtful
        case .updateToken: return card.awaitsOwnToken ? .doubtful : .certain
        case .absent where sent.wasListedWithoutToken: return .outdated
        case .absent: return sent.phase == .showing(.token) ? .certain : .doubtful
        }
    }
}
