/// The highest revisions of a run.
///
/// The client libraries fill in a missing revision with the time in microseconds. That says nothing about a backend's
/// own numbers, so each kind is compared only with its like.
package struct Revisions: Hashable, Sendable {
    /// The microseconds of the years 2001 to 2286.
    private static let clockReadings: Range<Int64> = 1_000_000_000_000_000..<10_000_000_000_000_000

    private var own: Int64?
    private var clock: Int64?

    package init(_ revision: Int64? = nil) { raise(to: revision) }

    /// The one for a `RunRecord`, which has room for one. A later clock reading is in the newest event's record.
    package var stored: Int64? { own ?? clock }

    /// The highest revision that `revision` can be compared with; nil if there is none.
    package func highest(like revision: Int64) -> Int64? { Self.clockReadings.contains(revision) ? clock : own }

    package mutating func raise(to revision: Int64?) {
        guard let revision else { return }
        let raised: Int64 = max(highest(like: revision) ?? revision, revision)
        if Self.clockReadings.contains(revision) { clock = raised } else { own = raised }
    }
}
