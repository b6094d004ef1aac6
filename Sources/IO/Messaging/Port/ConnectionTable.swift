/// Tracks the open connections of a port and their descriptors, from the socket monitor's events (in order) and the
/// incoming messages.
///
/// libzmq closes descriptors by itself and the next connection may reuse one, so connections also have a number, which
/// the ZAP handler never reuses. A connection is "unheard" until its first message arrives.
///
/// Invariants:
/// - An entry's `number` is 0 exactly while it is unheard, and `unheardCount` counts those entries.
/// - `descriptors` and `byIdentity` refer only to open connections that have been heard.
/// - Each connection that was reported as `noteReceived` is reported as `ended` once, when it closes or its descriptor
///   is reused. Unheard connections are not reported, unless `noteReceivedAfterClose` is called for them.
struct ConnectionTable {
    struct Entry {
        /// The connection's unique number (`Multipart.connection`), or 0 until its first message arrives.
        var number: UInt64 = 0
        var userID = ""
        let peer: PeerAddress?
        let acceptedAt: Int64
        /// Whether this node has shut the connection down, and libzmq has yet to report it closed.
        var isCut = false
        /// The ROUTER's routing identity for the connection.
        var identity: [UInt8] = []
        /// The wire bytes of the messages read from this connection, plus the heartbeats that `settle` has written off.
        var readBytes: Int64 = 0
        /// The number of messages read from this connection.
        var messages: UInt64 = 0
        /// The connection's `messages`, and the bytes that libzmq had taken from the kernel, when `settle` last updated
        /// it.
        var settled: (messages: UInt64, bytes: Int64) = (0, 0)
        /// The wire bytes of all messages passed to libzmq for this connection.
        var sentBytes: Int64 = 0
        /// The latest sample of the bytes that libzmq has taken. It is used only until the first message arrives.
        var sight: Sight?
        /// Whether the client has sent `PackedFrames`, and so can read them.
        var packs: Bool = false
        /// Likewise for a `JoinedFrame`.
        var joins: Bool = false
        /// The frames that a REQ socket expects before the response to its latest request.
        var envelope: [[UInt8]] = []

        fileprivate var record: ClosedConnections.Record { .init(peer: peer, acceptedAt: acceptedAt, wasCut: isCut) }

        fileprivate mutating func send(_ frames: [[UInt8]], mayPack: Bool, to identity: [UInt8], on socket: Socket)
            -> Socket.SendResult
        {
            var frames: [[UInt8]] = packs && mayPack ? PackedFrames.pack(frames) : frames
            if !envelope.isEmpty { frames = envelope + frames }
            let result: Socket.SendResult = socket.send(frames, to: identity)
            guard case .sent = result else { return result }
            for frame in frames {
                sentBytes += Int64(Multipart.wireBytes(of: frame.count, isEncrypted: !userID.isEmpty))
            }
            return .sent
        }
    }

    /// A sample of how many bytes libzmq had taken from a connection. libzmq serves connections round-robin, so a
    /// message that was complete at the time has been read once the socket is drained or every connection has had a
    /// turn.
    struct Sight {
        let takenBytes: Int64
        /// How many messages had been read from the socket, over all connections, when the sample was taken.
        let messages: UInt64
    }

    /// Open connections by descriptor.
    private(set) var open: [Int32: Entry] = [:]
    var recentlyClosed = ClosedConnections()
    private var descriptors: [UInt64: Int32] = [:]
    private var byIdentity: [[UInt8]: Int32] = [:]
    private var changes: [ProducerPort.Change] = []
    /// The number of open connections that have not delivered a message yet.
    private(set) var unheardCount = 0
    /// Without CURVE, a connection's number is its descriptor, and so passes on to a later connection.
    private let numbersAreDescriptors: Bool

    init(numbersAreDescriptors: Bool = false) { self.numbersAreDescriptors = numbersAreDescriptors }

    /// Records a new, unauthenticated connection. Any earlier connection with this descriptor has closed.
    mutating func accepted(_ descriptor: Int32, from peer: PeerAddress?, at now: Int64) {
        closed(descriptor)
        if numbersAreDescriptors { recentlyClosed.remove(UInt64(descriptor)) }
        open[descriptor] = Entry(peer: peer, acceptedAt: now)
        unheardCount += 1
    }

    mutating func closed(_ descriptor: Int32) {
        guard let entry = open.removeValue(forKey: descriptor) else { return }
        guard entry.number == 0 else { return end(entry) }
        unheardCount -= 1
        recentlyClosed.add(entry.record, unheardOn: descriptor)
    }

