import CarillonPrimitives

/// When start records are checked again. Neighboring records share a timer, so a million need 4,000.
final class CardSchedule {
    private static let blockSize: Int = StartPages.recordsMax

    /// By the wall clock. An entry is valid while its time is the one in `StartPlan.cardChecks`.
    private var timers: TimeLine<(plan: StartPlan, block: Int)> = TimeLine()

    /// In milliseconds since 1970.
    var nextTime: Int64? { timers.first?.milliseconds }

    /// Schedules a check of the record no later than `time`.
    func check(_ ordinal: Int, in plan: StartPlan, at time: Int64) {
        let block: Int = ordinal / Self.blockSize
        while plan.cardChecks.count <= block { plan.cardChecks.append(.max) }
        guard time < plan.cardChecks[block] else { return }
        plan.cardChecks[block] = time
        if timers.hasDoubled { timers.keep(where: Self.isValid) }
        timers.append(TimeLine.Entry(item: (plan, block), milliseconds: time))
    }

    /// Schedules a check of all records. Those without cards need one only if a device has left a topic with its cards.
    func checkAll(of plan: StartPlan, at time: Int64, hasEndedTopics: Bool = false) {
        guard plan.ledger.hasCards || hasEndedTopics && !plan.topics.isEmpty else { return }
        for ordinal in stride(from: 0, to: plan.ledger.count, by: Self.blockSize) { check(ordinal, in: plan, at: time) }
    }

    /// The records of the next due timer, which are none if it is obsolete.
    func takeDue(_ time: Int64) -> (plan: StartPlan, ordinals: Range<Int>)? {
        guard let first = timers.first, let (plan, block) = timers.takeDue(time) else { return nil }
        guard Self.isValid(first) else { return (plan, 0..<0) }
        plan.cardChecks[block] = .max
        return (plan, block * Self.blockSize..<min(plan.ledger.count, (block + 1) * Self.blockSize))
    }

    private static func isValid(_ timer: TimeLine<(plan: StartPlan, block: Int)>.Entry) -> Bool {
        timer.item.plan.isCurrent && timer.item.plan.cardChecks[timer.item.block] == timer.milliseconds
    }
}
