/// Chooses the connection to evict when a connection limit is reached. It uses neither sockets nor clocks.
///
/// Idle connections give way first, the longest idle one first, because their clients can simply connect again. Next
/// is the oldest of those that have yet to send a valid request.
struct ConnectionRoom {
    /// An open connection.
    struct Guest: Equatable {
        enum State {
            /// The client has not sent a complete, authenticated request yet, or is sending its next one.
            case arriving
            /// Kept alive after an authenticated request.
            case idle
            /// A request or stream is in progress, and counts against its caller's limits.
            case served
        }

        /// The client's address, without a port.
        let address: String
        /// When the connection was opened or its last request ended, in milliseconds since boot.
        let idleSince: Int64
        let state: State
    }

    /// The decision about a new connection.
    enum Welcome: Equatable {
        /// There is room.
        case free
        /// The new connection is accepted, and the open one at this index of `guests` is evicted.
        case insteadOf(Int)
        /// The connection is rejected, because every candidate for eviction is serving an authenticated caller.
        case none
    }

    let connectionsMax: Int
    let perAddressMax: Int
    /// Whether idle connections are spared while they do not outnumber the arriving ones, so that a flood of new
    /// connections cannot close a backend's whole pool.
    let protectsIdle: Bool

    /// Decides whether a new connection from `address` fits, evicts one of the open connections in `guests`, or is
    /// rejected. `guests` must not include the new one.
    func welcome(from address: String, _ guests: [Guest]) -> Welcome {
        let neighbors = guests.indices.filter { guests[$0].address == address }
        if neighbors.count >= perAddressMax { return place(among: neighbors, guests) }
        return guests.count < connectionsMax ? .free : place(among: Array(guests.indices), guests)
    }

    private func place(among candidates: [Int], _ guests: [Guest]) -> Welcome {
        let idle: [Int] = candidates.filter { guests[$0].state == .idle }
        let arriving: [Int] = candidates.filter { guests[$0].state == .arriving }
        let sparesIdle: Bool = idle.isEmpty || protectsIdle && idle.count <= arriving.count
        let first: Int? = (sparesIdle ? arriving : idle).min { guests[$0].idleSince < guests[$1].idleSince }
        return first.map { .insteadOf($0) } ?? .none
    }
}
