import ActivityTypes
import Keys
import Primitives

/// When names have to be reviewed because an event that found no follower expires. Such a name asks for no turn, and no
/// lane reports on it.
struct Expiries {
    /// The earliest time of each name, in milliseconds since 1970. Later ones are added when that has passed, so a
    /// stream of events costs one entry.
    private var times = LargeMap<Name, Int64>()
    private var line = TimeLine<Name>()

    var count: Int { line.count }

    /// Notes the expiries of the name's events that have found no follower.
    mutating func watch(_ name: Name) {
        for sending in name.unsettled where sending.isReleased && sending.isUnoffered {
            guard let time = sending.record.expiresAtMilliseconds, time < times[name] ?? .max else { continue }
            times.updateValue(time, forKey: name)
            line.append(TimeLine.Entry(name: name, milliseconds: time))
        }
        if line.hasDoubled { line.keep { [times] in times[$0.name] == $0.milliseconds } }
    }

    mutating func remove(_ name: Name) { times.removeValue(forKey: name) }

    /// Removes and returns a name whose time has come.
    mutating func takeDue(now: Moment) -> Name? {
        while let first = line.first, first.milliseconds <= now.wallMilliseconds {
            line.removeFirst()
            guard times[first.name] == first.milliseconds else { continue }
            remove(first.name)
            return first.name
        }
        return nil
    }
}
