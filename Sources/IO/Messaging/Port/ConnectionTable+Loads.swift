/// Estimates the bytes that libzmq buffers per connection: those the kernel has received, less those we have read.
extension ConnectionTable {
    /// The descriptors of the connections whose peers have not yet acknowledged, in TCP, all bytes sent to them.
    var backedUp: [Int32] {
        open.filter { $0.value.sentBytes > SocketDescriptor.bytes($0.key)?.confirmed ?? .max }.map(\.key)
    }

    /// Returns the buffered bytes of every open connection, which costs one or two system calls per connection.
    /// `isEmpty` says that the socket has no message waiting; `messages` is the total number read from it.
    mutating func loads(isEmpty: Bool, messages: UInt64) -> [ProducerPort.Load] {
        open.compactMap { descriptor, entry in
            guard !entry.isCut, let bytes = SocketDescriptor.bytes(descriptor) else { return nil }
            guard entry.number == 0 else {
                let read = isEmpty ? settle(descriptor, receivedBytes: bytes.received) : entry.readBytes
                return ProducerPort.Load(
                    connection: .init(number: entry.number, userID: entry.userID), descriptor: descriptor,
                    acceptedAt: entry.acceptedAt,
                    waitingBytes: Int(clamping: bytes.received - read + max(0, entry.sentBytes - bytes.confirmed)))
            }
            // This connection has delivered no message, so the bytes of its previous `Sight` (sample) are reported.
            // Bytes that arrived since then may be a valid message that could not be read yet.
            let sight = Sight(takenBytes: taken(descriptor, of: bytes.received), messages: messages)
            let former = check(at: descriptor, sight, isEmpty: isEmpty)
            return ProducerPort.Load(
                connection: nil, descriptor: descriptor, acceptedAt: entry.acceptedAt,
                waitingBytes: Int(clamping: former?.takenBytes ?? 0))
        }
    }

    /// Returns the connection's `readBytes`, after correcting it for heartbeats, which belong to no message and would
    /// look like a growing backlog. If a message was read since the last correction, all bytes that libzmq had taken by
    /// then count as read. Call it only when the socket has no message waiting.
    private mutating func settle(_ descriptor: Int32, receivedBytes: Int64) -> Int64 {
        guard var entry = open[descriptor], entry.messages > entry.settled.messages else {
            return open[descriptor]?.readBytes ?? 0
        }
        entry.readBytes = max(entry.readBytes, entry.settled.bytes)
        entry.settled = (entry.messages, taken(descriptor, of: receivedBytes))
        replace(descriptor, by: entry)
        return entry.readBytes
    }

    /// How many of a connection's `receivedBytes` libzmq has already read from the kernel.
    private func taken(_ descriptor: Int32, of receivedBytes: Int64) -> Int64 {
        receivedBytes - (SocketDescriptor.unreadBytes(descriptor) ?? receivedBytes)
    }
}
