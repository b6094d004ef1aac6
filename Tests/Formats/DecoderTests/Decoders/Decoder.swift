/// A decoder of bytes that come from outside, from a disk or from a peer, with everything that its values go into.
///
/// The folder is compiled twice: for the ordinary tests, which feed every kept input, and for the fuzzer
/// (Tests/Scripts/fuzz.sh), which looks for new ones.
struct Decoder: Sendable {
    /// The name of its file of inputs.
    let name: String
    /// Takes any bytes. Returns what is wrong, nil when nothing is; a trap is wrong as well.
    let complaint: @Sendable ([UInt8]) -> String?

    init(_ name: String, _ complaint: @escaping @Sendable ([UInt8]) -> String?) {
        (self.name, self.complaint) = (name, complaint)
    }

    /// First those that take bytes from strangers, producers and peers.
    static let all: [Decoder] = [
        .producer, .control, .data, .payload, .http2Server, .http2Client, .answers, .json, .key, .rows, .log, .snapshot,
        .schema, .source, .certificate, .configuration, .simulator, .httpRequest, .httpHeader, .batch,
    ]

    static func named(_ name: String) -> Decoder? { all.first { $0.name == name } }
}

/// Several parts in one input. The separators stand in no valid JSON text, so texts stay readable.
enum Parts {
    static let betweenMessages: UInt8 = 0x1d
    static let betweenFrames: UInt8 = 0x1e

    static func split(_ bytes: some Collection<UInt8>, at separator: UInt8, most: Int) -> [[UInt8]] {
        bytes.split(separator: separator, maxSplits: most - 1, omittingEmptySubsequences: false).map { Array($0) }
    }

    /// Parts of binary content: each has its length in front, two bytes. The last may be shorter than it says.
    static func counted(_ bytes: [UInt8], most: Int) -> [[UInt8]] {
        var parts: [[UInt8]] = []
        var rest = bytes[...]
        while rest.count > 2, parts.count < most {
            let length = Int(rest[rest.startIndex]) << 8 | Int(rest[rest.startIndex + 1])
            parts.append(Array(rest.dropFirst(2).prefix(length)))
            rest = rest.dropFirst(2 + length)
        }
        return parts
    }
}
