/// The result of inspecting a payload.
public struct PayloadReport: Sendable, Hashable {
    /// `aps.event`; nil when it is missing or unknown.
    public internal(set) var event: EventKind?
    /// The positions of the timestamp and the alert; nil if a finding is an error.
    public internal(set) var layout: PayloadLayout?
    /// The payload with the null fields of `aps` blanked out, which is sent instead and to which `layout` refers. Nil
    /// if the payload has no such fields.
    public internal(set) var payloadWithoutNulls: [UInt8]?
    /// Like `layout`, but also set when there are errors. It is needed for stored payloads that an earlier release
    /// accepted, and that this one would refuse.
    package internal(set) var uncheckedLayout: PayloadLayout?
    /// The findings in the order of the rules, at most `PayloadInspector.findingsMax`.
    public internal(set) var findings: [Finding] = []
    /// The byte range of the `aps.content-state` object, with its braces; nil if there is no such object.
    public internal(set) var contentStateRange: Range<Int>?
    /// The byte range of the `aps.attributes` object, with its braces; nil if there is no such object.
    public internal(set) var attributesRange: Range<Int>?
    /// The byte range of the `aps.attributes-type` string, without its quotes; nil if there is no such string.
    public internal(set) var attributesTypeRange: Range<Int>?
    /// Whether the payload has `aps.input-push-channel`, so that the card subscribes to a channel and reports no update
    /// token.
    public internal(set) var followsChannel = false
    /// Whether the payload has a `timeline` field beside `aps`. There it schedules nothing, and goes to the phone as
    /// data.
    package internal(set) var hasRootTimeline: Bool = false
    /// `aps.timestamp` as the producer wrote it, in whole seconds; nil if it is missing or not a time in seconds.
    public internal(set) var producerTimestampSeconds: Int64?
    /// The offset of `aps.timestamp`; 0 if it is missing.
    var timestampOffset = 0
    /// `aps.stale-date` in whole seconds since 1970; nil if it is missing or not a time in seconds.
    public internal(set) var staleDateSeconds: Int64?
    /// `aps.dismissal-date` in whole seconds since 1970; nil if it is missing or not a time in seconds.
    public internal(set) var dismissalDateSeconds: Int64?
    /// The size of the body with its timestamp, in bytes; the payload's own size if no timestamp can be inserted.
    public internal(set) var sizeWithStamp: Int

    init(payloadBytes: Int) {
        sizeWithStamp = payloadBytes
    }

    /// Adds a finding. In a full report an error replaces a lesser finding, so that warnings cannot hide it.
    mutating func add(_ finding: Finding) {
        if findings.count == PayloadInspector.findingsMax {
            guard finding.severity == .error, let index = findings.lastIndex(where: { $0.severity != .error }) else {
                return
            }
            findings.remove(at: index)
        }
        findings.append(finding)
    }

    /// Whether the payload may be sent: no finding is an error.
    public var isAcceptable: Bool { firstError == nil }

    /// The first finding whose severity is `error`, or nil if there is none.
    public var firstError: Finding? { findings.first { $0.severity == .error } }

    /// The worst severity among the findings; nil when there are none.
    public var worst: Finding.Severity? { findings.map(\.severity).max() }
}
