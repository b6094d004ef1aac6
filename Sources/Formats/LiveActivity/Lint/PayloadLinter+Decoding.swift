extension PayloadLinter {
    /// The app's activity type if `schemas` has exactly one, and otherwise nil. Updates and ends are checked against
    /// it.
    public var onlyType: ActivitySchema? { schemas?.types.count == 1 ? schemas?.types.first : nil }

    /// The first error that would keep `onlyType` from decoding the payload's content state; nil if there is none.
    public func decodingError(in payload: [UInt8], as kind: RequestKind, nowMilliseconds: Int64) -> Finding? {
        let report = lint(payload.span, as: kind, nowMilliseconds: nowMilliseconds)
        return report.findings.first { $0.severity == .error && $0.path.hasPrefix("aps.content-state") }
    }
}
