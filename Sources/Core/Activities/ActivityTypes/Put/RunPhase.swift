package import CarillonPrimitives

/// Where the latest run of a name stands. It follows from the name's newest event and its `RunClosure`.
///
/// `PutRules` has the transitions:
///
///     unused ─ put ─▶ open ─ end ─────────────▶ ended ─ a minute, or a new `run` ─▶ open
///                      ├─ automatic end ─▶ lapsed ─ put ─▶ open
///                      └─ admin's end ───▶ cutShort
///
/// The backend's `end` turns `lapsed` and `cutShort` into `ended`. A reset or `allow_reopen` leads to `reopenable`.
package enum RunPhase: Hashable, Sendable {
    /// The name has had no event.
    case unused
    /// `isShown` is false if the newest event is never sent, as after a restore, or has expired. A run whose end is
    /// only scheduled is still open.
    case open(isShown: Bool)
    /// The automatic end has ended the run, which its backend may still think open. The next `put` resumes it.
    case lapsed
    /// An admin has ended the run, and its backend has not. It refuses calls like an ended one, but those are no
    /// stragglers, and a reset by prefix revives it.
    case cutShort(End)
    /// The backend has ended the run. For a minute, a call without `run` is taken for a late one.
    case ended(End)
    /// The run is over, and a reset or `allow_reopen` lets the next call open one at once.
    case reopenable(End)

    package struct End: Hashable, Sendable {
        package let at: WallTime
        /// False if the end came from a backup, so that phones may lack it.
        package let isSent: Bool
        /// Whether the event that ended the cards is an admin's.
        package let isAdmins: Bool

        package init(at time: WallTime, isSent: Bool, isAdmins: Bool) {
            self.at = time
            self.isSent = isSent
            self.isAdmins = isAdmins
        }
    }

    /// The phase of a run whose newest event is this end.
    package init(after end: End, isAutomatic: Bool, closure: RunClosure) {
        switch closure {
        case .byEvent where isAutomatic: self = .lapsed
        case .byEvent: self = end.isAdmins ? .cutShort(end) : .ended(end)
        case .confirmed(let time): self = .ended(End(at: time, isSent: end.isSent, isAdmins: end.isAdmins))
        case .waived: self = .reopenable(end)
        }
    }

    package var isOpen: Bool { if case .open = self { true } else { false } }

    /// Whether the run is over for good, so that a call with its `run` is refused. A lapsed one is not.
    package var isOver: Bool {
        switch self {
        case .unused, .open, .lapsed: false
        case .cutShort, .ended, .reopenable: true
        }
    }

    /// Whether a name can be in this phase with that closure.
    func admits(_ closure: RunClosure) -> Bool {
        switch (self, closure) {
        // An end that is scheduled, or that lies ahead of this node's clock, leaves the run open.
        case (.open, _): true
        case (.unused, .byEvent), (.lapsed, .byEvent), (.ended, .confirmed), (.reopenable, .waived): true
        case (.cutShort(let end), .byEvent): end.isAdmins
        case (.ended(let end), .byEvent): !end.isAdmins
        default: false
        }
    }
}

/// What a name remembers about the end of its run, beyond what its newest event says.
package enum RunClosure: Hashable, Sendable {
    /// Nothing: the run is open, or its end speaks for itself.
    case byEvent
    /// The backend has ended the run, although the event that ended the cards is not its own.
    case confirmed(at: WallTime)
    /// A reset or `allow_reopen` has waived the minute in which calls count as late.
    case waived
}

/// The users, devices and topics of a run's previous call, by their hash.
package enum RunAudience: Hashable, Sendable {
    /// No call of the run has had an audience.
    case none
    case started(UInt64)
    /// The call that opened the run may be a late one of the run before, which ended at this time. So the audience
    /// is not started until a minute later.
    case held(UInt64, formerRunEndedAt: WallTime)
}
