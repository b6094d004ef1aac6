/// Several messages in one frame, each as `PackedFrames`. They share one seal, and wake libzmq's threads once
/// (Docs/Protocol/Producer.md).
package struct JoinedFrame: Sendable {
    private static let tag: [UInt8] = Array("CRLJ".utf8)

    package private(set) var bytes: [UInt8] = Self.tag
    /// The number of messages.
    package private(set) var count: Int = 0

    package init() {}

    /// Adds a message, or returns false if it does not fit.
    package mutating func add(_ frames: [[UInt8]]) -> Bool {
        let size: Int = PackedFrames.size(of: frames)
        guard bytes.count + 2 + size <= PackedFrames.bytesMax else { return false }
        bytes.append(UInt8(size >> 8))
        bytes.append(UInt8(truncatingIfNeeded: size))
        bytes += PackedFrames.pack(frames)[0]
        count += 1
        return true
    }

    /// The messages in a received frame; nil unless it is a whole joined frame. Its size is limited, because all of its
    /// messages are handled in one turn.
    static func messages(in frame: UnsafeRawBufferPointer) -> [[UInt8]]? {
        guard frame.count <= PackedFrames.bytesMax, frame.starts(with: tag) else { return nil }
        var messages: [[UInt8]] = []
        return PackedFrames.split(frame, partsMax: frame.count) { messages.append([UInt8]($0)) } ? messages : nil
    }
}
