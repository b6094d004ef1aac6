import CarillonPrimitives

/// A secret or a token as it may appear in a log: `~` and eight hexadecimal digits of a hash.
///
/// The same bytes give the same text on every node and in every run, so that two lines about one token can be matched.
/// 32 bits of an FNV-1a hash say nothing useful about a token of 32 random bytes; do not use it for passwords.
public struct Redacted: Sendable, Hashable, CustomStringConvertible {
    private let hash: UInt32

    /// Hashes the bytes; they are not kept.
    public init(_ secret: some Sequence<UInt8>) {
        let hash = FNV1a.hash(secret)
        self.hash = UInt32(truncatingIfNeeded: hash ^ (hash >> 32))
    }

    /// Hashes the UTF-8 of `secret`.
    public init(_ secret: String) {
        self.init(secret.utf8)
    }

    /// The hash as it appears in logs, such as `~1f02b3c4`.
    public var description: String {
        let digits = String(hash, radix: 16)
        return "~" + String(repeating: "0", count: 8 - digits.count) + digits
    }
}
