package import CarillonActivityTypes
package import Wire

/// The parts of split activities that this node serves.
package final class SplitTable {
    /// The parts of each activity, by the activity's key. No list is empty.
    private var parts: [Key: [KeyState]] = [:]
    private var changed: [KeyState] = []

    package var isEmpty: Bool { parts.isEmpty }
    package var hasChanges: Bool { !changed.isEmpty }
    /// The split activities that this node owns, without their partitions.
    package var activities: [KeyState] { parts.values.joined().filter { !$0.stem.isOfPartition }.sorted() }

    /// The split of an activity, if this node serves any of its parts. A partition may outlast its split for a moment.
    package subscript(activity: Key) -> AudienceSplit? {
        parts[activity.base]?.compactMap(\.share?.split).max { $0.id < $1.id }
    }

    package func add(_ keyState: KeyState, to split: AudienceSplit) {
        remove(keyState)
        // The parts on this node share one list of residents.
        let known: AudienceSplit? = self[keyState.key.whole]
        keyState.share = AudienceShare(known == split ? known ?? split : split, part: keyState.key.partitionShard)
        parts[keyState.key.whole, default: []].append(keyState)
    }

    package func remove(_ keyState: KeyState) {
        guard keyState.share != nil else { return }
        let activity: Key = keyState.key.whole
        let rest: [KeyState] = parts[activity, default: []].filter { $0 !== keyState }
        parts[activity] = rest.isEmpty ? nil : rest
    }

    /// Keeps the outcome that an event has in this part, until the activity has added it up.
    package func record(_ outcome: EventOutcome, of event: StoredEvent, _ keyState: KeyState) {
        var result = EventResult(.active, outcome, event.tally)
        result.isDemoted = event.isDemoted
        keyState.share?.record(result, of: EventReference(event.record))
        keyState.share?.noteSettled(event)
        noteChange(of: keyState)
    }

    /// Notes that a part has something new to report.
    package func noteChange(of keyState: KeyState) {
        keyState.share?.hasNews = true
        noteCounts(of: keyState)
    }

    /// Notes that a part's counts of tokens and cards may have changed.
    package func noteCounts(of keyState: KeyState) {
        guard let share = keyState.share, !share.hasChanged else { return }
        share.hasChanged = true
        changed.append(keyState)
    }

    package func takeChanged() -> [(keyState: KeyState, isOnlyCounts: Bool)] {
        defer { changed = [] }
        return changed.map { keyState in
            guard let share = keyState.share else { return (keyState, false) }
            defer {
                share.hasChanged = false
                share.hasNews = false
            }
            return (keyState, !share.hasNews)
        }
    }
}
