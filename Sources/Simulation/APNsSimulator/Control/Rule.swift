internal import CarillonSimulatedAPNs
internal import LiveActivity

/// A rule that is a number; 0 is "none" or "never" where that makes sense (Docs/Simulator.md).
package enum CountRule: String, Sendable, Hashable, CaseIterable {
    case streamsMax = "streams_max"
    case streamsAtFirst = "streams_at_first"
    case tokenUpdate = "token_update_ms"
    case pushBurst = "push_burst"
    case pushRefill = "push_refill_ms"
    case manageBurst = "manage_burst"
    case idle = "idle_ms"
    case errorsMax = "errors_max"
    case timeScale = "time_scale"
    case lowPriorityDelaySeconds = "low_priority_delay_s"
    case updateBudget = "update_budget"
    case reducedUpdateBudget = "reduced_update_budget"
    case startBudget = "start_budget"
    case budgetPeriodSeconds = "budget_period_s"

    func value(in rules: Rules) -> Int {
        switch self {
        case .streamsMax: rules.streamsMax
        case .streamsAtFirst: rules.streamsAtFirst
        case .tokenUpdate: Int(rules.tokenUpdateMilliseconds)
        case .pushBurst: rules.pushBurst ?? 0
        case .pushRefill: Int(rules.pushRefillMilliseconds)
        case .manageBurst: rules.manageBurst ?? 0
        case .idle: Int(rules.idleMilliseconds ?? 0)
        case .errorsMax: rules.errorsMax ?? 0
        case .timeScale: rules.phones.timeScale
        case .lowPriorityDelaySeconds: rules.phones.lowPriorityDelaySeconds
        case .updateBudget: rules.phones.updateBudget
        case .reducedUpdateBudget: rules.phones.reducedUpdateBudget
        case .startBudget: rules.phones.startBudget
        case .budgetPeriodSeconds: rules.phones.budgetPeriodSeconds
        }
    }

    func set(_ count: Int, in rules: inout Rules) {
        let positive = count == 0 ? nil : count
        switch self {
        case .streamsMax: rules.streamsMax = count
        case .streamsAtFirst: rules.streamsAtFirst = count
        case .tokenUpdate: rules.tokenUpdateMilliseconds = Int64(count)
        case .pushBurst: rules.pushBurst = positive
        case .pushRefill: rules.pushRefillMilliseconds = Int64(count)
        case .manageBurst: rules.manageBurst = positive
        case .idle: rules.idleMilliseconds = positive.map(Int64.init)
        case .errorsMax: rules.errorsMax = positive
        case .timeScale: rules.phones.timeScale = count
        case .lowPriorityDelaySeconds: rules.phones.lowPriorityDelaySeconds = count
        case .updateBudget: rules.phones.updateBudget = count
        case .reducedUpdateBudget: rules.phones.reducedUpdateBudget = count
        case .startBudget: rules.phones.startBudget = count
        case .budgetPeriodSeconds: rules.phones.budgetPeriodSeconds = count
        }
    }
}

/// A rule that is switched on or off (Docs/Simulator.md).
package enum SwitchRule: String, Sendable, Hashable, CaseIterable {
    case idleIsAnswered = "idle_is_answered"
    case acceptsUnknownTokens = "accepts_unknown_tokens"
    case errorsShrinkStreams = "errors_shrink_streams"
    case certificateProblemIsGoAway = "certificate_trouble_is_goaway"
    case refusesIncompleteBroadcasts = "refuses_incomplete_broadcasts"
    case refusesUnreadableBodies = "refuses_unreadable_bodies"
    case endedTokensAreUnregistered = "ended_tokens_are_unregistered"
    case lateJoinersGetStoredMessage = "late_joiners_get_stored_message"
    case realisticPhones = "realistic_phones"
    case strictPhones = "strict_phones"
    case quietStartsAlert = "quiet_starts_alert"

    private var path: WritableKeyPath<Rules, Bool> {
        switch self {
        case .idleIsAnswered: \.idleIsAnswered
        case .acceptsUnknownTokens: \.acceptsUnknownTokens
        case .errorsShrinkStreams: \.readings.errorsShrinkStreams
        case .certificateProblemIsGoAway: \.readings.certificateProblemIsGoAway
        case .refusesIncompleteBroadcasts: \.readings.refusesIncompleteBroadcasts
        case .refusesUnreadableBodies: \.readings.refusesUnreadableBodies
        case .endedTokensAreUnregistered: \.readings.endedTokensAreUnregistered
        case .lateJoinersGetStoredMessage: \.readings.lateJoinersGetStoredMessage
        case .realisticPhones: \.phones.isRealistic
        case .strictPhones: \.phones.isStrict
        case .quietStartsAlert: \.phones.quietStartsAlert
        }
    }

    func value(in rules: Rules) -> Bool { rules[keyPath: path] }

    func set(_ isOn: Bool, in rules: inout Rules) { rules[keyPath: path] = isOn }
}

/// One rule to be changed by `SimulatorControl.setRules`.
package enum RuleSetting: Sendable, Hashable {
    /// Restores the rules that the simulator started with. Put it first in the list.
    case clear
    /// A number, 0 to 10^9.
    case count(CountRule, Int)
    /// On or off.
    case isOn(SwitchRule, Bool)

    var member: JSONValue.Member {
        switch self {
        case .clear: JSONValue.Member("clear", .bool(true))
        case .count(let rule, let count): JSONValue.Member(rule.rawValue, .integer(Int64(count)))
        case .isOn(let rule, let isOn): JSONValue.Member(rule.rawValue, .bool(isOn))
        }
    }
}
