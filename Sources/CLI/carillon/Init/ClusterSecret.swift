internal import COpenSSL
internal import CarillonConfiguration
internal import Codes
internal import Messaging

/// The one secret of a cluster of containers. Keys that are derived from it reveal neither it nor each other.
///
/// The salt, the labels and the alphabet must never change, or nodes of different releases could not connect.
struct ClusterSecret {
    static let variable: String = "CARILLON_SECRET"
    static let fileVariable: String = "CARILLON_SECRET_FILE"
    static let nextVariable: String = variable + NextCredentials.suffix
    private static let salt: [UInt8] = Array("carillon cluster secret".utf8)
    private static let alphabet: [Character] = Array("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")

    private let text: String

    /// The second secret of a rotation, or nil.
    static func next(_ variables: ContainerVariables) throws(Fault) -> ClusterSecret? {
        if variables[nextVariable] == nil, try variables.secondSecret(inFileOf: nextVariable + "_FILE") == nil {
            return nil
        }
        return try ClusterSecret(variables, variable: nextVariable)
    }

    init(_ variables: ContainerVariables, variable: String = Self.variable) throws(Fault) {
        let fileVariable: String = variable + "_FILE"
        var given: String? = variables[variable]
        var origin: String = variable
        if given == nil, let text = try variables.secret(inFileOf: fileVariable) {
            given = text
            origin = fileVariable
        }
        text = (given ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        try ContainerVariables.check(secret: text, lengthMin: 32, of: origin)
        if let twin = ContainerCredential.variables.first(where: { variables[$0] == text }) {
            throw Fault(variable: origin, "must differ from \(twin)")
        }
    }

    /// HKDF with SHA-256.
    func bytes(for label: String, count: Int) throws(Fault) -> [UInt8] {
        let context: OpaquePointer? = EVP_PKEY_CTX_new_from_name(nil, "HKDF", nil)
        defer { EVP_PKEY_CTX_free(context) }
        var derived = [UInt8](repeating: 0, count: count)
        var length: Int = count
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
        Hex.encode(try bytes(for: label, count: 32))
    }

    func curveKey(for label: String) throws(Fault) -> String { Self.curveKey(from: try bytes(for: label, count: 40)) }

    func nodeKey(_ keys: KeySettings) throws(Fault) -> Certificate {
        try Certificate(
            name: keys.sharedNodeKey, role: .node, secretText: curveKey(for: "node key"), from: Self.variable)
    }

    /// A CURVE secret key from 40 bytes. It has only letters and digits, so that it needs no quotes in a variable.
    static func curveKey(from bytes: [UInt8]) -> String { String(bytes.map { alphabet[Int($0) % alphabet.count] }) }
}
