/// A message's frames joined into one, because CURVE seals each frame on its own (Docs/Protocol/Producer.md).
package enum PackedFrames {
    /// `CRLP`.
    private static let tag: UInt32 = 0x4352_4C50
    /// Sealed, it still fits the lowest `limits.frame_bytes`. A larger message would gain little.
    static let bytesMax: Int = 8_000

    static func size(of frames: [[UInt8]]) -> Int { frames.reduce(4) { $0 + 2 + $1.count } }

    /// The message as one frame, or unchanged if it does not fit into one.
    package static func pack(_ frames: [[UInt8]]) -> [[UInt8]] {
        let size: Int = Self.size(of: frames)
        guard size <= bytesMax else { return frames }
        let packed = [UInt8](unsafeUninitializedCapacity: size) { buffer, count in
            let memory = UnsafeMutableRawBufferPointer(buffer)
            memory.storeBytes(of: tag.bigEndian, as: UInt32.self)
            count = 4
            for frame in frames {
                memory.storeBytes(of: UInt16(frame.count).bigEndian, toByteOffset: count, as: UInt16.self)
                frame.withUnsafeBytes(UnsafeMutableRawBufferPointer(rebasing: memory[(count + 2)...]).copyMemory)
                count += 2 + frame.count
            }
        }
        return [packed]
    }

    /// Passes on each frame inside `packed`. Returns false, perhaps after some frames, unless it is a whole packed
    /// message of at most `framesMax` frames.
    static func unpack(_ packed: UnsafeRawBufferPointer, framesMax: Int, _ body: (UnsafeRawBufferPointer) -> Void)
        -> Bool
    {
        guard packed.count > 4, packed.loadUnaligned(as: UInt32.self) == tag.bigEndian else { return false }
        return split(packed, partsMax: framesMax, body)
    }

    /// Passes on the parts that follow the tag, each behind its length. Returns whether there are 1 to `partsMax`, and
    /// nothing else.
    static func split(_ packed: UnsafeRawBufferPointer, partsMax: Int, _ body: (UnsafeRawBufferPointer) -> Void) -> Bool
    {
        var position: Int = 4
        for _ in 0..<partsMax {
            guard position + 2 <= packed.count else { break }
            let end: Int = position + 2 + (Int(packed[position]) << 8 | Int(packed[position + 1]))
            guard end <= packed.count else { break }
            body(UnsafeRawBufferPointer(rebasing: packed[position + 2..<end]))
            position = end
        }
        return position > 4 && position == packed.count
    }
}
