package import Codes
internal import Loops

/// A caller's token or key, without its secret.
package struct CallerCredential: Sendable, Hashable {
    /// The caller's role, or `app` for a key of phones.
    package let role: String
    package let name: String
    package let digest: CredentialDigest

    package init(role: String, name: String, digest: CredentialDigest) {
        self.role = role
        self.name = name
        self.digest = digest
    }
}

/// The SHA-256 hash of a token, a secret or a public key.
package struct CredentialDigest: Sendable, Hashable {
    package let bytes: [UInt8]

    package init(of text: String) { bytes = AccessToken.hash(text) }
    init(bytes: [UInt8]) { self.bytes = bytes }

    /// Hashes a token that a caller has sent. Tokens are printable ASCII, but one that was read from a file may carry a
    /// byte order mark or a line ending.
    init(presented token: String) {
        func isPrintable(_ byte: UInt8) -> Bool { byte > 0x20 && byte < 0x7F }
        var token: String = token
        let isClean: Bool = token.withUTF8 { $0.allSatisfy(isPrintable) }
        self.init(of: isClean ? token : String(decoding: token.utf8.filter(isPrintable), as: UTF8.self))
    }
}

/// Where a node departs from its key files: it accepts the second values of a rotation, and holds back credentials
/// that its peers have not confirmed.
///
/// Threads: any.
package final class CredentialGate: Sendable {
    package enum Hold: Sendable {
        case unconfirmed
        case revoked

        /// `unknown` is the listener's code for a credential that it does not have.
        package func code(unknown: Code) -> Code { self == .unconfirmed ? .credentialUnconfirmed : unknown }
    }

    /// The second values of a rotation.
    struct Seconds: Sendable {
        var tokens: [CallerCredential]
        /// Each applies to the apps that have the secret with this digest.
        var phoneKeys: [CredentialDigest: [PhoneKey]]
        var version: Int = 0
    }

    private let next: Lock<Seconds>
    /// The tokens that the web loop has loaded; nil if it checks none.
    let loadedTokens = Lock<[CallerCredential]?>(nil)
    private let holds = Lock<[CredentialDigest: Hold]>([:])

    package init(nextTokens: [CallerCredential] = [], nextPhoneKeys: [CredentialDigest: [PhoneKey]] = [:]) {
        next = Lock(Seconds(tokens: nextTokens, phoneKeys: nextPhoneKeys))
    }

    var seconds: Seconds { next.withLock { $0 } }
    var version: Int { next.withLock { $0.version } }

    /// The next request is checked against these, and against the token files as they are then.
    package func use(nextTokens: [CallerCredential], nextPhoneKeys: [CredentialDigest: [PhoneKey]]) {
        next.withLock { $0 = Seconds(tokens: nextTokens, phoneKeys: nextPhoneKeys, version: $0.version + 1) }
    }

    package var tokens: [CallerCredential]? { loadedTokens.withLock { $0 } }

    package subscript(digest: CredentialDigest) -> Hold? {
        get { holds.withLock { $0[digest] } }
        set { holds.withLock { $0[digest] = newValue } }
    }
}
