import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// A key's timeline. The key keeps only the row, and decodes it when an entry is due.
extension KeyState {
    private var timelineValue: ArraySlice<UInt8>? { timelineRow?.dropFirst(stem.bytes.count) }

    package var timeline: StoredTimeline? { timelineValue.flatMap { StoredTimeline(stored: $0) } }

    /// The stored size of the timeline; 0 without one.
    package var timelineBytes: Int { timelineValue?.count ?? 0 }

    /// When the next entry is due.
    package var nextEntryMilliseconds: WallTime? {
        timelineValue.flatMap { StoredTimeline.nextEntryMilliseconds(inStored: $0) }
    }

    package var hasPendingEntry: Bool { nextEntryMilliseconds != nil }

    var hasPublishedEntry: Bool { newest?.record.flags.contains(.followsEntry) == true }

    /// Up to when the entries of a timeline that an update brings `now` are history.
    ///
    /// That is the time of the previous event. A plan that returns after it was cleared, as when a paused timer goes
    /// on, has moved its old entries past that event, so then all past entries are history.
    package func historyEnd(now: WallTime) -> WallTime {
        let isResumed: Bool = hasPublishedEntry && timeline.map(Self.isOnlyAnEnd) != false
        return isResumed ? now : min(now, newest?.record.acceptedAtMilliseconds ?? .distantPast)
    }

    /// A paused timer may keep a plan that only ends it.
    private static func isOnlyAnEnd(_ timeline: StoredTimeline) -> Bool {
        timeline.past.isEmpty && timeline.pending.count == 1 && timeline.endMilliseconds != nil
    }

    package var wasEndedByTimeline: Bool {
        guard hasEnded, let timeline, let last = timeline.past.indices.last else { return false }
        return newest?.record.eventID == timeline.entryID(last)
    }

    /// When the owner publishes an event of its own. An instance is not idle while it has a pending entry.
    package var timerMilliseconds: WallTime? {
        nextEntryMilliseconds ?? idleEndMilliseconds ?? waitingCardsEndMilliseconds
    }

    /// Replaces the key's timeline, or removes it with nil. Returns the row or deletion to write; nil if the key
    /// neither had nor gets a timeline.
    package func setTimeline(_ timeline: StoredTimeline?) -> RowContent? {
        guard timeline != nil || timelineRow != nil else { return nil }
        let row: RowContent = row(.timeline, timeline?.stored)
        timelineRow = timeline == nil ? nil : row.bytes
        return row
    }

    /// Loads the timeline's row, which must be well-formed. It is ignored if the key has no event.
    package func restore(timeline row: RowContent) {
        if newest != nil { timelineRow = row.bytes }
    }
}
