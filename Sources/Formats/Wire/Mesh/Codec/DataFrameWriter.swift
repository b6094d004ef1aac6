/// Collects data messages for one peer into one frame.
///
/// It reuses its buffer from frame to frame, and encodes each message directly into it.
///
/// `bytes` is always a complete frame: a header followed by `messageCount` whole messages. It never exceeds
/// `MeshFrame.bytesMax` or `MeshFrame.messagesMax`, and exceeds `bytesWanted` only if it has a single message.
package struct DataFrameWriter: Sendable {
    /// The size in bytes at which a frame counts as full. It is small because encrypting a frame delays other traffic,
    /// and equals two of `MeshPort`'s ZeroMQ frames. A frame with a single message may be larger.
    package static let bytesWanted = 2 * 65_280

    /// The result of `append`.
    package enum AppendResult: Sendable, Equatable {
        /// The message is in the frame.
        case taken
        /// The frame has messages and no room for this one: send it, `reset`, append again.
        case full
        /// The message is larger than any frame.
        case tooLarge
    }

    /// The encoded frame: its header and the messages appended so far.
    package private(set) var bytes: [UInt8] = []
    /// The number of messages in the frame.
    package private(set) var messageCount = 0
    private var headerBytes = 0
    private var minor: UInt8 = MeshHeader.minor

    /// Begins a frame.
    package init(_ header: MeshHeader) { reset(header) }

    /// Whether there is nothing to be sent.
    package var isEmpty: Bool { messageCount == 0 }

    /// Begins the next frame in the same memory.
    package mutating func reset(_ header: MeshHeader) {
        bytes.removeAll(keepingCapacity: true)
        messageCount = 0
        minor = header.minor
        headerBytes = header.encodedByteCount
        write(within: headerBytes) { header.write(to: &$0) }
    }

    /// Adds a message.
    package mutating func append(_ message: DataMessage) -> AppendResult {
        // A message that fits into the buffer's spare capacity is written at once. For others, this only measures the
        // size.
        let room =
            messageCount < MeshFrame.messagesMax ? max(0, min(bytes.capacity, Self.bytesWanted) - bytes.count) : 0
        let size = write(within: room) { [minor] in MeshFrame.write(message, minor: minor, to: &$0) }
        if size > room {
            guard headerBytes + size <= MeshFrame.bytesMax else { return .tooLarge }
            guard isEmpty || bytes.count + size <= Self.bytesWanted, messageCount < MeshFrame.messagesMax else {
                return .full
            }
            write(within: size) { [minor] in MeshFrame.write(message, minor: minor, to: &$0) }
        }
        messageCount += 1
        return .taken
    }

    /// Appends `fields` if they take at most `room` bytes, and returns how many they take.
    @discardableResult private mutating func write(within room: Int, _ fields: (inout Coder) -> Void) -> Int {
        var size = 0
        bytes.append(addingCapacity: room) { (span: inout OutputSpan<UInt8>) in
            span.withUnsafeMutableBufferPointer { memory, count in
                let free = UnsafeMutableBufferPointer(rebasing: memory[count..<count + room])
                size = Coder.encode(into: UnsafeMutableRawBufferPointer(free), fields)
                if size <= room { count += size }
            }
        }
        return size
    }
}
