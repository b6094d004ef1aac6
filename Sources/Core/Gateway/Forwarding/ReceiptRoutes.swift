import CarillonDelivery

/// For each event that was forwarded here, the node that gets its receipts, by the event's origin (its ID in
/// `RequestTable`). No receipt is marked as the last, so a new route evicts the oldest, whose receipts are then
/// dropped.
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
