/// Chooses the connection to evict when a connection limit is reached: unauthenticated ones first, and among equals the
/// one that has been idle longest. It uses neither sockets nor clocks.
struct ConnectionRoom {
    /// An open connection.
    struct Guest: Equatable {
        /// The client's address, without a port.
        let address: String
        /// When the connection was opened or last answered, in milliseconds since boot.
        let idleSince: Int64
        /// Whether the caller has shown a valid token.
        let isKnown: Bool
        /// A request or stream is in progress on the connection, and counts against its caller's limits.
        let isServed: Bool
    }

    /// What becomes of a connection that has just come.
    enum Welcome: Equatable {
        /// There is room.
        case free
        /// The connection replaces the guest at this index.
        case insteadOf(Int)
        /// The connection is rejected, because every candidate for eviction is serving an authenticated caller.
        case none
    }

    let connectionsMax: Int
    let perAddressMax: Int

    /// Decides for a connection from `address` that is not among `guests` yet.
    func welcome(from address: String, _ guests: [Guest]) -> Welcome {
        let neighbours = guests.indices.filter { guests[$0].address == address }
        if neighbours.count >= perAddressMax { return place(among: neighbours, guests) }
        return guests.count < connectionsMax ? .free : place(among: Array(guests.indices), guests)
    }

    private func place(among candidates: [Int], _ guests: [Guest]) -> Welcome {
        let idle = candidates.filter { !(guests[$0].isKnown && guests[$0].isServed) }
        let first = idle.min { left, right in
            let (left, right) = (guests[left], guests[right])
            return left.isKnown == right.isKnown ? left.idleSince < right.idleSince : right.isKnown
        }
        return first.map { .insteadOf($0) } ?? .none
    }
}
