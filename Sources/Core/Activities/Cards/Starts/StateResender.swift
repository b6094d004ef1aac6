import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Sends the newest state again to a card that its phone reports as running, and that may have missed it. APNs stores
/// one push for an offline phone, so another card's push displaces it. This needs no start record, since the app may
/// have started the card itself.
final class StateResender {
    private static let cardsPerTurn: Int = 512

    /// The phones' lists of cards, each with when it is examined. The delay lets a push that APNs has stored arrive
    /// first.
    private var waiting = FIFO<(at: BootTime, list: CardList)>()
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer

    init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer) {
        self.context = context
        self.registry = registry
        self.events = events
    }

    var deadline: BootTime { waiting.first.map { max($0.at, context.now.boot + 1) } ?? .distantFuture }

    /// Queues the stored card lists of these devices, which have just changed, to be checked for missed states.
    func queueCheck(_ reporters: [DeviceName]) {
        for device in reporters where events.tokens.tokenCount > 0 {
            guard let profile = registry.table.profileWithoutTopics(of: device) else { continue }
            queueCheck(CardList(device: device, cards: profile.cards, reportedAt: profile.cardsReportedAt))
        }
    }

    func queueCheck(_ list: CardList) {
        guard events.tokens.tokenCount > 0, list.cards.contains(where: { token(of: $0, on: list.device) != nil })
        else { return }
        waiting.append((context.now.boot + Tolerance.listGrace, list))
    }

    func takeTurn() {
        var left: Int = Self.cardsPerTurn
        while left > 0, let (time, list) = waiting.first, time <= context.now.boot {
            waiting.removeFirst()
            left -= 1 + list.cards.count
            for card in list.cards where card.isCurrent {
                guard let token = token(of: card, on: list.device) else { continue }
                guard mayHaveMissed(token, card, list) else {
                    events.repeats.noteListed(token)
                    continue
                }
                // Remove the token and add it again. As a new subscriber, it gets the state without its alert.
                let row: TokenRow = token.row
                events.tokens.remove(token.destination)
                let new: TokenEntry = events.tokens.addToken(token.destination, token.keyState, row)
                context.buffer.write(new.keyState.shard, new.stored)
                events.settler.welcome(new)
            }
        }
    }

    private func token(of card: ReportedCard, on device: DeviceName) -> TokenEntry? {
        guard
            let key = Key(
                app: context.settings.apps[Int(device.app)], kind: .activity,
                name: String(decoding: card.activity, as: UTF8.self)),
            case let part = events.keys.split(of: key)?.part(of: registry.table.home(of: device)),
            let keyState = events.keys.states[key.with(partitionShard: part)], context.shards.releases(keyState.shard)
        else { return nil }
        let instance: UInt32 = card.generation == 0 ? keyState.instance : card.instance
        return events.tokens.reportedToken(of: device, instance: instance, keyState).flatMap {
            events.tokens.active[$0]
        }
    }

    private func mayHaveMissed(_ token: TokenEntry, _ card: ReportedCard, _ list: CardList) -> Bool {
        let keyState: KeyState = token.keyState
        guard let last = token.instance == keyState.instance ? keyState.current : keyState.protected,
            token.follows(last),
            token.settledThrough >= last.originalSequence, token.rejection == nil, !last.isExpired(now: context.now),
            max(last.record.acceptedAtMilliseconds, last.dueAtMilliseconds) < list.reportedAt
        else { return false }
        if last.isEnd, card.status == .running { return true }
        // Nothing shows whether the state has arrived, so resend it only once: a re-added token fails `counts`.
        return token.destination.provider.storesOnePush && last.counts(token)
            && list.cards.contains { $0.activity != card.activity }
    }
}
