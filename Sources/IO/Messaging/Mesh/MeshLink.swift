internal import Loops

/// The outgoing connection to one peer on one `MeshPlane` (control or data): a write-only DEALER.
///
/// libzmq reconnects by itself, but it gives up for good when the peer refuses our key, and it does not notice address
/// changes. So a link that stays unreachable is dialed again.
///
/// A host name may have several addresses, some of them stale or of an unreachable address family. They are tried in
/// turn at a steady pace. A name may also have no address yet, or get new ones, so it is resolved again at a steady
/// pace, which is cheap. While look-ups fail or hang, the last known addresses are dialed.
///
/// During a key change the peer has two keys, and only a handshake shows which one it listens with, so every address is
/// tried with both.
///
/// Invariants:
/// - A link has at most one socket, and `flight` counts only the frames of that socket.
/// - The link neither dials nor resolves. It returns a `Step`, which `MeshPort` carries out.
/// - `check` never redials a reachable link, because a new dial drops the queued messages.
final class MeshLink {
    /// How long a link may be unreachable before its first redial. The delay doubles up to `redialMillisecondsMax`.
    static let redialMilliseconds: Int64 = 3000
    static let redialMillisecondsMax: Int64 = 24_000
    /// The shorter first redial delay that applies while the unreachable peer's own messages arrive here, which
    /// suggests that it has moved or now accepts our key. It also doubles, because a redial aborts a handshake that may
    /// take seconds.
    static let redialHeardMilliseconds: Int64 = 1000
    static let redialHeardMillisecondsMax: Int64 = 4000
    /// The least time that one address and key is tried before the next: enough for four round trips on a slow machine.
    static let tryMilliseconds: Int64 = 1500
    /// The interval between DNS look-ups for an unreachable peer.
    static let askMilliseconds: Int64 = 2000
    /// How long a look-up may take before the name server counts as unresponsive.
    static let silentMilliseconds: Int64 = 3000
    /// How many earlier addresses are kept when a peer whose host name does not resolve connects from a new address.
    private static let formerAddressesMax: Int = 4
    /// Most unexpected incoming messages that one call of `check` discards.
    static let dropsMax = 10_000

    /// An address to dial, and the server key to expect there. The key is nil without encryption.
    struct Way: Equatable {
        let address: Endpoint
        let key: PublicKey?
    }

    /// The action that `MeshPort` should take next for a link.
    enum Step: Equatable {
        case nothing
        case dial(Way)
        /// Resolve the peer's host name.
        case ask
    }

    let number: UInt64
    let plane: MeshPlane
    /// The endpoint that the peer advertises.
    let endpoint: Endpoint
    /// The peer's advertised `endpoint`, as the text from which it was parsed.
    let text: String
    /// The public keys with which the peer may be listening, the likeliest first. Empty without encryption.
    private var keys: [PublicKey]
    /// The peer's public key that the last dial expected. Nil before the first dial, or without encryption.
    private var dialedKey: PublicKey?
    /// The key of the last connection, which is tried first. A shared key does not show which node has switched.
    private var workingKey: PublicKey?
    private let bytesMax: Int
    private var unwanted = Multipart()
    private(set) var socket: Socket?
    private(set) var flight = SendFlight()
    private(set) var isReachable = false
    private(set) var isResolving = false
    /// The last look-up returned no address.
    private var hasNoAddress = false
    /// The peer's last known addresses. `candidates` holds the pairs of address and key that are still to be dialed.
    private var addresses: [Endpoint] = []
    private var candidates: ArraySlice<Way> = []
    /// Whether to dial after the next DNS look-up, even if the addresses have not changed.
    private var mustDial = false
    private var triedAt: Int64
    private var askedAt: Int64
    private var redialDelay = MeshLink.redialMilliseconds
    private var heardRedialDelay = MeshLink.redialHeardMilliseconds

    init(
        _ number: UInt64, _ plane: MeshPlane, _ endpoint: Endpoint, text: String, keys: [PublicKey],
        bytesMax: Int, now: Int64
    ) {
        self.number = number
        self.plane = plane
        self.endpoint = endpoint
        self.text = text
        self.keys = keys
        self.bytesMax = bytesMax
        triedAt = now
        askedAt = now
    }

    func send(_ bytes: [UInt8]) -> Socket.SendResult {
        guard let socket else { return .unreachable }
        let result = socket.send(bytes, partBytes: MeshPort.partBytes, in: flight, bytesMax: bytesMax)
        if result == .sent { isReachable = true }
        // libzmq reports a full queue and a missing connection as the same error. Frames in flight mean a full queue.
        return result == .unreachable && flight.load.frames > 0 ? .full : result
    }

    /// Replaces the socket with one that was dialed with `key`. Messages still queued in the old one are dropped.
    func use(_ new: Socket, dialedWith key: PublicKey?, now: Int64) {
        socket?.close()
        socket = new
        dialedKey = key
        flight = SendFlight()
        isReachable = false
        triedAt = now
    }

    func close() {
        socket?.close()
        socket = nil
    }

