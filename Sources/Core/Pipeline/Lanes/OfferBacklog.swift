import CarillonDelivery

/// Released offers on their way to the sending threads. Handing over a large audience takes a good part of a second, so
/// it has a separate queue, and the offers of other keys overtake it.
struct OfferBacklog: Sendable {
    /// The backlog `isBehind` and `isFull` once one key has queued this many events for large audiences. An event
    /// counts once however many pieces it comes in: for groups of tokens, or for subscribers that catch up.
    private static let eventsWhenBehind: Int = 2
    private static let eventsWhenFull: Int = 5

    private let smallAudienceMax: Int
    private var fast = OfferQueue()
    private var slow = OfferQueue()
    /// The keys with offers in `slow`, each with its events (`Offer.event`) for large audiences since `slow` was last
    /// empty. To keep their order, later offers of these keys go to `slow` too, as do those to tokens in `recalled`.
    private var slowKeyHandles: [UInt64: Set<UInt64>] = [:]
    /// The most events for large audiences that one key has queued since `slow` was empty.
    private var largeCount: Int = 0
    private var recalled: Set<Destination> = []

    init(smallAudienceMax: Int) { self.smallAudienceMax = smallAudienceMax }

    var isEmpty: Bool { fast.isEmpty && slow.isEmpty }

    /// Whether the core should stop releasing keys until more of the backlog has been handed over.
    var isFull: Bool { !fast.isEmpty || largeCount >= Self.eventsWhenFull }

    /// Whether the core should keep the plain updates of large audiences, which then conflate there.
    var isBehind: Bool { largeCount >= Self.eventsWhenBehind }

    mutating func add(_ item: PushItem, _ destinations: [Destination]) {
        let isLarge: Bool = destinations.count > smallAudienceMax
        guard
            isLarge
                || !slow.isEmpty && (slowKeyHandles[item.keyHandle] != nil || !recalled.isDisjoint(with: destinations))
        else { return fast.add(item, destinations) }
        var events: Set<UInt64> = slowKeyHandles[item.keyHandle] ?? []
        if isLarge { events.insert(item.offer.event) }
        slowKeyHandles[item.keyHandle] = events
        largeCount = max(largeCount, events.count)
        if item.isRecall { recalled.formUnion(destinations) }
        slow.add(item, destinations)
    }

    /// Removes up to `count` offers and passes each to `body`. Offers in the queue for large audiences are taken only
    /// if the other queue is empty. They use up the room in `large`.
    mutating func drain(atMost count: Int, large: inout Int, _ body: (SharedItem, Destination) -> Void) {
        guard fast.isEmpty else { return fast.drain(atMost: count, body) }
        guard !slow.isEmpty, large > 0 else { return }
        slow.drain(atMost: min(count, large), body)
        large -= min(count, large)
        resetIfDrained()
    }

    /// Drops the offers of keys that this node no longer owns.
    mutating func withdraw(_ keyHandles: Set<UInt64>) {
        fast.withdraw(keyHandles)
        slow.withdraw(keyHandles)
        resetIfDrained()
    }

    private mutating func resetIfDrained() {
        if slow.isEmpty {
            largeCount = 0
            slowKeyHandles = [:]
            recalled = []
        }
    }
}
