/// The way to one peer on one plane: a DEALER that is only written to.
///
/// libzmq connects again by itself as long as the address stays and the peer lets us in; it gives up for good when the
/// peer refuses the key, and knows nothing of new addresses. So a link that stays unreachable is dialled anew.
///
/// A name may have several addresses, and some of them may be nobody's: those of a run before, or of a family that does
/// not get through. They are tried one after the other at a steady pace. A name may also have none yet, or other ones
/// soon: it is asked for again at a steady pace, which costs only a question.
///
/// While the peer's key is changed it has two, and only a handshake tells which one it listens with: every address is
/// tried with both.
final class MeshLink {
    /// How long a link may be unreachable before it is dialled anew, at first; doubles up to `redialMillisecondsMax`.
    static let redialMilliseconds: Int64 = 3000
    static let redialMillisecondsMax: Int64 = 24_000
    /// The same when the peer is heard, and so lives somewhere else or lets us in by now. That doubles, too: dialling
    /// anew ends the handshake that is under way, and over a long distance each one takes seconds.
    static let redialHeardMilliseconds: Int64 = 1000
    static let redialHeardMillisecondsMax: Int64 = 4000
    /// How long one address of several gets: four ways to and fro, and a slow machine.
    static let tryMilliseconds: Int64 = 1500
    /// Between two questions for the name of a peer that is not reachable.
    static let askMilliseconds: Int64 = 2000
    /// After which a name server counts as silent.
    static let silentMilliseconds: Int64 = 3000
    /// Most messages that are dropped at one look.
    static let dropsMax = 10_000
    /// Most addresses of a name that are tried.
    static let addressesMax = 16

    /// An address with the key that the peer may have there; nil without encryption.
    struct Way: Equatable {
        let address: MeshEndpoint
        let key: PublicKey?
    }

    /// What is to be done about a link.
    enum Step: Equatable {
        case nothing
        case dial(Way)
        /// Ask where the name is now.
        case ask
    }

    let number: UInt64
    let plane: MeshPlane
    /// Where the peer says that it is.
    let endpoint: MeshEndpoint
    /// The same in its own words.
    let text: String
    /// The peer's keys, the likeliest first; empty without encryption.
    private var keys: [PublicKey]
    /// The one that was dialled with last.
    private var dialledKey: PublicKey?
    private let bytesMax: Int
    private var unwanted = Multipart()
    private(set) var socket: Socket?
    private(set) var flight = SendFlight()
    private(set) var isReachable = false
    private(set) var isResolving = false
    /// The last answer had no address.
    private var hasNoAddress = false
    /// The name's last addresses, and those of them that are still to be tried.
    private var addresses: [MeshEndpoint] = []
    private var candidates: ArraySlice<Way> = []
    /// Whatever the answer is, it is dialled.
    private var mustDial = false
    private var triedAt: Int64
    private var askedAt: Int64
    private var patience = MeshLink.redialMilliseconds
    private var heardPatience = MeshLink.redialHeardMilliseconds

    init(
        _ number: UInt64, _ plane: MeshPlane, _ endpoint: MeshEndpoint, text: String, keys: [PublicKey],
        bytesMax: Int, now: Int64
    ) {
        self.number = number
        self.plane = plane
        self.endpoint = endpoint
        self.text = text
        self.keys = keys
        self.bytesMax = bytesMax
        (triedAt, askedAt) = (now, now)
    }

    func send(_ bytes: [UInt8]) -> Socket.SendResult {
        guard let socket else { return .unreachable }
        let result = socket.send(bytes, partBytes: MeshPort.partBytes, in: flight, bytesMax: bytesMax)
        if result == .sent { isReachable = true }
        // A full queue and a missing connection are the same error to libzmq.
        return result == .unreachable && flight.load.frames > 0 ? .full : result
    }

    /// Replaces the socket by one that was dialled with `key`; what the old one still held is dropped.
    func use(_ new: Socket, dialledWith key: PublicKey?, now: Int64) {
        socket?.close()
        socket = new
        dialledKey = key
        flight = SendFlight()
        isReachable = false
        triedAt = now
    }

    func close() {
        socket?.close()
        socket = nil
    }

    // MARK: Finding the peer

    /// Where to begin: now, and whatever is connected.
    func start() -> Step {
        guard !endpoint.isNumeric else { return dial([endpoint]) }
        mustDial = true
        return .ask
    }

    /// Begins with the first way and leaves the others to be tried.
    private func dial(_ addresses: [MeshEndpoint]) -> Step {
        let ways = addresses.flatMap { address in
            keys.isEmpty ? [Way(address: address, key: nil)] : keys.map { Way(address: address, key: $0) }
        }
        candidates = ways.dropFirst()
        return .dial(ways[0])
    }

    /// Takes the peer's keys as they are known now, and says what is to be done; nil when the key that the link was
    /// dialled with is nobody's any more.
    func take(_ keys: [PublicKey]) -> Step? {
        guard keys != self.keys else { return .nothing }
        if let dialledKey, !keys.contains(dialledKey) { return nil }
        let isElsewhere = dialledKey != nil && keys.first != self.keys.first && keys.first != dialledKey
        self.keys = keys
        // The peer has proved itself with the other key: it was started again, and listens with that one.
        return isElsewhere ? start() : .nothing
    }

    /// Nobody answers on a link, but whoever holds a node's key could, and fill memory.
    private func dropWhatIsSaid() {
        guard let socket else { return }
        for _ in 0..<Self.dropsMax { if socket.receive(into: &unwanted) == .empty { return } }
    }

    /// Looks at the connection and says what is to be done about it.
    func look(now: Int64, isHeard: Bool) -> Step {
        dropWhatIsSaid()
        // With messages in flight there is a connection, however slow.
        isReachable = socket.map { $0.isWritable || flight.load.frames > 0 } ?? false
        guard !isReachable else {
            triedAt = now
            patience = Self.redialMilliseconds
            heardPatience = Self.redialHeardMilliseconds
            candidates = []
            return .nothing
        }
        guard !isResolving else { return .nothing }
        if let next = candidates.first {
            guard now - triedAt >= max(Self.tryMilliseconds, heardPatience) else { return .nothing }
            candidates.removeFirst()
            return .dial(next)
        }
        if now - triedAt >= (isHeard ? heardPatience : patience) {
            triedAt = now
            if isHeard { heardPatience = min(2 * heardPatience, Self.redialHeardMillisecondsMax) }
            patience = min(2 * patience, Self.redialMillisecondsMax)
            return start()
        }
        return !endpoint.isNumeric && now - askedAt >= Self.askMilliseconds ? .ask : .nothing
    }

    /// Whether the peer's name has no address, or nobody says which.
    func isUnknown(now: Int64) -> Bool {
        !isReachable && (hasNoAddress || isResolving && now - askedAt >= Self.silentMilliseconds)
    }

    /// The name is being asked for.
    func asked(now: Int64) {
        isResolving = true
        askedAt = now
    }

    /// The answer, which may be empty.
    func resolved(_ answer: [MeshEndpoint], now: Int64) -> Step {
        isResolving = false
        askedAt = now
        let found = Array(answer.prefix(Self.addressesMax))
        hasNoAddress = found.isEmpty
        guard !hasNoAddress else { return .nothing }
        let known = addresses
        addresses = found
        let fresh = found.filter { !known.contains($0) }
        // The peer that is not where it was is most likely where nobody was.
        guard mustDial || !fresh.isEmpty && !isReachable else { return .nothing }
        mustDial = false
        return dial(fresh + found.filter(known.contains))
    }
}
