/// The caller's ID for an event: 1 to 255 bytes of printable UTF-8. Each key remembers its last 16, so a repeated event
/// is acknowledged without being sent again.
public struct EventID: Hashable, Sendable, CustomStringConvertible {
    /// Longest identifier in bytes.
    public static let bytesMax = 255
    /// The longest ID that is derived for a timeline's entry without a hash. Stored IDs depend on it.
    package static let shortBytesMax: Int = 64

    /// The bytes as the producer sent them; compared as bytes, never by Unicode equivalence.
    public let bytes: [UInt8]

    /// Takes text of 1…255 bytes without control characters; nil otherwise.
    public init?(_ text: String) {
        self.init(bytes: Array(text.utf8))
    }

    /// Takes UTF-8 of 1…255 bytes without control characters; nil otherwise.
    public init?(bytes: [UInt8]) {
        guard (1...Self.bytesMax).contains(bytes.count), bytes.allSatisfy({ $0 >= 0x20 && $0 != 0x7f }),
            bytes.isUTF8
        else { return nil }
        self.bytes = bytes
    }

    /// For a decoder that has already checked length, UTF-8 and control characters.
    init(checked bytes: [UInt8]) { self.bytes = bytes }

    /// Returns the 64-bit hash of an event ID, which stored rows and traces keep instead of the ID. Because it is
    /// stored, the hash function must never change.
    public static func mark(of bytes: [UInt8]) -> UInt64 { mark(ofPart: bytes[...]) }

    /// Returns the same hash as `mark(of:)`, for an event ID given as a slice.
    public static func mark(ofPart bytes: ArraySlice<UInt8>) -> UInt64 { SipHash.hash(bytes, seed: (0, 0)) }

    /// Hashes all bytes at once.
    public func hash(into hasher: inout Hasher) {
        bytes.withUnsafeBytes { hasher.combine(bytes: $0) }
    }

    /// The identifier as text.
    public var description: String { String(decoding: bytes, as: UTF8.self) }
}
