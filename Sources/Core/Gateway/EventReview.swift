import CarillonDelivery
import CarillonPrimitives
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
    let report: PayloadReport
    /// For an event that names both a channel and an activity: the lint report for the activity. Otherwise nil.
    private let second: PayloadReport?
    private let localized: LocalizedStart?
    private let timeline: TimelineReview?

    init(_ publish: Publish, app: UInt16, linters: AppLinters, nowMilliseconds: WallTime) {
        // A payload's dates must be right when it is sent.
        let due: WallTime = max(nowMilliseconds, WallTime(clamping: publish.notBeforeMilliseconds ?? 0))
        func lint(_ target: Target, as kind: RequestKind) -> PayloadReport {
            linters.linter(app: app, name: target.name.ownNameBytes)
                .lint(publish.payload.span, as: kind, nowMilliseconds: due.milliseconds)
        }
        let kind: RequestKind =
            publish.target.name.kind == .channel ? .broadcast : publish.event == .start ? .start : .device
        let first = lint(publish.target, as: kind)
        let isUndeclaredStart = kind == .device && publish.event == nil && first.event == .start
        self.publish = publish
        localized = kind == .start || isUndeclaredStart ? LocalizedStart(publish.payload) : nil
        if let localized {
            let linter = linters.linter(app: app, name: publish.target.name.ownNameBytes)
            report = localized.lint(with: linter, nowMilliseconds: due.milliseconds)
        } else {
            report = isUndeclaredStart ? lint(publish.target, as: .start) : first
        }
        // Update tokens have a smaller size limit than channels, and the activity may have another schema.
        second = publish.activity.map { lint($0, as: .device) }
        timeline =
            publish.timeline == nil
            ? nil : TimelineReview(publish, app: app, linters: linters, nowMilliseconds: nowMilliseconds)
    }

    /// Whether the header, or else the payload, says that this is a start.
    var isStart: Bool { publish.event ?? report.event == .start }

    var verdict: Verdict {
        if publish.target.name.kind == .channel, let field = publish.audience?.firstField {
            return badField(field, "A channel event cannot have `\(field)`: publish the start to an activity")
        }
        if let nack = refusal(report) ?? second.flatMap(refusal) { return .refused(nack) }
        guard let event = report.event, let layout = report.layout else {
            return .refused(Nack(.lintFailed, sequence: publish.sequence))
        }
        if let declared = publish.event, declared != event {
            return badField("event", "`event` is \(declared.name), but aps.event is \(event.name)")
        }
        if event != .start, let field = publish.audience?.firstField {
            return badField(
                field, "Only a start can name \(field). An \(event.name) goes to all of the activity's devices")
        }
        if event == .end, publish.hasAudience, let field = audienceField {
            // An update ignores these fields with a warning, but an end on all devices could not be undone.
            return badField(field, "An end cannot have `\(field)`, because it ends the activity on every device")
        }
        if event == .update, layout.hasAlert, publish.hasAudience, let field = audienceField {
            return badField(field, "An update with an alert cannot have `\(field)`, because it alerts every subscriber")
        }
        if publish.replace, event != .start {
            return badField("replace", "Only a start can have `replace`, and this is an \(event.name)")
        }
        if publish.replace, publish.target.instance != nil {
            return badField("replace", "A start with `replace` cannot have `instance`, because it begins the next one")
        }
        if let nack = timeline?.refusal(on: event) { return .refused(nack) }
        return isStart ? verdict(ofStart: layout) : .accepted(Inspection(event: event, layout: layout))
    }

    private func verdict(ofStart layout: PayloadLayout) -> Verdict {
        let payload: [UInt8] = rewrittenPayload ?? publish.payload
        let type: [UInt8] = Array(report.attributesTypeRange.map { payload[$0] } ?? [])
        var inspection = Inspection(
            event: .start, layout: layout, attributesType: type, followsChannel: report.followsChannel)
        inspection.alerts = localized?.alerts ?? []
        // A start without `audience` or translations needs no room for a subscription.
        guard publish.audience != nil || localized != nil else { return .accepted(inspection) }
        let longestAlert: Int = inspection.alerts.map(\.json.count).max() ?? 0
        let surelyFits: Bool = StartPayload.surelyFits(bytes: payload.count + longestAlert)
        if surelyFits, publish.audience?.channelStorage == nil { return .accepted(inspection) }
        guard !StartPayload.choosesSubscription(payload) else {
            guard publish.audience?.channelStorage != nil else { return .accepted(inspection) }
            return badField(
                "channel_storage",
                "No channel is created for a start with input-push-token or input-push-channel: omit `channel_storage`")
        }
        return refusal(ofVariants: payload, inspection.alerts).map { .refused($0) } ?? .accepted(inspection)
    }

    /// Refuses a start that would be too large, in any of its languages, once `input-push-token` or
    /// `input-push-channel` is added. Nil if it fits.
    private func refusal(ofVariants payload: [UInt8], _ alerts: [LocalizedStart.Alert]) -> Nack? {
        let hasTopics: Bool = publish.audience?.topics.isEmpty == false
        let longest: LocalizedStart.Alert? = alerts.max { $0.json.count < $1.json.count }
        for alert in [nil, longest] where !StartPayload.fits(payload, alert: alert?.json, hasTopics: hasTopics) {
            let variant: String = alert.map { " with the alert for '\($0.language)'" } ?? ""
            let key: String = hasTopics ? "input-push-channel" : "input-push-token"
            let detail: String =
                "The start\(variant) exceeds \(RequestKind.start.payloadBytesMax) bytes once the timestamp and "
                + "\(key) are added. Shorten the alert, the attributes or the state"
            return Nack(.tooLarge, sequence: publish.sequence, detail: detail)
        }
        return nil
    }

    /// The event as it is passed to the owner: with `rewrittenPayload`, with its timeline normalized, and without the
    /// `user`, `device` and `fallback` that it ignores.
    var routed: Publish {
        var event: Publish = publish
        // An end clears the timeline anyway.
        event.timeline = report.event == .end ? nil : timeline?.routed
        if let rewrittenPayload { event.payload = rewrittenPayload }
        if ignoresAudience {
            event.user = ""
            event.device = ""
            event.fallback = false
        }
        return event
    }

    /// Whether `routed` differs from the event as it came.
    var changesEvent: Bool { ignoresAudience || rewrittenPayload != nil || timeline != nil }

    private var ignoresAudience: Bool { !isStart && audienceField != nil }

    /// The payload without translations and null fields; nil if it has neither.
    private var rewrittenPayload: [UInt8]? { localized?.payload ?? report.payloadWithoutNulls }

    /// The warnings to return in the event's ack. `servesChannel` says whether the app has a channel with this APNs ID.
    func warnings(
        reachesAndroid: Bool = false, linkAttribute: String? = nil, servesChannel: ([UInt8]) -> Bool
    ) -> [WireFinding] {
        var warnings: [WireFinding] = []
        if !isStart, let field = audienceField { warnings.append(WireFinding(warning: .audienceIgnored, at: field)) }
        if isStart, report.followsChannel,
            let id = (try? JSONValue(parsing: publish.payload.span))?["aps"]?["input-push-channel"]?.string,
            !servesChannel(Array(id.utf8))
        {
            warnings.append(WireFinding(warning: .inputPushChannelUnknown, at: "aps.input-push-channel"))
        }
        if isStart, report.followsChannel, publish.replace || publish.timeline?.isEmpty == false {
            warnings.append(WireFinding(warning: .ownChannelNotReached, at: publish.replace ? "replace" : "timeline"))
        }
        if reachesAndroid, !fitsFCM { warnings.append(WireFinding(warning: .tooLargeForFCM, at: "aps.content-state")) }
        if isStart, let linkAttribute, !hasLink(in: linkAttribute) {
            warnings.append(WireFinding(warning: .startWithoutLink, at: "aps.attributes.\(linkAttribute)"))
        }
        if !isStart, report.layout?.hasAlert == true, FCMMessage.hasBlankAlert(publish.payload, event: .update) {
            warnings.append(WireFinding(warning: .alertBlank, at: "aps.alert"))
        }
        if report.hasRootTimeline { warnings.append(WireFinding(warning: .timelineInPayload, at: "timeline")) }
        var findings = report.findings
        if let second { findings += second.findings.filter { !report.findings.contains($0) } }
        for finding in findings where finding.severity == .warning && warnings.count < ProducerProtocol.findingsMax {
            warnings.append(WireFinding(finding, in: publish.payload))
        }
        guard let timeline else { return warnings }
        warnings += timeline.warnings(after: rewrittenPayload ?? publish.payload, reachesAndroid: reachesAndroid)
        return Array(warnings.prefix(ProducerProtocol.findingsMax))
    }

    private func hasLink(in attribute: String) -> Bool {
        let payload: [UInt8] = rewrittenPayload ?? publish.payload
        let link: String = (try? JSONValue(parsing: payload.span))?["aps"]?["attributes"]?[attribute]?.string ?? ""
        return !link.allSatisfy(\.isWhitespace)
    }

    /// Whether the payload fits into an FCM message. True for an event to a channel alone, which never goes to Android.
    private var fitsFCM: Bool {
        let target: Target? = publish.target.name.kind == .activity ? publish.target : publish.activity
        guard let target, let event = report.event else { return true }
        return FCMMessage.fits(
            rewrittenPayload ?? publish.payload, activity: Array(target.name.ownNameBytes), event: event)
    }

    /// The first of `user`, `device` and `fallback` that is set although it has no effect on this update or end; else
    /// nil.
    private var audienceField: String? {
        !publish.user.isEmpty ? "user" : !publish.device.isEmpty ? "device" : ignoresFallback ? "fallback" : nil
    }

    /// Whether `fallback` is set but cannot apply. It needs an alert, and an activity, because the devices of a channel
    /// are not known.
    private var ignoresFallback: Bool {
        publish.fallback
            && (report.layout?.hasAlert != true || publish.target.name.kind == .channel && publish.activity == nil)
    }

    private func badField(_ field: String, _ detail: String) -> Verdict {
        .refused(Nack(.badField, sequence: publish.sequence, detail: detail, field: field))
    }

    private func refusal(_ report: PayloadReport) -> Nack? {
        Nack(linting: publish.payload, report, sequence: publish.sequence)
    }
}

