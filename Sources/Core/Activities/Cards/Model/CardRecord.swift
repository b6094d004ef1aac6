import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// What Carillon has done for one device and activity instance. Only `apply` changes it.
///
/// These invariants hold after every event:
/// - In the phases `withdrawn` and `revoked` the record has a card, and that card is retired.
/// - In the phase `closed(.ended)` the card is not retired, because such a record is `withdrawn`.
/// - A card is *retired* (withdrawn or to be replaced) exactly when its `floor` lies above its generation.
/// - A card's confirmed generation never exceeds its generation.
/// - A revoked card leaves its phase only by a restart, by moving to another user or device ID, or by erasure.
struct CardRecord: Hashable {
    private(set) var phase: CardPhase
    private(set) var marks: CardMarks
    /// When the phase or the marks were last set.
    private(set) var since: WallTime
    /// The device's latest start and its generation. For an app that does not identify its cards, it is nil until a
    /// producer ends the card or it is withdrawn.
    private(set) var card: Card?
    /// Which channel the card follows, if it follows one.
    private(set) var channel: ChannelLabel
    /// Whether the start that is `sending` has certainly not arrived, and leaves again only after another offer.
    private(set) var isParked: Bool

    init(
        _ phase: CardPhase = .waiting, marks: CardMarks = [], since: WallTime = .zero, card: Card? = nil,
        channel: ChannelLabel = .first, isParked: Bool = false
    ) {
        self.phase = phase
        self.marks = marks
        self.since = since
        self.card = card
        self.channel = channel
        self.isParked = isParked
        withdrawIfRetired()
    }

    /// Applies an event and returns the effects to carry out. An event that does not fit the phase changes nothing.
    mutating func apply(_ event: CardEvent, now: WallTime) -> CardEffects {
        let wasRevoked: Bool = phase.isRevoked
        let effects: CardEffects = transition(on: event, now)
        withdrawIfRetired()
        assert(keepsInvariants, "\(event) has led to \(self)")
        assert(!wasRevoked || phase.isRevoked || [.restarted, .movedAway, .erased].contains(event), "\(event)")
        return effects
    }

