import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Chooses the instance of one registration, by its `run` if it has one, or by the start that created its card.
struct TokenPlacer {
    /// The registration. A token that waits for a run keeps that, unless it is given another run or an instance.
    private(set) var input: RegisterInput

    private let keyState: KeyState?
    private let tokens: UpdateTokens
    private let cards: CardLayer
    private let now: Moment
    /// The start of an earlier instance that the token may be of.
    private var formerStart: FormerStart?
    /// Where the token goes because of the start that created its card, whatever else it names.
    private var placementByStart: TokenPlacement?

    init(_ input: RegisterInput, _ keyState: KeyState?, tokens: UpdateTokens, cards: CardLayer, now: Moment) {
        self.input = input
        self.keyState = keyState
        self.tokens = tokens
        self.cards = cards
        self.now = now
        if input.run != nil {
            // Without a generation, the instance may just be a client's default.
            if !input.namesPushedCard { self.input.instance = nil }
        } else if input.instance == nil, keyState?.subscribers.awaitingRuns.isEmpty == false, let row, row.awaitsRun {
            self.input.run = row.run
        }
        guard let keyState else { return }
        if row == nil { formerStart = findFormerStart(in: keyState) }
        if input.isOutsideClaim { confineToStartedRun(in: keyState) } else { keepFromOthersRun(in: keyState) }
    }

    /// Nil if the token names no run, and `KeyState.takesTokens` refuses its instance.
    var placement: TokenPlacement? {
        if let placementByStart { return placementByStart }
        guard let run = input.run else { return instance.map(TokenPlacement.join) }
        return keyState?.tokenRunRules(now: now).place(tokenOf: run, origin) ?? .wait(.runNotOpen)
    }

    /// Whether the token may be older than the device's current one, and so must not replace that.
    func mayBeLate(in placement: TokenPlacement) -> Bool {
        guard input.run != nil else { return tokens.mayBeLate(input, keyState, placement.instance) }
        let isRestarted: Bool = keyState.map { cards.succession.hasStartedAgain(on: input.deviceName, in: $0) } ?? false
        return !TokenRunRules.mayReplace(in: placement, origin, isRestarted: isRestarted)
    }

    /// Records that the token is that of a former start, unless it goes to the newest instance or a later one. There it
    /// may be another card's, and the former start's token may still come.
    func noteTokenOfFormerStart() {
        guard let keyState, let formerStart else { return }
        let place: TokenPlacement? = placement
        let instance: UInt32 = place?.instance ?? TokenPlacement.noInstance
        guard place?.wait == nil, instance < keyState.instance else { return }
        cards.noteToken(input.destination, of: formerStart, in: keyState)
    }

    private func findFormerStart(in keyState: KeyState) -> FormerStart? {
        let starts: [FormerStart] = cards.formerStarts(meantBy: input, in: keyState)
        guard !starts.isEmpty else { return nil }
        let mark: UInt32 = TokenRow.mark(of: input.destination)
        return starts.first { $0.tokenMark == mark }
            ?? starts.last { start in
                let isStartedByApp: Bool = start.isLabeled && input.generation == 0
                let fitsRun: Bool = input.run == nil || input.run == start.run
                let fitsInstance: Bool =
                    input.instance == nil || input.instance == start.instance || !start.hasKnownInstance
                // A restart gives a device a second card, whose token shows by its generation that it was pushed.
                let mayLackToken: Bool = start.tokenMark == nil || input.namesPushedCard
                return mayLackToken && !isStartedByApp && fitsRun && fitsInstance
            }
    }

    /// Ends the card of an earlier run whose token names nothing, where it would get the states of other users.
    private mutating func keepFromOthersRun(in keyState: KeyState) {
        guard let formerStart, input.run == nil else { return }
        // After an erasure the instances count from 1 again, so the card's own number may be another run's.
        let namesItsInstance: Bool = input.instance != nil && formerStart.hasKnownInstance
        guard !namesItsInstance, !mayJoinNewest(formerStart, keyState) else { return }
        guard formerStart.hasKnownInstance, keyState.takesTokens(of: formerStart.instance) else { return end() }
        placementByStart = .join(formerStart.instance)
    }

    /// Whether the token has come before, so that its card has been ended.
    private var isRetry: Bool { formerStart?.tokenMark == TokenRow.mark(of: input.destination) }

    private func mayJoinNewest(_ start: FormerStart, _ keyState: KeyState) -> Bool {
        guard !isRetry else { return false }
        if cards.awaitsToken(of: input.deviceName, in: keyState) { return true }
        // Without an open run, the token would wait for one whose audience nobody knows yet.
        guard keyState.newest != nil, !keyState.isOver(keyState.instance, now: now) else { return false }
        return !cards.isOutsideAudience(start, name: input.deviceName, in: keyState)
    }

    /// Lets a token outside the phone's claim join only the run that has started its card. It gets that run's name, so
    /// that it does not carry on into the next.
    private mutating func confineToStartedRun(in keyState: KeyState) {
        if let row {
            input.instance = nil
            input.run = row.run
            return
        }
        let latestRun: UInt64? = keyState.knownRuns(now: now).latest.run
        let fitsRun: Bool = input.run == nil || input.run == latestRun
        let fitsInstance: Bool = input.instance == nil || input.instance == keyState.instance
        guard fitsRun, fitsInstance, !isRetry,
            cards.startedCard(on: input.deviceName, in: keyState) == .current
        else { return end() }
        input.run = latestRun
        placementByStart = .join(keyState.instance)
    }

    /// The run decides which state the end carries, so it must be the card's own.
    private mutating func end() {
        input.run = formerStart?.run
        placementByStart = .end
    }

    /// The token's row, if this activity has it.
    private var row: TokenRow? {
        guard let keyState, tokens.knownInstance(input.destination, keyState) != nil else { return nil }
        return tokens.active[input.destination]?.row ?? tokens.quarantine[input.destination]?.row
    }

    private var origin: TokenRunRules.Origin {
        if let row {
            return row.awaitsRun ? .unknown : .registered(in: row.instance, isOfRun: row.run == input.run)
        }
        if let instance = input.instance { return .labeled(instance) }
        return keyState.map(isOfPushedCard) == true ? .awaited : .unknown
    }

    /// The instance of a token without a run. A known token keeps its instance: each card has its own token, and a late
    /// repeat must not replace the device's current one.
    private var instance: UInt32? {
        guard let keyState else { return input.instance ?? 1 }
        guard let asked = input.instance ?? tokens.knownInstance(input.destination, keyState) else {
            let waitsForNextRun: Bool = keyState.awaitsNextRun(now: now) && !isOfPushedCard(in: keyState)
            return waitsForNextRun ? keyState.instance + 1 : keyState.instance
        }
        return keyState.takesTokens(of: asked) ? asked : nil
    }

    private func isOfPushedCard(in keyState: KeyState) -> Bool { cards.hasPushedCard(of: input, in: keyState) }
}

extension CardLayer {
    /// Whether a new token is of a card that a push has started, and not the app.
    func hasPushedCard(of input: RegisterInput, in keyState: KeyState) -> Bool {
        input.namesPushedCard || awaitsToken(of: input.deviceName, in: keyState)
    }
}
