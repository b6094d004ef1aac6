import CarillonActivityTypes
import CarillonCards

/// What a new token does to the other tokens of its device. The steps are applied in the order of their fields.
struct Displacement: Equatable {
    /// The card that the new token's card has renewed, and that is to be ended.
    enum RenewedCard: Equatable {
        case nothing
        /// The record of the device's card names it.
        case recorded
        /// It is the card of the device's latest token in the instance.
        case latest
    }

    /// Which of the device's cards the token is for. An outdated one comes only to be sent an end.
    var role: TokenRole
    /// Whether it may be older than the device's current token, and so must not replace that.
    var mayBeLate: Bool
    var ends: RenewedCard = .nothing
    /// Whether the device's previous tokens for the instance are dropped without an end.
    var dropsPrevious: Bool = false
    /// Whether the device's oldest tokens with a `run` make room, since those may stand side by side.
    var limitsTokens: Bool = false

    static var outdated: Displacement { Displacement(role: .outdated, mayBeLate: true) }
}

extension CardID {
    /// The card that a registration means. `held` is where the activity has its token already.
    func completed(by held: HeldCard?) -> CardID {
        var card: CardID = self
        // Without a generation, the instance may just be a client's default.
        if run != nil, !isPushed { card.instance = nil }
        // A token that waits for a run keeps that, unless it is given another run or an instance.
        if run == nil, instance == nil, let held, held.awaitsRun { card.run = held.run }
        return card
    }
}

/// Decides where an update token goes, and what it does to its device's other tokens (Docs/Put.md). It is pure.
struct TokenRules<Facts: TokenFacts> {
    struct Verdict: Equatable {
        /// The card that the token is stored with.
        var card: CardID
        /// Nil refuses the token, because its instance takes none.
        var placement: TokenPlacement?
    }

    /// What is known about a token's card, apart from its run.
    enum Origin: Equatable {
        case unknown
        /// The token has joined this instance before. `isOfRun` says whether it named the same run then.
        case registered(in: UInt32, isOfRun: Bool)
        /// The card's attributes say that a push has started it in this instance.
        case labeled(UInt32)
        /// The newest instance has sent a start to the device, and still lacks that card's token.
        case awaited
    }

    let facts: Facts

    // MARK: Where it goes

    func place(_ card: CardID) -> Verdict {
        guard facts.hasActivity else {
            return Verdict(card: card, placement: card.run == nil ? .join(card.instance ?? 1) : .wait(.runNotOpen))
        }
        if facts.isOutsideClaim { return place(outsideClaim: card) }
        guard card.run == nil, let start = facts.earlierStart, isLeftOver(card, from: start) else {
            return placeAsNamed(card)
        }
        guard let instance = start.instance, facts.takesTokens(of: instance) else { return end(card) }
        return Verdict(card: card, placement: .join(instance))
    }

    /// A token that has waited for its run. Its label is all that tells its card.
    func place(waiting card: CardID, for run: UInt64) -> TokenPlacement {
        place(tokenOf: run, card.instance.map(Origin.labeled) ?? .unknown)
    }

    private func placeAsNamed(_ card: CardID) -> Verdict {
        guard let run = card.run else { return Verdict(card: card, placement: place(withoutRun: card)) }
        return Verdict(card: card, placement: place(tokenOf: run, origin(of: card)))
    }

    /// A known token keeps its instance: each card has its own token, and a late repeat must not replace the device's
    /// current one.
    private func place(withoutRun card: CardID) -> TokenPlacement? {
        if let asked = card.instance ?? facts.held?.instance {
            return facts.takesTokens(of: asked) ? .join(asked) : nil
        }
        let isForNextRun: Bool = facts.awaitsNextRun && !card.isPushed && !facts.awaitsToken
        return .join(facts.newestInstance + (isForNextRun ? 1 : 0))
    }

    private func origin(of card: CardID) -> Origin {
        if let held = facts.held {
            return held.awaitsRun ? .unknown : .registered(in: held.instance, isOfRun: held.run == card.run)
        }
        if let instance = card.instance { return .labeled(instance) }
        return card.isPushed || facts.awaitsToken ? .awaited : .unknown
    }

    private func place(tokenOf run: UInt64, _ origin: Origin) -> TokenPlacement {
        let runs: KnownRuns = facts.runs
        let newest: UInt32 = facts.newestInstance
        switch origin {
        // An earlier instance's card stays ended, even if its run goes on.
        case .registered(let own, _) where own < newest: return own == facts.endingInstance ? .join(own) : .end
        // A token that has joined its run stays until that run is known to be over.
        case .registered(newest, isOfRun: true) where !runs.finished.contains(run): return .join(newest)
        default: break
        }
        if runs.finished.contains(run) { return .end }
        guard runs.latest.run == run else {
            return .wait(facts.isOpen && runs.latest == .unnamed ? .openRunUnnamed : .runNotOpen)
        }
        switch origin {
        case .labeled(let own) where own < newest: return .end
        case .labeled, .awaited, .registered(newest, _): return .join(newest)
        // The app has started this card since the end, and expects the run to go on.
        case .unknown, .registered: return runs.latest == .suspended(run) ? .wait(.runNotOpen) : .join(newest)
        }
    }

