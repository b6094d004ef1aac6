package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonKeys
import CarillonRows
package import Codes
package import Wire

/// Names the cards that no push reaches (`FreezeRules`).
extension CardLayer {
    /// The most activities that one health check examines.
    private static let frozenActivitiesMax: Int = 1_000

    /// The frozen cards of the activity's newest instance, with those of its partitions.
    package func frozenCards(of keyState: KeyState) -> [FrozenCards] { frozen.counter.frozenCards(of: keyState) }

    /// Like `startTotals`, but frozen cards have their cause as the reason.
    package func reportedTotals(of keyState: KeyState) -> [AudienceTotals.Starts] {
        frozen.counter.totals(of: keyState)
    }

    /// Call it when a split activity has added up its partitions' totals.
    package func reviewFrozenCards(of keyState: KeyState) { frozen.review(keyState) }

    /// For each app and cause, the frozen cards of this node's activities.
    package var frozenSummaries: [FrozenSummary] {
        FrozenSummary.all(
            of: frozen.sample(atMost: Self.frozenActivitiesMax).map { ($0.keyState.key, $0.cards) },
            isWhole: frozen.count <= Self.frozenActivitiesMax)
    }

    /// The warnings for the ack of a `put` or `end`.
    package func takeFrozenWarnings(of keyState: KeyState, endsRun: Bool) -> [Fault] {
        frozen.takeWarnings(of: keyState, endsRun: endsRun).map { cards in
            let key: Key = keyState.key
            var advice: String = cards.advice(app: key.app, activity: key.name)
            if !ShellWord.fitsInFault(advice) { advice = "The console has the repair command." }
            return Fault(.cardsNotReached, "\(cards.fact(activity: "this activity")). \(advice)", at: "activity")
        }
    }

    /// Whether cards of a running activity follow a lost channel, for nodes that read no counts.
    package func hasLostChannel(_ keyState: KeyState) -> Bool {
        frozenCards(of: keyState).contains { $0.cause == .channelLost && $0.repair != .tooLate }
    }
}
