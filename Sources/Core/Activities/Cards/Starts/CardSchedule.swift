import CarillonPrimitives

/// Timers for running `CardRules` again on card records. Each block of 256 records shares a timer, so a million need
/// about 4,000.
final class CardSchedule {
    private static let blockSize: Int = StartPages.recordsMax

    /// When each block of records is due. An entry is valid only while its time is the one in `StartPlan.cardChecks`.
    private var timers = TimeLine<WallTime, (plan: StartPlan, block: Int)>()

    /// When the earliest timer is due; nil if there is none.
    var nextTime: WallTime? { timers.first?.time }

    /// Schedules a check of the record no later than `time`.
    func check(_ ordinal: Int, in plan: StartPlan, at time: WallTime) {
        let block: Int = ordinal / Self.blockSize
        while plan.cardChecks.count <= block { plan.cardChecks.append(.distantFuture) }
        guard time < plan.cardChecks[block] else { return }
        plan.cardChecks[block] = time
        if timers.hasDoubled { timers.keep(where: Self.isValid) }
        timers.append(TimeLine.Entry(item: (plan, block), time: time))
    }

    /// Schedules a check of all of an activity's card records. If none has a `Card`, that is done only for a topic's
    /// activity and with `hasEndedTopics`, which says that some device has left a topic and asked to end its cards.
    func checkAll(of plan: StartPlan, at time: WallTime, hasEndedTopics: Bool = false) {
        guard plan.hasCards || hasEndedTopics && !plan.topics.isEmpty else { return }
        for ordinal in stride(from: 0, to: plan.recordCount, by: Self.blockSize) { check(ordinal, in: plan, at: time) }
    }

    /// Removes the next due timer, and returns the positions in `plan.ledger` to check, which are empty if the timer is
    /// obsolete. Nil if none is due.
    func takeDue(_ time: WallTime) -> (plan: StartPlan, ordinals: Range<Int>)? {
        guard let first = timers.first, let (plan, block) = timers.takeDue(time) else { return nil }
        guard Self.isValid(first) else { return (plan, 0..<0) }
        plan.cardChecks[block] = .distantFuture
        return (plan, block * Self.blockSize..<min(plan.ledger.count, (block + 1) * Self.blockSize))
    }

    private static func isValid(_ timer: TimeLine<WallTime, (plan: StartPlan, block: Int)>.Entry) -> Bool {
        timer.item.plan.isCurrent && timer.item.plan.cardChecks[timer.item.block] == timer.time
    }
}
