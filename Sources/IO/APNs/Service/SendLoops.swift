internal import CarillonDelivery
import CarillonPrimitives
internal import Loops

/// Spreads offers over the sending threads of one provider. Offers for one token or channel go to one thread, in order.
extension [SendLoop] {
    /// Posts each offer to the loop for its destination, and returns those that a full or closed mailbox refused.
    func offer(_ batch: [LaneOffer]) -> [LaneOffer] {
        if count == 1 { return self[0].offers.post(batch) ? [] : batch }
        var shares = [[LaneOffer]](repeating: [], count: count)
        for offer in batch { shares[loop(of: offer.destination.deviceToken ?? offer.destination)].append(offer) }
        var rest: [LaneOffer] = []
        for (index, share) in shares.enumerated() where !self[index].offers.post(share) { rest += share }
        return rest
    }

    /// What the loops have published about their routes, by app index.
    var metricsByApp: [UInt16: [LoopMetrics.App]] {
        Dictionary(grouping: map { $0.metrics.withLock { $0.apps } }.joined(), by: \.index)
    }

    /// Chooses a loop by FNV-1a of the address. The hash is stable across restarts, so that logs stay comparable.
    private func loop(of destination: Destination) -> Int {
        let hash: UInt64 = destination.withAddress { FNV1a.hash($0, from: FNV1a.offsetBasis ^ UInt64(destination.app)) }
        return Int((hash >> 32) % UInt64(count))
    }
}
