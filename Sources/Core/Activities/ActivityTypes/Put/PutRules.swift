package import CarillonPrimitives
import Codes
package import Wire

/// Decides what a `put` or an `end` does (Docs/Put.md). It is pure.
package struct PutRules {
    /// What becomes of the previous run when another opens.
    package enum Succession: Equatable {
        /// It is over already, or there was none.
        case follows
        /// It has lapsed or was reset, and goes on with new cards.
        case resumes
        /// It is open, and its cards are removed.
        case replaces
        /// It is open, and its cards carry on in the new run.
        case keepsCards
    }

    package enum PutDecision: Equatable {
        case refuse(PutRefusal)
        case open(Succession)
        /// The call may be a late one of the run that ended at this time, so only the waiting cards get it.
        case openForWaitingCards(endedAt: WallTime)
        case update
        /// The call shows what the previous one did.
        case skip
    }

    package enum EndDecision: Equatable {
        case refuse(PutRefusal)
        case end
        /// The run has lapsed, and now counts as ended.
        case close
        /// The end is for another run than the latest, which is remembered as over.
        case retire
        /// The backend agrees with an admin's end, so a reset by prefix must leave the run alone.
        case confirm(endedAt: WallTime)
        /// The backend ends a run that an admin has ended and reset, so late calls are kept out again.
        case undoReset
        /// A repeated end adds `allow_reopen`.
        case waive
        case skip
    }

    /// Without `run`, a call this soon after an end is taken for a late one of the ended run.
    static let lateCallMilliseconds: Int64 = 60_000
    private static let refreshMillisecondsMax: Int64 = 3_600_000
    /// For how long an activity counts as watched while its first cards may still be on their way.
    private static let watchedMilliseconds: Int64 = 900_000

    private let call: PutDigest
    private let revision: Int64?
    package let memory: RunMemory
    package let phase: RunPhase
    private let now: WallTime

    package init(call: PutDigest, revision: Int64?, memory: RunMemory, phase: RunPhase, now: WallTime) {
        assert(phase.admits(memory.closure), "the phase contradicts the memory")
        self.call = call
        self.revision = revision
        self.memory = memory
        self.phase = phase
        self.now = now
    }

    /// Whether the call names another run than the latest.
    package var namesOtherRun: Bool { call.run != 0 && call.run != memory.run && !adoptsName }

    /// An open run without a name takes the first that it gets, unless that is for cards of another type.
    private var adoptsName: Bool { phase.isOpen && memory.run == 0 && !changesType }

    private var changesType: Bool {
        call.startsCards && memory.attributesType != 0 && call.attributesType != memory.attributesType
    }

    private var isForOthers: Bool {
        call.audience != 0 && memory.audience != .none && !memory.hasStartedAudience(of: call)
    }

    /// Whether the call reopens a run that was reset, for people who have had its alerts. They have not if the reset
    /// has repaired a wrong audience, or a type of which no card could appear.
    private var resumesResetRun: Bool {
        call.run != 0 && call.run == memory.resetRun && !phase.isOpen && !isForOthers && !changesType
    }

    /// Whether the call's `run` shows that it is no retry, although an earlier call had its `id`.
    package func outranksID(isOfEarlierRun: Bool) -> Bool {
        guard call.run != 0, !namesEndedRun else { return false }
        let namesRunAfterThatCall: Bool = isOfEarlierRun && call.run == memory.run
        return namesOtherRun || namesRunAfterThatCall
    }

    /// Whether a retry may still start the names that it adds.
    package var letsRetryAddNames: Bool {
        phase == .open(isShown: true) && !namesOtherRun && !namesEndedRun && !changesType
    }

    /// Whether a call with a known `id` may still move the start. An ID that is derived from the plan returns with it.
    package var letsRetryMoveStart: Bool { call.content == memory.content && revisionFault == nil }

    // MARK: Put

    /// `timelineEnd` is when the call's timeline ends the run. `hasWaitingCards` means that an app has started a card
    /// since the end.
    package func decidePut(timelineEnd: WallTime?, hasWaitingCards: Bool) -> PutDecision {
        if namesEndedRun {
            return .refuse(PutRefusal(Fault(.ended, "this run has ended; give the next one another `run`"), .runEnded))
        }
        let wouldOpenRun: Bool = namesOtherRun || !phase.isOpen
        let hasTimelineEnded: Bool = (timelineEnd ?? .distantFuture) <= now
        if wouldOpenRun, hasTimelineEnded {
            return .refuse(PutRefusal(Fault(.ended, "the timeline's end has passed, so the call opens no run"), nil))
        }
        if resumesResetRun { return .open(.resumes) }
        if namesOtherRun {
            guard phase.isOpen else { return .open(.follows) }
            // The former run's users must not see a run that is meant for others.
            // Its channel's cards need its end, unless they can carry on.
            let leavesChannel: Bool = !memory.channel.isEmpty && call.options.channel != memory.channel
            let needsNewCards: Bool = call.startsCards || isForOthers || leavesChannel
            return .open(needsNewCards ? .replaces : .keepsCards)
        }
        if let fault = revisionFault { return .refuse(PutRefusal(fault, .revision)) }
        switch phase {
        case .unused, .reopenable: return .open(.follows)
        case .lapsed: return .open(.resumes)
        case .cutShort(let end), .ended(let end): return decidePut(afterEndAt: end.at, hasWaitingCards: hasWaitingCards)
        case .open(let isShown):
            if let fault = typeFault { return .refuse(PutRefusal(fault, .attributesType)) }
            if let fault = channelFault { return .refuse(PutRefusal(fault, nil)) }
            return isShown && call.content == memory.content ? .skip : .update
        }
    }

    private func decidePut(afterEndAt time: WallTime, hasWaitingCards: Bool) -> PutDecision {
        guard abs(now - time) < Self.lateCallMilliseconds else { return .open(.follows) }
        guard hasWaitingCards else {
            let remedy: String = "to reopen it, give a new `run`, or give each `end` the field `allow_reopen`"
            return .refuse(
                PutRefusal(Fault(.ended, "the activity ended less than a minute ago; \(remedy)"), .justEnded))
        }
        let repeatsLastCall: Bool = call.content == memory.content && call.attributes == memory.attributes
        return call.startsCards && repeatsLastCall ? .openForWaitingCards(endedAt: time) : .open(.follows)
    }

    private var namesEndedRun: Bool {
        guard call.run != 0 else { return false }
        if phase.isOver, call.run == memory.run { return true }
        return memory.pastRuns.contains(call.run)
    }

    private var revisionFault: Fault? {
        guard let revision, let highest = memory.revisions.highest(like: revision) else { return nil }
        if phase.isOver, revision <= highest {
            let cause: String = "revision \(revision) is not above the ended run's revision \(highest)"
            return Fault(.superseded, "\(cause); to number from the start again, give a new `run`")
        }
        guard revision < highest else { return nil }
        return Fault(.superseded, "revision \(revision) is lower than the stored revision \(highest)")
    }

    private var typeFault: Fault? {
        guard changesType else { return nil }
        let detail: String = "the run's cards have another `attributes_type`; give a new `run` to replace them"
        return Fault(.badField, detail, at: "attributes_type")
    }

    private var channelFault: Fault? {
        let asked: [UInt8] = call.options.channel
        guard !asked.isEmpty, !memory.channel.isEmpty, asked != memory.channel else { return nil }
        let name = String(decoding: memory.channel, as: UTF8.self)
        return Fault(.badField, "the run has the channel \(name); give a new `run` to change it", at: "channel")
    }

    /// How long after the last event an unchanged call is sent again, so that the cards neither turn stale nor end.
    package static func refreshMilliseconds(staleAfterSeconds: Int32?, idleSeconds: Int32?) -> Int64 {
        [staleAfterSeconds, idleSeconds].reduce(refreshMillisecondsMax) { shortest, seconds in
            guard let seconds, seconds > 0 else { return shortest }
            return min(shortest, Int64(seconds) * 1_000 / 3)
        }
    }

    /// A refresh keeps the caller's priority, but leaves half of the hourly allowance to real changes.
    package static func refreshPriority(given: UInt8?, used: Int, allowance: Int?) -> UInt8 {
        let hasSpareAllowance: Bool = 2 * used < (allowance ?? .max)
        guard hasSpareAllowance, let given else { return 5 }
        return given
    }

    /// Whether a poller should go on. `cards` counts those that exist or are awaited.
    package static func isWatched(_ memory: RunMemory, cards: Int, hasPendingStarts: Bool, now: WallTime) -> Bool {
        cards > 0 || hasPendingStarts || memory.notifiesUsers || now - memory.grownAt < watchedMilliseconds
    }

    // MARK: End

    package func decideEnd() -> EndDecision {
        if memory.pastRuns.contains(call.run) { return .skip }
        switch phase {
        case .unused: return .end
        case .open:
            if namesOtherRun { return .retire }
            return revisionFault.map { .refuse(PutRefusal($0, .revision)) } ?? .end
        case .lapsed: return namesOtherRun && memory.run != 0 ? .retire : .close
        case .cutShort(let end), .ended(let end), .reopenable(let end):
            if namesOtherRun { return .retire }
            return end.isSent ? decideRepeatedEnd() : .end
        }
    }

    /// The cards have had their end, so the call can change only what the name remembers.
    private func decideRepeatedEnd() -> EndDecision {
        switch phase {
        case .cutShort(let end): .confirm(endedAt: end.at)
        case .reopenable(let end) where end.isAdmins: .undoReset
        case .ended where call.allowsReopen && memory.closure == .byEvent: .waive
        default: .skip
        }
    }

    /// What the name remembers once an `end` has been carried out, apart from its alert.
    package func memory(after decision: EndDecision) -> RunMemory {
        var next: RunMemory = memory
        switch decision {
        case .refuse: break
        case .retire: next.addPastRun(call.run)
        case .skip: next.markEndedByBackend(call.run)
        case .confirm(let time):
            next.markEndedByBackend(call.run)
            next.closure = .confirmed(at: time)
        case .undoReset:
            next.markEndedByBackend(call.run)
            if !call.allowsReopen { next.closure = .confirmed(at: now) }
            next.raiseRevision(to: revision)
        case .waive:
            next.markEndedByBackend(call.run)
            next.closure = .waived
        case .end, .close:
            next.closure = call.allowsReopen ? .waived : decision == .close ? .confirmed(at: now) : .byEvent
            // A ride that is cancelled before its first `put` must not cost the next ride its card.
            let mayEndPlainEvents: Bool = call.run == 0 && phase != .unused
            if !mayEndPlainEvents { next.usesPut = true }
            if call.run != 0 { next.run = call.run }
            next.raiseRevision(to: revision)
        }
        return next
    }
}
