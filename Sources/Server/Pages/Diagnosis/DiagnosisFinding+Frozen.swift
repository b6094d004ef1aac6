internal import CarillonAPI
internal import Wire

/// The findings about cards that no push reaches.
extension DiagnosisFinding {
    /// One finding for each cause. Like other missing tokens, a few among many working cards do not decide the verdict.
    static func frozenCards(of key: KeyListRow) -> [DiagnosisFinding] {
        guard !key.isDeclined else { return [] }
        let counted: [DiagnosisFinding] = key.details.frozen.map { cards in
            DiagnosisFinding(
                isCause: cards.cause == .channelLost || !key.isFew(Int64(cards.count)),
                fact: "\(Format.count(Int64(cards.count), "card")) of \(key.link) \(cards.predicate).",
                advice: cards.advice(app: key.app, activity: key.name))
        }
        return [uncountedLoss(of: key)].compactMap(\.self) + counted + [awaitedEnd(of: key)].compactMap(\.self)
    }

    /// The finding for one device's card; nil unless it is among the frozen ones. `restart` is the command that
    /// replaces only this card.
    static func frozenCard(_ card: CardReport, of key: KeyListRow, restart: String) -> DiagnosisFinding? {
        guard let all = key.details.frozen.first(where: { $0.cause.rawValue == card.frozenBy }) else {
            return card.isOnChannel ? uncountedLoss(of: key) : nil
        }
        var advice: String = all.advice(app: key.app, activity: key.name)
        if all.cause == .channelLost, all.repair != .tooLate, !key.hasUnidentifiedCards {
            advice += " To replace only this card, run `\(restart)`."
        }
        let one = FrozenCards(all.cause, count: 1, repair: all.repair)
        return DiagnosisFinding(fact: "The card of \(key.link) \(one.predicate).", advice: advice)
    }

    /// A lost channel of which the owner does not say which cards follow it.
    private static func uncountedLoss(of key: KeyListRow) -> DiagnosisFinding? {
        guard key.details.isChannelLost, !key.hasCountedChannelLoss else { return nil }
        return DiagnosisFinding(
            fact: "The channel of \(key.link) was lost, so the cards that were started on it get no updates.",
            advice: FrozenCards(.channelLost, count: 0, repair: .reset).advice(app: key.app, activity: key.name))
    }

    /// Cards whose token may yet come are no problem, but an ended activity should not look as if all had its end.
    private static func awaitedEnd(of key: KeyListRow) -> DiagnosisFinding? {
        let named: Int = key.details.frozen.first { $0.cause == .noUpdateToken }?.count ?? 0
        let count: Int64 = key.startCount(in: "pending") + key.startCount(in: "overdue") - Int64(named)
        guard key.event == "end", key.endsAt == nil, count > 0 else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "\(Format.count(count, "card")) had no update token, and did not get the end.",
            advice: "A card gets the end when its app registers the token.")
    }
}

extension KeyListRow {
    /// Whether the owner says which cards follow a lost channel, so that the others need not hear of it.
    var hasCountedChannelLoss: Bool { self.details.frozen.contains { $0.cause == .channelLost } }
}