    /// Whether a token that names no run is of an earlier run's card, and must not get the states of other users.
    private func isLeftOver(_ card: CardID, from start: EarlierStart) -> Bool {
        // After an erasure the instances count from 1 again, so the card's own number may be another run's.
        if card.instance != nil, start.instance != nil { return false }
        if start.hasHadToken { return true }
        if facts.awaitsToken { return false }
        // Without an open run, the token would wait for one whose audience nobody knows yet.
        return !facts.hasEvent || facts.isOver || facts.isOutsideAudience
    }

    /// A token outside the phone's claim joins only the run that has started its card. It gets that run's name, so that
    /// it does not carry on into the next.
    private func place(outsideClaim named: CardID) -> Verdict {
        var card: CardID = named
        if let held = facts.held {
            card.instance = nil
            card.run = held.run
            return placeAsNamed(card)
        }
        let latestRun: UInt64? = facts.runs.latest.run
        let fitsRun: Bool = card.run == nil || card.run == latestRun
        let fitsInstance: Bool = card.instance == nil || card.instance == facts.newestInstance
        guard fitsRun, fitsInstance, facts.earlierStart?.hasHadToken != true, facts.hasCurrentCard else {
            return end(card)
        }
        card.run = latestRun
        return Verdict(card: card, placement: .join(facts.newestInstance))
    }

    /// The card decides which state its end carries, so it must be the one that was started, whatever the caller says.
    private func end(_ named: CardID) -> Verdict {
        let start: EarlierStart? = facts.earlierStart
        let card = CardID(run: start?.run, instance: start?.instance, generation: named.generation ?? 0)
        return Verdict(card: card, placement: .end)
    }

    // MARK: What it displaces

    func displace(by card: CardID, at placement: TokenPlacement) -> Displacement {
        guard placement != .end else { return .outdated }
        guard facts.hasActivity, case .join(let instance) = placement else {
            return displace(by: card, as: .ordinary, mayBeLate: facts.hasActivity, in: placement.instance)
        }
        let role: TokenRole = facts.role(in: instance)
        // A `generation` proves that a token is the successor's. Without one, that is only assumed.
        let isProvenSuccessor: Bool = role == .successor && card.generation != nil
        guard !isProvenSuccessor, facts.isGivenUp(in: instance) else {
            return displace(by: card, as: role, mayBeLate: mayBeLate(card, in: instance), in: instance)
        }
        return displace(by: card, as: role == .outdated ? .outdated : .givenUp, mayBeLate: true, in: instance)
    }

    /// Without a label, a token that has waited may be older than any of the device's cards.
    func displace(byWaiting card: CardID, in instance: UInt32) -> Displacement {
        let role: TokenRole = card.generation == nil ? .ordinary : facts.role(in: instance)
        return displace(by: card, as: role, mayBeLate: true, in: instance)
    }

    private func displace(by card: CardID, as role: TokenRole, mayBeLate: Bool, in instance: UInt32) -> Displacement {
        var result = Displacement(role: role, mayBeLate: mayBeLate)
        if role == .successor { result.ends = .recorded }
        // An unnamed device has no other tokens that are known.
        guard role != .outdated, facts.namesDevice else { return result }
        result.dropsPrevious = !mayBeLate
        result.limitsTokens = card.run != nil
        // Only the newest instance has a record of each card. Dropping an old token would leave its card running.
        guard role == .ordinary, card.isPushed, instance < facts.newestInstance else { return result }
        switch compare(card, withLatest: facts.latestCard(in: instance)) {
        case .newer: result.ends = .latest
        case .older: return .outdated
        case .unrelated: break
        }
        return result
    }

    private enum Age {
        case newer, older
        /// Both are the same card, or cards of different runs.
        case unrelated
    }

    /// A pushed card is taken for the renewal of one whose token has named no generation.
    private func compare(_ card: CardID, withLatest latest: CardID?) -> Age {
        guard let latest else { return .unrelated }
        if let run = card.run, let other = latest.run, run != other { return .unrelated }
        guard let generation = latest.generation else { return .newer }
        let own: (UInt32, UInt16) = (card.instance ?? latest.instance ?? 0, card.generation ?? 0)
        let other: (UInt32, UInt16) = (latest.instance ?? 0, generation)
        return own == other ? .unrelated : own > other ? .newer : .older
    }

    /// Whether a token may be of an earlier card than the device's current token. Both are then sent to, and APNs
    /// reports which is dead.
    private func mayBeLate(_ card: CardID, in instance: UInt32) -> Bool {
        guard card.run == nil else {
            // After the first instance the run may have had an earlier one, and after a restart an earlier card.
            let isLabeled: Bool = facts.held == nil && card.instance == instance
            return !isLabeled && (instance > 1 || facts.isRestarted)
        }
        guard card.instance == nil, instance > 1, facts.namesDevice, facts.held == nil else { return false }
        // It may be the first token of the previous instance.
        return facts.latestCard(in: instance) != nil && facts.latestCard(in: instance - 1) == nil
    }
}