    private mutating func transition(on event: CardEvent, _ now: WallTime) -> CardEffects {
        switch event {
        case .chosen where phase.isVacant: return [begin(.sending, now: now), .endRetiredToken.when(isRetired)]
        case .blocked(let failure) where phase.isVacant: return begin(.failed(failure), now: now)
        case .adopted(let own) where phase.isVacant:
            return [begin(.showing(.token), adding: .tokenReported, now: now), own == nil ? [] : setCard(own)]
        case .adoptedOnChannel(let own) where phase.isVacant:
            let begun: CardEffects = begin(.showing(.channel), now: now)
            return [begun, follow(.chosenByApp), own == nil ? [] : setCard(own)]
        case .inherited(let former, let keepsCard) where phase.isVacant:
            return inherit(former, keepsCard: keepsCard, now: now)
        case .inherited(let former, _) where phase.isRevoked: return retire(upTo: former, now)

        case .offered(let new, .first) where phase == .sending:
            let added: CardMarks = new.isOnChannel ? [.sent, .onChannel] : .sent
            return [enter(.sending, adding: added, now: now), succeed(by: new, .first)]
        case .offered(let new, let purpose) where purpose != .first && phase.mayHaveCard:
            return [keepChannel(beside: new, now), succeed(by: new, purpose)]
        case .labeled(let label) where phase == .sending || phase.mayHaveCard: return follow(label)
        case .answered(let answer, .first, let subscribes):
            return [noteInCard(answer, now: now), settleFirstStart(answer, now: now), .awaitToken.when(!subscribes)]
        case .answered(let answer, _, let subscribes):
            return [noteInCard(answer, now: now), settleReplacement(answer, subscribes: subscribes, now: now)]
        case .parked where phase == .sending:
            isParked = true
            return [.store, .flush]
        case .answerLost where isParked:
            return transition(on: .answered(.givenBack(former: nil, reason: nil), .first, subscribes: true), now)
        case .answerLost where phase == .sending || phase.isSent: return enter(.sent(.unknown), now: now)
        case .fallbackSent: return enter(phase, adding: .hadFallback, now: now)

        case .tokenRegistered(let generation, let isCertain) where takesToken(of: generation, isCertain):
            return enter(.showing(.token), adding: .tokenReported, now: now)
        // The card that only a list has told of is on no channel after all.
        case .tokenRegistered(let generation, _)
        where phase == .showing(.channel) && channel == .chosenByApp && generation ?? 0 == 0:
            card?.isOnChannel = false
            return [begin(.showing(.token), adding: .tokenReported, now: now), .storeCard.when(card != nil)]
        case .successorRegistered(let generation) where card != nil: return confirmSuccessor(generation, now: now)
        case .subscribed where phase.mayHaveCard: return confirmSubscription(now)
        case .listedRunning(let hasToken) where phase.mayHaveCard || phase.isClosed:
            return confirmListed(hasToken, now: now)
        case .tokenOverdue where phase.isSent: return enter(.sent(.overdue), now: now)

        case .tokenDied where phase == .showing(.token): return loseToken(now)
        // An app reports an unobserved swipe as an end, and does so again after a sign-in.
        case .reportedClosed(.ended) where phase == .closed(.dismissed): return []
        case .reportedClosed(let end): return enter(phase.isRevoked ? phase : .closed(end), now: now)
        case .listedClosed(let end, let endsToken) where phase.mayHaveCard || phase.isClosed:
            return close(end, endsToken: endsToken, now: now)
        case .withdrawn(let endsToken) where phase.mayHaveCard || phase.isClosed:
            return [takeAway(as: .withdrawn, endsToken: endsToken, now), retire(as: .withdrawn, now)]
        case .misdirected where phase.mayHaveCard: return [.unsubscribe, begin(.failed(.noStartToken), now: now)]
        case .dropped where phase.mayHaveCard:
            return [takeAway(as: .failed(.phoneFull), endsToken: true, now), retire(as: .withdrawn, now)]
        case .endedForSuccessor where phase.mayHaveCard: return endForSuccessor(now)
        // No `.endToken` or `.unsubscribe` is needed, because the sign-out itself removes the token or subscriber.
        case .signedOut where phase.mayHaveCard:
            return [.recallStart, enter(.signedOut, now: now), retire(as: .withdrawn, now)]
        case .tokenSignedOut where phase == .showing(.token): return signOutToken(now)
        case .revoked(let scope): return revoke(scope, now: now)
        case .restarted: return restart(now)
        case .movedAway: return moveAway(now)
        case .heirStarted(let highest) where phase == .withdrawn: return skipGenerations(upTo: highest)
        case .erased: return erase(now)
        case .clockCorrected where card != nil: return setCard(card?.redated(to: now))
        // Each of these is ignored in the phases that no case above names. A new event must be decided here.
        case .chosen, .blocked, .adopted, .adoptedOnChannel, .inherited, .offered, .answerLost, .tokenRegistered,
            .successorRegistered,
            .subscribed, .listedRunning, .tokenOverdue, .tokenDied, .listedClosed, .withdrawn, .misdirected, .dropped,
            .endedForSuccessor, .signedOut, .tokenSignedOut, .heirStarted, .clockCorrected, .labeled, .parked:
            return []
        }
    }

    private var keepsInvariants: Bool {
        guard let card else { return phase != .withdrawn && !phase.isRevoked }
        let mustBeRetired: Bool = phase == .withdrawn || phase.isRevoked
        return card.confirmed <= card.generation && (card.isRetired || !mustBeRetired)
            && card.isRetired == (card.floor > card.generation)
    }

    // MARK: Steps

    private mutating func enter(_ next: CardPhase, adding added: CardMarks = [], now: WallTime) -> CardEffects {
        // An offer sets the mark `sent`, and is the only way for a parked start to leave.
        if next != .sending || added.contains(.sent) { isParked = false }
        // The next owner's timestamps must exceed that of a start which left before the clock was set back.
        since = phase == .sending && next.isSent ? max(since, now) : now
        phase = next
        marks = marks.union(added)
        return .store
    }

    /// Enters a phase, and clears the `CardMarks` of earlier starts except `ofTopic` and `hadFallback`.
    private mutating func begin(_ next: CardPhase, adding added: CardMarks = [], now: WallTime) -> CardEffects {
        marks.formIntersection([.ofTopic, .hadFallback])
        channel = .first
        return enter(next, adding: added, now: now)
    }

    private mutating func takeAway(as next: CardPhase, endsToken: Bool, _ now: WallTime) -> CardEffects {
        [.recallStart, .endToken.when(endsToken), .unsubscribe, enter(next, now: now)]
    }

    private mutating func setCard(_ new: Card?) -> CardEffects {
        card = new
        return .storeCard
    }

    private mutating func retire(as fate: Card.Fate, _ now: WallTime) -> CardEffects {
        setCard((card ?? Card(sentAt: now)).retired(as: fate))
    }

    private mutating func close(_ end: ActivityEnd, endsToken: Bool, now: WallTime) -> CardEffects {
        let isNewDismissal: Bool = end == .dismissed && phase != .closed(.dismissed)
        return [takeAway(as: .closed(end), endsToken: endsToken, now), .reportDismissal.when(isNewDismissal)]
    }

