internal import CarillonActivityTypes
internal import Codes
import Wire

/// The rule that names the cards which no push reaches.
extension NodeHealth {
    static let frozenCards = Rule(.cardsFrozen) { facts in
        facts.frozen.map { found in
            let fact: String = found.cards.fact(activity: found.activity.name)
            guard found.otherActivityCount > 0 else { return (found.subject, fact) }
            let cards: String = "\(found.isWhole ? "" : "at least ")\(found.otherCardCount) more"
            let activities: String =
                found.otherActivityCount == 1 ? "1 other activity" : "\(found.otherActivityCount) other activities"
            return (found.subject, "\(fact); \(facts.name) has \(cards) in \(activities)")
        }
    }
}

extension FrozenSummary {
    /// The condition's `about`. It has the activity, because nodes' conditions with the same subject count as one.
    var subject: String { "\(activity.app) \(activity.name) \(cards.cause.rawValue)" }

    /// Remedies are printed as they are, so commands have no backticks.
    var remedy: String { cards.advice(app: activity.app, activity: activity.name).filter { $0 != "`" } }
}
