package import LiveActivity

/// Something that may become true of what devices show; a test or a demo waits for it.
package struct Condition: Hashable, Sendable {
    /// Which activities must fulfil the condition. Only those on online devices count.
    package enum Scope: Hashable, Sendable {
        /// Followers of one channel.
        case channel(String)
        /// Activities with tokens of one app.
        case tokens(bundleID: String)
        /// Every activity.
        case everything
    }

    /// What each of them has to show.
    package enum Demand: Hashable, Sendable {
        /// A timestamp of at least so many seconds.
        case timestampAtLeast(Int64)
        /// The newest timestamp that APNs accepted for it.
        case newestTimestamp
        /// A content state with this member.
        case field(name: String, value: JSONValue)
        /// That it has ended.
        case ended
        /// At least so many rings.
        case alerts(Int)
    }

    /// The activities to examine.
    package var scope: Scope
    /// What each of them must show.
    package var demand: Demand
    /// Least number of activities in the scope; below it the condition is not met.
    package var activitiesMin: Int

    /// Joins the parts of a condition.
    package init(_ scope: Scope, _ demand: Demand, activitiesMin: Int = 1) {
        self.scope = scope
        self.demand = demand
        self.activitiesMin = activitiesMin
    }
}

/// How far a condition is met.
package struct ConditionState: Hashable, Sendable {
    /// Activities that fulfil it.
    package var fulfilled: Int
    /// Activities that have to.
    package var total: Int
    /// Whether it is met.
    package var isMet: Bool
}

extension SimulatedAPNs {
    /// Evaluates a condition by visiting every activity in its scope.
    package func state(of condition: Condition) -> ConditionState {
        let indices: [Int] =
            switch condition.scope {
            case .channel(let id): channels[id]?.followers ?? []
            case .tokens(let bundle): activitiesByToken(of: bundle)
            case .everything: Array(activities.indices)
            }
        var judged: [UInt64: Bool] = [:]
        var state = ConditionState(fulfilled: 0, total: 0, isMet: false)
        for index in indices where devices[activities[index].device].isOnline {
            state.total += 1
            if fulfils(index, condition.demand, &judged) { state.fulfilled += 1 }
        }
        state.isMet = state.fulfilled == state.total && state.total >= condition.activitiesMin
        return state
    }

    private func fulfils(_ index: Int, _ demand: Condition.Demand, _ judged: inout [UInt64: Bool]) -> Bool {
        let activity = activities[index]
        switch demand {
        case .timestampAtLeast(let seconds): return activity.timestampSeconds.map { $0 >= seconds } ?? false
        case .newestTimestamp: return isCurrent(index)
        case .ended: return activity.hasEnded(by: clockMilliseconds)
        case .alerts(let count): return activity.alerts >= count
        case .field(let name, let value):
            guard let shown = activity.shown else { return false }
            if let known = judged[shown.sequence] { return known }
            let fulfilled = parsed(shown.state)?[name] == value
            judged[shown.sequence] = fulfilled
            return fulfilled
        }
    }
}
