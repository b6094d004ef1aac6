package import CarillonActivityTypes
import CarillonKeys
package import CarillonPrimitives
package import Codes
import LiveActivity
package import Wire

/// Applies an app's lifecycle settings, and an event's overrides of them, to an event that is being accepted.
package struct LifecyclePolicy {
    /// A placeholder with the length of a real APNs channel ID, for checking the size of a start.
    private static let sampleChannelID = [UInt8](repeating: UInt8(ascii: "A"), count: 24)

    let defaults: LifecycleOptions
    let idle: IdlePolicy
    /// When the event is accepted.
    let now: WallTime
    /// When the next timeline entry is due. No update is expected before then, so the stale date counts from there.
    let nextEntry: WallTime?

    package init(defaults: LifecycleOptions, idle: IdlePolicy, now: WallTime, nextEntry: WallTime? = nil) {
        self.defaults = defaults
        self.idle = idle
        self.now = now
        self.nextEntry = nextEntry
    }

    /// Returns the event with its lifecycle settings resolved and a default `stale-date` or `dismissal-date` added.
    /// A date that makes the payload too large is left out, unless the event itself has asked for it. That fails.
    package func apply(to event: PublishInput) -> Result<PublishInput, Fault> {
        let own: LifecycleOptions = event.lifecycle
        let dueSeconds: Int64 = max(now, event.notBeforeMilliseconds ?? now).secondsRoundedUp
        func time(after seconds: Int32?) -> Int64? { seconds.flatMap { $0 > 0 ? dueSeconds + Int64($0) : nil } }
        var stored = StoredLifecycle()
        stored.payloadHash = RecentEvents.content(of: event.payload, event.layout)
        stored.dismissAfterSeconds = own.dismissAfterSeconds ?? defaults.dismissAfterSeconds ?? -1
        idle.apply(to: &stored, of: event, dueSeconds: dueSeconds)
        if event.event == .start {
            let usual: Int32? = event.expiresAtMilliseconds == nil ? defaults.startExpirationSeconds : nil
            stored.startExpirationSeconds = own.startExpirationSeconds ?? usual ?? 0
        }
        var result: PublishInput = event
        result.storedLifecycle = stored
        let field: StaticString = event.event == .end ? "dismissal-date" : "stale-date"
        let quietUntil: WallTime = own.isStaleFromEvent ? .zero : nextEntry ?? .zero
        let quietSeconds: Int64 = max(0, quietUntil.secondsRoundedUp - dueSeconds)
        let date: Int64? =
            event.event == .end
            ? DismissalPayload.date(after: stored.dismissAfterSeconds, nowSeconds: dueSeconds)
            : time(after: own.staleAfterSeconds ?? defaults.staleAfterSeconds).map { $0 + quietSeconds }
        guard let date, let dated = DefaultDate.adding(field, seconds: date, to: event.payload) else {
            return .success(result)
        }
        if let fault = sizeFault(of: dated, event) {
            let isDefault: Bool = (event.event == .end ? own.dismissAfterSeconds : own.staleAfterSeconds) == nil
            return isDefault ? .success(result) : .failure(fault)
        }
        result.payload = dated
        return .success(result)
    }

    private func sizeFault(of dated: [UInt8], _ event: PublishInput) -> Fault? {
        let kind: RequestKind = event.key.kind == .channel ? .broadcast : event.event == .start ? .start : .device
        let size: Int = event.layout.renderedBytes(
            payloadBytes: dated.count, stampSeconds: now.seconds, quiet: false)
        guard size > kind.payloadBytesMax || kind == .start && breaksVariant(dated, of: event) else { return nil }
        let (setting, off): (String, Int) = event.event == .end ? ("dismiss_after_s", -1) : ("stale_after_s", 0)
        let detail: String =
            "the push exceeds \(kind.payloadBytesMax) bytes once \(setting) adds a date of "
            + "\(dated.count - event.payload.count) bytes; shorten the payload, or publish with \(setting)=\(off)"
        return Fault(.tooLarge, detail, at: setting)
    }

    /// Whether the start fits APNs' size limit without the added date, but not with it, once its channel or token field
    /// and its longest translated alert are put in.
    private func breaksVariant(_ dated: [UInt8], of start: PublishInput) -> Bool {
        let longest: [UInt8]? = start.targets?.alerts.map(\.json).max { $0.count < $1.count }
        guard dated.count + (longest?.count ?? 0) > RequestKind.start.payloadBytesMax / 2 else { return false }
        let added: StartPayload.Subscription =
            start.targets?.topics.isEmpty == false ? .channel(Self.sampleChannelID) : .token
        let subscription: StartPayload.Subscription = StartPayload.choosesSubscription(dated) ? .unchanged : added
        func fits(_ payload: [UInt8], _ alert: [UInt8]?) -> Bool {
            StartPayload(start: payload, update: nil, alert: alert, subscription: subscription) != nil
        }
        return [nil, longest].contains { !fits(dated, $0) && fits(start.payload, $0) }
    }
}
