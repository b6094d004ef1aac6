package import CarillonPrimitives
import LiveActivity
package import Wire

/// Sends the alert of an entry with an `alert_id` once per run, wherever the entry moves.
extension StoredTimeline {
    /// Removes the alerts that the run has had already from the entries that are due.
    package mutating func silenceDueEntries(sent: [UInt64], now: WallTime) {
        for index in pending.indices.prefix(while: { pending[$0].dueAt <= now })
        where sent.contains(StableHash.of(pending[index].alertID)) {
            pending[index].payload = Self.removing(["alert", "sound"], from: pending[index].payload)
        }
    }

    /// If this timeline has moved an unsent alert of the `former` one into the past, makes that entry due now, and
    /// skips the other past entries. Of several such alerts, the last one is sent. Returns whether there was one.
    package mutating func keepMovedAlert(of former: StoredTimeline, sent: [UInt64], historyEnd: WallTime, now: WallTime)
        -> Bool
    {
        let due: [TimelineEntry] = Array(pending.prefix { $0.dueAt <= now })
        guard endMilliseconds ?? .distantFuture > now,
            let index = due.lastIndex(where: { former.awaitsAlert(of: $0, sent: sent, now: now) })
        else { return false }
        var entry: TimelineEntry = due[index]
        // The entry stands in for the skipped ones, so it takes the state that the plan has reached.
        let news: [TimelineEntry] = due[..<index].filter { $0.dueAt > historyEnd } + due[index...]
        if let latest = news.last(where: \.summary.hasState), latest != entry,
            let merged = TimelinePayload(
                entry: Self.removingState(from: entry.payload), newest: latest.payload, kind: .device)
        {
            entry.payload = merged.bytes
        }
        entry.atMilliseconds = now.milliseconds
        pending.remove(at: index)
        passAll(dueBy: now, .overtaken, now: now)
        pending.insert(entry, at: 0)
        return true
    }

    /// Whether this timeline was still going to send the alert of `entry`.
    private func awaitsAlert(of entry: TimelineEntry, sent: [UInt64], now: WallTime) -> Bool {
        guard !entry.alertID.isEmpty, entry.summary.hasAlert, !sent.contains(StableHash.of(entry.alertID)) else {
            return false
        }
        return pending.contains { $0.alertID == entry.alertID && now - $0.dueAt <= Self.alertLateMilliseconds }
    }
}
