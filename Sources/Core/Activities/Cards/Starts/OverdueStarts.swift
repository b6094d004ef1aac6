import CarillonActivityTypes
import CarillonEvents
import CarillonPrimitives
import CarillonRows

/// Reports starts after which the app has not registered an update token in time.
final class OverdueStarts {
    /// `since` identifies the state that began the wait.
    private typealias Wait = (plan: StartPlan, place: Int, since: Int64, attributesType: [UInt8])

    private static let looksPerTurn: Int = 2_000

    private var waits: TimeLine<Wait> = TimeLine()

    private let context: OwnerContext
    private let tokens: UpdateTokens
    private let records: StartRecords

    init(context: OwnerContext, tokens: UpdateTokens, records: StartRecords) {
        self.context = context
        self.tokens = tokens
        self.records = records
    }

    /// Begins the wait, if the record awaits a token.
    func watch(_ place: Int, in plan: StartPlan, attributesType: [UInt8]) {
        let status = plan.ledger.status(at: place)
        guard status.awaitsToken else { return }
        let time = context.now.bootMilliseconds(ofStored: status.since)
        waits.append(TimeLine.Entry(item: (plan, place, status.since, attributesType), milliseconds: time))
    }

    func reportDue() {
        let now = context.now
        var logged: StartPlan?
        for _ in 0..<Self.looksPerTurn {
            guard let first = waits.first else { return }
            let waited = now.bootMilliseconds - first.milliseconds
            guard waited >= context.settings.startTokenWaitMilliseconds else { return }
            waits.removeFirst()
            let (plan, place, since, type) = first.item
            guard plan.isCurrent, plan.ledger.status(at: place).awaitsToken,
                plan.ledger.status(at: place).since == since
            else { continue }
            // Pages are written after the token's row, so a crash may have lost the report.
            if place >= plan.pages.firstPlace, tokens.reportedToken(of: plan.ledger[place], plan.keyState) != nil {
                records.set(.joined, adding: .tokenReported, at: place, in: plan)
                continue
            }
            records.set(.overdue, at: place, in: plan)
            context.outbox.counters.startsOverdue += 1
            context.outbox.counters.startsByType.overdue(app: plan.ledger.app, type, now: now)
            if logged !== plan {
                context.outbox.emit(.notice(.startOverdue(app: plan.ledger.app, waitedMilliseconds: waited)))
            }
            logged = plan
        }
    }
}
