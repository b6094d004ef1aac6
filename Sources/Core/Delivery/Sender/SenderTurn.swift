import CarillonPrimitives

/// The turn of a sending loop, and its lease check. Nodes and the simulation differ only in their `SenderIO`.
///
/// `run` chooses requests. The I/O writes them later, and must ask `mayWrite` right before it does.
package final class SenderTurn {
    private var offers: [LaneOffer] = []
    /// How many offers have left the mailbox, which is the position that `Withdrawals` compares.
    private var offersTaken: UInt64 = 0
    private var withdrawals = Withdrawals()
    private var pauses = PauseFence()

    package init() {}

    /// A loop that `isStopping` only finishes the requests in flight.
    package func run(_ io: some SenderIO, isStopping: Bool = false) {
        // Offers come first. A withdrawal that was seen after an offer which followed it would remove that offer.
        io.takeOffers(into: &offers)
        io.takeCommands(withdrawals: &withdrawals)
        placeOffers(io)
        io.settle()
        io.sender.tick(now: io.now)
        io.advanceOpenings()
        io.settle()

        let hasLease: Bool = holdsLease(io)
        let overdue: Set<UInt16> = pauses.overdueApps
        if !hasLease || !overdue.isEmpty {
            // The kernel would keep trying, and deliver an old state after the next owner's, or during a pause.
            io.dropUndelivered()
            pauses.noteCut(overdue)
            io.settle()
        }
        io.sender.lanes.pausedApps = pauses.pausedApps
        // Without a lease, another node may own these activities by now.
        guard hasLease, !isStopping else { return }
        io.sender.dispatch(now: io.now) { io.departure(onRoute: $0) }
        io.settle()
    }

    /// The check in `run` is not enough, because the thread can stall between choosing a request and writing it.
    package func mayWrite(app: UInt16, _ io: some SenderIO) -> Bool {
        holdsLease(io) && !pauses.overdueApps.contains(app)
    }

    package func holdsLease(_ io: some SenderIO) -> Bool {
        // One reading serves both, so that a renewed lease never goes with the pauses of an earlier one.
        let (lease, now): (SendingLease, Moment) = io.readLease()
        pauses.observe(lease, now: now.boot)
        return lease.isHeld(at: now)
    }

    private func placeOffers(_ io: some SenderIO) {
        let lanes: LaneTable = io.sender.lanes
        let now: Moment = io.now
        withdrawals.run(upTo: offersTaken + UInt64(offers.count), on: lanes, now: now)
        offers.drain { offer in
            defer { offersTaken += 1 }
            guard io.admits(offer.shared, to: offer.destination) else { return }
            // The shard has moved since this offer. This node still has a lease, so nothing else would stop it.
            if withdrawals.covers(keyHandle: offer.shared.item.keyHandle, at: offersTaken) {
                lanes.countWithdrawn(offer.shared.item)
            } else {
                lanes.offer(offer.shared, to: offer.destination, now: now)
            }
        }
    }
}
