package import CarillonActivityTypes
import CarillonPrimitives
package import LiveActivity
package import Wire

extension PublishInput {
    /// A producer's event with defaults, which production code does not have.
    package init(
        origin: UInt64, producer: [UInt8], app: UInt16, key: Key, instance: UInt32? = nil, begins: Bool = false,
        eventID: [UInt8], event: EventKind, important: Bool = false, priority: UInt8? = nil, revision: Int64? = nil,
        notBeforeMilliseconds: Int64? = nil, expiresAtMilliseconds: Int64? = nil, audience: StartAudience? = nil,
        payload: [UInt8], layout: PayloadLayout, wantsReceipts: Bool = true, conflates: Bool = false,
        isUnstored: Bool = false
    ) {
        self.init(
            origin: origin, producer: producer, app: app, key: key, instance: instance, begins: begins, replaces: false,
            eventID: eventID, event: event, important: important, priority: priority, revision: revision,
            notBeforeMilliseconds: notBeforeMilliseconds.map(WallTime.init(milliseconds:)),
            expiresAtMilliseconds: expiresAtMilliseconds.map(WallTime.init(milliseconds:)),
            acceptedAtMilliseconds: nil, audience: audience, targets: nil, payload: payload, layout: layout,
            wantsReceipts: wantsReceipts, conflates: conflates, isUnstored: isUnstored, wantsFallback: false,
            isEntry: false, lifecycle: LifecycleOptions(), storedLifecycle: nil, timeline: nil, limits: .none)
    }
}
