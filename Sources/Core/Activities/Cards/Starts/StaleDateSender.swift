import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Sends the true stale date to a card whose start was postdated (`StaleDate`), while its activity has had no update.
///
/// Otherwise the card gets the latest update when it registers its token, and that has the date. `BroadcastRepeater`
/// serves the cards on channels. Nothing is stored: a card that misses the date turns stale when its start expires.
final class StaleDateSender {
    private struct Job {
        let plan: StartPlan
        let ordinal: Int
        let token: Destination
    }

    private static let jobsPerTurn: Int = 512
    private static let retryMilliseconds: Int64 = 5_000

    private var waiting = TimeLine<BootTime, Job>()
    private var inLanes: [Destination: Job] = [:]
    private let context: OwnerContext
    private let tokens: UpdateTokens
    private let audiences: Audiences

    init(context: OwnerContext, tokens: UpdateTokens, audiences: Audiences) {
        self.context = context
        self.tokens = tokens
        self.audiences = audiences
    }

    private var now: BootTime { context.now.boot }

    /// When `sendDue` next has work; `.distantFuture` if it has none.
    var deadline: BootTime { waiting.first.map { max($0.time, now + 1) } ?? .distantFuture }

    /// The update that follows a postdated start; nil if the activity has had another event, which has its own date.
    static func item(following start: StoredEvent, of keyState: KeyState, in context: OwnerContext) -> PushItem? {
        guard keyState.current?.isStart == true, !start.isRetired, !start.isExpired(now: context.now),
            let update = StaleDate.update(following: start.record)
        else { return nil }
        // Like a start, it uses up no timestamp, and stays below that of the next event.
        var item = PushItem(
            start, of: keyState, payload: update.bytes, layout: update.layout,
            timestamp: keyState.startTimestamp(now: context.now), storedSeconds: context.settings.storedSeconds)
        keyState.noteStart(carrying: start.originalSequence, omitting: nil, now: context.now)
        item.keyHandle = keyState.keyHandles.current
        item.offer = Offer(subject: .reminder)
        item.event = .update
        item.priority = 5
        item.important = false
        return item
    }

    /// Notes the update token of the card at `ordinal`. Only its first owner knows whether a start was postdated.
    func noteToken(_ token: Destination, at ordinal: Int, in plan: StartPlan) {
        guard plan.hasPostdatedStarts || plan.anchor?.loadedAt != nil, plan.keyState.current?.isStart == true else {
            return
        }
        queue(Job(plan: plan, ordinal: ordinal, token: token), after: Tolerance.staleDateLag)
    }

    func sendDue() {
        for _ in 0..<Self.jobsPerTurn {
            guard let job = waiting.takeDue(now) else { return }
            let keyState: KeyState = job.plan.keyState
            guard job.plan.isCurrent, let token = tokens.active[job.token], token.keyState === keyState,
                token.instance == job.plan.instance, let start = postdatedStart(of: job)
            else { continue }
            guard context.shards.releases(keyState.shard), !context.isAppPaused(keyState) else {
                queue(job, after: Self.retryMilliseconds)
                continue
            }
            guard var item = Self.item(following: start, of: keyState, in: context) else { continue }
            item.registrant = token.registrant
            inLanes[job.token] = job
            context.buffer.afterWrites(keyState.shard, .offer(item, [token.destination]))
        }
    }

    /// Applies a lane's report. A lane gives back an item that has waited too long, as in an outage.
    func settle(_ report: LaneReport) {
        guard report.isFinal, let job = inLanes.removeValue(forKey: report.destination) else { return }
        if [.stale, .overloaded, .unknown].contains(report.outcome) { queue(job, after: Self.retryMilliseconds) }
    }

    func dropUnserved() { inLanes = inLanes.filter(\.value.plan.keyState.isUsed) }

    private func queue(_ job: Job, after delay: Int64) { waiting.append(TimeLine.Entry(item: job, time: now + delay)) }

    /// The start that has created the device's card, if it was postdated and the card is not stale yet.
    private func postdatedStart(of job: Job) -> StoredEvent? {
        let sent: CardRecord = job.plan.ledger.record(at: job.ordinal)
        let name: DeviceName = job.plan.ledger.device(at: job.ordinal)
        guard sent.phase == .showing(.token), sent.card?.wasSent ?? sent.marks.contains(.sent),
            let request = audiences.request(including: name, card: sent.card, in: job.plan),
            !request.options.followsChannel
        else { return nil }
        let record: EventRecord = request.storedEvent.record
        // Another start that includes the device may have another state.
        if let card = sent.card, card.request != record.eventMark { return nil }
        let own = Int64(record.lifecycle?.startExpirationSeconds ?? 0)
        let expiry: WallTime =
            sent.card?.expiresAt ?? sent.since + 1_000 * (own > 0 ? own : context.settings.storedSeconds)
        let postdate: WallTime = StaleDate.earliest(forStartExpiringAt: expiry)
        let staleAt: WallTime = StaleDate.time(in: record) ?? .distantFuture
        let isNeeded: Bool = staleAt < postdate && context.now.wall < postdate
        return isNeeded ? request.storedEvent : nil
    }
}
