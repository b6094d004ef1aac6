/// Converts a key or certificates, in the forms that people supply, to the strict PEM that TLS libraries read.
public enum PEMContent: String, Sendable {
    /// An unencrypted private key.
    case privateKey = "PRIVATE KEY"
    /// One or more certificates.
    case certificates = "CERTIFICATE"

    private struct Problem: Error { let cause: String }

    /// Returns `input` as strict PEM. Accepts PEM (also indented, quoted, on one line or with literal `\n`), DER, and
    /// either of them in base64. Otherwise throws a fault with `code`, whose detail never quotes the input.
    public func normalized(_ input: [UInt8], code: Code, at place: String) throws(Fault) -> [UInt8] {
        do throws(Problem) {
            if let pem = try read(input) { return pem }
            let text: [UInt8] = Self.unescaped(input)
            if let decoded = Base64.decodeCopied(text), let pem = try read(decoded) { return pem }
            throw Problem(cause: describe(String(decoding: text, as: UTF8.self)))
        } catch {
            throw Fault(code, error.cause, at: place)
        }
    }

    private var noun: String { rawValue.lowercased() }

    private func read(_ input: [UInt8]) throws(Problem) -> [UInt8]? {
        if let sequence = DERSequence(input) {
            if sequence.isPKCS12 { throw Problem(cause: "found a PKCS #12 archive (.p12, .pfx), not a PEM \(noun)") }
            return try block(rawValue, input)
        }
        // Editors change the number of dashes, so any run of them separates the parts.
        let parts: [ArraySlice<UInt8>] = Self.unescaped(input).split(separator: UInt8(ascii: "-"))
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
                throw Problem(cause: "the \(noun) has characters other than base64 between BEGIN and END")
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
        let others: KeyValuePairs<String, String> = [
            "PUBLIC KEY-": "a public key", "CERTIFICATE REQUEST-": "a certificate request",
            "END \(rawValue)": "one without its BEGIN line", "CERTIFICATE-": "a certificate",
            "PRIVATE KEY-": "a private key", "PKCS7-": "a PKCS #7 bundle", "<html": "a web page", ".p8": "a file name",
        ]
        let found: String? = others.first { text.contains($0.key) }?.value
        return found.map { "expected a PEM \(noun), found \($0)" } ?? "no PEM \(noun) found"
    }

    /// The escapes that JSON, shells and HTML use for line breaks and for the symbols of base64.
    private static let escapes: KeyValuePairs<String, String> = [
        "\\n": "\n", "\\r": "", "\\u002B": "+", "\\u002b": "+", "\\": "", "<br>": "\n", "<br/>": "\n", "<br />": "\n",
        "&nbsp;": " ", "&#43;": "+",
    ]

    /// Returns the text with `escapes` decoded and `#` comment lines removed, so that a certificate that is commented
    /// out stays untrusted.
    static func unescaped(_ input: [UInt8]) -> [UInt8] {
        var rest = ArraySlice<UInt8>(SavedText(input).plain.utf8)
        var text: [UInt8] = []
        while let byte = rest.first {
            if Base64.value(of: byte) == nil, let escape = escapes.first(where: { rest.starts(with: $0.key.utf8) }) {
                text += escape.value.utf8
                rest.removeFirst(escape.key.utf8.count)
            } else {
                text.append(rest.removeFirst())
            }
        }
        let lines = text.split(separator: 0x0A).filter { line in line.first { $0 > 0x20 } != UInt8(ascii: "#") }
        return Array(lines.joined(separator: [0x0A]))
    }
}
