public import Codes

/// `nack`: the request failed, and why. With the code `no-answer`, it may still have been carried out.
public struct Nack: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "nack"

    /// The sequence number of the refused request; nil if it could not be read.
    public var sequence: Int64?
    /// The error code's ID, such as `CRL-P104`.
    public var code: String
    /// The error code's readable name, such as `unknown-channel`.
    public var slug: String
    /// What was wrong this time and what to do, for a person.
    public var text: String
    /// The request field that was invalid, or the limit that was reached; empty if there is none.
    public var field: String
    /// When the same request may be sent again, in milliseconds from now; nil: it will not succeed unchanged.
    public var retryMilliseconds: Int64?
    /// For `lint-failed`: the linter's findings about the payload, at most 32. Otherwise empty.
    public var findings: [WireFinding]
    /// For `unsupported-version`: the protocol versions that the node supports. Otherwise empty.
    public var versions: [String]

    /// Creates a refusal. Its text is `detail` (or the code's `meaning` if that is empty), followed by the code's
    /// `action`.
    public init(
        _ code: Code, sequence: Int64?, detail: String = "", field: String = "", retryMilliseconds: Int64? = nil,
        findings: [WireFinding] = []
    ) {
        self.sequence = sequence
        self.code = code.id
        slug = code.slug
        let sentence: String = detail.hasSuffix("?") || detail.hasSuffix(".") ? detail : detail + "."
        text = (detail.isEmpty ? code.meaning : SecretKind.redact(sentence)) + " " + code.action
        self.field = SecretKind.redact(field)
        self.retryMilliseconds = retryMilliseconds
        self.findings = Array(findings.prefix(ProducerProtocol.findingsMax))
        versions = code == .unsupportedVersion ? ProducerProtocol.versions : []
    }

    /// Makes the response to a message that could not be decoded.
    public init(_ fault: WireFault) {
        self.init(fault.code, sequence: fault.sequence, detail: fault.detail, field: fault.field)
    }

    /// Creates the refusal of a request from the fault of one of its lines.
    package init(line fault: Fault, prefix: String = "") {
        self.init(
            fault.code, sequence: nil, detail: prefix + fault.detail, field: fault.place,
            retryMilliseconds: fault.code == .memoryLimit ? ProducerProtocol.capacityRetryMilliseconds : nil)
    }

    /// The `Code` that `code` names; nil if this release does not know it, as when it comes from a newer node.
    public var known: Code? { Code.named(code) }

    /// The refusal's `Code`. If this release does not know it, `overloaded` stands in when the refusal has a retry
    /// time, and otherwise `malformed`.
    public var nearest: Code { known ?? (retryMilliseconds == nil ? .malformed : .overloaded) }

    /// Whether the code is usually temporary, but this refusal lasts until a limit or an APNs setting changes.
    public var needsOperator: Bool {
        retryMilliseconds == nil
            && [Code.overloaded, .producerLimit, .channelFailed, .upgradeIncomplete].contains { $0.id == code }
    }

    /// This refusal as a `Fault`, which can be thrown.
    public var fault: Fault {
        let code = nearest
        // The text ends with the code's advice, which a fault prints by itself.
        let advice = " " + code.action
        return Fault(code, text.hasSuffix(advice) ? String(text.dropLast(advice.count)) : text, at: field)
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.integer("seq", in: 0...ProducerProtocol.sequenceMax)
        code = try header.requireText("code", limit: 16)
        slug = try header.text("slug", limit: 64)
        text = try header.text("text", limit: 2048)
        field = try header.text("field", limit: 64)
        retryMilliseconds = try header.integer("retry_ms", in: 0...Int64.max)
        findings = try header.objects("findings", entries: ProducerProtocol.findingsMax, WireFinding.init)
        versions = try header.strings("versions")
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.string("code", code)
        header.text("slug", slug)
        header.text("text", text)
        header.text("field", field)
        header.integer("retry_ms", retryMilliseconds)
        if !findings.isEmpty { header.objects("findings", findings) { $1.write(&$0) } }
        header.strings("versions", versions)
    }
}
