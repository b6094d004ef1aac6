import CarillonDelivery

/// Maps the local origin of an event that was forwarded here to the node that gets its receipts. No receipt is marked
/// as the last, so routes are kept in a ring: a new route evicts the oldest, whose receipts are then dropped.
struct ReceiptRoutes {
    static let capacity = 65_536

    private var routes = NumberMap<PeerCall>()
    private var ring: [UInt64] = []
    private var next = 0

    subscript(origin: UInt64) -> PeerCall? { routes[origin] }

    mutating func add(_ origin: UInt64, _ call: PeerCall) {
        routes.set(call, for: origin)
        guard ring.count == Self.capacity else { return ring.append(origin) }
        if ring[next] != origin { routes.remove(ring[next]) }
        ring[next] = origin
        next = (next + 1) % Self.capacity
    }
}
