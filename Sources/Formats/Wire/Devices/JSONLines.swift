import Codes

/// The NDJSON of one request. It is forwarded unparsed, and only the node that applies it parses the lines.
package struct JSONLines: Hashable, Sendable {
    package static let countMax: Int = 1_000
    /// The maximum size of one line, in bytes. It fits the export record of the largest device, even if escaping
    /// doubles the length of its topics.
    package static let lineBytesMax: Int = 384 << 10
    static let bytesMax: Int = 1 << 20
    /// The size of the ZeroMQ frames into which the lines are cut. With CURVE's overhead, it fits the lowest allowed
    /// `limits.frame_bytes`.
    private static let frameBytes: Int = 8_000

    private var bytes: [UInt8] = []
    /// The offset of each line's newline.
    private var ends: [Int] = []

    package init() {}

    /// Joins a request's frames, which may be split in the middle of a line, and finds the lines.
    init(frames: ArraySlice<[UInt8]>, sequence: Int64) throws(WireFault) {
        let size = frames.reduce(0) { $0 + $1.count }
        guard size > 0 else { throw WireFault(.malformed, "the request has no frame with lines", sequence: sequence) }
        guard size <= Self.bytesMax else {
            throw WireFault(.malformed, "the lines have \(size) bytes; the limit is 1 MiB", sequence: sequence)
        }
        bytes.reserveCapacity(size + 1)
        for frame in frames { bytes += frame }
        if bytes.starts(with: TextDecoder.mark) { bytes.removeFirst(TextDecoder.mark.count) }
        if bytes.last != 0x0A { bytes.append(0x0A) }
        ends = bytes.withUnsafeBufferPointer { bytes in
            var ends: [Int] = []
            for index in bytes.indices where bytes[index] == 0x0A && ends.count <= Self.countMax { ends.append(index) }
            return ends
        }
        guard count <= Self.countMax else {
            throw WireFault(.malformed, "a request may have at most \(Self.countMax) lines", sequence: sequence)
        }
    }

    package var count: Int { ends.count }
    package var byteCount: Int { bytes.count }
    /// Whether the batch has reached its line count or size, so that the next line must go in another request.
    package var isFull: Bool { count >= Self.countMax || bytes.count >= Self.bytesMax / 2 }

    /// Appends `line`, which must not contain a newline. An overlong line is truncated to one byte over `lineBytesMax`,
    /// so that the node refuses only that line and not the whole request.
    package mutating func append(_ line: [UInt8]) {
        bytes += line.prefix(Self.lineBytesMax + 1)
        ends.append(bytes.count)
        bytes.append(0x0A)
    }

    /// A line, or nil if it is blank.
    package subscript(index: Int) -> [UInt8]? {
        let line = bytes[(index == 0 ? 0 : ends[index - 1] + 1)..<ends[index]]
        return line.contains { $0 > 0x20 } ? Array(line) : nil
    }

    var frames: [[UInt8]] {
        stride(from: 0, to: bytes.count, by: Self.frameBytes).map { Array(bytes[$0...].prefix(Self.frameBytes)) }
    }
}
