/// The timestamps of one key, in seconds since 1970. A phone drops a push whose timestamp is not above the last one, so
/// the order of a key's states depends on `issue`.
package struct KeyTimestamps {
    /// How a timestamp relates to the earlier ones (rule S1). None is behind the clock, except that of a start.
    package enum Rule: Equatable {
        /// Above all earlier ones.
        case next
        /// Reuses a timestamp that was never sent, so that a fast producer does not run ahead of the clock.
        case reusing(Int64)
        /// Like `reusing`, when no higher timestamp was sent either. Those become free again.
        case rewinding(to: Int64)
        /// Below every timestamp that is unsent or still to be issued. A start thus consumes none, however long it
        /// takes to reach its audience, and phones accept the update that follows.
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

    /// Continues after a timestamp that a former owner or a forgotten key has issued.
    mutating func resume(after issued: Int64) { last = max(last, issued) }
}
