package import CarillonPrimitives

/// Decides when a run's cards appear, given a call's `start_at_ms`. It is pure.
package struct StartTiming: Equatable {
    /// How far the run's starts have come.
    package enum Stage: Equatable {
        case unplanned
        case scheduled(WallTime)
        /// They are due so soon that a partition might send them before it hears of a move.
        case imminent(WallTime)
        case begun
    }

    /// When the starts that the call adds are due; nil for at once.
    package private(set) var dueAt: WallTime?
    /// Where the scheduled starts move; nil if they stay.
    package private(set) var movedTo: WallTime?
    /// What the run remembers afterwards.
    package private(set) var remembered: WallTime?
    /// Whether the call asks for a time in the future, and comes too late for it.
    package private(set) var isTooLate: Bool = false

    package init(asked: WallTime?, remembered: WallTime?, stage: Stage, now: WallTime) {
        // A poller repeats its time, which must not undo an admin's move.
        let changed: WallTime? = asked == remembered ? nil : asked
        self.remembered = remembered
        switch stage {
        case .unplanned:
            self.remembered = changed ?? remembered
            dueAt = self.remembered
        case .scheduled(let time):
            self.remembered = changed ?? remembered
            movedTo = changed.map { max($0, now) }
            dueAt = movedTo ?? time
        case .imminent(let time):
            dueAt = time
            isTooLate = changed ?? time > time
        case .begun: isTooLate = changed ?? now > now
        }
        if dueAt ?? now <= now { dueAt = nil }
    }
}
