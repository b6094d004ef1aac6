import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Applies `RivalRules` to this node's update tokens. It removes those that lose, and sends the winners their state
/// again, because the losing activity may have put its own on the card meanwhile.
final class RivalJudge {
    /// A phone ignores a timestamp below the losing activity's last one. After this long, rule S2 issues a new one.
    private static let resendMilliseconds: Int64 = 12_000
    private static let resendsPerTurn: Int = 1_000

    private var resends = FIFO<(at: BootTime, token: Destination)>()

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer

    init(context: OwnerContext, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.events = events
        self.cards = cards
    }

    var deadline: BootTime { resends.first?.at ?? .distantFuture }

    /// Decides between this node's claim and that of a node whose clock is `lead` milliseconds ahead, and removes the
    /// token here if it loses. Returns what the other node must do.
    func decide(_ token: Destination, own: TokenClaim, rival: TokenClaim, lead: Int64) -> RivalMessage.Ruling {
        var ruling = RivalMessage.Ruling(since: rival.since, registeredAt: rival.registeredAt)
        ruling.isSameActivity = own.activity == rival.activity
        ruling.isOtherUser = !own.user.isEmpty && !rival.user.isEmpty && own.user != rival.user
        switch events.tokens.rivalRules.verdict(on: own, against: rival.setBack(by: lead), app: token.app) {
        case .rivalStays: remove(token, by: ruling)
        case .ownIsLater: ruling.outcome = .isEarlier
        case .rivalIsRefused: ruling.outcome = .isRefused
        }
        return ruling
    }

    /// Carries out another node's ruling on this node's token.
    func obey(_ ruling: RivalMessage.Ruling, on token: Destination) {
        if ruling.outcome == .stays { noteRivalGone(of: token, by: ruling) } else { remove(token, by: ruling) }
    }

    func noteRivalGone(of token: Destination, by ruling: RivalMessage.Ruling) {
        if !ruling.isSameActivity { resends.append((context.now.boot + Self.resendMilliseconds, token)) }
    }

    func resendDue() {
        for _ in 0..<Self.resendsPerTurn {
            guard deadline <= context.now.boot, let destination = resends.removeFirst()?.token else { return }
            guard let token = events.tokens.active[destination], context.shards.serves(token.keyState.shard),
                !token.isBusy, token.rejection == nil, !token.row.awaitsRun
            else { continue }
            // As a new subscriber, it gets the state without its alert.
            let row: TokenRow = token.row
            events.tokens.remove(destination)
            let new: TokenEntry = events.tokens.addToken(token.destination, token.keyState, row)
            context.buffer.write(new.keyState.shard, new.stored)
            events.settler.welcome(new)
        }
    }

    private func remove(_ destination: Destination, by ruling: RivalMessage.Ruling) {
        let token: TokenEntry? = events.tokens.active[destination]
        let owner: TokenOwner? = token?.owner ?? events.tokens.quarantine[destination]?.owner
        if let token { context.buffer.recall(from: token, of: token.keyState) }
        events.settler.removeToken(destination)
        events.tokens.removeQuarantined(destination)
        // The card has passed to another user, so its former one counts as signed out, and gets no fallback.
        if let owner, ruling.isSameActivity, ruling.isOtherUser { cards.reports.noteSignOutEnd(of: owner) }
    }
}
