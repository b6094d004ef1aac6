package import CarillonPrimitives

/// What a `SenderTurn` needs from its thread: mailboxes, clocks and connections, whether real or simulated.
package protocol SenderIO: AnyObject {
    var sender: Sender { get }
    /// The cluster's agreed time at the start of the turn.
    var now: Moment { get }

    /// The latest lease, and a fresh, uncorrected reading of the clocks.
    func readLease() -> (lease: SendingLease, now: Moment)
    func takeOffers(into offers: inout [LaneOffer])
    func takeCommands(withdrawals: inout Withdrawals)
    /// Whether this loop can send the item. If not, it has reported the failure.
    func admits(_ shared: SharedItem, to destination: Destination) -> Bool
    /// Nil while the route has no credentials.
    func departure(onRoute route: Int) -> Departure?
    /// Fires the timers of the connections that are being opened.
    func advanceOpenings()
    /// Carries out the sender's effects and handles the connections' events, until none is left.
    func settle()
    /// Resets each connection that has undelivered requests, unless `SenderTurn.mayWrite` allows them.
    func dropUndelivered()
}
