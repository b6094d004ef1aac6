internal import Delivery

/// The connection pools of one sending loop: as in a real node, one for each app and class of lanes. Each pool numbers
/// its connections from 1, so the world's IDs include the pool's place.
struct SendingPools {
    let all: [(pool: ConnectionPool, outlets: [Outlet])]

    init(seed: UInt64, now: Moment) {
        all = Seat.apps.indices.flatMap { app in
            Outlet.Trust.allCases.map { trust in
                var settings = PoolSettings()
                settings.connectionsMax = 2
                settings.narrow(for: trust)
                let hosts = trust == .proven || trust == .stuck ? [true, false] : [false]
                return (
                    ConnectionPool(settings: settings, seed: seed, now: now),
                    hosts.map { Outlet(app: UInt16(app), broadcast: $0, trust: trust) }
                )
            }
        }
    }

    /// The pool of a connection, and the connection's ID there.
    subscript(id: ConnectionID) -> (pool: ConnectionPool, id: ConnectionID) {
        let (own, place) = id.rawValue.quotientAndRemainder(dividingBy: UInt64(all.count))
        return (all[Int(place)].pool, ConnectionID(rawValue: own))
    }

    /// The world's ID of a connection of the pool at `place`.
    func id(_ own: ConnectionID, at place: Int) -> ConnectionID {
        ConnectionID(rawValue: own.rawValue * UInt64(all.count) + UInt64(place))
    }

    /// Whether APNs is reached. The pools that connect only on demand say nothing about that.
    var reach: Reach {
        stride(from: 0, to: all.count, by: Outlet.Trust.allCases.count).reduce(.idle) {
            $0.merged(with: all[$1].pool.reach)
        }
    }
}
