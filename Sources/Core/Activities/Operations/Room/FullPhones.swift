import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// Keeps an iPhone from counting as *full* (showing as many cards as iOS allows) after one of its cards has stopped
/// (Docs/Internals/Registry.md).
///
/// An end does not wake the app, so the phone sends no new list after it. Each node therefore scans the full phones in
/// rounds, and looks for stopped cards of its own activities. The registry's owner clears their `running` status, which
/// every owner then sees. The next round makes up for a lost message or a failover.
package final class FullPhones {
    private static let stepMilliseconds: Int64 = 50
    /// The pause between two scans of all full phones.
    private static let pauseMilliseconds: Int64 = 1_000
    /// A released end counts as delivered this long after it was due, since a large audience may take longer to settle.
    private static let endMilliseconds: Int64 = 30_000
    private static let lifetimeMilliseconds: Int64 = 8 * 3_600_000
    /// The most bytes of device rows that one turn writes, because they travel to the registry's replicas in one
    /// message.
    private static let bytesPerTurn: Int = 262_144

    /// How much longer than `pauseMilliseconds` a node may wait for the next scan if nothing else wakes it.
    var idlePauseMilliseconds: Int64 = 10_000

    private var nextSlot: Int = 0
    /// When the next group of full phones is examined.
    private var nextStepAt: BootTime = .zero
    /// Whether the next step is needed promptly: the scan is unfinished or has found stopped cards, or another turn has
    /// run since.
    private var isBehind: Bool = false

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardQueries

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardQueries) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
    }

    private var now: Moment { context.now }
    private var hasWork: Bool { registry.table.mayHaveFullPhones }

    /// When `takeTurn` next needs a turn; `.distantFuture` if no phone is full.
    package var deadline: BootTime { hasWork ? nextStepAt + (isBehind ? 0 : idlePauseMilliseconds) : .distantFuture }

    /// Whether a phone's list of cards must be stored, because it shows as many as the phone can hold, or the previous
    /// list did.
    package func mustStore(_ list: CardList) -> Bool {
        registry.table.isFull(list.device) || registry.table.provider(of: list.device).isFull(with: list.cards)
    }

    package func takeTurn() {
        guard hasWork else { return }
        guard nextStepAt <= now.boot else { return isBehind = true }
        let (names, next) = registry.table.fullPhones(from: nextSlot, atMost: StoppedCards.entriesMax)
        let message = StoppedCards(names.compactMap(stoppedCards))
        nextSlot = next ?? 0
        isBehind = next != nil || !message.entries.isEmpty
        nextStepAt = now.boot + (next == nil ? Self.pauseMilliseconds : Self.stepMilliseconds)
        guard !message.entries.isEmpty else { return }
        guard !context.shards.owns(Shard.registry) else { return store(message) }
        context.outbox.emit(.partitionMessage(message.bytes, shard: Shard.registry, isRelayed: false))
    }

    /// Applies a `StoppedCards` message from another node. Returns false if the bytes are not such a message.
    package func receive(_ bytes: [UInt8]) -> Bool {
        guard let message = StoppedCards(bytes: bytes) else { return false }
        store(message)
        return true
    }

    private func stoppedCards(of name: DeviceName) -> StoppedCards.Entry? {
        guard let profile = registry.table.profileWithoutTopics(of: name) else { return nil }
        let app: String = context.settings.apps[Int(name.app)]
        let listedAt: WallTime = profile.cardsReportedAt
        let isOutdated: Bool =
            context.shards.owns(Shard.registry)
            && (now.wall >= listedAt + Self.lifetimeMilliseconds || now.isFarBefore(stored: listedAt))
        var positions: UInt64 = 0
        for (position, card) in profile.cards.enumerated() where card.status == .running {
            if isOutdated || hasStopped(card, of: profile.cards, on: name, listedAt: listedAt) {
                positions |= 1 << position
            }
        }
        guard positions != 0 else { return nil }
        return StoppedCards.Entry(
            app: Array(app.utf8), user: name.user, device: name.device, listedAt: listedAt, positions: positions)
    }

    /// Whether a card that a phone listed as running at `listedAt` has since stopped. False if another node serves its
    /// activity.
    private func hasStopped(_ card: ReportedCard, of list: [ReportedCard], on name: DeviceName, listedAt: WallTime)
        -> Bool
    {
        let app: String = context.settings.apps[Int(name.app)]
        let text = String(decoding: card.activity, as: UTF8.self)
        // A card that the app has started itself may be named after a channel, and need not know its instance.
        let isOwn: Bool = card.generation == 0
        if isOwn, let channel = Key(app: app, kind: .channel, name: text).flatMap(served), hasEnded(channel) {
            return true
        }
        guard let key = Key(app: app, kind: .activity, name: text),
            case let part = events.keys.split(of: key)?.part(of: registry.table.home(of: name)),
            let keyState = served(key.with(partitionShard: part))
        else { return false }
        if !isOwn, card.instance != keyState.instance { return card.instance < keyState.instance }
        if hasEnded(keyState) { return true }
        if isOwn, let token = events.tokens.reportedToken(of: name, instance: keyState.instance, keyState),
            let since = events.tokens.active[token]?.followsSinceMilliseconds,
            case let timeLimit = since + Self.lifetimeMilliseconds, listedAt < timeLimit
        {
            return timeLimit <= now.wall
        }
        let hasSuccessor: Bool = list.contains { $0.activity == card.activity && $0.generation > card.generation }
        let running = RunningCard(
            generation: card.generation, listedAt: listedAt, hasSuccessor: hasSuccessor)
        return cards.hasStopped(running, on: name, in: keyState, now: now.wall)
    }

    private func served(_ key: Key) -> KeyState? {
        events.keys.states[key].flatMap { context.shards.releases($0.shard) ? $0 : nil }
    }

    private func hasEnded(_ keyState: KeyState) -> Bool {
        guard let end = keyState.current, end.isEnd else { return false }
        return end.isSettled || end.isReleased && now.wall >= end.dueAtMilliseconds + Self.endMilliseconds
    }

    /// Clears the `running` status of the stopped cards in their devices' stored lists. They then no longer fill the
    /// phone, but still count as having arrived, so no other decision changes.
    private func store(_ message: StoppedCards) {
        guard context.shards.releases(Shard.registry), !context.buffer.storeIsFailing else { return }
        for entry in message.entries where registry.bytesInTurn < Self.bytesPerTurn {
            guard let app = context.appIndex[String(decoding: entry.app, as: UTF8.self)],
                case let name = DeviceName(app: app, user: entry.user, device: entry.device),
                var profile = registry.table.profile(of: name), profile.cardsReportedAt == entry.listedAt
            else { continue }
            let listed: [ReportedCard] = profile.cards
            for position in listed.indices where entry.positions >> position & 1 == 1 {
                profile.cards[position].status = nil
            }
            if profile.cards != listed { registry.setProfile(profile, of: name, producer: []) }
        }
    }
}
