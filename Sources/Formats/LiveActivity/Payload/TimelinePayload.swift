import Codes

/// The push for a timeline entry that is due. An entry without a content state reuses that of the key's newest event,
/// byte for byte.
package struct TimelinePayload: Hashable, Sendable {
    /// The event kind of a timeline entry's payload, and whether it has an alert and a content state of its own.
    package struct Summary: Hashable, Sendable {
        package let event: EventKind
        package let hasAlert: Bool
        package let hasState: Bool

        package init(_ entry: [UInt8]) {
            let scanned: ScannedPayload? = ScannedPayload(entry)
            event = scanned?.event ?? .update
            hasAlert = scanned?.layout.hasAlert ?? false
            hasState = scanned?.has(.contentState) ?? false
        }
    }

    package let bytes: [UInt8]
    package let layout: PayloadLayout
    package let event: EventKind
    /// Whether the entry's alert was dropped because the push would have been too large with it.
    package let droppedAlert: Bool

    /// Builds the push. Nil if `entry` is not a valid payload, is an update for which there is no state, or cannot be
    /// made to fit APNs' size limit.
    ///
    /// `newest` is the payload of the key's newest event. `defaultDateSeconds` becomes the stale date of an update or
    /// the dismissal date of an end, unless the entry has one. A push that is too large loses that date first, and then
    /// its alert.
    package init?(
        entry: [UInt8], newest: [UInt8]?, kind: RequestKind, keepsAlert: Bool = true, defaultDateSeconds: Int64? = nil
    ) {
        guard let own = ScannedPayload(entry) else { return nil }
        let source: ScannedPayload? = own.has(.contentState) ? nil : newest.flatMap { ScannedPayload($0) }
        let state: [UInt8] = source?.field(.contentState) ?? []
        guard own.has(.contentState) || !state.isEmpty || own.event == .end else { return nil }
        // iOS resets the relevance score of an update that has none.
        let inherited: [UInt8] = own.has(.relevanceScore) ? state : state + (source?.field(.relevanceScore) ?? [])
        let dateKey: ApsKey = own.event == .end ? .dismissalDate : .staleDate
        var date: [UInt8] = []
        if let defaultDateSeconds, !own.has(dateKey) { date = Array(",\"\(dateKey.name)\":\(defaultDateSeconds)".utf8) }

        func fitting(_ base: ScannedPayload?, _ fields: [UInt8]) -> (bytes: [UInt8], layout: PayloadLayout)? {
            base?.adding(fields + date, within: kind) ?? base?.adding(fields, within: kind)
        }
        // For a push that is too large even without its alert: send an end without the inherited state, or an update
        // with nothing but that state.
        func lastResort() -> (bytes: [UInt8], layout: PayloadLayout)? {
            if own.event == .end { return fitting(own.withoutAlert, []) }
            return state.isEmpty ? nil : fitting(ScannedPayload(Array(#"{"aps":{"event":"update"}}"#.utf8)), state)
        }
        let whole = keepsAlert ? fitting(own, inherited) : nil
        guard let push = whole ?? fitting(own.withoutAlert, inherited) ?? lastResort() else { return nil }
        bytes = push.bytes
        layout = push.layout
        event = own.event
        droppedAlert = keepsAlert && own.layout.hasAlert && !push.layout.hasAlert
    }

    /// The update with the state and alert of an end. Nil if the end has no state, or the alert would not fit.
    package init?(updateFrom end: [UInt8]) {
        guard var root = RawObject(end), var aps = RawObject(root["aps"] ?? []) else { return nil }
        aps["event"] = Array(#""update""#.utf8)
        aps["dismissal-date"] = nil
        root["aps"] = aps.bytes
        self.init(entry: root.bytes, newest: nil, kind: .device)
        if droppedAlert { return nil }
    }
}

/// A payload with the positions of the fields of `aps`.
private struct ScannedPayload {
    /// A stand-in timestamp for computing a push's size. Every real timestamp has ten digits too.
    private static let sampleSeconds: Int64 = 1_800_000_000

    let layout: PayloadLayout
    private let bytes: [UInt8]
    private let visitor: PayloadVisitor
    /// The offset of the brace that closes `aps`.
    private let apsEnd: Int

    init?(_ bytes: [UInt8]) {
        var rules = PayloadRules(
            inspector: PayloadInspector(), kind: .device, nowSeconds: Self.sampleSeconds, payloadBytes: bytes.count)
        do { try JSONScanner.scan(bytes.span, visitor: &rules.visitor) } catch { return nil }
        guard let aps = rules.visitor.aps, aps.kind == .object, rules.visitor[.event].kind?.isString == true,
            let layout = rules.layout(aps.range, bytes.span)
        else { return nil }
        self.bytes = bytes
        self.layout = layout
        visitor = rules.visitor
        apsEnd = aps.range.upperBound - 1
    }

    var event: EventKind {
        let member: ApsMember = visitor[.event]
        return JSONText.equals(bytes.span, member.value, escaped: member.kind == .escapedString, "end") ? .end : .update
    }

    var withoutAlert: ScannedPayload? {
        guard layout.hasAlert else { return self }
        var quiet: [UInt8] = bytes
        quiet.removeSubrange(Int(layout.alertOffset)..<Int(layout.alertOffset) + Int(layout.alertLength))
        return ScannedPayload(quiet)
    }

    func has(_ key: ApsKey) -> Bool { visitor[key].isPresent }

    /// Returns the `aps` field `key` as `,"name":value`, ready to append to another `aps`. Empty if it is absent.
    func field(_ key: ApsKey) -> [UInt8] {
        has(key) ? Array(",\"\(key.name)\":".utf8) + bytes[visitor[key].spelled] : []
    }

    /// Returns the payload with `fields` appended to `aps`, and its layout, which that leaves valid. Nil if the push
    /// would exceed the size limit of `kind`.
    func adding(_ fields: [UInt8], within kind: RequestKind) -> (bytes: [UInt8], layout: PayloadLayout)? {
        let size: Int = layout.renderedBytes(
            payloadBytes: bytes.count + fields.count, stampSeconds: Self.sampleSeconds, quiet: false)
        guard size <= kind.payloadBytesMax else { return nil }
        var result: [UInt8] = bytes
        result.insert(contentsOf: fields, at: apsEnd)
        return (result, layout)
    }
}

extension PayloadLinter {
    /// Lints a timeline entry, which may omit its state. Its dates are compared with the time when it is due.
    package func lint(entry: [UInt8], as kind: RequestKind, dueMilliseconds: Int64) -> PayloadReport {
        var report: PayloadReport = lint(entry.span, as: kind, nowMilliseconds: dueMilliseconds)
        report.findings.removeAll { $0.code == .contentStateMissing || $0.code == .contentStateMissingOnEnd }
        return report
    }
}
