import CarillonDelivery
import CarillonPrimitives

/// What the core has posted to a sending loop. As on a node, offers and withdrawals are in separate queues.
struct SenderInbox {
    var lease = SendingLease(untilBootMilliseconds: .distantPast)
    fileprivate var offers: [LaneOffer] = []
    fileprivate var withdrawals: [(keyHandles: [UInt64], position: UInt64)] = []
    private var offersPosted: UInt64 = 0

    init() {}

    mutating func post(_ offer: LaneOffer) {
        offers.append(offer)
        offersPosted += 1
    }

    mutating func withdraw(_ keyHandles: [UInt64]) { withdrawals.append((keyHandles, offersPosted)) }
}

/// The I/O that the simulated loops for APNs and FCM have in common. Every app has credentials.
protocol SimulatedSenderIO: SenderIO {
    var inbox: SenderInbox { get set }
    /// The machine's clocks, uncorrected.
    var clocks: Moment { get }
}

extension SimulatedSenderIO {
    var now: Moment { inbox.lease.corrected(clocks) }

    func readLease() -> (lease: SendingLease, now: Moment) { (inbox.lease, clocks) }

    func takeOffers(into offers: inout [LaneOffer]) { offers = exchange(&inbox.offers, with: []) }

    func takeCommands(withdrawals: inout Withdrawals) {
        for (keyHandles, position) in exchange(&inbox.withdrawals, with: []) {
            withdrawals.add(keyHandles, position: position)
        }
    }

    func admits(_ shared: SharedItem, to destination: Destination) -> Bool { true }

    func departure(onRoute route: Int) -> Departure? { Departure() }

    /// The world's agenda opens connections.
    func advanceOpenings() {}
}
