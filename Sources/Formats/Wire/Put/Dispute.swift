import Codes
package import LiveActivity

/// A name's latest calls of `put` or `end`, if they were not carried out as stated (Docs/Decisions/0029). For a
/// channel: its latest events, if they were refused.
package struct Dispute: Hashable, Sendable {
    /// What has outvoted the calls. Raw values are in JSON.
    package enum Cause: String, CaseIterable, Sendable {
        case revision
        case runEnded = "run-ended"
        case runReplaced = "run-replaced"
        case justEnded = "just-ended"
        case scheduledEnd = "scheduled-end"
        case reusedID = "reused-id"
        case attributesType = "attributes-type"
        case paused
        case retry
        case otherRun = "other-run"
        case heldAudience = "held-audience"
        case restored
        case attributes
        case audience
    }

    /// The command after which the same call is carried out. Raw values are in JSON.
    package enum Repair: String, Sendable {
        case reset, end, resume
        case remove = "reset-remove"
        /// Stands in for a reset until all nodes know that, and where a channel's reset would not be enough.
        case forget
    }

    /// Fewer refusals in a row are usual when two producers race, or one retries.
    package static let lastingRefusalsMin: Int = 3

    package let cause: Cause
    package var repair: Repair
    /// Whether the calls follow the backend's own end or newer state, as stragglers do.
    package var isLate: Bool
    /// How many calls in a row have had this cause.
    package var count: Int = 1
    /// When the last of them came, in milliseconds since 1970.
    package var lastAt: Int64 = 0

    package init(_ cause: Cause, _ repair: Repair, isLate: Bool = false) {
        self.cause = cause
        self.repair = repair
        self.isLate = isLate
    }

    /// Whether a correct backend causes this too, so that it is stated without alarming anybody.
    package var isRoutine: Bool { isLate || cause.isDifference }

    /// Whether so few calls had an old revision that a slower replica of the backend explains them. A reset would then
    /// let that replica set the cards back, so none is advised.
    package var mayBeSlowerReplica: Bool { cause == .revision && isLate && count < Self.lastingRefusalsMin }

    package func command(app: String, activity: String) -> String {
        let target: String = "--yes --app \(ShellWord.quoted(app)) \(ShellWord.argument(activity))"
        return switch repair {
        case .reset: "carillon activity reset \(target)"
        case .remove: "carillon activity reset --remove \(target)"
        case .end: "carillon activity end \(target)"
        case .resume: "carillon app resume \(ShellWord.argument(app))"
        // `forget` withdraws the pushes that have not left.
        case .forget: "carillon activity end --remove \(target) && sleep 30 && carillon activity forget \(target)"
        }
    }
}

extension Dispute.Cause {
    /// The code with which such a call is refused; nil if it is accepted.
    package var refusal: String? {
        switch self {
        case .revision: Code.superseded.slug
        case .runEnded, .runReplaced, .justEnded, .scheduledEnd: Code.ended.slug
        case .reusedID: Code.reusedID.slug
        case .attributesType: Code.badField.slug
        case .paused: Code.overloaded.slug
        case .retry, .otherRun, .heldAudience, .restored, .attributes, .audience: nil
        }
    }

    /// Whether the cards only differ from the call in what earlier calls have asked for.
    package var isDifference: Bool { self == .attributes || self == .audience }

    /// A clause that follows "because".
    package var text: String {
        switch self {
        case .revision: "the name has had that `revision` or a higher one"
        case .runEnded: "that `run` has ended"
        case .runReplaced: "another `run` has replaced that one"
        case .justEnded, .heldAudience: "the activity had ended less than a minute before"
        case .scheduledEnd: "the activity has a scheduled end"
        case .reusedID: "an earlier call had that `id` with other content"
        case .attributesType: "the run's cards have another `attributes_type`"
        case .paused: "the app is paused, and the ends of earlier runs wait to be sent"
        case .retry: "that `id` makes it a retry, and the cards have changed since"
        case .otherRun: "the cards show another `run`"
        case .restored: "a restore has closed the audience, so nobody else gets a card"
        case .attributes: "earlier calls started cards with other attributes"
        case .audience: "earlier calls named other users, devices or topics too"
        }
    }
}

extension Dispute {
    /// Nil if a newer node reports a cause or repair that this release does not know.
    package init?(_ json: JSONValue) {
        guard let cause = Cause(rawValue: json.word("cause")), let repair = Repair(rawValue: json.word("repair")) else {
            return nil
        }
        self.init(cause, repair, isLate: json["is_late"]?.bool == true)
        count = json.number("count")
        lastAt = json["last_at_ms"]?.integer ?? 0
    }

    package var json: JSONValue {
        [
            "cause": .string(cause.rawValue), "repair": .string(repair.rawValue), "is_late": .bool(isLate),
            "count": .count(count), "last_at_ms": .integer(lastAt),
        ]
    }

    /// As commands print it, with its name and the repair's command line.
    package func json(app: String, activity: String) -> JSONValue {
        let name: [JSONValue.Member] = [.init("app", .string(app)), .init("activity", .string(activity))]
        return .object(name + (json.object ?? []) + [.init("command", .string(command(app: app, activity: activity)))])
    }
}