    private mutating func revoke(_ scope: CardPhase.Revocation, now: WallTime) -> CardEffects {
        let widest: CardPhase = phase == .revoked(.user) ? phase : .revoked(scope)
        return [takeAway(as: widest, endsToken: true, now), retire(as: .withdrawn, now)]
    }

    private mutating func endForSuccessor(_ now: WallTime) -> CardEffects {
        let entered: CardEffects = enter(.sent(.accepted), adding: .tokenReported, now: now)
        return [.endToken, entered, retire(as: .restarted, now), .flush]
    }

    /// Keeps a retired card, since the phone may return to this user and device ID, as when it signs out again.
    private mutating func moveAway(_ now: WallTime) -> CardEffects {
        [.unsubscribe, enter(.closed(.ended), now: now), setCard(card?.retired(as: .withdrawn))]
    }

    private mutating func signOutToken(_ now: WallTime) -> CardEffects {
        card?.notes.insert(.tokenLeft)
        return [enter(.signedOut, now: now), card == nil ? [] : [retire(as: .withdrawn, now), .review], .flush]
    }

    /// A predecessor's token is expected to die, and so is that of a card at its time limit.
    private mutating func loseToken(_ now: WallTime) -> CardEffects {
        guard var card, !card.isReplacing, now < card.sentAt + Tolerance.lifetime - Tolerance.lifetimeMargin else {
            return []
        }
        card.notes.insert(.tokenLeft)
        return [enter(phase, now: now), setCard(card), .flush]
    }

    private mutating func erase(_ now: WallTime) -> CardEffects {
        card = nil
        return enter(.closed(.ended), now: now)
    }

    private mutating func restart(_ now: WallTime) -> CardEffects {
        if phase == .closed(.dismissed) { since = now }
        if phase.isClosed || phase.isRevoked { phase = .withdrawn }
        return [retire(as: .restarted, now), .review]
    }

    private mutating func withdrawIfRetired() { if isRetired, phase == .closed(.ended) { phase = .withdrawn } }

    // MARK: Starts

    private mutating func succeed(by new: Card, _ purpose: StartPurpose) -> CardEffects {
        guard new.generation > 0 else { return card == nil ? [] : setCard(nil) }
        return setCard(new.following(card, for: purpose))
    }

    private mutating func follow(_ label: ChannelLabel) -> CardEffects {
        defer { channel = label }
        return .store.when(label != channel)
    }

    /// Moves a `sent` record to `showing(.channel)` when a card with an update token is about to replace one on a
    /// channel. From then on, only the phase records that broadcasts still reach the old card.
    private mutating func keepChannel(beside new: Card, _ now: WallTime) -> CardEffects {
        card?.isOnChannel == true && !new.isOnChannel && phase.isSent ? enter(.showing(.channel), now: now) : []
    }

    private mutating func noteInCard(_ answer: StartAnswer, now: WallTime) -> CardEffects {
        guard let sent = card else { return [] }
        var next: Card? = sent
        if answer == .accepted {
            next?.expiresAt = max(sent.expiresAt, now)
            // No token will confirm a card on a channel.
            if sent.isOnChannel, sent.isReplacing { next?.confirm(sent.generation) }
        } else if case .givenBack(let former, _) = answer, !sent.isRetired {
            next = former
            if former?.isReplacing == true { next?.confirm(sent.confirmed) }
        } else if answer != .unknown, sent.isRenewing {
            next?.expiresAt = .zero
        }
        return next == sent ? [] : setCard(next)
    }

    private mutating func settleFirstStart(_ answer: StartAnswer, now: WallTime) -> CardEffects {
        let (next, effects): (CardPhase, CardEffects)
        switch answer {
        case .accepted:
            marks.insert(.accepted)
            next = marks.contains(.onChannel) ? .showing(.channel) : .sent(.accepted)
            effects = []
        case .unknown:
            next = .sent(.unknown)
            effects = []
        case .refused(let reason):
            next = .failed(.refused(reason: reason))
            effects = .considerFallback.when(phase == .sending)
        case .expired(let reason), .givenBack(_, let reason?):
            marks.subtract([.sent, .onChannel])
            next = .failed(.refused(reason: reason))
            effects = []
        case .givenBack:
            marks.subtract([.sent, .onChannel])
            next = .waiting
            effects = []
        }
        // The app may have reported a token or a dismissal before the provider responded.
        return [enter(phase == .sending ? next : phase, now: now), effects, .flush.when(phase == .waiting)]
    }

