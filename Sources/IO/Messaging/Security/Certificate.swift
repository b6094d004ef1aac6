internal import CZeroMQ
public import Codes

/// A named CURVE key pair with the role it plays, or only its public half.
///
/// Descriptions never show the secret key.
public struct Certificate: Sendable, CustomStringConvertible, CustomDebugStringConvertible {
    /// What the owner of a certificate may do.
    public enum Role: String, Sendable, CaseIterable {
        /// Can publish, query and register.
        case producer
        /// Can read the cluster's status. Sees payloads only if `[reader.NAME]` allows it.
        case reader
        /// Can do what producers and readers can, and administer the cluster.
        case admin
        /// Is a node of the cluster.
        case node
    }

    /// The owner's name in the allow-list and in logs: 1…64 letters, digits, dots, dashes and underscores.
    public let name: String
    /// What the owner may do.
    public let role: Role
    /// The public key of the CURVE key pair.
    public let publicKey: PublicKey
    private let secret: [UInt8]?

    /// Whether this value includes the secret key, and not only the public one.
    public var hasSecret: Bool { secret != nil }

    init(name: String, role: Role, publicKey: PublicKey, secret: [UInt8]?) {
        self.name = name
        self.role = role
        self.publicKey = publicKey
        self.secret = secret
    }

    /// Makes a new key pair.
    public static func generate(name: String, role: Role) throws(Fault) -> Certificate {
        guard isName(name) else { throw Fault(.badCertificateName, "'\(name)'") }
        var publicText = [CChar](repeating: 0, count: 41)
        var secretText = [CChar](repeating: 0, count: 41)
        guard zmq_curve_keypair(&publicText, &secretText) == 0 else { throw Fault(.curveUnavailable) }
        guard let publicKey = PublicKey(text: text(publicText)), let secret = Z85.decode(text(secretText)) else {
            throw Fault(.curveUnavailable, "the key pair cannot be read")
        }
        return Certificate(name: name, role: role, publicKey: publicKey, secret: secret)
    }

    private static func text(_ characters: [CChar]) -> String {
        String(decoding: characters.prefix(40).map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }

    /// Whether `name` is valid for a certificate: 1 to 64 letters, digits, dots, dashes and underscores, neither
    /// beginning with a dot nor ending in `.next`.
    public static func isName(_ name: String) -> Bool {
        (1...64).contains(name.utf8.count)
            && name.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"):
                    true
                default: false
                }
            } && name.utf8.first != UInt8(ascii: ".") && !name.hasSuffix(".next")  // NAME.next.key is NAME's second key
    }

    /// Returns the 32 bytes of the secret key, for libzmq. Throws if this certificate has only the public key.
    func secretBytes() throws(Fault) -> [UInt8] {
        guard let secret else { throw Fault(.certificateNoSecret, "", at: name) }
        return secret
    }

    /// The ZAP user ID. It contains name and key, so that connections with an old and a new key of the same name can be
    /// told apart. Names never contain `#`.
    public var userID: String { "\(name)#\(publicKey)" }

    /// The name in a `userID`; empty for a connection without authentication.
    public static func name(ofUserID userID: String) -> String {
        String(userID.prefix { $0 != "#" })
    }

    /// A copy of the certificate without its secret key.
    public var publicPart: Certificate { Certificate(name: name, role: role, publicKey: publicKey, secret: nil) }

    /// Name, role and public key.
    public var description: String { "\(name) (\(role.rawValue)) \(publicKey)" }

    /// The same as `description`.
    public var debugDescription: String { description }

    /// The key pair of a secret key that is 40 letters and digits, or Z85.
    package init(name: String, role: Role, secretText: String, from origin: String) throws(Fault) {
        let text: [UInt8] = try CertificateText.pair(of: Array(secretText.utf8), path: origin)
        self = try CertificateText.parse(text, stem: name, path: origin, place: role)
    }

    /// The secret key in Z85, as ZeroMQ libraries take it.
    package func secretText() throws(Fault) -> String { Z85.encode(try secretBytes()) }

    /// The contents of `NAME.key` and `NAME.key_secret`.
    package func fileTexts() throws(Fault) -> (public: String, secret: String) {
        (CertificateText.write(self, secret: nil), CertificateText.write(self, secret: try secretBytes()))
    }
}
