package import CarillonPrimitives

/// A pure state machine that races a host's addresses for one connection, so that an address that drops all packets
/// causes little delay (RFC 8305, "Happy Eyeballs").
///
/// The best address is tried first. If it does not respond soon, the next is tried in parallel, and the first to be
/// ready wins. At most two attempts run at once, because unused connections look like an attack (Docs/APNs.md 1.6).
package struct AddressRace<Address: Hashable & Sendable>: Sendable {
    /// An action that the race asks its caller to perform.
    package enum Step: Hashable, Sendable {
        /// Start connecting to the address.
        case open(Address)
        /// Abandon the attempt to make room for the next address.
        case drop(Address)
    }

    private struct Runner: Sendable {
        let address: Address
        let since: BootTime
        var isHeard = false
    }

    /// How long an address that has not responded is tried before a second attempt starts.
    package static var aloneMilliseconds: Int64 { 250 }
    /// How long an address that has responded is tried before a second attempt starts. It is also the shortest time for
    /// which an attempt runs before it is dropped.
    package static var timeoutMilliseconds: Int64 { 1_000 }

    private var waiting: ArraySlice<Address>
    /// The connection attempts in progress: at most two, the older one first.
    private var running: [Runner] = []
    private var pausesUntil = BootTime.distantPast

    /// Creates a race that tries each address once, in the given order.
    package init(_ addresses: [Address]) { waiting = addresses[...] }

    /// Whether the race has failed: no attempt is running and no address is left to try.
    package var isLost: Bool { waiting.isEmpty && running.isEmpty }

    /// When `step` is next due; nil if no address is waiting.
    package var nextDeadline: BootTime? {
        guard !waiting.isEmpty else { return nil }
        guard let last = running.last else { return .zero }
        let alone = last.isHeard ? Self.timeoutMilliseconds : Self.aloneMilliseconds
        var due = max(last.since + alone, pausesUntil)
        if running.count > 1 { due = max(due, running[0].since + Self.timeoutMilliseconds) }
        return due
    }

    /// Returns the next action; call it until it returns nil. `mayOpenBeside` is whether the connection rate limit
    /// allows a parallel attempt now.
    package mutating func step(now: Moment, mayOpenBeside: Bool) -> Step? {
        guard let due = nextDeadline, due <= now.boot, let next = waiting.first else { return nil }
        guard running.isEmpty || mayOpenBeside else {
            pausesUntil = now.boot + Self.aloneMilliseconds
            return nil
        }
        if running.count > 1 { return .drop(running.removeFirst().address) }
        waiting.removeFirst()
        running.append(Runner(address: next, since: now.boot))
        return .open(next)
    }

    /// Notes that the address has responded and the handshake is in progress.
    package mutating func noteReceived(_ address: Address) {
        for at in running.indices where running[at].address == address { running[at].isHeard = true }
    }

    /// Notes a failed attempt. If the peer had responded (`isHeard`), it counts the attempt as a connection, so the
    /// remaining addresses are left for the next race, which starts after a back-off.
    package mutating func failed(_ address: Address, isHeard: Bool) {
        running.removeAll { $0.address == address }
        if isHeard { waiting = [] }
    }

    /// The addresses whose attempts started before the winner's and are still running.
    package func overtaken(by winner: Address) -> [Address] {
        running.prefix { $0.address != winner }.map(\.address)
    }
}
