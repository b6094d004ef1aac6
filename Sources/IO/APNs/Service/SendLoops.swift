internal import CarillonDelivery
import CarillonPrimitives
internal import Loops

/// The sending threads of one provider. One device always goes to the same one, in the order of the offers.
extension [SendLoop] {
    /// Returns what did not fit.
    func offer(_ batch: [LaneOffer]) -> [LaneOffer] {
        if count == 1 { return self[0].offers.post(batch) ? [] : batch }
        var shares: [[LaneOffer]] = [[LaneOffer]](repeating: [], count: count)
        for offer in batch { shares[loop(of: offer.destination.deviceToken ?? offer.destination)].append(offer) }
        var rest: [LaneOffer] = []
        for (index, share) in shares.enumerated() where !self[index].offers.post(share) { rest += share }
        return rest
    }

    /// Chooses a loop by FNV-1a of the address. The hash is stable across restarts, so that logs stay comparable.
    private func loop(of destination: Destination) -> Int {
        let hash: UInt64 = destination.withAddress { FNV1a.hash($0, from: FNV1a.offsetBasis ^ UInt64(destination.app)) }
        return Int((hash >> 32) % UInt64(count))
    }
}
