/// Estimates the bytes that libzmq buffers per connection: those the kernel has received, less those we have read.
extension ConnectionTable {
    /// The connections whose peers have not yet acknowledged all that was sent to them.
    var backedUp: [Int32] {
        open.filter { $0.value.sentBytes > Descriptor.bytes($0.key)?.confirmed ?? .max }.map(\.key)
    }

    /// Returns the buffered bytes of every open connection, at one or two system calls each. `isEmpty` says that the
    /// socket has just been drained; `messages` is the total number read from it.
    mutating func loads(isEmpty: Bool, messages: UInt64) -> [ProducerPort.Load] {
        open.compactMap { descriptor, entry in
            guard !entry.isCut, let bytes = Descriptor.bytes(descriptor) else { return nil }
            guard entry.number == 0 else {
                let read = isEmpty ? settle(descriptor, receivedBytes: bytes.received) : entry.readBytes
                return ProducerPort.Load(
                    connection: .init(number: entry.number, userID: entry.userID), descriptor: descriptor,
                    acceptedAt: entry.acceptedAt,
                    waitingBytes: Int(clamping: bytes.received - read + max(0, entry.sentBytes - bytes.confirmed)))
            }
            // Bytes that are still in the kernel or have only just reached libzmq may be a valid message that could not
            // be read yet, so an earlier sample is reported.
            let sight = Sight(takenBytes: taken(descriptor, of: bytes.received), messages: messages)
            let former = look(at: descriptor, sight, isEmpty: isEmpty)
            return ProducerPort.Load(
                connection: nil, descriptor: descriptor, acceptedAt: entry.acceptedAt,
                waitingBytes: Int(clamping: former?.takenBytes ?? 0))
        }
    }

    /// Counts as read all bytes that libzmq had taken when the socket was last found drained, provided that a message
    /// has been read since. Heartbeats belong to no message and would otherwise add up over months. Returns the number
    /// of bytes read.
    private mutating func settle(_ descriptor: Int32, receivedBytes: Int64) -> Int64 {
        guard var entry = open[descriptor], entry.messages > entry.settled.messages else {
            return open[descriptor]?.readBytes ?? 0
        }
        entry.readBytes = max(entry.readBytes, entry.settled.bytes)
        entry.settled = (entry.messages, taken(descriptor, of: receivedBytes))
        replace(descriptor, by: entry)
        return entry.readBytes
    }

    /// How many of the received bytes libzmq has taken from the kernel.
    private func taken(_ descriptor: Int32, of receivedBytes: Int64) -> Int64 {
        receivedBytes - (Descriptor.unreadBytes(descriptor) ?? receivedBytes)
    }
}
