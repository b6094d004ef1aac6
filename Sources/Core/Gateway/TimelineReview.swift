import CarillonDelivery
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Lints the entries of an event's timeline like events of their own, so that none is refused when it is due.
final class TimelineReview {
    private let publish: Publish
    private let entries: [TimelineEntry]
    private let now: WallTime
    private let orderFault: Fault?
    /// The lint reports by timeline entry, and then by key (target, then activity). Empty if `orderFault` is set.
    private let reports: [[PayloadReport]]

    /// Lints the entries of the event's timeline; nil if the event has no timeline.
    init?(_ publish: Publish, app: UInt16, linters: AppLinters, nowMilliseconds: WallTime) {
        guard let entries = publish.timeline else { return nil }
        self.publish = publish
        self.entries = entries
        now = nowMilliseconds
        let orderFault: Fault? = TimelineEntry.orderFault(
            in: entries, notBefore: publish.notBeforeMilliseconds, now: nowMilliseconds.milliseconds)
        self.orderFault = orderFault
        let names: [Key] = [publish.target.name] + (publish.activity.map { [$0.name] } ?? [])
        let checks: [(linter: PayloadLinter, kind: RequestKind)] = names.map { name in
            let linter: PayloadLinter = linters.linter(app: app, name: name.ownNameBytes)
            return (linter.narrowed(toTypeOf: publish.payload), name.kind == .channel ? .broadcast : .device)
        }
        reports = (orderFault == nil ? entries : []).map { entry in
            let due: WallTime = max(nowMilliseconds, WallTime(milliseconds: entry.atMilliseconds))
            return checks.map { $0.linter.lint(entry: entry.payload, as: $0.kind, dueMilliseconds: due.milliseconds) }
        }
    }

    /// The refusal if the timeline is not allowed on this kind of event, is out of order, fails lint or is too large;
    /// otherwise nil.
    func refusal(on event: EventKind) -> Nack? {
        if event == .end, !entries.isEmpty { return badField("timeline", "An end cannot have a timeline") }
        if event == .update, publish.notBeforeMilliseconds != nil {
            return badField(
                "timeline", "An update with `not_before_ms` cannot have a timeline: make it the first entry")
        }
        if let orderFault { return badField(orderFault.place, "`\(orderFault.place)` \(orderFault.detail)") }
        for (index, entry) in entries.enumerated() {
            for report in reports[index] {
                if let nack = Nack(linting: entry.payload, report, entry: index, sequence: publish.sequence) {
                    return nack
                }
            }
        }
        let size: Int = entries.reduce(0) { $0 + $1.payload.count }
        let most: Int = TimelineEntry.totalBytesMax
        guard size > most else { return nil }
        let detail: String =
            "The timeline's payloads have \(size) bytes, and the limit is \(most). Publish fewer entries at once"
        return Nack(.tooLarge, sequence: publish.sequence, detail: detail, field: "timeline")
    }

    /// The entries as the owner stores them: without null fields, and with the event's lifecycle options as defaults.
    var routed: [TimelineEntry] {
        let defaults: LifecycleOptions = publish.lifecycle
        return entries.enumerated().map { index, entry in
            let own: LifecycleOptions = entry.lifecycle
            var lifecycle = LifecycleOptions(
                staleAfterSeconds: own.staleAfterSeconds ?? defaults.staleAfterSeconds,
                dismissAfterSeconds: own.dismissAfterSeconds ?? defaults.dismissAfterSeconds,
                endAfterIdleSeconds: own.endAfterIdleSeconds ?? defaults.endAfterIdleSeconds)
            lifecycle.isStaleFromEvent = own.isStaleFromEvent || defaults.isStaleFromEvent
            var routed = TimelineEntry(
                atMilliseconds: entry.atMilliseconds, payload: reports[index][0].payloadWithoutNulls ?? entry.payload,
                priority: entry.priority, fallback: entry.fallback && canFallBack(index), lifecycle: lifecycle)
            routed.alertID = entry.alertID
            return routed
        }
    }

    /// The timeline's warnings for the ack. `payload` is that of the event which carries the timeline, and the size
    /// checks assume that no other event follows it.
    func warnings(after payload: [UInt8], reachesAndroid: Bool) -> [WireFinding] {
        var warnings: [WireFinding] = []
        var newest: [UInt8] = payload
        for (index, entry) in entries.enumerated() {
            func warn(_ code: Code, at field: String) {
                warnings.append(WireFinding(warning: code, at: TimelineEntry.path(index, field)))
            }
            if WallTime(milliseconds: entry.atMilliseconds) < now { warn(.timelineInPast, at: "at_ms") }
            if entry.fallback, !canFallBack(index) {
                warnings.append(
                    WireFinding(
                        rule: Code.audienceIgnored.slug, severity: .warning,
                        path: TimelineEntry.path(index, "fallback"),
                        text: "The field was ignored: a fallback needs an activity, and an alert in the entry.",
                        line: 0, column: 0))
            }
            var findings: [Finding] = []
            for finding in reports[index].flatMap(\.findings) where !findings.contains(finding) {
                findings.append(finding)
            }
            let own: [UInt8] = reports[index][0].payloadWithoutNulls ?? entry.payload
            if let push = TimelinePayload(entry: own, newest: newest, kind: activity == nil ? .broadcast : .device) {
                newest = push.bytes
                if push.droppedAlert { findings.append(Self.droppedAlert) }
                if reachesAndroid, !fitsFCM(push) { warn(.tooLargeForFCM, at: "aps.content-state") }
            }
            warnings += findings.filter { $0.severity == .warning }.map {
                WireFinding($0, in: entry.payload, entry: index)
            }
        }
        return warnings
    }

    private static let droppedAlert = Finding(
        .bodyTooLarge, .warning, at: 0, path: "aps.alert",
        detail: "the alert does not fit beside the state before it, and will be dropped unless that state shrinks")

    private var activity: Target? { publish.target.name.kind == .activity ? publish.target : publish.activity }

    private func canFallBack(_ index: Int) -> Bool {
        activity != nil && reports[index][0].uncheckedLayout?.hasAlert == true
    }

    private func fitsFCM(_ push: TimelinePayload) -> Bool {
        guard let activity else { return true }
        return FCMMessage.fits(push.bytes, activity: Array(activity.name.ownNameBytes), event: push.event)
    }

    private func badField(_ field: String, _ detail: String) -> Nack {
        Nack(.badField, sequence: publish.sequence, detail: detail, field: field)
    }
}

extension PayloadLinter {
    /// Restricts the linter to the attributes type that a start names. An update names no type, so its timeline is
    /// checked against all of the app's types.
    fileprivate func narrowed(toTypeOf payload: [UInt8]) -> PayloadLinter {
        guard let schemas, schemas.types.count > 1,
            let name = (try? JSONValue(parsing: payload.span))?["aps"]?["attributes-type"]?.string,
            let only = try? schemas.only(String(name.prefix { $0 != "<" }), place: "")
        else { return self }
        var linter: PayloadLinter = self
        linter.schemas = only
        return linter
    }
}