    private mutating func end(_ entry: Entry) {
        recentlyClosed.add(entry.record, number: entry.number)
        let descriptor = descriptors.removeValue(forKey: entry.number)
        if byIdentity[entry.identity] == descriptor { byIdentity[entry.identity] = nil }
        changes.append(.ended(.init(number: entry.number, userID: entry.userID)))
    }

    /// Marks a connection as cut, and returns its peer's address for `SocketDescriptor.cut`. Returns nil if the
    /// connection or its address is unknown, or if it is already cut.
    mutating func cut(_ descriptor: Int32) -> PeerAddress? {
        guard let entry = open[descriptor], !entry.isCut else { return nil }
        open[descriptor]?.isCut = true
        return entry.peer
    }

    /// Whether the connection has delivered a message and is still open.
    func isOpen(_ number: UInt64) -> Bool { descriptors[number] != nil }

    /// The peer address of a connection that has delivered a message; nil if unknown.
    func peer(of number: UInt64) -> PeerAddress? {
        descriptors[number].flatMap { open[$0]?.peer } ?? recentlyClosed[number]?.peer
    }

    /// Reports a connection whose first message was read only after it had closed, as heard and as ended.
    mutating func noteReceivedAfterClose(_ number: UInt64, of userID: String, on descriptor: Int32) {
        recentlyClosed.identify(number, on: descriptor)
        let connection = ProducerPort.Connection(number: number, userID: userID)
        changes += [.heard(connection), .ended(connection)]
    }

    /// Adds a received message of `bytes` bytes to the counters of connection `number`. Returns false, counting
    /// nothing, if that number is unknown, as for a first message; the caller must then call `noteReceived`.
    mutating func read(_ number: UInt64, bytes: Int, wasPacked: Bool = false, wasJoined: Bool = false) -> Bool {
        guard let descriptor = descriptors[number] else { return false }
        guard let index = open.index(forKey: descriptor) else { return true }
        // Mutating through the index avoids moving the entry out of the dictionary and back in.
        open.values[index].readBytes += Int64(bytes)
        open.values[index].messages += 1
        if wasPacked { open.values[index].packs = true }
        if wasJoined { open.values[index].joins = true }
        return true
    }

    mutating func setEnvelope(_ envelope: [[UInt8]], of number: UInt64) {
        if let descriptor = descriptors[number] { open[descriptor]?.envelope = envelope }
    }

    func joins(_ identity: [UInt8]) -> Bool {
        byIdentity[identity].flatMap(open.index).map { open.values[$0].joins } ?? false
    }

    /// Sends a message in the form that the connection with this routing identity uses, and adds to its `sentBytes`.
    mutating func send(_ frames: [[UInt8]], mayPack: Bool = true, to identity: [UInt8], on socket: Socket)
        -> Socket.SendResult
    {
        guard let descriptor = byIdentity[identity], let index = open.index(forKey: descriptor) else {
            return socket.send(frames, to: identity)
        }
        return open.values[index].send(frames, mayPack: mayPack, to: identity, on: socket)
    }

    /// Records the number, user ID and routing identity of a connection when its first message arrives.
    mutating func noteReceived(_ number: UInt64, of userID: String, as identity: [UInt8], on descriptor: Int32) {
        // Ignore a leftover message of a closed connection, which may arrive after its descriptor has been reused.
        guard var entry = open[descriptor], entry.number < number else { return }
        if entry.number == 0 { unheardCount -= 1 } else { end(entry) }
        entry.number = number
        entry.userID = userID
        entry.identity = identity
        entry.packs = false
        entry.joins = false
        entry.envelope = []
        open[descriptor] = entry
        byIdentity[identity] = descriptor
        descriptors[number] = descriptor
        changes.append(.heard(.init(number: number, userID: userID)))
    }

    /// Takes a new sample of a connection that has delivered no message, and returns the previous one, whose bytes are
    /// now known to form no complete message. Returns nil for the first sample, and while a message that was complete
    /// at the previous one could still be unread.
    mutating func check(at descriptor: Int32, _ sight: Sight, isEmpty: Bool) -> Sight? {
        guard let former = open[descriptor]?.sight else {
            open[descriptor]?.sight = sight
            return nil
        }
        guard isEmpty || sight.messages - former.messages > 2 * UInt64(open.count) else { return nil }
        open[descriptor]?.sight = sight
        return former
    }

    mutating func replace(_ descriptor: Int32, by entry: Entry) { open[descriptor] = entry }

    mutating func record(_ change: ProducerPort.Change) { changes.append(change) }

    /// Returns the changes since the last call.
    mutating func takeChanges() -> [ProducerPort.Change] {
        defer { changes = [] }
        return changes
    }
}