extension Nack {
    /// Makes the refusal for a payload that breaks a lint rule; nil if the report has no error. `entry` is the index of
    /// the timeline entry that the payload belongs to, if any.
    init?(linting payload: [UInt8], _ report: PayloadReport, entry: Int? = nil, sequence: Int64) {
        guard let error = report.firstError else { return nil }
        let field: String = entry.map { TimelineEntry.path($0) } ?? ""
        let subject: String = entry == nil ? "The payload" : "The payload of \(field)"
        let place = error.path.isEmpty ? "" : " at \(error.path.fittingAHeader)"
        self.init(
            error.code == .bodyTooLarge ? .tooLarge : .lintFailed, sequence: sequence,
            detail: "\(subject) breaks the rule \(error.code.slug)\(place)", field: field,
            findings: report.findings.map { WireFinding($0, in: payload, entry: entry) })
    }
}

extension WireFinding {
    init(_ finding: Finding, in payload: [UInt8], entry: Int? = nil) {
        let path: String = entry.map { TimelineEntry.path($0, finding.path) } ?? finding.path
        let place = JSONLocation(of: finding.offset, in: payload.span)
        let text = finding.detail.isEmpty ? finding.code.meaning : finding.detail
        self.init(
            rule: finding.code.slug, severity: Severity(rawValue: finding.severity.name) ?? .error,
            path: path.fittingAHeader, text: text.fittingAHeader, line: UInt32(clamping: place.line),
            column: UInt32(clamping: place.column))
    }

    init(warning code: Code, at path: String) {
        self.init(
            rule: code.slug, severity: .warning, path: path, text: code.meaning, line: 0, column: 0)
    }
}

extension String {
    /// The text cut to fit `ProducerProtocol.textBytesMax`, beyond which clients cannot decode it. Three bytes are left
    /// for the U+FFFD that replaces a character cut in two.
    fileprivate var fittingAHeader: String {
        String(decoding: utf8.prefix(ProducerProtocol.textBytesMax - 3), as: UTF8.self)
    }
}
