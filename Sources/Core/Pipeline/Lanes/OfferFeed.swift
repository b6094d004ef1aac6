package import CarillonDelivery

/// The mailboxes of a node's sending threads.
package protocol SenderMailboxes {
    /// The number of offers in the fullest mailbox.
    var longestQueue: Int { get }

    /// Posts each thread its share of `offers`, whole or not at all. Returns the offers that did not fit, in order.
    mutating func post(_ offers: [LaneOffer]) -> [LaneOffer]

    /// Makes the threads drop all earlier offers with these key handles. Returns false if a mailbox had no room for
    /// that.
    mutating func withdraw(keyHandles: [UInt64]) -> Bool
}

/// Passes the core's offers to the sending threads, as fast as their mailboxes allow.
///
/// Invariants:
/// - A full mailbox never loses an offer. Between calls, `offers` holds only those that did not fit, and they leave
///   before any from `released`.
/// - While `offers` is not empty, `isFull` is true, which stops the core from releasing more.
/// - A withdrawn key handle's offers leave both queues at once. The key handle stays in `withdrawn` until the sending
///   threads have been told.
struct OfferFeed {
    private let limits: TurnLimits
    /// How many offers an empty mailbox holds.
    var mailboxCapacity: Int = .max
    private var released: OfferBacklog
    /// The offers that were taken from `released` but have not fit into a sending thread's mailbox yet.
    private var offers: [LaneOffer] = []
    /// The key handles (`PushItem.keyHandle`) of keys that this node has forgotten or no longer owns.
    private var withdrawn: [UInt64] = []
    /// How many times offers have begun to back up because a sending thread's mailbox was full.
    private(set) var queueFullCount: UInt64 = 0
    /// Whether so many offers waited after the last `dispatch` that the core should release no more.
    private(set) var isFull: Bool = false

    init(_ limits: TurnLimits) {
        self.limits = limits
        released = OfferBacklog(smallAudienceMax: limits.smallAudienceMax)
    }

    var isEmpty: Bool { offers.isEmpty && released.isEmpty }

    /// Whether offers for large audiences are released faster than the sending threads take them.
    var isBehind: Bool { released.isBehind }

    /// Queues an offer of `item` to each of `destinations`, for the next `dispatch`.
    mutating func add(_ item: PushItem, _ destinations: [Destination]) { released.add(item, destinations) }

    /// Drops the offers with these key handles, here and in the sending threads. If a thread's mailbox is full,
    /// `dispatch` tries again.
    mutating func withdraw(_ keyHandles: [UInt64], from senders: inout some SenderMailboxes) {
        let gone = Set<UInt64>(keyHandles)
        released.withdraw(gone)
        offers.removeAll { gone.contains($0.shared.item.keyHandle) }
        withdrawn += keyHandles
        postWithdrawals(to: &senders)
    }

    private mutating func postWithdrawals(to senders: inout some SenderMailboxes) {
        if !withdrawn.isEmpty, senders.withdraw(keyHandles: withdrawn) { withdrawn = [] }
    }

    /// Posts released offers in pieces that fit the mailboxes. Offers that do not fit go first in the next call. Until
    /// then the core releases nothing, so new events are conflated there.
    ///
    /// With `inShortTurns`, a sending thread gets only one piece of a large audience at a time.
    mutating func dispatch(to senders: inout some SenderMailboxes, inShortTurns: Bool) {
        postWithdrawals(to: &senders)
        // Decided before the other offers are posted, so that a steady stream of those cannot use the room up.
        var room: Int = released.isEmpty ? 0 : largeRoom(queued: senders.longestQueue, inShortTurns: inShortTurns)
        for _ in 0..<limits.piecesPerTurn {
            if offers.isEmpty {
                released.drain(atMost: min(limits.pieceMax, mailboxCapacity), large: &room) {
                    offers.append(LaneOffer($0, destination: $1))
                }
            }
            guard !offers.isEmpty else { break }
            let rest: [LaneOffer] = senders.post(offers)
            guard rest.isEmpty else {
                if !isFull { queueFullCount += 1 }
                offers = rest
                break
            }
            offers.removeAll(keepingCapacity: true)
        }
        isFull = !offers.isEmpty || released.isFull
    }

    /// How many offers for large audiences may be posted while the fullest mailbox has `queued`.
    private func largeRoom(queued: Int, inShortTurns: Bool) -> Int {
        guard inShortTurns else { return limits.largeOffersMax - queued }
        return queued < limits.shortPieceMax / 2 ? limits.shortPieceMax : 0
    }
}
