import Codes
import LiveActivity
import Wire

/// Lints an event and compares its header with its payload.
struct EventReview {
    /// Whether the event may be routed.
    enum Verdict {
        case accepted(Inspection)
        case refused(Nack)
    }

    private let publish: Publish
    private let report: PayloadReport
    /// The report for the activity, if the event is for a channel and an activity.
    private let second: PayloadReport?

    init(_ publish: Publish, app: UInt16, _ linters: AppLinters, nowMilliseconds: Int64) {
        func lint(_ target: Target, as kind: RequestKind) -> PayloadReport {
            linters.linter(app: app, name: target.name.ownNameBytes)
                .lint(publish.payload.span, as: kind, nowMilliseconds: nowMilliseconds)
        }
        let kind: RequestKind =
            publish.target.name.kind == .channel ? .broadcast : publish.event == .start ? .start : .device
        let first = lint(publish.target, as: kind)
        let isUndeclaredStart = kind == .device && publish.event == nil && first.event == .start
        self.publish = publish
        report = isUndeclaredStart ? lint(publish.target, as: .start) : first
        // Update tokens have a smaller size limit than channels, and the activity may have another schema.
        second = publish.activity.map { lint($0, as: .device) }
    }

    /// Whether the header, or else the payload, says that this is a start.
    var isStart: Bool { publish.event ?? report.event == .start }

    var verdict: Verdict {
        if let nack = refusal(report) ?? second.flatMap(refusal) { return .refused(nack) }
        guard let event = report.event, let layout = report.layout else {
            return .refused(Nack(.lintFailed, sequence: publish.sequence))
        }
        if let declared = publish.event, declared != event {
            return badField("event", "`event` is \(declared.name), but aps.event is \(event.name)")
        }
        if event == .end, publish.hasAudience, let field = audienceField {
            // Unlike an update, an end that was meant for one device cannot be undone on the others.
            return badField(field, "An end cannot have `\(field)`, because it ends the activity on every device")
        }
        if event == .update, layout.hasAlert, publish.hasAudience, let field = audienceField {
            return badField(field, "An update with an alert cannot have `\(field)`, because it alerts every subscriber")
        }
        let type: [UInt8] = isStart ? Array(report.attributesTypeRange.map { publish.payload[$0] } ?? []) : []
        return .accepted(
            Inspection(
                event: event, layout: layout, attributesType: type, followsChannel: isStart && report.followsChannel))
    }

    /// The event without the fields that do not apply to it.
    var routed: Publish {
        guard !isStart, audienceField != nil else { return publish }
        var plain = publish
        (plain.user, plain.device, plain.fallback) = ("", "", false)
        return plain
    }

    /// The warnings for the acknowledgement. `servesChannel` is given an APNs channel ID.
    func warnings(servesChannel: ([UInt8]) -> Bool) -> [WireFinding] {
        var warnings: [WireFinding] = []
        if !isStart, let field = audienceField { warnings.append(WireFinding(warning: .audienceIgnored, at: field)) }
        if isStart, report.followsChannel,
            let id = (try? JSONValue(parsing: publish.payload.span))?["aps"]?["input-push-channel"]?.string,
            !servesChannel(Array(id.utf8))
        {
            warnings.append(WireFinding(warning: .inputPushChannelUnknown, at: "aps.input-push-channel"))
        }
        var findings = report.findings
        if let second { findings += second.findings.filter { !report.findings.contains($0) } }
        for finding in findings where finding.severity == .warning && warnings.count < ProducerProtocol.findingsMax {
            warnings.append(WireFinding(finding, in: publish.payload))
        }
        return warnings
    }

    /// The first field that is set and applies only to starts.
    private var audienceField: String? {
        !publish.user.isEmpty ? "user" : !publish.device.isEmpty ? "device" : publish.fallback ? "fallback" : nil
    }

    private func badField(_ field: String, _ detail: String) -> Verdict {
        .refused(Nack(.badField, sequence: publish.sequence, detail: detail, field: field))
    }

    private func refusal(_ report: PayloadReport) -> Nack? {
        guard let error = report.firstError else { return nil }
        let place = error.path.isEmpty ? "" : " at \(error.path.fittingAHeader)"
        return Nack(
            error.code == .bodyTooLarge ? .tooLarge : .lintFailed, sequence: publish.sequence,
            detail: "The payload breaks the rule \(error.code.slug)\(place)",
            findings: report.findings.map { WireFinding($0, in: publish.payload) })
    }
}

extension WireFinding {
    fileprivate init(_ finding: Finding, in payload: [UInt8]) {
        let place = JSONLocation(of: finding.offset, in: payload.span)
        let text = finding.detail.isEmpty ? finding.code.meaning : finding.detail
        self.init(
            rule: finding.code.slug, severity: Severity(rawValue: finding.severity.name) ?? .error,
            path: finding.path.fittingAHeader, text: text.fittingAHeader, line: UInt32(clamping: place.line),
            column: UInt32(clamping: place.column))
    }

    fileprivate init(warning code: Code, at path: String) {
        self.init(
            rule: code.slug, severity: .warning, path: path, text: code.meaning, line: 0, column: 0)
    }
}

extension String {
    /// Shortened so that clients can decode it. A character that is cut becomes U+FFFD, which takes three bytes.
    fileprivate var fittingAHeader: String {
        String(decoding: utf8.prefix(ProducerProtocol.textBytesMax - 3), as: UTF8.self)
    }
}
