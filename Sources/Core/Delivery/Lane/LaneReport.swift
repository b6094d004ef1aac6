public import CarillonPrimitives

/// What became of one `PushItem` on one destination. Lanes send these reports to the core in batches.
public struct LaneReport: Sendable, Hashable {
    /// What became of an item on one destination.
    public enum Outcome: Sendable, Hashable {
        /// APNs answered 200.
        case accepted
        /// A newer item replaced it before it was sent.
        case superseded
        /// The item's `expiresAt` passed before it was sent.
        case expired
        /// The item's timestamp is older than 10 s (timestamp rule S2). The core must offer it again with a fresh one.
        case stale
        /// APNs refused it permanently. `reason` is Apple's, or else `HTTP <status>`.
        indirect case failed(status: UInt16, reason: String)
        /// The destination is dead (410, BadDeviceToken …); `sinceMilliseconds` is APNs' timestamp when it gave one.
        indirect case gone(status: UInt16, reason: String, sinceMilliseconds: WallTime?)
        /// The item was sent and the response was lost. It is not sent again, because there is a newer item, it has
        /// expired, or it is a start or an ordinary notification, which APNs gets at most once.
        case unknown
        /// The item was refused because the `LaneTable` is full and has no idle lane to evict. Offer it again later.
        case overloaded
        /// The item could not be sent yet and will be tried again; `reason` says why. This outcome is not final.
        indirect case deferred(reason: String)
        /// The token belongs to the app's other APNs environment (sandbox or production), which is failing. The lane
        /// does not retry, so that no event waits for it. The owner offers the item again later.
        case environmentUnavailable
    }

    /// The lane's destination.
    public var destination: Destination
    /// Identifies the item's key (`PushItem.keyHandle`).
    public var keyHandle: UInt64
    /// The item's version within its key (`PushItem.sequence`).
    public var sequence: UInt64
    /// A copy of `PushItem.offer`, by which the core matches this report to its offer.
    public var offer: Offer
    /// What became of the item.
    public var outcome: Outcome
    /// Whether the device may have received the item and shown its alert, because a response was lost.
    public var mayHaveArrived: Bool
    /// For a deferred item: whether the core may offer newer items although this one is important. That holds if it may
    /// have arrived already, or may itself be the reason why APNs refuses.
    public var givesWay = false
    /// For a deferred item: whether it leaves again only after another offer of its key (`PushItem.parksInBackoff`).
    /// For a stale one: whether it is given back for that reason, and not for its timestamp.
    package var isParked: Bool = false

    /// Whether the provider has accepted the item.
    @inlinable public var isAccepted: Bool { if case .accepted = outcome { true } else { false } }

    /// Whether this is the last report for the item.
    public var isFinal: Bool {
        if case .deferred = outcome { return false }
        return true
    }

    /// Makes a report on an item.
    public init(
        _ item: borrowing PushItem, to destination: Destination, _ outcome: Outcome, mayHaveArrived: Bool = false
    ) {
        self.destination = destination
        keyHandle = item.keyHandle
        sequence = item.sequence
        offer = item.offer
        self.outcome = outcome
        self.mayHaveArrived = mayHaveArrived
    }
}
