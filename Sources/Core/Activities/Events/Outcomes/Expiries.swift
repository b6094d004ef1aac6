import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives

/// Expiry timers for events that found no subscriber. Nothing else would settle such an event, because its key has
/// nothing to send and no lane reports on it.
struct Expiries {
    /// Each key's earliest expiry. A later one is added only when that has passed, so a stream of events costs one
    /// entry.
    private var times = LargeMap<KeyState, WallTime>()
    private var line = TimeLine<WallTime, KeyState>()

    var count: Int { line.count }

    /// Notes the expiries of the key's events that have found no subscriber.
    mutating func watch(_ keyState: KeyState) {
        for event in keyState.unsettled where event.isReleased && event.isUnoffered {
            guard let time = event.record.expiresAtMilliseconds, time < times[keyState] ?? .distantFuture else {
                continue
            }
            times.updateValue(time, forKey: keyState)
            line.append(TimeLine.Entry(item: keyState, time: time))
        }
        if line.hasDoubled { line.keep { [times] in times[$0.item] == $0.time } }
    }

    mutating func remove(_ keyState: KeyState) { times.removeValue(forKey: keyState) }

    /// Removes and returns one key whose expiry has passed; nil if there is none.
    mutating func takeDue(now: Moment) -> KeyState? {
        while let first = line.first, first.time <= now.wall {
            line.removeFirst()
            guard times[first.item] == first.time else { continue }
            remove(first.item)
            return first.item
        }
        return nil
    }
}
