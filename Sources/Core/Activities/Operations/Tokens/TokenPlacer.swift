import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Finds the facts about one registration, and places its token by `TokenRules`.
struct TokenPlacer {
    /// The registration, with the card that its token is stored with.
    private(set) var input: RegisterInput
    /// Nil if the token names no run, and its instance takes no tokens.
    private(set) var placement: TokenPlacement?
    private(set) var held: HeldCard?

    private let keyState: KeyState?
    private let tokens: UpdateTokens
    private let cards: CardLayer
    private let now: Moment
    private var formerStart: FormerStart?

    init(_ request: RegisterInput, _ keyState: KeyState?, tokens: UpdateTokens, cards: CardLayer, now: Moment) {
        self.init(unplaced: request, keyState, tokens: tokens, cards: cards, now: now)
        held = findHeld()
        input.card = request.card.completed(by: held)
        if let keyState, held == nil { formerStart = findFormerStart(in: keyState) }
        let verdict: TokenRules<TokenPlacer>.Verdict = rules.place(input.card)
        input.card = verdict.card
        placement = verdict.placement
    }

    /// Places a token that waits for its run.
    init(waiting token: TokenEntry, tokens: UpdateTokens, cards: CardLayer, now: Moment) {
        let row: TokenRow = token.row
        var request = RegisterInput(
            origin: 0, key: token.keyState.key, destination: token.destination, user: row.user, device: row.device)
        request.card = row.card
        request.producer = row.producer
        self.init(unplaced: request, token.keyState, tokens: tokens, cards: cards, now: now)
        placement = row.run.map { rules.place(waiting: row.card, for: $0) }
    }

    private init(
        unplaced input: RegisterInput, _ keyState: KeyState?, tokens: UpdateTokens, cards: CardLayer, now: Moment
    ) {
        self.input = input
        self.keyState = keyState
        self.tokens = tokens
        self.cards = cards
        self.now = now
    }

    var rules: TokenRules<TokenPlacer> { TokenRules(facts: self) }

    /// Records that the token is that of a former start, unless it goes to the newest instance or a later one. There it
    /// may be another card's, and the former start's token may still come.
    func noteTokenOfFormerStart() {
        guard let keyState, let formerStart else { return }
        let instance: UInt32 = placement?.instance ?? TokenPlacement.noInstance
        guard placement?.wait == nil, instance < keyState.instance else { return }
        cards.noteToken(input.destination, of: formerStart, in: keyState)
    }

    /// Call it after a change that may have removed the token.
    mutating func findHeldAgain() { if held != nil { held = findHeld() } }

    private func findHeld() -> HeldCard? {
        guard let keyState, tokens.knownInstance(input.destination, keyState) != nil,
            let row = tokens.active[input.destination]?.row ?? tokens.quarantine[input.destination]?.row
        else { return nil }
        return HeldCard(instance: row.instance, run: row.run, awaitsRun: row.awaitsRun)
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

    private func owner(in instance: UInt32) -> TokenOwner? {
        keyState.map { TokenOwner(keyState: $0, instance: instance, user: input.user, device: input.device) }
    }
}

extension TokenPlacer: TokenFacts {
    var hasActivity: Bool { keyState != nil }
    var hasEvent: Bool { keyState?.newest != nil }
    var newestInstance: UInt32 { keyState?.instance ?? 1 }
    var runs: KnownRuns { keyState?.knownRuns(now: now) ?? KnownRuns() }
    var isOpen: Bool { hasEvent && keyState?.hasEnded == false }
    var isOver: Bool { keyState?.isOver(newestInstance, now: now) ?? false }
    var endingInstance: UInt32? { keyState?.endingInstance }
    var awaitsNextRun: Bool { keyState?.awaitsNextRun(now: now) ?? false }
    var isOutsideClaim: Bool { input.isOutsideClaim }
    var namesDevice: Bool { !input.device.isEmpty }
    var awaitsToken: Bool { keyState.map { cards.awaitsToken(of: input.deviceName, in: $0) } ?? false }
    var hasCurrentCard: Bool { keyState.map { cards.startedCard(on: input.deviceName, in: $0) } == .current }
    var isRestarted: Bool { keyState.map { cards.succession.hasStartedAgain(on: input.deviceName, in: $0) } ?? false }

    var earlierStart: EarlierStart? {
        formerStart.map {
            EarlierStart(
                instance: $0.hasKnownInstance ? $0.instance : nil, run: $0.run,
                hasHadToken: $0.tokenMark == TokenRow.mark(of: input.destination))
        }
    }

    var isOutsideAudience: Bool {
        guard let keyState, let formerStart else { return false }
        return cards.isOutsideAudience(formerStart, name: input.deviceName, in: keyState)
    }

    func takesTokens(of instance: UInt32) -> Bool { keyState?.takesTokens(of: instance) ?? true }
    func role(in instance: UInt32) -> TokenRole { cards.succession.role(of: input, in: keyState, instance: instance) }
    func latestCard(in instance: UInt32) -> CardID? { owner(in: instance).flatMap { tokens.active[$0]?.row.card } }

    func isGivenUp(in instance: UInt32) -> Bool {
        owner(in: instance).map { tokens.isGivenUp(input.destination, by: $0) } ?? false
    }
}

extension RegisterInput {
    var card: CardID {
        get { CardID(run: run, instance: instance, generation: generation) }
        set {
            run = newValue.run
            instance = newValue.instance
            generation = newValue.generation
        }
    }
}

extension TokenRow {
    var card: CardID { CardID(run: run, instance: label?.instance, generation: label?.generation) }
}

extension CardLayer {
    /// Whether a new token is of a card that a push has started, and not the app.
    func hasPushedCard(of input: RegisterInput, in keyState: KeyState) -> Bool {
        input.namesPushedCard || awaitsToken(of: input.deviceName, in: keyState)
    }
}
