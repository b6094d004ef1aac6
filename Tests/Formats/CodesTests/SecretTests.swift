import Codes
import Foundation
import Testing

/// Keys are read in every form that people supply, and no form reaches a message.
struct SecretTests {
    private static let der = Data([0x30, 0x81, 0x93, 2, 1, 0, 0x30] + (113...255).map { UInt8($0) })
    private static let body: String = der.base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed])
    private static let pem: String = "-----BEGIN PRIVATE KEY-----\n\(body)\n-----END PRIVATE KEY-----\n"
    private static let forms: [String] =
        ["\n", "\r\n", "", " ", "\\n", "\\r\\n", "\n\n"].map { pem.replacing("\n", with: $0) } + [
            "\u{FEFF}\(pem)", "“\(pem)”", body, Data(pem.utf8).base64EncodedString(),
            Data(pem.utf8).base64EncodedString(options: .lineLength76Characters),
        ]
    /// Forms that are refused, with the cause that is named.
    private static let damaged: [String: String] = [
        pem.replacing("\n", with: "\\\\n"): "an escape", pem.replacing("/", with: "\\/"): "an escape",
        pem.replacing("\n", with: "<br>"): "HTML", pem.replacing("+", with: "&#43;"): "HTML",
        pem.replacing("\n", with: "\n\u{A0} "): "non-breaking space",
        pem.replacing("-----", with: "—–"): "typographic dash",
        Data(pem.utf8.flatMap { [$0, 0] }).base64EncodedString(): "UTF-16",
    ]

    private func read(_ bytes: some Sequence<UInt8>) throws -> String {
        let pem: [UInt8] = try PEMContent.privateKey.normalized(Array(bytes), code: .providerKeyNotPEM, at: "key")
        return String(decoding: pem, as: UTF8.self)
    }

    @Test(arguments: [("-----", "—–", "typographic dash"), ("BEGIN ", "BEGIN\u{A0}", "non-breaking space")])
    func aDamagedBlockAfterAnIntactOneIsNamed(intact: String, damaged: String, cause: String) {
        let bundle = Self.pem + Self.pem.replacing(intact, with: damaged)
        let fault = #expect(throws: Fault.self) { try read(bundle.utf8) }
        #expect(fault?.detail.contains(cause) == true)
    }

    @Test func everyFormIsReadRecognizedAndRedacted() throws {
        #expect(try read(Self.der) == Self.pem)
        for form in Self.forms {
            let wide: Data = try #require(form.data(using: .utf16))
            #expect(try read(form.utf8) == Self.pem)
            #expect(try read(wide) == Self.pem)
            #expect(SecretKind(in: form) == .privateKey)
            let fault = Fault(.providerKeyMissing, form, at: "/etc/" + form)
            for text in [fault.detail, fault.place] { #expect(text.hasSuffix("[redacted]") && text.count < 50) }
        }
    }

    @Test(arguments: damaged) func aDamagedKeyIsRefusedAndStaysSecret(text: String, cause: String) {
        let fault = #expect(throws: Fault.self) { try read(text.utf8) }
        #expect(fault?.detail.contains(cause) == true)
        #expect(SecretKind(in: text) == .privateKey)
    }

    @Test(arguments: [([2, 1, 0, 2], "RSA"), ([2, 1, 1, 4], "EC")] as [([UInt8], String)])
    func derThatIsNotPKCS8GetsItsOwnLabel(start: [UInt8], kind: String) throws {
        #expect(try read([0x30, 8] + start + [1, 2, 3, 4]).hasPrefix("-----BEGIN \(kind) PRIVATE KEY-----\n"))
    }

    @Test func damageIsNamed() {
        let causes: [String: String] = [
            "empty": "\n", "END line": String(Self.pem.dropLast(40)), "BEGIN line": String(Self.pem.dropFirst(40)),
            "lost in copying": Self.pem.replacing("+", with: " "), "file name": "AuthKey_ABC123DEFG.p8",
            "encrypted": Self.pem.replacing("PRIVATE", with: "ENCRYPTED PRIVATE"),
            "a public key": Self.pem.replacing("PRIVATE", with: "PUBLIC"),
            "a certificate": Self.pem.replacing("PRIVATE KEY", with: "CERTIFICATE"),
        ]
        for (cause, text) in causes {
            let fault = #expect(throws: Fault.self) { try read(text.utf8) }
            #expect(fault?.detail.contains(cause) == true, "\(cause)")
        }
    }

    @Test func aChainKeepsAllCertificatesThatAreNotCommentedOut() throws {
        let one: String = Self.pem.replacing("PRIVATE KEY", with: "CERTIFICATE")
        let file: String = "\(one)\u{FEFF}\(one)\(Self.pem)# \(one.replacing("\n", with: "\n# "))"
        let chain: [UInt8] = try PEMContent.certificates.normalized(Array(file.utf8), code: .tlsSettings, at: "")
        #expect(chain == Array((one + one).utf8))
    }

    @Test func hexKeysAndKeyLinesAreNotEchoedAsPaths() {
        #expect(SecretKind(in: "308193020100301306072a8648ce3d020106082a8648ce3d030107") == .privateKey)
        #expect(Fault(.inputUnreadable, at: String(Self.body.dropFirst(65))).place == "[redacted]")
    }

    @Test func tokensAreRedactedInPlace() {
        let provider: String = Data(#"{"alg":"ES256","kid":"ABC123DEFG"}"#.utf8).base64EncodedString()
        for token in ["crl_" + String(repeating: "5e", count: 32), provider.replacing("=", with: "") + ".e30.c2ln"] {
            #expect(SecretKind.redact("no app '\(token)' here") == "no app '[redacted]' here")
        }
    }

    @Test(arguments: [
        "/run/secrets/Main/AuthKey_ABC123DEFG2.p8", "match/#1/final=CricketActivityAttributes",
        "u#:3F2504E0-4F89-11D3-9A0C-0305E82C33012", String(repeating: "a1", count: 80),
        "/Users/Maria/Library/ApplicationSupport/Carillon/Production/Keys/Current",
    ])
    func ordinaryValuesAreLeftAlone(value: String) {
        #expect(SecretKind(in: value) == nil && !SecretKind.resemblesKeyLines(value))
        #expect(SecretKind.redact(value) == value)
    }
}
