/// The time limits, delays and budgets of simulated phones. Apple publishes only the time limits; the other values are
/// assumptions (Docs/Simulator.md).
package struct SimulatedPhoneRules: Hashable, Sendable {
    /// Whether the time limits, the delay and the budgets apply.
    package var isRealistic: Bool = false
    /// Whether phones take the worse reading of each `PhoneDoubt`.
    package var isStrict: Bool = false
    /// Simulated seconds per real second. Dates in payloads are not scaled.
    package var timeScale: Int = 1
    /// How long a phone holds back a push of priority 5 or 1.
    package var lowPriorityDelaySeconds: Int = 60
    /// Priority-10 updates per phone and budget period; 0 is unlimited.
    package var updateBudget: Int = 240
    /// The same for a phone with frequent updates off.
    package var reducedUpdateBudget: Int = 20
    /// Starts per phone and budget period; 0 is unlimited.
    package var startBudget: Int = 10
    /// The time in which an empty budget refills.
    package var budgetPeriodSeconds: Int = 3_600
    /// Whether a start with an empty, soundless alert counts as an alert.
    package var quietStartsAlert: Bool = false

    /// How long a card can run; nil without a limit.
    var runningMilliseconds: Int64? { realMilliseconds(8 * 3_600) }

    /// How long an ended card can stay on the Lock Screen; nil without a limit.
    var lingeringMilliseconds: Int64? { realMilliseconds(4 * 3_600) }

    func delayMilliseconds(of message: Message) -> Int64 {
        message.timing.isLowPriority ? realMilliseconds(lowPriorityDelaySeconds) ?? 0 : 0
    }

    /// Takes one push from a budget of `size`. Returns false if the phone drops the push.
    func spend(_ budget: inout Bucket, size: Int, now: Int64) -> Bool {
        guard size > 0 else { return true }
        let period: Int64 = realMilliseconds(budgetPeriodSeconds) ?? Int64(budgetPeriodSeconds) * 1_000
        return budget.charge(burst: size, refillMilliseconds: max(1, period / Int64(size)), nowMilliseconds: now)
    }

    private func realMilliseconds(_ simulatedSeconds: Int) -> Int64? {
        isRealistic ? Int64(simulatedSeconds) * 1_000 / Int64(max(1, timeScale)) : nil
    }
}
