internal import CarillonDelivery
internal import LiveActivity

/// Checks I16 and part of I15 on requests written to APNs. For every name, timestamps grow with versions, a version
/// always has the same event and timestamp, timestamps are at most 30 s ahead of the clock, and no later event follows
/// an end.
struct DeliveryChecks: Sendable {
    private struct Version: Sendable {
        /// Twice the sequence, and one less for the update with an end's alert.
        var position: UInt64
        var timestamp: Int64
        var mark: EventMark
        var event: EventKind
        var hasAlert: Bool

        var sequence: UInt64 { (position + 1) / 2 }
    }

    static let leadSecondsMax: Int64 = 30

    private struct Name: Hashable, Sendable {
        var producer: Int
        var instance: Int
        /// Each part of a split activity has versions and timestamps of its own.
        var partition: UInt16?
    }

    /// Versions of each instance of a name that were written, by sequence.
    private var versions: [Name: [Version]] = [:]
    /// The starts that were written, each with the state that it carried.
    private var starts: [Name: [(state: EventMark, timestamp: Int64)]] = [:]
    /// Newest timestamp that APNs was given, by destination.
    private var newest: [Destination: Int64] = [:]
    /// The last event of each name before it was forgotten. A lane may still write those, but their versions are void.
    private var forgotten: [Int: EventMark] = [:]
    private(set) var leadMax: Int64 = 0

    /// Forgets a name's versions after accepted data loss, since the cluster may number them from the beginning again.
    mutating func forget(producer: Int, upTo last: EventMark? = nil) {
        if let last { forgotten[producer] = last }
        versions = versions.filter { $0.key.producer != producer }
        starts = starts.filter { $0.key.producer != producer }
    }

    /// Whether the event's name has been forgotten since the event was published.
    func isForgotten(_ mark: EventMark) -> Bool { forgotten[mark.producer].map { mark <= $0 } ?? false }

    mutating func written(_ mark: EventMark, _ item: PushItem, in partition: UInt16? = nil, wallMilliseconds: Int64)
        -> Checks.Problem?
    {
        let lead = item.timestampSeconds - wallMilliseconds / 1000
        leadMax = max(leadMax, lead)
        guard lead <= Self.leadSecondsMax else {
            return (.timestampsGrow, "the stamp of \(mark) leads the clock by \(lead) s")
        }
        // A start has no version of its own; see `follows`.
        guard !isForgotten(mark), item.event != .start else { return nil }
        let name = Name(producer: mark.producer, instance: mark.instance, partition: partition)
        var known = versions.removeValue(forKey: name) ?? []
        defer { versions[name] = known }
        let isAlertOfEnd: Bool = item.endAlert == .isThisUpdate
        let new = Version(
            position: 2 * item.sequence - (isAlertOfEnd ? 1 : 0), timestamp: item.timestampSeconds, mark: mark,
            event: isAlertOfEnd ? .end : item.event, hasAlert: item.layout.hasAlert)
        let at = known.firstIndex { $0.position >= new.position } ?? known.count
        if at < known.count, known[at].position == new.position {
            let before = known[at]
            guard before.mark == mark, before.timestamp == item.timestampSeconds else {
                return (
                    .versionsAreUnique,
                    "version \(item.sequence) of name \(mark.producer) was sent as \(before.mark)"
                        + " stamp \(before.timestamp) and as \(mark) stamp \(item.timestampSeconds)"
                )
            }
            return nil
        }
        known.insert(new, at: at)
        return ordered(known, at)
    }

    /// Checks that every state that is newer than a start's has a higher timestamp, whichever is written first. So a
    /// start carries the newest state that was sent, does not follow an end, and makes no phone ignore an update.
    /// A start may leave out the states for which `isExempt` holds.
    mutating func follows(
        _ mark: EventMark, _ item: PushItem, in partition: UInt16? = nil, isExempt: (EventMark) -> Bool
    ) -> Checks.Problem? {
        guard !isForgotten(mark) else { return nil }
        let name = Name(producer: mark.producer, instance: mark.instance, partition: partition)
        func check(_ start: (state: EventMark, timestamp: Int64), _ other: EventMark, _ timestamp: Int64) -> Checks
            .Problem?
        {
            guard other > start.state, timestamp <= start.timestamp, !isExempt(other) else { return nil }
            return (
                .timestampsGrow,
                "a start with \(start.state) has timestamp \(start.timestamp), and \(other) has \(timestamp)"
            )
        }
        guard item.event == .start else {
            return starts[name]?.compactMap { check($0, mark, item.timestampSeconds) }.first
        }
        starts[name, default: []].append((mark, item.timestampSeconds))
        return versions[name]?.compactMap { check((mark, item.timestampSeconds), $0.mark, $0.timestamp) }.first
    }

    /// Takes back one written start. APNs has refused it, so no phone has its timestamp.
    mutating func refusedStart(carrying mark: EventMark, _ item: PushItem, in partition: UInt16? = nil) {
        let name = Name(producer: mark.producer, instance: mark.instance, partition: partition)
        guard let index = starts[name]?.firstIndex(where: { $0 == (mark, item.timestampSeconds) }) else { return }
        starts[name]?.remove(at: index)
    }

    private func ordered(_ known: [Version], _ at: Int) -> Checks.Problem? {
        let new = known[at]
        for (older, newer) in [(at - 1, at), (at, at + 1)] where older >= 0 && newer < known.count {
            guard known[older].timestamp < known[newer].timestamp else {
                return (
                    .timestampsGrow,
                    "version \(known[newer].sequence) of name \(new.mark.producer) has stamp \(known[newer].timestamp),"
                        + " version \(known[older].sequence) had \(known[older].timestamp)"
                )
            }
            // An end waits for an alert on each token, which may need a fresh timestamp after others have the end.
            let isAwaitedAlert: Bool = known[newer].hasAlert && known[newer].mark < known[older].mark
            if known[older].event == .end, known[newer].event != .end, !isAwaitedAlert {
                return (.deviceNeverGoesBack, "\(known[newer].mark) was sent as newer than the end of its instance")
            }
        }
        return nil
    }

    /// Records that a request reached APNs. Returns true if no newer timestamp arrived for its destination before.
    mutating func arrived(_ item: PushItem, at place: Destination) -> Bool {
        guard let before = newest[place], before > item.timestampSeconds else {
            newest[place] = item.timestampSeconds
            return true
        }
        return false
    }
}