    // MARK: Finding the peer

    /// Begins a new connection attempt, even if the link is connected. Returns `dial` for a numeric endpoint, and `ask`
    /// for a host name.
    func start() -> Step {
        guard !endpoint.isNumeric else { return dial([endpoint]) }
        mustDial = true
        return .ask
    }

    /// Pairs each address with each of the peer's keys. Returns a step to dial the first pair, and keeps the rest in
    /// `candidates`.
    private func dial(_ addresses: [Endpoint]) -> Step {
        let keys: [PublicKey] = keys.filter { $0 == workingKey } + keys.filter { $0 != workingKey }
        let ways = addresses.flatMap { address in
            keys.isEmpty ? [Way(address: address, key: nil)] : keys.map { Way(address: address, key: $0) }
        }
        candidates = ways.dropFirst()
        return .dial(ways[0])
    }

    /// Replaces the peer's public keys, and returns the next step. Returns nil, changing nothing, if `keys` lacks the
    /// key that the link was dialed with; the caller must then replace the link.
    func replaceKeys(_ keys: [PublicKey]) -> Step? {
        guard keys != self.keys else { return .nothing }
        if let dialedKey, !keys.contains(dialedKey) { return nil }
        let isElsewhere = dialedKey != nil && keys.first != self.keys.first && keys.first != dialedKey
        self.keys = keys
        workingKey = nil
        // A peer that has authenticated with its other key has restarted, and now listens with that key.
        return isElsewhere ? start() : .nothing
    }

    /// Discards incoming messages. Honest peers never reply on a link, but an attacker with a node's key could fill
    /// memory that way.
    private func dropWhatIsSaid() {
        guard let socket else { return }
        for _ in 0..<Self.dropsMax { if socket.receive(into: &unwanted) == .empty { return } }
    }

    /// Checks the connection and returns the next step. `isHeard` says that the peer has sent a message since the last
    /// check.
    func check(now: Int64, isHeard: Bool) -> Step {
        dropWhatIsSaid()
        // With messages in flight there is a connection, however slow.
        isReachable = socket.map { $0.isWritable || flight.load.frames > 0 } ?? false
        guard !isReachable else {
            workingKey = dialedKey
            triedAt = now
            redialDelay = Self.redialMilliseconds
            heardRedialDelay = Self.redialHeardMilliseconds
            candidates = []
            return .nothing
        }
        if isResolving {
            guard isOverdue(now) else { return .nothing }
            if let step = dialKnown() { return step }
        }
        if let next = candidates.first {
            guard now - triedAt >= max(Self.tryMilliseconds, heardRedialDelay) else { return .nothing }
            candidates.removeFirst()
            return .dial(next)
        }
        if now - triedAt >= (isHeard ? heardRedialDelay : redialDelay) {
            triedAt = now
            if isHeard { heardRedialDelay = min(2 * heardRedialDelay, Self.redialHeardMillisecondsMax) }
            // With two keys, a longer delay could be spent on the wrong one while the peer is back.
            if keys.count < 2 { redialDelay = min(2 * redialDelay, Self.redialMillisecondsMax) }
            return start()
        }
        return !endpoint.isNumeric && now - askedAt >= Self.askMilliseconds ? .ask : .nothing
    }

    /// Whether the peer is unreachable and its host name has no address or the name server does not respond.
    func isUnknown(now: Int64) -> Bool {
        !isReachable && (hasNoAddress || isOverdue(now))
    }

    private func isOverdue(_ now: Int64) -> Bool { isResolving && now - askedAt >= Self.silentMilliseconds }

    /// Dials the last known addresses when a look-up fails or hangs. Returns nil if no dial is due or no address is
    /// known. A link that works is left alone, because a dial drops its queued messages.
    private func dialKnown() -> Step? {
        guard mustDial, !isReachable, !addresses.isEmpty else { return nil }
        mustDial = false
        return dial(addresses)
    }

    /// Records that a DNS look-up of the peer's host name has started.
    func asked(now: Int64) {
        isResolving = true
        askedAt = now
    }

    /// Takes the addresses that a DNS look-up found, possibly none, and returns the next step. `source` is the address
    /// from which the peer last connected; it is tried along with those from DNS.
    func resolved(_ found: [Endpoint], source: String? = nil, now: Int64) -> Step {
        isResolving = false
        askedAt = now
        hasNoAddress = found.isEmpty
        var found = found
        if let own = source.map({ endpoint.at($0) }), own.isNumeric {
            if hasNoAddress, !addresses.contains(own) { found = [own] + addresses.prefix(Self.formerAddressesMax) }
            if !hasNoAddress, !found.contains(own) { found.append(own) }
        }
        guard !found.isEmpty else { return dialKnown() ?? .nothing }
        let known = addresses
        addresses = found
        let fresh = found.filter { !known.contains($0) }
        // An unreachable peer has most likely moved to one of the new addresses, so those are tried first.
        guard mustDial || !fresh.isEmpty && !isReachable else { return .nothing }
        mustDial = false
        return dial(fresh + found.filter(known.contains))
    }
}
