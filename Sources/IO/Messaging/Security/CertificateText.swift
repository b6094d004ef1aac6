internal import CZeroMQ
import Codes

/// The text of certificate files: ZPL (ZeroMQ RFC 4) with the sections that czmq and pyzmq know.
enum CertificateText {
    /// Longest file that is read, in bytes.
    static let bytesMax = 16_384

    /// Parses a certificate file. `stem` is the name that its path implies, and the default name. `place` is the role
    /// of its directory. If that is given, a name or role in the file must match them, so that whoever supplies a file
    /// cannot choose its rights.
    static func parse(
        _ bytes: [UInt8], stem: String, path: String, place: Certificate.Role? = nil
    ) throws(Fault) -> Certificate {
        let text = SavedText(bytes)
        if let line = text.firstInvalidLine {
            throw Fault(.certificateMalformed, "line \(line) is not UTF-8; save the file as UTF-8", at: path)
        }
        let values = settings(of: text.plain)
        for field in ["name", "role"] {
            if let kind = SecretKind(in: values["metadata/\(field)"] ?? "") { throw kind.misplaced(at: path) }
        }
        guard let publicText = values["curve/public-key"] else {
            throw Fault(.certificateMalformed, "public-key is missing from the curve section", at: path)
        }
        guard let publicKey = PublicKey(text: unescaped(publicText)) else {
            throw Fault(.certificateMalformed, "public-key is not 40 characters of Z85", at: path)
        }
        var secret: [UInt8]?
        if let secretText = values["curve/secret-key"] {
            guard let bytes = Z85.decode(unescaped(secretText)) else {
                throw Fault(.certificateMalformed, "secret-key is not 40 characters of Z85", at: path)
            }
            secret = bytes
        }
        let name = values["metadata/name"] ?? stem
        guard Certificate.isName(name) else { throw Fault(.badCertificateName, "'\(name)'", at: path) }
        // czmq and pyzmq write no role, so it defaults to that of the directory, or else to producer.
        let word = values["metadata/role"] ?? (place ?? .producer).rawValue
        guard let role = Certificate.Role(rawValue: word) else {
            throw Fault(.badCertificateName, "role '\(word)'", at: path)
        }
        if let place, name != stem || role != place {
            let text = "the certificate is for \(role.rawValue) '\(name)', but its path is for \(place) '\(stem)'"
            throw Fault(.certificateMisplaced, text, at: path)
        }
        return Certificate(name: name, role: role, publicKey: publicKey, secret: secret)
    }

    /// Derives the public key from the secret key in a `.private_key` file, and returns both as certificate text.
    static func pair(of bytes: [UInt8], path: String) throws(Fault) -> [UInt8] {
        let secret = String(trimmed(SavedText(bytes).plain[...]))
        var derived = [CChar](repeating: 0, count: 41)
        guard Z85.decode(secret) != nil, zmq_curve_public(&derived, secret) == 0 else {
            throw Fault(.certificateMalformed, "expected 40 random letters and digits, or a Z85 key", at: path)
        }
        let key = String(decoding: derived.prefix(40).map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        return Array("curve\n    public-key = \"\(key)\"\n    secret-key = \"\(secret)\"\n".utf8)
    }

    /// Returns the value of every assignment by `section/name`; of two with the same name, the first wins. Lost
    /// indentation is tolerated, as in text that was copied from a web page.
    private static func settings(of text: String) -> [String: String] {
        var section = ""
        var values: [String: String] = [:]
        for line in text.split(whereSeparator: \.isNewline) {
            let content = trimmed(line)
            guard let first = content.first, first != "#" else { continue }
            if let equals = content.firstIndex(of: "=") {
                let name = section + "/" + trimmed(content[..<equals])
                if values[name] == nil { values[name] = unquoted(trimmed(content[content.index(after: equals)...])) }
            } else if line.first?.isWhitespace != true || content == "curve" || content == "metadata" {
                section = String(content)
            }
        }
        return values
    }

    /// Undoes HTML escaping. Z85 has no semicolon, so a valid key is never changed.
    private static func unescaped(_ key: String) -> String {
        key.replacing("&lt;", with: "<").replacing("&gt;", with: ">").replacing("&amp;", with: "&")
    }

    private static func trimmed(_ text: Substring) -> Substring {
        var text = text
        while text.first?.isWhitespace == true { text.removeFirst() }
        while text.last?.isWhitespace == true { text.removeLast() }
        return text
    }

    private static func unquoted(_ text: Substring) -> String {
        guard text.count >= 2, let quote = text.first, quote == "\"" || quote == "'", text.last == quote else {
            return String(text)
        }
        return String(text.dropFirst().dropLast())
    }

    /// Returns the text of a certificate file: the secret file if `secret` is given, and otherwise the public one.
    static func write(_ certificate: Certificate, secret: [UInt8]?) -> String {
        let note =
            secret == nil
            ? "#   ZeroMQ CURVE public certificate. Copy it to the peers that should trust this key.\n"
            : "#   ZeroMQ CURVE SECRET certificate. DO NOT SHARE: it grants its owner's access.\n"
        var text = note + "#   Created by Carillon; compatible with czmq and pyzmq.\n\n"
        text += "metadata\n"
        text += "    name = \"\(certificate.name)\"\n"
        text += "    role = \"\(certificate.role.rawValue)\"\n"
        text += "curve\n"
        text += "    public-key = \"\(certificate.publicKey)\"\n"
        if let secret { text += "    secret-key = \"\(Z85.encode(secret))\"\n" }
        return text
    }
}
