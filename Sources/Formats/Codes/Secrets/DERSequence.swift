/// The start of an ASN.1 DER sequence, parsed just enough to recognize a binary key or certificate.
struct DERSequence {
    private let content: ArraySlice<UInt8>
    private let length: Int

    init?(_ bytes: [UInt8]) {
        guard bytes.count >= 8, bytes[0] == 0x30, bytes[1] <= 0x82 else { return nil }
        let start: Int = 2 + max(0, Int(bytes[1]) - 0x80)
        length = start == 2 ? Int(bytes[1]) : bytes[2..<start].reduce(0) { $0 << 8 | Int($1) }
        content = bytes[start...]
        // Require an integer, or a sequence after a long-form length. The sequence tag 0x30 is also the ASCII digit 0,
        // so this keeps ordinary text from being taken for DER.
        guard content.first == 0x02 || content.first == 0x30 && start > 2 else { return nil }
    }

    var isComplete: Bool { content.count >= length }

    /// Whether it starts like a PKCS #8, PKCS #1 or SEC 1 private key.
    var isPrivateKey: Bool {
        let starts: [[UInt8]] = [[2, 1, 0, 0x30], [2, 1, 0, 2], [2, 1, 1, 4]]
        return starts.contains { content.starts(with: $0) }
    }

    /// The PEM label of a private key that is not PKCS #8. GnuTLS goes by the label.
    var traditionalLabel: String? {
        if content.starts(with: [2, 1, 0, 2]) { return "RSA PRIVATE KEY" }
        return content.starts(with: [2, 1, 1, 4]) ? "EC PRIVATE KEY" : nil
    }

    var isPKCS12: Bool { content.starts(with: [2, 1, 3, 0x30]) }
}
