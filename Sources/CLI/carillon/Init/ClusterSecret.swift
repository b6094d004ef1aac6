internal import COpenSSL
internal import Codes

/// The one secret of a cluster of containers. Keys that are derived from it reveal neither it nor each other.
///
/// The salt, the labels and the alphabet must never change, or nodes of different releases could not connect.
struct ClusterSecret {
    static let variable: String = "CARILLON_SECRET"
    static let fileVariable: String = "CARILLON_SECRET_FILE"
    private static let salt: [UInt8] = Array("carillon cluster secret".utf8)
    private static let alphabet: [Character] = Array("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")

    private let text: String

    init(_ variables: ContainerVariables) throws(Fault) {
        var (given, origin): (String?, String) = (variables[Self.variable], Self.variable)
        if given == nil, let text = try variables.secret(inFileOf: Self.fileVariable) {
            (given, origin) = (text, Self.fileVariable)
        }
        text = (given ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        try ContainerVariables.check(secret: text, lengthMin: 32, of: origin)
        if let twin = Credential.all.first(where: { variables[$0.variable] == text }) {
            throw Fault(variable: origin, "must differ from \(twin.variable)")
        }
    }

    /// HKDF with SHA-256.
    func bytes(for label: String, count: Int) throws(Fault) -> [UInt8] {
        let context: OpaquePointer? = EVP_PKEY_CTX_new_from_name(nil, "HKDF", nil)
        defer { EVP_PKEY_CTX_free(context) }
        var (derived, length): ([UInt8], Int) = ([UInt8](repeating: 0, count: count), count)
        guard EVP_PKEY_derive_init(context) == 1, EVP_PKEY_CTX_set_hkdf_md(context, EVP_sha256()) == 1,
            EVP_PKEY_CTX_set1_hkdf_salt(context, Self.salt, Int32(Self.salt.count)) == 1,
            EVP_PKEY_CTX_set1_hkdf_key(context, text, Int32(text.utf8.count)) == 1,
            EVP_PKEY_CTX_add1_hkdf_info(context, label, Int32(label.utf8.count)) == 1,
            EVP_PKEY_derive(context, &derived, &length) == 1
        else { throw Fault(.internalTrouble, "OpenSSL cannot derive a key") }
        return derived
    }

    /// 256 bits in hexadecimal.
    func digits(for label: String) throws(Fault) -> String {
        try bytes(for: label, count: 32).map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }

    func curveKey(for label: String) throws(Fault) -> String { Self.curveKey(from: try bytes(for: label, count: 40)) }

    /// A CURVE secret key from 40 bytes. It has only letters and digits, so that it needs no quotes in a variable.
    static func curveKey(from bytes: [UInt8]) -> String { String(bytes.map { alphabet[Int($0) % alphabet.count] }) }
}
