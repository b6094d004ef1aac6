package import CarillonActivityTypes
package import CarillonPrimitives
package import Codes
import LiveActivity
import Wire

/// Which instance of a key an event or a token belongs to.
extension KeyState {
    /// Whether the newest event is an end, even one that is scheduled for later.
    package var hasEnded: Bool { newest?.isEnd == true }

    /// When the newest record is due, if it is an end that is still to come;.
    package func scheduledEnd(now: Moment) -> WallTime? { hasEnded ? scheduledTime(now: now) : nil }

    /// When the newest record is due, if it is an update or end that is still to come;.
    package func scheduledTime(now: Moment) -> WallTime? {
        guard let newest, !newest.isReleased, !newest.isStart, !newest.isDue(now: now) else { return nil }
        return newest.dueAtMilliseconds
    }

    /// Whether a start with `replace` began the newest instance.
    package var hasReplacedEarlierRuns: Bool { newest?.record.flags.contains(.replacement) == true }

    // MARK: Events

    /// Whether the event is an immediate end that replaces a scheduled one, or an admin's that replaces an unsent one.
    package func isOvertaken(by event: PublishInput, now: Moment) -> Bool {
        let isImmediateEnd: Bool = event.event == .end && !event.waits(now)
        guard isImmediateEnd, !event.mayBeginInstance, event.fits(instance: instance) else { return false }
        return scheduledEnd(now: now) != nil || hasUnsentEnd && event.isAdminEnd
    }

    /// Whether the event is an update that replaces a scheduled one.
    package func losesSchedule(to event: PublishInput, now: Moment) -> Bool {
        event.event == .update && !hasEnded && scheduledTime(now: now) != nil
    }

    /// Whether phones may still show the newest instance, with no end being sent to them. That includes an end that is
    /// scheduled for later, or that came from a backup and so is never sent.
    package func needsEnd(now: Moment) -> Bool {
        newest.map { !$0.isEnd || $0.isRetired || scheduledEnd(now: now) != nil } ?? false
    }

    /// The result of `chooseInstance`: the instance that an event belongs to, or why it has none.
    package enum InstanceChoice {
        /// The key has had no event yet, and this event begins the given instance.
        case first(UInt32)
        case running(UInt32)
        /// The event begins the instance after the one that has ended, or that it replaces.
        case next(UInt32)
        /// The event is a start of an activity that is running.
        case startedAlready
        case refused(Fault)
    }

    /// Chooses the instance that an event belongs to, or refuses the event.
    ///
    /// An end is final, unless it is provisional: only a start, an event with `begins`, or one that names the next
    /// instance may follow it. A late update is refused. A scheduled end can be replaced only by an immediate one.
    package func chooseInstance(for event: PublishInput, now: Moment) -> InstanceChoice {
        guard let newest = newest?.record.instance else { return .first(event.instance ?? instance) }
        if event.replaces, newest < .max { return .next(newest + 1) }
        if let asked = event.instance, asked != newest {
            guard asked > newest else { return .refused(refusal(ofEnded: asked)) }
            guard hasEnded, asked == newest + 1 else { return .refused(refusal(ofFuture: asked, after: newest)) }
            return .next(asked)
        }
        // Accept a second end if the first came from a backup and so is never sent. Devices may still need one.
        if hasEnded, event.event == .end, !event.mayBeginInstance, self.newest?.isRetired == true {
            return .running(newest)
        }
        if isResumed(by: event), newest < .max { return refusal(ofRevision: event.revision) ?? .next(newest + 1) }
        if hasEnded, !isOvertaken(by: event, now: now) {
            let mayBegin: Bool = event.mayBeginInstance || isReopenedByReset(for: event)
            return mayBegin && newest < .max ? .next(newest + 1) : .refused(refusal(afterEndAt: now))
        }
        if event.event == .start, event.key.kind == .activity { return .startedAlready }
        return refusal(ofRevision: event.revision) ?? .running(newest)
    }

    private func refusal(ofRevision revision: Int64?) -> InstanceChoice? {
        guard let revision, let highest = Revisions(newest?.record.revision).highest(like: revision), revision < highest
        else { return nil }
        return .refused(Fault(.superseded, "revision \(revision) is lower than the stored revision \(highest)"))
    }

    /// The refusal of a request for an instance that has ended. It names the running instance, if there is one.
    package func refusal(ofEnded asked: UInt32) -> Fault {
        guard asked < instance, !hasEnded else { return Fault(.ended, "instance \(instance) has ended") }
        return Fault(.ended, "instance \(asked) has ended; for the running one, set `instance` to \(instance)")
    }

    private func refusal(afterEndAt now: Moment) -> Fault {
        guard scheduledEnd(now: now) != nil else { return Fault(.ended, endedDetail) }
        let rule: String = "instance \(instance) has a scheduled end, after which only an immediate end is accepted"
        return Fault(.ended, "\(rule). To keep a planned end changeable, publish it in a `timeline`")
    }

    private func refusal(ofFuture asked: UInt32, after newest: UInt32) -> Fault {
        let next: UInt32 = newest + 1
        let cause: String =
            hasEnded
            ? "instance \(asked) cannot follow \(newest), because instances count up by one;"
            : "instance \(newest) has not ended, and the next one must be \(next); end it, and then"
        let alternative: String = isChannel ? "" : ". Or start with `replace` and no `instance`"
        return Fault(.badField, "\(cause) set `instance` to \(next)\(alternative)", at: "instance")
    }

    // MARK: Tokens

    /// Whether tokens may register for an instance: for the newest, after its end for the next, and for the one
    /// before while its end is still kept.
    package func takesTokens(of asked: UInt32) -> Bool {
        guard let newest = newest?.record.instance else { return true }
        if let protected, protected.isEnd, protected.record.instance == asked { return true }
        let isNext: Bool = asked > newest && asked - 1 == newest
        return asked == newest || isNext && hasEnded
    }

    /// Notes that a token has registered for an instance. Until the key's first event, `instance` is the highest such
    /// number.
    package func noteToken(of registered: UInt32) {
        if newest == nil { instance = max(instance, registered) }
    }

    /// Whether an instance is over: a later one has begun, or its end is due.
    package func isOver(_ asked: UInt32, now: Moment) -> Bool {
        let hasSuccessor: Bool = newest != nil && asked < instance
        var hasDueEnd: Bool { asked == instance && hasEnded && scheduledEnd(now: now) == nil }
        return hasSuccessor || hasDueEnd
    }

    /// Records for `why` that a new token has joined an instance, if that is over.
    package func recordIfLate(tokenOf joined: UInt32, now: Moment) {
        guard isOver(joined, now: now), joined >= lateTokens?.instance ?? 0 else { return }
        let first: WallTime? = lateTokens?.instance == joined ? lateTokens?.firstAt : nil
        let time: WallTime = now.wall
        lateTokens = LateTokens(instance: joined, firstAt: first ?? time, latestAt: time)
    }

    /// How many tokens follow the newest instance.
    package var tokenCount: Int { subscribers.tokenCount(of: instance) }

    /// The tokens that follow the newest instance.
    package var tokens: [Subscriber] { subscribers.tokens(of: instance) }
}

extension PublishInput {
    /// Whether the event begins the next instance if the key has ended: it is a start or has `begins`, and names no
    /// instance.
    var mayBeginInstance: Bool { (begins || event == .start) && instance == nil }
}
