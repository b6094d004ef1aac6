/// Converts a key or certificates, in the forms that people supply, to the strict PEM that TLS libraries read.
package enum PEMContent: String, Sendable {
    /// An unencrypted private key.
    case privateKey = "PRIVATE KEY"
    /// One or more certificates.
    case certificates = "CERTIFICATE"

    private struct Problem: Error { let cause: String }

    /// Returns `input` as strict PEM. Accepts PEM (also indented, quoted, on one line or with literal `\n`), DER, and
    /// either of them in base64. Otherwise throws a fault with `code`, whose detail never quotes the input.
    package func normalized(_ input: [UInt8], code: Code, at place: String) throws(Fault) -> [UInt8] {
        do throws(Problem) {
            if let pem = try read(input) { return pem }
            let text: [UInt8] = Self.unescaped(input)
            let decoded: [UInt8] = Base64.decodeCopied(text) ?? []
            if let pem = try read(decoded) { return pem }
            if TextDecoder.lacksMark(decoded) {
                throw Problem(cause: "the base64 holds UTF-16; encode the file itself")
            }
            throw Problem(cause: describe(String(decoding: text, as: UTF8.self)))
        } catch {
            throw Fault(code, error.cause, at: place)
        }
    }

    private var noun: String { rawValue.lowercased() }

    private func read(_ input: [UInt8]) throws(Problem) -> [UInt8]? {
        if let sequence = DERSequence(input) {
            if sequence.isPKCS12 { throw Problem(cause: "found a PKCS #12 archive (.p12, .pfx), not a PEM \(noun)") }
            let label: String? = self == .privateKey ? sequence.traditionalLabel : nil
            return try block(label ?? rawValue, input)
        }
        // PEM on one line has only its dashes between the parts, which is why OpenSSL cannot read it.
        let parts: [ArraySlice<UInt8>] = Self.unescaped(input).split(separator: UInt8(ascii: "-"))
        // A block whose BEGIN line is damaged would be skipped, here or by OpenSSL, and leave a bundle incomplete.
        let lastWord: Substring = rawValue.split(separator: " ").last ?? ""
        for part in parts {
            let text = String(decoding: part, as: UTF8.self)
            guard text.contains("BEGIN"), text.contains(lastWord), !text.contains("<html") else { continue }
            if let cause = damage(in: text) { throw Problem(cause: cause) }
        }
        var pem: [UInt8] = []
        for (index, part) in parts.enumerated() where part.starts(with: "BEGIN".utf8) {
            let words: [ArraySlice<UInt8>] = part.dropFirst(5).split { $0 <= 0x20 }
            let label = String(decoding: Array(words.joined(separator: [0x20])), as: UTF8.self)
            guard label.hasSuffix(rawValue) else { continue }
            let body: ArraySlice<UInt8> = parts.dropFirst(index + 1).first ?? []
            if label.hasPrefix("ENCRYPTED") || body.suffix(5).elementsEqual("\nProc".utf8) {
                throw Problem(cause: "the private key is encrypted; remove the passphrase with openssl pkey")
            }
            guard parts.dropFirst(index + 2).first?.starts(with: "END".utf8) == true else {
                throw Problem(cause: "the \(noun) is truncated: its END line is missing")
            }
            guard let der = Base64.decodeCopied(body) else {
                let other: String = "the \(noun) has characters other than base64 between BEGIN and END"
                throw Problem(cause: damage(in: String(decoding: body, as: UTF8.self)) ?? other)
            }
            pem += try block(label, der)
        }
        return pem.isEmpty ? nil : pem
    }

    private func block(_ label: String, _ der: [UInt8]) throws(Problem) -> [UInt8] {
        guard DERSequence(der)?.isComplete == true else {
            throw Problem(cause: "the \(noun) is incomplete: a line or a character, such as +, was lost in copying")
        }
        let lines: [String] = stride(from: 0, to: der.count, by: 48).map { Base64.encode(Array(der[$0...].prefix(48))) }
        return Array("-----BEGIN \(label)-----\n\(lines.joined(separator: "\n"))\n-----END \(label)-----\n".utf8)
    }

    private func describe(_ text: String) -> String {
        if text.allSatisfy(\.isWhitespace) { return "expected a PEM \(noun), but it is empty" }
        if text.contains("BEGIN"), text.contains(rawValue), !text.contains("<html"), let cause = damage(in: text) {
            return cause
        }
        let others: KeyValuePairs<String, String> = [
            "PUBLIC KEY-": "a public key", "CERTIFICATE REQUEST-": "a certificate request",
            "END \(rawValue)": "one without its BEGIN line", "CERTIFICATE-": "a certificate",
            "PRIVATE KEY-": "a private key", "PKCS7-": "a PKCS #7 bundle", "<html": "a web page", ".p8": "a file name",
        ]
        let found: String? = others.first { text.contains($0.key) }?.value
        return found.map { "expected a PEM \(noun), found \($0)" } ?? damage(in: text) ?? "no PEM \(noun) found"
    }

    /// What a web page, a word processor or a second round of escaping has left in `text`.
    private func damage(in text: String) -> String? {
        if let lookalike = SavedText(text.utf8).lookalike() { return "the \(noun) \(lookalike.advice)" }
        if ["<br", "&nbsp;", "&#"].contains(where: { text.contains($0) }) {
            return "the \(noun) has HTML markup; give the file unchanged, or in base64"
        }
        guard text.contains("\\") else { return nil }
        return "the \(noun) has an escape other than \\n; give the file unchanged, or in base64"
    }

    /// Returns the text with line breaks for literal `\n`, and without `#` comment lines, so that a certificate that is
    /// commented out stays untrusted.
    static func unescaped(_ input: [UInt8]) -> [UInt8] {
        let text: String = SavedText(input).string.replacing("\\r", with: "").replacing("\\n", with: "\n")
        let lines: [ArraySlice<UInt8>] = Array(text.utf8).split(separator: 0x0A)
        return Array(lines.filter { line in line.first { $0 > 0x20 } != UInt8(ascii: "#") }.joined(separator: [0x0A]))
    }
}
