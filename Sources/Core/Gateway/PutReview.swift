import CarillonCoreTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Lints a `put` or an `end` as the events that it may become, and words the findings by the fields of its body.
struct PutReview {
    /// The names in a payload, and those that the caller wrote instead. A longer name comes before its prefix.
    private static let fieldNames: [(payload: String, body: String)] = [
        ("aps.content-state", "state"), ("aps.alert", "alert"), ("aps.attributes-type", "attributes_type"),
        ("aps.attributes", "attributes"), ("aps.relevance-score", "relevance_score"),
        ("aps.stale-date", "stale_at_ms"), ("content-state", "state"),
    ]

    private let publish: Publish
    private let call: PutCall
    private let event: EventReview
    /// Nil if the call starts no cards.
    private let start: EventReview?

    init(_ publish: Publish, call: PutCall, app: UInt16, linters: AppLinters, nowMilliseconds: WallTime) {
        self.publish = publish
        self.call = call
        var plain: Publish = publish
        plain.put = nil
        plain.audience = nil
        plain.fallback = false
        // The timeline's entries inherit the call's `stale_after_s`, but must not lose the app's to a fixed date.
        if publish.isPutWithStaleDate { plain.lifecycle.staleAfterSeconds = nil }
        event = EventReview(plain, app: app, linters: linters, nowMilliseconds: nowMilliseconds)
        plain.event = .start
        plain.payload = call.start
        plain.audience = publish.audience
        plain.timeline = nil
        start =
            call.start.isEmpty ? nil : EventReview(plain, app: app, linters: linters, nowMilliseconds: nowMilliseconds)
    }

    var verdict: EventReview.Verdict {
        let own: EventReview.Verdict = event.verdict
        for case .refused(var nack) in [own, startVerdict] {
            nack.text = Self.reworded(nack.text)
            nack.findings = nack.findings.map(Self.reworded)
            return .refused(nack)
        }
        return own
    }

    /// Nil if the start's only fault is its size. Only the owner knows whether anyone still needs that start.
    private var startVerdict: EventReview.Verdict? {
        guard let start else { return nil }
        let verdict: EventReview.Verdict = start.verdict
        guard case .refused(let nack) = verdict, nack.slug == Code.tooLarge.slug,
            call.start.count <= ProducerProtocol.payloadBytesMax,
            start.report.findings.allSatisfy({ $0.severity != .error || $0.code == .bodyTooLarge })
        else { return verdict }
        return nil
    }

    /// The call as it is passed to the owner: without its body, and without the null fields of its payloads.
    var routed: Publish {
        var digest: PutDigest = call.digest
        // The owner stores the hashes of what the call shows, not those of its spelling.
        digest.switchSpelling()
        var routed: Publish = event.routed
        routed.audience = publish.audience
        routed.fallback = publish.fallback
        routed.lifecycle = publish.lifecycle
        routed.put = PutCall(
            digest: digest, start: start?.routed.payload ?? [], attributesType: call.attributesType)
        return routed
    }

    func warnings(reachesAndroid: Bool, linkAttribute: String?) -> [WireFinding] {
        var warnings: [WireFinding] = []
        if publish.audience != nil, start == nil, !publish.fallback {
            warnings.append(WireFinding(warning: .noAttributesType, at: "attributes_type"))
        }
        let hasOnlyType: Bool = publish.audience == nil && call.digest.audience != 0
        if hasOnlyType { warnings.append(WireFinding(warning: .noAudience, at: "attributes_type")) }
        for case let review? in [event, start] {
            let found: [WireFinding] = review.warnings(reachesAndroid: reachesAndroid, linkAttribute: linkAttribute) {
                _ in true
            }
            for warning in found.map(Self.reworded) where !isUsual(warning) && !warnings.contains(warning) {
                warnings.append(warning)
            }
        }
        return warnings
    }

    /// The start's alert is completed, and so is not in doubt.
    var notes: [WireFinding] {
        PhoneNotes.findings(of: publish, event.report).map(Self.reworded).filter { !isUsual($0) } + call.notes
    }

    /// A poller states its whole plan in every call, past entries and a past stale date too, and an unset alert is
    /// never sent.
    private func isUsual(_ warning: WireFinding) -> Bool {
        warning.rule == Code.timelineInPast.slug || warning.rule == Code.staleInPast.slug
            || call.digest.hasBlankAlert && warning.path.hasPrefix("alert")
    }

    /// Lines and columns are dropped, because they refer to a payload that the caller has never seen.
    private static func reworded(_ finding: WireFinding) -> WireFinding {
        WireFinding(
            rule: finding.rule, severity: finding.severity, path: reworded(finding.path), text: reworded(finding.text),
            line: 0, column: 0)
    }

    private static func reworded(_ text: String) -> String {
        var bytes: [UInt8] = Array(text.utf8)
        for (payload, body) in fieldNames {
            guard let first = bytes.indices.first(where: { bytes[$0...].starts(with: payload.utf8) }) else { continue }
            bytes.replaceSubrange(first..<first + payload.utf8.count, with: body.utf8)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