    /// Applies the lane's result for a start that repeats, replaces or renews a card. The phase stays as it is if the
    /// start failed, or if the old card is showing and the new one's update token has yet to arrive.
    private mutating func settleReplacement(_ answer: StartAnswer, subscribes: Bool, now: WallTime) -> CardEffects {
        if case .givenBack = answer { return .flush }
        let isOnChannel: Bool = card?.isOnChannel == true
        guard answer == .accepted, phase.isSent || isOnChannel && phase == .showing(.channel) else { return [] }
        marks.remove(.onChannel)
        guard isOnChannel else {
            return [enter(.sent(.accepted), adding: .accepted, now: now), .awaitToken.when(!subscribes)]
        }
        return enter(.showing(.channel), adding: [.accepted, .onChannel], now: now)
    }

    // MARK: Signs of the card

    private func takesToken(of generation: UInt16?, _ isCertain: Bool) -> Bool {
        switch phase {
        case .sending, .sent: true
        case .waiting: isCertain
        // Reopen the card: iOS may list no activities for a moment, which an app mistakes for an end.
        case .closed(.ended): card != nil && card?.generation == generation
        default: false
        }
    }

    private mutating func confirmSuccessor(_ generation: UInt16?, now: WallTime) -> CardEffects {
        card?.confirm(generation ?? .max)
        guard phase == .showing(.channel) else { return [.storeCard, .flush] }
        marks.remove(.onChannel)
        return [.storeCard, .flush, enter(.showing(.token), adding: .tokenReported, now: now)]
    }

    private mutating func confirmSubscription(_ now: WallTime) -> CardEffects {
        let entered: CardEffects =
            phase == .showing(.token) ? [] : enter(.showing(.token), adding: .subscribedByStart, now: now)
        guard var card, card.confirmed < card.generation else { return entered }
        card.confirm(card.generation)
        return [entered, setCard(card)]
    }

    private mutating func confirmListed(_ hasToken: Bool, now: WallTime) -> CardEffects {
        guard let listed = card?.listed() else { return [] }
        guard listed.isOnChannel || phase.isClosed else { return setCard(listed) }
        let next: CardPhase = listed.isOnChannel ? .showing(.channel) : hasToken ? .showing(.token) : .sent(.accepted)
        return [setCard(listed), enter(next, adding: .accepted, now: now), .awaitToken]
    }

    // MARK: Another name

    private mutating func retire(upTo former: CardRecord, _ now: WallTime) -> CardEffects {
        guard let highest = former.card?.generation, highest > generation else { return [] }
        card?.generation = highest
        return retire(as: .withdrawn, now)
    }

    private mutating func skipGenerations(upTo highest: UInt16) -> CardEffects {
        guard var retired = card, highest > retired.generation else { return [] }
        retired.generation = highest
        return setCard(retired.retired(as: retired.fate))
    }

    private mutating func inherit(_ former: CardRecord, keepsCard: Bool, now: WallTime) -> CardEffects {
        var (next, inherited): (CardPhase, Card?) = inheritance(from: former, keepsCard)
        // Without its marks, a confirmed first card counts as having no token.
        if former.marks.contains(.tokenReported), inherited?.generation == 1 { inherited?.confirmed = 0 }
        marks = former.marks.intersection([.ofTopic, .onChannel])
        channel = former.channel
        return [enter(next, now: now), setCard(inherited), .awaitToken, .review.when(inherited != nil)]
    }

    private func inheritance(from former: CardRecord, _ keepsCard: Bool) -> (CardPhase, Card?) {
        switch former.phase {
        case .waiting, .failed, .withdrawn, .signedOut: withdrawal(of: former)
        case .closed where card?.fate == .restarted && since >= former.since: withdrawal(of: former)
        case .closed, .revoked: (former.phase, former.card)
        case .sending, .sent, .showing: keepsCard ? continuation(of: former) : withdrawal(of: former)
        }
    }

    /// The next start must exceed the generations of both names.
    private func withdrawal(of former: CardRecord) -> (CardPhase, Card?) {
        var retired: Card? = former.card
        retired?.generation = max(former.generation, generation)
        return (.closed(.ended), retired?.retired(as: .withdrawn))
    }

    /// The former name's card stays on the screen. A restart under this name since its start applies to it.
    private func continuation(of former: CardRecord) -> (CardPhase, Card?) {
        guard let kept = former.card else {
            return (former.phase == .showing(.channel) ? .showing(.channel) : .showing(.token), nil)
        }
        let next: CardPhase = former.phase == .sending ? .sent(.unknown) : former.phase
        guard let card, card.fate == .restarted, kept.sentAt <= max(since, card.sentAt) else { return (next, kept) }
        return (next, kept.retired(as: .restarted))
    }
}
