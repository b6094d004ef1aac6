import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Chooses the instance of one registration, by its `run` if it has one. It changes nothing.
struct TokenPlacer {
    /// The registration. A token that waits for a run keeps that, unless it is given another run or an instance.
    private(set) var input: RegisterInput

    private let keyState: KeyState?
    private let tokens: UpdateTokens
    private let cards: CardLayer
    private let now: Moment

    init(_ input: RegisterInput, _ keyState: KeyState?, tokens: UpdateTokens, cards: CardLayer, now: Moment) {
        (self.input, self.keyState, self.tokens, self.cards, self.now) = (input, keyState, tokens, cards, now)
        if input.run != nil {
            // Without a generation, the instance may just be a client's default.
            if input.generation ?? 0 == 0 { self.input.instance = nil }
        } else if input.instance == nil, keyState?.subscribers.awaitingRuns.isEmpty == false, let row, row.awaitsRun {
            self.input.run = row.run
        }
    }

    /// Nil if the token names no run, and `KeyState.takesTokens` refuses its instance.
    var placement: TokenPlacement? {
        guard let run = input.run else { return instance.map(TokenPlacement.join) }
        return keyState?.tokenRunRules(now: now).place(tokenOf: run, origin) ?? .wait(.runNotOpen)
    }

    /// Whether the token may be older than the device's current one, and so must not replace that.
    func mayBeLate(in placement: TokenPlacement) -> Bool {
        guard input.run != nil else { return tokens.mayBeLate(input, keyState, placement.instance) }
        let isRestarted: Bool = keyState.map { cards.succession.hasStartedAgain(on: input.deviceName, in: $0) } ?? false
        return !TokenRunRules.mayReplace(in: placement, origin, isRestarted: isRestarted)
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
        input.generation ?? 0 > 0 || awaitsToken(of: input.deviceName, in: keyState)
    }
}
