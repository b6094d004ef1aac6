extension PayloadLinter {
    /// The type that updates are compared with; nil when there is none, or more than one.
    public var onlyType: ActivitySchema? { schemas?.types.count == 1 ? schemas?.types.first : nil }

    /// The first error that would keep `onlyType` from decoding the payload's content state; nil if there is none.
    public func decodingError(in payload: [UInt8], as kind: RequestKind, nowMilliseconds: Int64) -> Finding? {
        let report = lint(payload.span, as: kind, nowMilliseconds: nowMilliseconds)
        return report.findings.first { $0.severity == .error && $0.path.hasPrefix("aps.content-state") }
    }
}
