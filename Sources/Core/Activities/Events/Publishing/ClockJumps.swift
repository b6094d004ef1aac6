import CarillonDelivery
import CarillonPrimitives

/// The jumps of this node's wall clock. Rows store wall times, so only this tells how much of a row's age has really
/// passed, also for a key that is loaded after the jump.
struct ClockJumps {
    /// The wall times between two jumps.
    private struct Stretch {
        let from: WallTime
        let until: WallTime
        /// `Moment.clockMilliseconds` during that time.
        let offset: Int64
    }

    private static let stretchesMax: Int = 16

    /// The stretches that have ended, the oldest first.
    private var stretches: [Stretch] = []
    private var currentFrom: WallTime = .distantPast
    private var last: Moment?

    mutating func observe(_ now: Moment) {
        defer { last = now }
        guard let last,
            (now.clockMilliseconds &- last.clockMilliseconds).magnitude > SendingLease.stepMilliseconds.magnitude
        else { return }
        // The jump came at some time between the two readings, so both stretches cover all of that time.
        stretches.append(Stretch(from: currentFrom, until: last.wallTime(of: now.boot), offset: last.clockMilliseconds))
        currentFrom = now.wallTime(of: last.boot)
        if stretches.count > Self.stretchesMax { stretches.removeFirst() }
    }

    /// By how many milliseconds the clock has jumped ahead, in sum, since it showed `time`. If it has shown that time
    /// more than once, this is the largest such sum.
    func lead(since time: WallTime, now: Moment) -> Int64 {
        stretches.reduce(0) { lead, stretch in
            stretch.from <= time && time <= stretch.until ? max(lead, now.clockMilliseconds &- stretch.offset) : lead
        }
    }
}
