/// The timestamps of one key, in seconds since 1970. A phone drops a push whose timestamp is not above the last one, so
/// the order of a key's states depends on `issue`.
package struct KeyTimestamps {
    /// How a new timestamp is chosen (rule S1 in Docs/Internals/Architecture.md). It is never behind the clock, except
    /// for a start.
    package enum Rule: Equatable {
        /// A timestamp above all that the key has issued.
        case next
        /// Reuses a timestamp that was never sent, so that a fast producer does not run ahead of the clock.
        case reusing(Int64)
        /// Like `reusing`, for when no higher timestamp was sent either. The higher ones can then be issued again.
        case rewinding(to: Int64)
        /// For a start: one second below the lowest timestamp that an unsent or future event can get. A start thus uses
        /// up no timestamp, however long it takes to reach its audience, and phones accept the update that follows.
        case start(lowestUnsent: Int64?)

        package init(unused: Int64?) { self = unused.map(Rule.reusing) ?? .next }
    }

    package private(set) var last: Int64 = 0

    /// The timestamp that `issue` would return.
    func preview(_ rule: Rule, clockSeconds: Int64) -> Int64 {
        switch rule {
        case .next: max(clockSeconds, last + 1)
        case .reusing(let unused), .rewinding(let unused): max(clockSeconds, unused)
        case .start(let lowestUnsent): max(clockSeconds, lowestUnsent ?? last + 1) - 1
        }
    }

    mutating func issue(_ rule: Rule, clockSeconds: Int64) -> Int64 {
        let issued: Int64 = preview(rule, clockSeconds: clockSeconds)
        // A reused timestamp may be lower than that of an earlier instance's end, which went to separate tokens. The
        // next one must exceed both.
        if case .rewinding = rule { last = issued } else { resume(after: issued) }
        return issued
    }

    /// Issues two timestamps in a row, and returns the second.
    mutating func issuePair(_ rule: Rule, clockSeconds: Int64) -> Int64 {
        let first: Int64 = issue(rule, clockSeconds: clockSeconds)
        return issue(.reusing(first + 1), clockSeconds: clockSeconds)
    }

    /// Continues after a timestamp that a former owner or a forgotten key has issued.
    mutating func resume(after issued: Int64) { last = max(last, issued) }
}
