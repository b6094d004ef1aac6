internal import CLinux
internal import COpenSSL
internal import CarillonAPI
package import Codes
internal import Loops

/// An HTTP bearer token, as made by `carillon keys new --http`. It is shown once, and only its hash is stored.
package struct AccessToken: Sendable {
    static let ending = ".token"
    static let nextEnding = ".next.token"

    /// The token that the caller sends.
    package let text: String
    /// The file that holds its hash.
    package let path: String
    /// The file of the existing token that this one is to replace in a rotation. Nil if its owner has no other token.
    package let formerPath: String?

    /// Creates a token for `name` and writes its file into the role's directory.
    ///
    /// A name may have two valid tokens at once, and the newer one must be `NAME.next.token`, or the `mv` that ends a
    /// rotation would revoke it. So this throws if that file exists, even without `NAME.token`. Renaming the file here
    /// would not rename it on other nodes.
    package static func make(
        name: String, directory: String, expiresAtMilliseconds: Int64
    ) throws(Fault) -> AccessToken {
        var random = [UInt8](repeating: 0, count: 32)
        guard getrandom(&random, random.count, 0) == random.count else { throw Fault(.noRandomness) }
        let text = "crl_" + Hex.encode(random)
        let file = TokenFile(hash: hash(text), expiresAtMilliseconds: expiresAtMilliseconds)
        let first = KeyDirectory.locate("\(directory)/\(name)\(ending)")
        let next = KeyDirectory.locate("\(directory)/\(name)\(nextEnding)")
        guard access(next, F_OK) != 0 else { throw Fault(.tokenExists, "", at: next) }
        let path = access(first, F_OK) == 0 ? next : first
        try SmallFile.write(file.text(of: name), to: path)
        return AccessToken(text: text, path: path, formerPath: path == next ? first : nil)
    }

    /// The text of the file that lets `name` in with a token that was created elsewhere.
    package static func file(for token: String, of name: String, expiresAtMilliseconds: Int64) -> String {
        TokenFile(hash: hash(token), expiresAtMilliseconds: expiresAtMilliseconds).text(of: name)
    }

    /// Whether a file in the role's directory lets `name` in with this token now.
    package static func isAccepted(_ token: String, of name: String, directory: String) -> Bool {
        [ending, nextEnding].map { KeyDirectory.locate("\(directory)/\(name)\($0)") }.compactMap(content(at:))
            .contains { $0.hash == hash(token) && $0.expiresAtMilliseconds > Clock.wallMilliseconds() }
    }

    /// Whether the file at `path` has this token's hash.
    package static func isStored(_ token: String, at path: String) -> Bool { content(at: path)?.hash == hash(token) }

    private static func content(at path: String) -> TokenFile? {
        try? TokenDirectory.parse(SmallFile.read(path, bytesMax: TokenFile.bytesMax, .tokenMalformed), path: path)
    }

    /// The name and expiry of an existing token, read from its file. The token itself is not stored.
    package struct Known: Sendable, Hashable {
        /// The name of the token's owner.
        package let name: String
        /// Whether this is the name's second token, `NAME.next.token`.
        package let isNext: Bool
        /// When the token expires, in milliseconds since 1970.
        package let expiresAtMilliseconds: Int64
    }

    /// The tokens whose files lie in the directory of a role; those that cannot be read are left out.
    package static func list(directory: String) -> [Known] {
        ((try? TokenDirectory.list(directory, role: "")) ?? []).compactMap { file in
            guard let content = content(at: file.path) else { return nil }
            return Known(
                name: file.name, isNext: file.isNext, expiresAtMilliseconds: content.expiresAtMilliseconds)
        }
    }

    /// The faults of the token files in a role's directory that `list` leaves out, or of the directory itself.
    package static func faults(directory: String) -> [Fault] {
        TokenDirectory([("", directory)]).reload()
    }

    /// Looking the algorithm up takes longer than hashing a token.
    nonisolated(unsafe) private static let sha256: OpaquePointer? =  // OpenSSL lets threads share it
        EVP_MD_fetch(nil, "SHA256", nil) ?? EVP_sha256()

    /// The SHA-256 hash of a token's text, as its file stores it. Empty if OpenSSL fails.
    static func hash(_ token: String) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: 32)
        var token: String = token
        let status: Int32 = token.withUTF8 { EVP_Digest($0.baseAddress, $0.count, &hash, nil, sha256, nil) }
        return status == 1 ? hash : []
    }
}
