import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import LiveActivity

/// Says whose wait it is. A key is pending while any subscriber lacks its state, which says nothing about the others.
struct KeyWaits {
    /// About this many of a key's tokens are examined.
    private static let sampleCount: Int = 256
    /// The delays that the lanes of single subscribers can cause or prolong. All others hold up the whole key.
    private static let ofSubscribers: [Delay?] = [.response, .apns, .turn, .budget(.key)]

    let monitor: DeliveryMonitor
    /// The keys (`PushItem.keyHandle`) of which an Android device's rate limit holds a message back.
    let pacedKeyHandles: Set<UInt64>

    /// Nil if the key waits for both services, or for something else.
    func awaited(by keyState: KeyState, delay: Delay?) -> AwaitedService? {
        guard Self.ofSubscribers.contains(delay) else { return nil }
        let tokens: [Subscriber] = keyState.tokens
        let oldest: UInt64 = keyState.unsettled.first?.originalSequence ?? .max
        let sample: [Subscriber] = stride(from: 0, to: tokens.count, by: 1 + tokens.count / Self.sampleCount).map {
            tokens[$0]
        }
        let behind: [Subscriber] = (keyState.subscribers.channels + sample).filter {
            $0.underWay != nil && $0.settledThrough < oldest
        }
        if behind.contains(where: { $0.destination.provider == .apns }) {
            return behind.contains { $0.destination.provider == .fcm } ? nil : .apns
        }
        if isPaced(keyState), !monitor.hasStragglers(keyState) { return .androidPacing }
        return behind.isEmpty ? nil : .fcm
    }

    /// The key's row as it holds for one subscriber.
    func narrow(_ whole: KeyRow, of keyState: KeyState, to subscriber: Subscriber, now: Moment) -> KeyRow {
        guard let unsent = whole.unsentMilliseconds, whole.delay != .channel, let newest = keyState.newest,
            subscriber.follows(newest), newest.isDue(now: now)
        else { return whole }
        guard subscriber.isBusy || subscriber.lacks(newest) else {
            let tally: Tally = newest.tally
            let hasOnlySuccesses: Bool = tally.failed == 0 && tally.expired == 0 && tally.unknown == 0
            return whole.settled(isAccepted: tally.accepted > 0 && hasOnlySuccesses)
        }
        guard Self.ofSubscribers.contains(whole.delay) else { return whole }
        var row: KeyRow = whole
        let isAndroid: Bool = subscriber.destination.provider == .fcm
        row.awaited = subscriber.underWay == nil ? nil : isAndroid ? .fcm : .apns
        guard !monitor.isRetried(subscriber.destination, of: keyState) else { return row }
        if row.awaited == .fcm, isPaced(keyState) { row.awaited = .androidPacing }
        let isOtherService: Bool = whole.awaited.map { ($0 == .apns) == isAndroid } ?? false
        if isOtherService || monitor.hasOvertakenStragglers(keyState) {
            let age: Int64 = max(0, now.wall - newest.record.acceptedAtMilliseconds)
            row.unsentMilliseconds = min(unsent, age)
            row.deferral = ""
            if row.delay == .apns { row.delay = .response }
        }
        return row
    }

    private func isPaced(_ keyState: KeyState) -> Bool { pacedKeyHandles.contains(keyState.keyHandles.current) }
}

extension KeyRow {
    /// The row for a device that no longer waits for the newest event, although others do.
    func settled(isAccepted: Bool) -> KeyRow {
        var row: KeyRow = self
        row.unsentMilliseconds = nil
        row.delay = nil
        row.awaited = nil
        row.deferral = ""
        if isAccepted {
            row.outcome = .apnsAccepted
            row.isPartial = false
        }
        return row
    }
}
