import Codes

/// What a node stores of an HTTP token: its hash and expiry. The file is `keys/ROLE/NAME.token`, beside the
/// certificates.
public struct TokenFile: Sendable, Hashable {
    /// Longest file that is read, in bytes.
    public static let bytesMax = 4096

    /// The token's SHA-256 hash, of 32 bytes. Tokens are long and random, so they cannot be found by brute force.
    public let hash: [UInt8]
    /// When the token expires, in milliseconds since 1970.
    public let expiresAtMilliseconds: Int64

    /// Makes the content of a file.
    public init(hash: [UInt8], expiresAtMilliseconds: Int64) {
        self.hash = hash
        self.expiresAtMilliseconds = expiresAtMilliseconds
    }

    /// Parses a file; nil if the hash or the expiry is missing or invalid.
    public init?(_ bytes: [UInt8]) {
        var values: [Substring: Substring] = [:]
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") where !line.hasPrefix("#") {
            let sides = line.split(separator: "=", maxSplits: 1).map { $0.filter { $0 != " " && $0 != "\"" } }
            if sides.count == 2 { values[Substring(sides[0])] = Substring(sides[1]) }
        }
        guard let digits = values["sha256"], digits.utf8.count == 64, let until = values["expires_at_ms"],
            let milliseconds = Int64(until), let hash = Hex.decode(digits)
        else { return nil }
        self.init(hash: hash, expiresAtMilliseconds: milliseconds)
    }

    /// Returns the text of the token file. `name` is the token's caller, and appears only in a comment.
    public func text(of name: String) -> String {
        """
        # Lets \(name) in over HTTP. This is a hash: the token itself was shown once, when it was made.
        sha256 = "\(digits)"
        expires_at_ms = \(expiresAtMilliseconds)

        """
    }

    /// The hash in hexadecimal digits.
    public var digits: String {
        Hex.encode(hash)
    }
}
