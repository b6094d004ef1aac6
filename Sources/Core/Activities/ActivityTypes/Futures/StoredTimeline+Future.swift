package import CarillonPrimitives
package import Wire

/// A timeline's entries as futures, and what a loss of data does to them.
extension StoredTimeline {
    /// The entries in this state, as reports list them. The end has the kind `end`, because its loss leaves cards
    /// running.
    package func plans(_ state: FutureState) -> [PlanView] {
        let handled: [(at: Int64, isEnd: Bool, state: FutureState)] = past.map { ($0.at, $0.isEnd, $0.result.state) }
        let end: WallTime? = endMilliseconds
        let all = handled + pending.map { ($0.atMilliseconds, $0.dueAt == end, .pending) }
        return all.indices.filter { all[$0].state == state }.map {
            PlanView(all[$0].isEnd ? PlanView.Kind.end : .timeline, id: entryID($0), dueAt: all[$0].at)
        }
    }

    /// Applies a loss of data. `unsettled` has the IDs of the key's stored events that have no outcome, and `newest`
    /// the ID of its newest event.
    package mutating func recover(
        from loss: DataLoss, unsettled: [[UInt8]], newest: [UInt8], recent: RecentEvents, now: WallTime
    ) {
        for index in unsentEntries(unsettled: unsettled, newest: newest, recent: recent) {
            past[index].result = Result(past[index].result.state.after(.foundUnsent))
        }
        while let first = pending.first, loss.affects(.pending, dueAt: first.dueAt) {
            pass(.recovered, now: now)
        }
    }

    /// Moves the first entry of `pending` to `past`, with the result that `event` leads to.
    package mutating func pass(_ event: FutureState.Event, now: WallTime) {
        pass(as: Result(FutureState.pending.after(event)), now: now)
    }

    package mutating func passAll(dueBy time: WallTime, _ event: FutureState.Event, now: WallTime) {
        while let first = pending.first, first.dueAt <= time { pass(event, now: now) }
    }

    /// The positions in `past` of the entries whose events will never be sent.
    ///
    /// An owner that cannot commit still handles entries when they are due, and each replaces the one before it. So an
    /// entry that gave way to an unsent event is unsent too.
    private func unsentEntries(unsettled: [[UInt8]], newest: [UInt8], recent: RecentEvents) -> [Int] {
        var marks = Set<UInt64>(unsettled.map { EventID.mark(of: $0) })
        if unsettled.contains(newest) {
            let unconfirmed: [EventOutcome] = [.accepted, .superseded, .unknown]
            for (item, event) in zip(recent.items, recent.entries).reversed().dropFirst() {
                guard unconfirmed.contains(event.outcome) else { break }
                marks.insert(item.mark)
            }
        }
        let published: [Int] = past.indices.filter { marks.contains(EventID.mark(of: entryID($0))) }
        // Of several entries that are due at once, all but the last are skipped.
        let times = Set<Int64>(published.map { past[$0].handledAt })
        return past.indices.filter { past[$0].result == .skipped && times.contains(past[$0].handledAt) } + published
    }
}

extension StoredTimeline.Result {
    /// The usual result of an entry that has left the state `pending`.
    fileprivate init(_ state: FutureState) {
        switch state {
        case .pending, .published: self = .published
        case .replaced, .retired: self = .skipped
        case .cancelled: self = .notAllowed
        case .lost: self = .missed
        }
    }

    package var state: FutureState {
        switch self {
        case .published, .alertLate, .alertTooLarge: .published
        case .skipped: .replaced
        case .notAllowed: .cancelled
        case .missed, .noState: .lost
        }
    }
}
