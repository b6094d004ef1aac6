/// Tracks the open connections of a port and their descriptors, from the socket monitor's events (in order) and the
/// incoming messages.
///
/// libzmq closes descriptors by itself and the next connection may reuse one, so connections also have a number, which
/// the ZAP handler never reuses. A connection is "unheard" until its first message arrives.
///
/// Invariants:
/// - An entry's `number` is 0 exactly while it is unheard, and `unheardCount` counts those entries.
/// - `descriptors` and `byIdentity` refer only to open connections that have been heard.
/// - Each connection that was reported as `heard` is reported as `ended` once, when it closes or its descriptor is
///   reused. Unheard connections are not reported.
struct ConnectionTable {
    struct Entry {
        /// The connection number; 0 until the first message arrives.
        var number: UInt64 = 0
        var userID = ""
        let peer: PeerAddress?
        let acceptedAt: Int64
        /// The connection has been cut and will close soon.
        var isCut = false
        /// The ROUTER's routing identity for the connection.
        var identity: [UInt8] = []
        /// Bytes of its messages that were read.
        var readBytes: Int64 = 0
        /// Messages that were read.
        var messages: UInt64 = 0
        /// The message count and the bytes that libzmq had taken when `settle` last ran on a drained socket.
        var settled: (messages: UInt64, bytes: Int64) = (0, 0)
        /// Bytes that were sent to it.
        var sentBytes: Int64 = 0
        /// The latest sample, used until the first message arrives.
        var sight: Sight?
    }

    /// A sample of how many bytes libzmq had taken from a connection. libzmq serves connections round-robin, so a
    /// message that was complete at the time has been read once the socket is drained or every connection has had a
    /// turn.
    struct Sight {
        let takenBytes: Int64
        /// Messages of all connections that had been read.
        let messages: UInt64
    }

    /// Open connections by descriptor.
    private(set) var open: [Int32: Entry] = [:]
    private var descriptors: [UInt64: Int32] = [:]
    private var byIdentity: [[UInt8]: Int32] = [:]
    private var changes: [ProducerPort.Change] = []
    /// The number of open connections that have not delivered a message yet.
    private(set) var unheardCount = 0

    /// Records a new, unauthenticated connection. Any earlier connection with this descriptor has closed.
    mutating func accepted(_ descriptor: Int32, from peer: PeerAddress?, at now: Int64) {
        closed(descriptor)
        open[descriptor] = Entry(peer: peer, acceptedAt: now)
        unheardCount += 1
    }

    mutating func closed(_ descriptor: Int32) {
        guard let entry = open.removeValue(forKey: descriptor) else { return }
        if entry.number == 0 { unheardCount -= 1 } else { end(entry) }
    }

    private mutating func end(_ entry: Entry) {
        let descriptor = descriptors.removeValue(forKey: entry.number)
        if byIdentity[entry.identity] == descriptor { byIdentity[entry.identity] = nil }
        changes.append(.ended(.init(number: entry.number, userID: entry.userID)))
    }

    /// Marks a connection as cut and returns its peer; nil if it is unknown or already cut.
    mutating func cut(_ descriptor: Int32) -> PeerAddress? {
        guard let entry = open[descriptor], !entry.isCut else { return nil }
        open[descriptor]?.isCut = true
        return entry.peer
    }

    /// Whether the connection has delivered a message and is still open.
    func isOpen(_ number: UInt64) -> Bool { descriptors[number] != nil }

    /// The peer address of a connection that has delivered a message; nil if unknown.
    func peer(of number: UInt64) -> PeerAddress? { descriptors[number].flatMap { open[$0]?.peer } }

    /// Counts a message. Returns false for the first one of a connection; the caller must then call `heard`.
    mutating func read(_ number: UInt64, bytes: Int) -> Bool {
        guard let descriptor = descriptors[number] else { return false }
        guard let index = open.index(forKey: descriptor) else { return true }
        // Mutating through the index avoids moving the entry out of the dictionary and back in.
        open.values[index].readBytes += Int64(bytes)
        open.values[index].messages += 1
        return true
    }

    /// Notes what was sent; libzmq holds it until the peer reads.
    mutating func sent(_ frames: [[UInt8]], to identity: [UInt8]) {
        guard let descriptor = byIdentity[identity], let index = open.index(forKey: descriptor) else { return }
        let isEncrypted = !open.values[index].userID.isEmpty
        let bytes = frames.reduce(0) { $0 + Multipart.wireBytes(of: $1.count, isEncrypted: isEncrypted) }
        open.values[index].sentBytes += Int64(bytes)
    }

    /// Records the number, user ID and routing identity of a connection when its first message arrives.
    mutating func heard(_ number: UInt64, of userID: String, as identity: [UInt8], on descriptor: Int32) {
        // Leftover messages of a closed connection may follow the first message of the descriptor's next one.
        guard var entry = open[descriptor], entry.number < number else { return }
        if entry.number == 0 { unheardCount -= 1 } else { end(entry) }
        (entry.number, entry.userID, entry.identity) = (number, userID, identity)
        open[descriptor] = entry
        byIdentity[identity] = descriptor
        descriptors[number] = descriptor
        changes.append(.heard(.init(number: number, userID: userID)))
    }

    /// Samples a connection that has delivered no message. Returns the previous sample once every message that was
    /// complete by then must have been read: the bytes of that sample form no complete message.
    mutating func look(at descriptor: Int32, _ sight: Sight, isEmpty: Bool) -> Sight? {
        guard let former = open[descriptor]?.sight else {
            open[descriptor]?.sight = sight
            return nil
        }
        guard isEmpty || sight.messages - former.messages > 2 * UInt64(open.count) else { return nil }
        open[descriptor]?.sight = sight
        return former
    }

    mutating func replace(_ descriptor: Int32, by entry: Entry) { open[descriptor] = entry }

    mutating func note(_ change: ProducerPort.Change) { changes.append(change) }

    /// Returns the changes since the last call.
    mutating func takeChanges() -> [ProducerPort.Change] {
        defer { changes = [] }
        return changes
    }
}
