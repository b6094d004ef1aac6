import Codes

/// Validates the framing of a message before its members are read.
extension HeaderReader {
    /// Validates a message's frame count, protocol tag (frame 0) and JSON header (frame 1), and returns a reader for
    /// that header.
    static func open(
        _ frames: [[UInt8]], headerBytesMax: Int, framesMax: Int = ProducerProtocol.framesMax
    ) throws(WireFault) -> HeaderReader {
        guard let first = frames.first else { throw WireFault(.malformed, "no frames") }
        guard first == ProducerProtocol.tag else {
            let versioned = first.count >= 4 && first.count <= 8 && first.starts(with: ProducerProtocol.tag.dropLast())
            throw versioned
                ? WireFault(
                    .unsupportedVersion, "this node supports " + ProducerProtocol.versions.joined(separator: ", "))
                : WireFault(.malformed, "frame 0 is not a protocol version")
        }
        guard (2...framesMax).contains(frames.count) else {
            throw WireFault(.malformed, "unexpected frame count \(frames.count)")
        }
        let bytes = frames[1]
        guard bytes.count <= headerBytesMax else {
            throw WireFault(.malformed, "the header has \(bytes.count) bytes; the limit is \(headerBytesMax)")
        }
        return HeaderReader(bytes: bytes, members: try HeaderScanner.members(ofHeader: bytes))
    }

    /// The fault for a command that is not known, with the sequence number when there is one.
    mutating func unknownCommand() -> WireFault {
        _ = try? requireSequence()
        return WireFault(.unknownCommand, sequence: sequence)
    }
}
