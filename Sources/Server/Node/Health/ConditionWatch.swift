import CarillonPrimitives
internal import Codes

/// Picks the health conditions that are worth logging. It ignores those that end within seconds, as at startup or in a
/// failover.
///
/// `seen` holds the conditions of the previous check, and `told` those that were reported as begun and not yet as
/// ended. Each condition is therefore reported as begun once, and as ended only after that.
struct ConditionWatch {
    private struct Subject: Hashable {
        let code: Code
        let about: String

        init(_ condition: HealthCondition) {
            code = condition.code
            about = condition.about
        }
    }

    private static let everyMilliseconds: Int64 = 5_000

    private var pollAt = BootTime.distantPast
    private var seen: Set<Subject> = []
    private var told: [Subject: HealthCondition] = [:]

    func isDue(now: BootTime) -> Bool { now >= pollAt }

    /// Returns the health conditions to log. `begun` are those not logged yet that the previous check saw too, and
    /// `ended` are those that were logged and are now gone.
    mutating func check(_ conditions: [HealthCondition], now: BootTime) -> (
        begun: [HealthCondition], ended: [HealthCondition]
    ) {
        pollAt = now + Self.everyMilliseconds
        let current = Set(conditions.map(Subject.init))
        let begun = conditions.filter { seen.contains(Subject($0)) && told[Subject($0)] == nil }
        let ended = told.filter { !current.contains($0.key) }
        for condition in begun { told[Subject(condition)] = condition }
        for subject in ended.keys { told[subject] = nil }
        seen = current
        return (begun, ended.values.sorted { ($0.code.id, $0.about) < ($1.code.id, $1.about) })
    }
}
