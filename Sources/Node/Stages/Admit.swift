internal import Cluster
internal import Configuration
internal import Delivery
internal import Gateway

/// Admit: the budgets decide when each key may send. The decision is `Delivery.Admission`'s, asked by the core at the
/// end of every turn; this file only translates the configuration, and says how long the loop may sleep.
extension CoreLoop {
    /// The longest sleep of the loop, in milliseconds: a bound for whatever has no deadline.
    static let sleepMilliseconds: Int64 = 250

    /// Releases what is due and closes the turn's batch.
    func endTurn(now: Moment) {
        core.handle(.tick, now: now)
        core.endTurn(now: now)
    }

    /// How long the loop may sleep, in milliseconds.
    func sleepMilliseconds(now: Moment) -> Int {
        // Poll: the sending threads free mailbox space within about a millisecond, but do not signal it.
        if core.lanesAreFull { return 1 }
        // A finishing loop ends after a turn without work, so start that turn soon.
        if phase == .finishing { return 1 }
        let longest = min(Self.sleepMilliseconds, connectionLook)
        let deadline = min(core.nextDeadline ?? .max, gateway.nextDeadline ?? .max)
        guard deadline > now.bootMilliseconds else { return 0 }
        return Int(min(longest, deadline - now.bootMilliseconds))
    }
}

extension AdmissionSettings {
    /// The budgets of the configuration.
    init(_ settings: Settings) {
        self.init()
        keyIntervalMilliseconds = Int64(settings.delivery.keyIntervalMilliseconds)
        reservePermille = settings.budgets.app.reservePercent * 10
        appDefault = Budget(settings.budgets.app)
        channelStored = Budget(settings.budgets.channelStored)
        channelUnstored = Budget(settings.budgets.channelUnstored)
        ticketsMax = settings.limits.keys
    }
}

extension Budget {
    /// A token bucket as configured.
    init(_ settings: BudgetSettings) {
        self.init(
            capacity: Int(settings.burst.rounded()),
            refillMillitokensPerSecond: max(1, Int((settings.perSecond * 1000).rounded())))
    }
}
