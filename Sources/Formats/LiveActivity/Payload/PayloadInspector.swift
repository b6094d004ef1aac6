import Codes

/// Scans a payload once to find its event, the positions of its timestamp and alert, and its errors. It applies the
/// rules that need neither a schema nor what was sent before (Docs/APNs.md 4.8).
public struct PayloadInspector: Sendable, Hashable {
    /// The maximum number of findings in one `PayloadReport`.
    public static let findingsMax = 32
    /// How far `aps.timestamp` may lie ahead of the clock before it is reported, in seconds.
    public static let futureToleranceSeconds: Int64 = 10
    /// How far `aps.timestamp` may lie in the past before it is reported, in seconds. This catches the time from 2007
    /// in Apple's sample payload.
    public static let pastToleranceSeconds: Int64 = 600
    /// How long the system keeps an ended activity on the Lock Screen, in seconds (Docs/APNs.md 5.7).
    public static let dismissalSecondsMax: Int64 = 4 * 3600
    /// The maximum size of `content-state` and `attributes` together, in bytes (Docs/APNs.md 4.6).
    public static let activityBytesMax = 4096

    /// Whether `aps.timestamp` must be present and valid. False when publishing, because the node replaces it.
    public var requireTimestamp: Bool

    /// Makes an inspector.
    public init(requireTimestamp: Bool = false) {
        self.requireTimestamp = requireTimestamp
    }

    /// Inspects one payload for one kind of request.
    ///
    /// `nowMilliseconds` is the time since 1970. Dates are compared with it, and the size is computed as if it were the
    /// timestamp. Any input is safe. Nothing that is allocated outlives the call unless there is a finding.
    public func inspect(_ payload: Span<UInt8>, as kind: RequestKind, nowMilliseconds: Int64) -> PayloadReport {
        var rules = PayloadRules(
            inspector: self, kind: kind, nowSeconds: nowMilliseconds / 1000, payloadBytes: payload.count)
        do throws(JSONFault) {
            try JSONScanner.scan(payload, visitor: &rules.visitor)
        } catch {
            return refusal(error, payload)
        }
        if rules.visitor.hasNull, let report = inspect(droppingNulls: payload, as: kind, now: nowMilliseconds) {
            return report
        }
        rules.apply(payload)
        return rules.report
    }

    @inline(never)
    private func inspect(droppingNulls payload: Span<UInt8>, as kind: RequestKind, now: Int64) -> PayloadReport? {
        guard let nulls = NullFields(payload.withUnsafeBufferPointer { Array($0) }) else { return nil }
        let cleaned: [UInt8] = nulls.payload
        var report: PayloadReport = inspect(cleaned.span, as: kind, nowMilliseconds: now)
        for finding in nulls.findings { report.add(finding) }
        report.payloadWithoutNulls = cleaned
        return report
    }

    private func refusal(_ fault: JSONFault, _ payload: Span<UInt8>) -> PayloadReport {
        var report = PayloadReport(payloadBytes: payload.count)
        if Self.isCompressed(payload) {
            report.findings = [Finding(.bodyCompressed, .error, at: 0, path: "")]
        } else {
            let path = fault.reason == .tooLarge ? "" : JSONPath(to: fault, in: payload).description
            report.findings = [
                Finding(fault.code, .error, at: fault.offset, path: path, detail: fault.explanation(in: payload))
            ]
        }
        return report
    }

    /// Whether the payload starts with the magic number of gzip, zlib or zstd.
    private static func isCompressed(_ payload: Span<UInt8>) -> Bool {
        guard payload.count >= 4 else { return false }
        switch (payload[0], payload[1]) {
        case (0x1F, 0x8B), (0x78, 0x01), (0x78, 0x5E), (0x78, 0x9C), (0x78, 0xDA): return true
        default: return payload[0] == 0x28 && payload[1] == 0xB5 && payload[2] == 0x2F && payload[3] == 0xFD
        }
    }
}
