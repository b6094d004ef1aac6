package import CarillonActivityTypes
package import Wire

/// Finds the entries that a recovery, a restore or an import leaves unsent, although the owner has handled them.
extension StoredTimeline {
    /// Returns their IDs. `pending` has the IDs of the key's stored events that are not settled.
    ///
    /// An owner that cannot commit still handles entries when they are due, and each replaces the one before it. So an
    /// entry that gave way to an unsent event is unsent too.
    package func unsentEntries(pending: [[UInt8]], newest: [UInt8], recent: RecentEvents) -> [[UInt8]] {
        var marks: Set<UInt64> = Set(pending.map { EventID.mark(of: $0) })
        if pending.contains(newest) {
            let unconfirmed: [EventOutcome] = [.accepted, .superseded, .unknown]
            for (item, event) in zip(recent.items, recent.entries).reversed().dropFirst() {
                guard unconfirmed.contains(event.outcome) else { break }
                marks.insert(item.mark)
            }
        }
        let published: [Int] = past.indices.filter { marks.contains(EventID.mark(of: entryID($0))) }
        // Of several entries that are due at once, all but the last are skipped.
        let times: Set<Int64> = Set(published.map { past[$0].handledAt })
        let skipped: [Int] = past.indices.filter { past[$0].result == .skipped && times.contains(past[$0].handledAt) }
        return (skipped + published).map { entryID($0) }
    }
}
