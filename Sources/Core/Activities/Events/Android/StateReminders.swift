import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Keeps a busy activity from filling the messages that FCM stores for an offline phone.
///
/// FCM stores 100 messages, and when that overflows the app loses its other messages too. So only one plain update in
/// five minutes is stored for long. The others are *fleeting*: they have a short time to live. If the last update was
/// fleeting, a *reminder* sends it again for long storage when it expires. `DevicePacer` limits the fleeting messages
/// of a device.
package final class StateReminders {
    private struct Pace {
        /// When an event was last released for long storage.
        var storedAt: BootTime
        /// When the newest event was released, if it was fleeting.
        var fleetingAt: BootTime?
    }

    private static let lifetime: Int64 = FCMMessage.fleetingSeconds * 1_000
    /// How often a plain update is sent for long storage at FCM. If the cluster stops before a reminder, the state that
    /// FCM stores is at most this much older than the newest.
    private static let storeInterval: Int64 = 300_000
    private static let adoptionAgeMax: Int64 = 180_000

    private var paces = LargeMap<KeyState, Pace>()
    /// When `sendDue` next examines each key in `paces`.
    private var checks = TimeLine<BootTime, KeyState>()

    private let context: OwnerContext
    let envelopes: CardEnvelopes

    init(context: OwnerContext, envelopes: CardEnvelopes) {
        self.context = context
        self.envelopes = envelopes
    }

    private var now: BootTime { context.now.boot }

    package var deadline: BootTime { checks.first.map { max($0.time, now + 1) } ?? .distantFuture }

    /// Notes that an event is being released to Android devices. Returns true if it is to be sent as *fleeting*, that
    /// is, with a short time to live at FCM.
    func noteRelease(of event: StoredEvent, _ keyState: KeyState) -> Bool {
        guard let pace = paces[keyState] else {
            watch(keyState, Pace(storedAt: now))
            return false
        }
        let isFleeting: Bool = Self.isPlain(event) && now < pace.storedAt + Self.storeInterval
        paces.updateValue(
            isFleeting ? Pace(storedAt: pace.storedAt, fleetingAt: now) : Pace(storedAt: now), forKey: keyState)
        return isFleeting
    }

    /// Schedules a recent plain update of a loaded key to be sent again for long storage at FCM, because the former
    /// owner may have sent it only with a short time to live.
    package func noteAdoption(of keyState: KeyState) {
        guard paces[keyState] == nil, let newest = keyState.newest, Self.isPlain(newest),
            context.now.isWithin(Self.adoptionAgeMax, ofStored: newest.record.dueAtMilliseconds)
        else { return }
        watch(keyState, Pace(storedAt: now - Self.storeInterval, fleetingAt: now))
    }

    package func sendDue() {
        for _ in 0..<context.settings.releasesPerTurn {
            guard let keyState = checks.takeDue(now) else { return }
            guard let pace = paces.removeValue(forKey: keyState), keyState.isUsed else { continue }
            let isBusy: Bool = !context.shards.releases(keyState.shard) || context.isAppPaused(keyState)
            let isEarly: Bool = now < (pace.fleetingAt ?? pace.storedAt) + Self.lifetime
            let isPostponed: Bool = pace.fleetingAt != nil && isBusy
            if isEarly || isPostponed {
                watch(keyState, pace)
            } else if pace.fleetingAt != nil, let state = keyState.current {
                remind(of: state, keyState)
            }
        }
    }

    private func watch(_ keyState: KeyState, _ pace: Pace) {
        paces.updateValue(pace, forKey: keyState)
        let time: BootTime = max(now + 5_000, (pace.fleetingAt ?? pace.storedAt) + Self.lifetime)
        checks.append(TimeLine.Entry(item: keyState, time: time))
    }

    private func remind(of event: StoredEvent, _ keyState: KeyState) {
        // While the newest event is only scheduled, the current state is in the protected slot.
        guard let state = event.isReleased ? event : keyState.protected, state.isReleased, Self.isPlain(state),
            !state.isExpired(now: context.now)
        else { return }
        var cards = LargeMap<CardAddress, [Destination]>()
        // Skip subscribers whose message is still in its lane. When it leaves, it will be too old to count as fleeting,
        // so FCM will store it for long anyway.
        for subscriber in keyState.audience(of: state) where subscriber.underWay == nil && !subscriber.lacks(state) {
            guard let card = CardAddress(subscriber.destination) else { continue }
            cards.change(card, from: []) { $0.append(subscriber.destination) }
        }
        var item = PushItem(
            state, of: keyState, payload: Array(state.record.payload), layout: state.record.layout,
            timestamp: state.record.timestampSeconds, storedSeconds: context.settings.storedSeconds)
        item.offer = Offer(subject: .reminder)
        item.priority = 5
        for (card, destinations) in cards.all {
            item.envelope = CardEnvelope(envelopes.content(of: card, instance: state.record.instance, in: keyState))
            item.isBulk = destinations.count > OfferBuilder.smallAudienceMax
            context.buffer.afterWrites(keyState.shard, .offer(item, destinations))
        }
    }

    private static func isPlain(_ event: StoredEvent) -> Bool { !event.isImportant && !event.record.layout.hasAlert }
}
