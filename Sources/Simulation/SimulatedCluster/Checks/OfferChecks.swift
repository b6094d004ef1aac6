internal import CarillonDelivery

/// I39: between a node's core and its sending loop, only offers of other keys overtake an offer, and nothing for the
/// same destination overtakes a recall. None is lost or repeated, and none arrives after its withdrawal.
struct OfferChecks: Sendable {
    /// The released offers that have not reached the mailbox, oldest first.
    private var waiting: [(item: PushItem, destination: Destination)] = []
    /// How many offers have overtaken one of another key.
    private(set) var overtakes: Int = 0

    mutating func released(_ item: PushItem, to destinations: [Destination]) {
        for destination in destinations { waiting.append((item, destination)) }
    }

    mutating func withdrawn(_ keyHandles: [UInt64]) { waiting.removeAll { keyHandles.contains($0.item.keyHandle) } }

    mutating func posted(_ item: PushItem, to destination: Destination) -> Checks.Problem? {
        var name: String { "an offer of ticket \(item.keyHandle)" }
        guard let place = waiting.firstIndex(where: { $0.destination == destination && $0.item == item }) else {
            return (.offersKeepOrder, "posts \(name) twice, or after its withdrawal")
        }
        let passed = waiting[..<place].first {
            $0.item.keyHandle == item.keyHandle || $0.item.isRecall && $0.destination == destination
        }
        if let older = passed?.item {
            return (.offersKeepOrder, "posts \(name) before an older one of ticket \(older.keyHandle)")
        }
        if place > 0 { overtakes += 1 }
        waiting.remove(at: place)
        return nil
    }

    /// Call it when the node says that no offer waits.
    func drained() -> Checks.Problem? {
        waiting.first.map { (.offersKeepOrder, "has lost an offer of ticket \($0.item.keyHandle)") }
    }
}
