internal import CLinux
import Loops

/// The connections of one listener, by descriptor. At a limit it evicts one, whichever thread serves it. libmicrohttpd
/// itself would reject new connections, so idle ones could lock everybody out.
///
/// Invariants:
/// - `guests` and `descriptors` are parallel arrays, and `places` maps each descriptor to its index in them.
/// - After `add`, the table is within the listener's connection limit, because an evicted connection leaves it at once.
/// - Every descriptor in the table is open. Callers must remove it before closing it, because its number is reused.
///
/// Threads: any.
final class OpenConnections: Sendable {
    private struct Table {
        var guests: [ConnectionRoom.Guest] = []
        /// The socket descriptor of each connection in `guests`, at the same index.
        var descriptors: [Int32] = []
        var places: [Int32: Int] = [:]

        mutating func remove(_ descriptor: Int32) {
            guard let place = places.removeValue(forKey: descriptor) else { return }
            let guest: ConnectionRoom.Guest = guests.removeLast()
            let last: Int32 = descriptors.removeLast()
            guard last != descriptor else { return }
            guests[place] = guest
            descriptors[place] = last
            places[last] = place
        }
    }

    private let limits: HTTPServer.Limits
    private let counts: Lock<ListenerCounts>
    private let table = Lock<Table>(Table())

    init(_ limits: HTTPServer.Limits, counts: Lock<ListenerCounts>) {
        self.limits = limits
        self.counts = counts
    }

    /// Adds a connection. If a limit is reached, it or another one is shut down.
    func add(_ descriptor: Int32, _ guest: ConnectionRoom.Guest, isFromProxy: Bool) {
        let room = ConnectionRoom(
            connectionsMax: limits.connections, perAddressMax: isFromProxy ? .max : limits.connectionsPerAddress,
            protectsIdle: limits.protectsIdle)
        table.withLock { table in
            let count: Int = table.guests.count
            let hasRoom: Bool = count < min(room.connectionsMax, room.perAddressMax)
            let welcome: ConnectionRoom.Welcome = hasRoom ? .free : room.welcome(from: guest.address, table.guests)
            table.places[descriptor] = count
            table.guests.append(guest)
            table.descriptors.append(descriptor)
            guard welcome != .free else { return }
            let loser: Int = if case .insteadOf(let index) = welcome { index } else { count }
            noteEviction(of: table.guests[loser], isFull: count >= limits.connections, now: guest.idleSince)
            shutdown(table.descriptors[loser], Int32(SHUT_RDWR))
            table.remove(table.descriptors[loser])
        }
    }

    func update(_ descriptor: Int32, _ guest: ConnectionRoom.Guest) {
        table.withLock { table in
            if let place = table.places[descriptor] { table.guests[place] = guest }
        }
    }

    func remove(_ descriptor: Int32) { table.withLock { $0.remove(descriptor) } }

    private func noteEviction(of loser: ConnectionRoom.Guest, isFull: Bool, now: Int64) {
        let setting: String = isFull ? "http_connections" : "http_connections_per_address"
        counts.withLock { counts in
            guard loser.state != .idle else { return counts.evicted += 1 }
            counts.refused += 1
            counts.noteTurnedAway("`limits.\(setting)` was reached", now: now)
        }
    }
}
