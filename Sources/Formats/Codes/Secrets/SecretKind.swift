/// Recognizes secrets by their format, so that they are never printed.
///
/// Settings and arguments that hold a secret are rejected where they are read. As a second line of defense, every
/// `Fault` and log field passes through `redact`.
package enum SecretKind: String, Sendable {
    /// An APNs or TLS key.
    case privateKey = "a private key"
    /// A ZeroMQ key. Without its file around it, a secret key cannot be told from a public one.
    case curveKey = "a CURVE key"
    /// A bearer token or console password.
    case httpToken = "an HTTP token"
    /// A JSON Web Token signed with ES256.
    case providerToken = "an APNs provider token"

    /// The length in bytes below which text is assumed to hold no secret, and is not searched.
    private static let lengthMin: Int = 36

    /// The kind of secret that a setting or argument holds, as it is or in base64; nil if it holds none.
    package init?(in value: String) {
        guard value.utf8.count >= Self.lengthMin else { return nil }
        let decoded: [UInt8] = Base64.decodeCopied(Self.withoutEscapes(value)) ?? []
        // Without its zero bytes, a key in UTF-16 is ASCII.
        let inner = String(decoding: decoded.filter { $0 != 0 }, as: UTF8.self)
        guard let kind = Self.kind(SavedText(value.utf8).plain) ?? Self.kind(inner) else { return nil }
        self = kind
    }

    /// The error for a setting or argument that contains this secret but should contain none.
    package func misplaced(at place: String) -> Fault {
        let advice: String =
            switch self {
            case .privateKey:
                "give the path of the key file, or put the text of an APNs key in CARILLON_APP_NAME_KEY and that of a "
                    + "Firebase service account in CARILLON_APP_NAME_FCM_KEY"
            case .curveKey: "give the path of its certificate file"
            case .httpToken: "send it only in the Authorization header"
            case .providerToken: "Carillon signs its own tokens with the .p8 key"
            }
        return Fault(.secretMisplaced, "found \(rawValue) (not shown); \(advice)", at: place)
    }

    /// Whether the whole value looks like lines from the middle of a key. A long random ID looks the same.
    package static func resemblesKeyLines(_ value: String) -> Bool {
        let isPath: Bool = value.hasPrefix("/") && value.count { $0 == "/" } > 2 || value.contains { "-_".contains($0) }
        guard value.utf8.count >= 64, !isPath else { return false }
        let text: [UInt8] = withoutEscapes(value)
        return Base64.decodeCopied(text) != nil && isRandom(text[...])
    }

    /// Returns `text` with each HTTP or provider token replaced by `[redacted]`. For a private or CURVE key, everything
    /// from the key on is replaced, because a damaged key has no reliable end.
    package static func redact(_ text: String) -> String {
        guard text.utf8.count >= lengthMin else { return text }
        var rest = ArraySlice<UInt8>(text.utf8)
        var safe: [UInt8] = []
        while let (kind, start) = first(in: rest) {
            safe += rest[..<start]
            safe += "[redacted]".utf8
            let isToken: Bool = kind == .httpToken || kind == .providerToken
            rest = isToken ? rest[start...].drop { Base64.value(of: $0) != nil || $0 == UInt8(ascii: ".") } : []
        }
        return safe.isEmpty ? text : String(decoding: safe + rest, as: UTF8.self)
    }

    /// A key that is too damaged to be read is still a secret.
    private static func withoutEscapes(_ value: String) -> [UInt8] {
        PEMContent.unescaped(Array(SavedText(value.utf8).plain.utf8)).filter { $0 != UInt8(ascii: "\\") }
    }

    private static func kind(_ text: String) -> SecretKind? {
        let bytes = ArraySlice<UInt8>(text.utf8)
        if text.contains("PRIVATE KEY-") { return .privateKey }
        // The version and algorithm of a PKCS #8 elliptic curve key, in hex.
        if text.lowercased().contains("020100301306072a8648ce3d") { return .privateKey }
        if let found = first(in: bytes) { return found.kind }
        return bytes.split { $0 <= 0x20 || "\"',".utf8.contains($0) }.contains(where: isCurveKey) ? .curveKey : nil
    }

    private static func first(in text: ArraySlice<UInt8>) -> (kind: SecretKind, start: Int)? {
        for index in text.indices.dropLast(lengthMin - 1) {
            switch text[index] {
            case UInt8(ascii: "M"):
                let sequence: DERSequence? = Base64.decodeCopied(text[index..<index + 12]).flatMap { DERSequence($0) }
                if let sequence, sequence.isPrivateKey || sequence.isPKCS12 { return (.privateKey, index) }
            // The BEGIN line of PEM, in base64.
            case UInt8(ascii: "L") where text[index...].starts(with: "LS0tLS1CRUdJTi".utf8): return (.privateKey, index)
            case UInt8(ascii: "s") where text[index...].starts(with: "secret-key =".utf8): return (.curveKey, index)
            case UInt8(ascii: "c") where text[index...].starts(with: "crl_".utf8):
                let digits: ArraySlice<UInt8> = text[index + 4..<index + lengthMin]
                if digits.allSatisfy("0123456789abcdef".utf8.contains) { return (.httpToken, index) }
            case UInt8(ascii: "e") where text[index...].starts(with: "eyJ".utf8):
                let header: [UInt8]? = Base64.decodeCopied(text[index...].prefix(96).prefix { $0 != UInt8(ascii: ".") })
                if String(decoding: header ?? [], as: UTF8.self).contains("ES256") { return (.providerToken, index) }
            default: break
            }
        }
        return nil
    }

    /// Whether the word is 40 random characters of Z85, alone or after `=`, with a symbol that paths and IDs lack.
    private static func isCurveKey(_ word: ArraySlice<UInt8>) -> Bool {
        if word.starts(with: "http://".utf8) { return false }
        guard word.count == 40 || word.dropLast(40).last == UInt8(ascii: "=") else { return false }
        let key: ArraySlice<UInt8> = word.suffix(40)
        return key.allSatisfy { $0 < 0x7E && !"_;\\`|".utf8.contains($0) }
            && key.contains(where: "^!*?&<>()[]{}@%$#".utf8.contains) && isRandom(key)
    }

    /// Whether `text` looks like random key material: it switches between upper case, lower case, digits and symbols at
    /// 45% or more of its bytes, and has letters beyond the hex digits in both cases.
    private static func isRandom(_ text: ArraySlice<UInt8>) -> Bool {
        let classes: [UInt8] = text.map { byte in Base64.value(of: byte).map { $0 < 62 ? $0 / 26 : 3 } ?? 3 }
        let changes: Int = zip(classes, classes.dropFirst()).count { $0 != $1 }
        return changes * 100 >= text.count * 45
            && text.contains { (UInt8(ascii: "G")...UInt8(ascii: "Z")).contains($0) }
            && text.contains { (UInt8(ascii: "g")...UInt8(ascii: "z")).contains($0) }
    }
}
