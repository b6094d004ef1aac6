import CarillonActivityTypes
import CarillonEvents
import CarillonPrimitives
import CarillonRows

/// Reports starts after which the app has not registered an update token in time.
struct OverdueStarts {
    private static let checksPerTurn: Int = 2_000

    let context: OwnerContext
    let tokens: UpdateTokens
    let records: StartRecords
    let editor: CardEditor
    let frozen: FrozenWatch

    func reportDue() {
        let now = context.now
        var logged: StartPlan?
        for _ in 0..<Self.checksPerTurn {
            guard let first = records.tokenWaits.first else { return }
            let waited = now.boot - first.time
            guard waited >= context.settings.startTokenWaitMilliseconds else { return }
            records.tokenWaits.removeFirst()
            let (plan, ordinal, since, type) = first.item
            guard plan.isCurrent, plan.ledger.status(at: ordinal).awaitsToken,
                plan.ledger.status(at: ordinal).since == since
            else { continue }
            // The update token may exist although the record does not say so: its page is written later than the
            // token's row, and a crash may have come in between.
            if ordinal >= plan.pages.firstOrdinal, tokens.reportedToken(of: plan.ledger[ordinal], plan.keyState) != nil
            {
                editor.apply(.tokenRegistered(generation: nil, isCertain: false), at: ordinal, in: plan)
                continue
            }
            editor.apply(.tokenOverdue, at: ordinal, in: plan)
            frozen.suspect(plan.keyState)
            context.outbox.counters.startsOverdue += 1
            context.outbox.counters.startsByType.overdue(app: plan.ledger.app, type, now: now)
            if logged !== plan {
                context.outbox.emit(.notice(.startOverdue(app: plan.ledger.app, waitedMilliseconds: waited)))
            }
            logged = plan
        }
    }
}
