package import CarillonPrimitives
package import LiveActivity
package import Wire

/// What becomes of a timeline's entries when they are due (Docs/Decisions/0024).
extension StoredTimeline {
    /// An entry that is to be published.
    package struct Due {
        package let eventID: [UInt8]
        package let entry: TimelineEntry
        package let payload: TimelinePayload
    }

    /// An entry that is overdue by more than this loses its alert, because a late "10 minutes left" would mislead. A
    /// failover takes only seconds, and so stays within it.
    static let alertLateMilliseconds: Int64 = 120_000

    /// When the entry that ends the instance is due, if one is pending.
    package var endMilliseconds: WallTime? { pending.last.flatMap { $0.summary.event == .end ? $0.dueAt : nil } }

    package var view: TimelineView {
        func id(_ index: Int) -> String { String(decoding: entryID(index), as: UTF8.self) }
        let handled: [TimelineView.Entry] = past.enumerated().map { index, entry in
            TimelineView.Entry(
                id: id(index), atMilliseconds: entry.at, event: (entry.isEnd ? EventKind.end : .update).name,
                hasAlert: entry.hasAlert, result: entry.result.name, handledAtMilliseconds: entry.handledAt)
        }
        let coming: [TimelineView.Entry] = pending.enumerated().map { index, entry in
            let summary: TimelinePayload.Summary = entry.summary
            return TimelineView.Entry(
                id: id(past.count + index), atMilliseconds: entry.atMilliseconds, event: summary.event.name,
                hasAlert: summary.hasAlert)
        }
        return TimelineView(id: String(decoding: eventID, as: UTF8.self), entries: handled + coming)
    }

    /// The event ID of the entry at `index`, such as `ID~1` for the first. `ID` is the ID of the event that carried the
    /// timeline, or its hash if the result could be too long.
    package func entryID(_ index: Int) -> [UInt8] {
        // Stored timelines derive their IDs from this, so it must not follow `EventID.bytesMax`.
        let fits: Bool = eventID.count + "~64".utf8.count <= EventID.shortBytesMax
        return (fits ? eventID : Array(String(EventID.mark(of: eventID), radix: 16).utf8)) + "~\(index + 1)".utf8
    }

    /// Moves the first entry of `pending` to `past`, and records `result` for it.
    mutating func pass(as result: Result, now: WallTime) {
        let entry: TimelineEntry = pending.removeFirst()
        let summary: TimelinePayload.Summary = entry.summary
        var handled = Past()
        handled.at = entry.atMilliseconds
        handled.handledAt = now.milliseconds
        handled.result = result
        handled.isEnd = summary.event == .end
        handled.hasAlert = summary.hasAlert
        past.append(handled)
    }

    /// Skips the entries up to `time`, which earlier events have already described. An end is never skipped.
    package mutating func skipHistory(upTo time: WallTime, now: WallTime) {
        passAll(dueBy: min(time, (endMilliseconds ?? .distantFuture) - 1), .overtaken, now: now)
    }

    /// Moves the pending entries by this many milliseconds.
    package mutating func shift(by milliseconds: Int64) {
        for index in pending.indices { pending[index].atMilliseconds += milliseconds }
    }

    /// Moves all due entries from `pending` to `past`. Returns the last of them if it is to be published; the others
    /// are skipped. An entry without a state of its own takes that of `newest`, the key's newest record. Pass nil if
    /// that state must not be sent.
    package mutating func takeDue(now: WallTime, newest: EventRecord?, kind: RequestKind) -> Due? {
        let due: ArraySlice<TimelineEntry> = pending.prefix { $0.dueAt <= now }
        guard let entry = due.last else { return nil }
        for _ in due.dropLast() { pass(.overtaken, now: now) }
        // An update that was accepted after the entry became due has a newer state than the entry.
        let accepted = WallTime(milliseconds: acceptedAt)
        let updatedAt: WallTime =
            newest.map(\.acceptedAtMilliseconds).flatMap { $0 > accepted ? $0 : nil } ?? .distantPast
        let summary: TimelinePayload.Summary = entry.summary
        let isOvertaken: Bool = summary.event != .end && entry.dueAt < updatedAt
        let isAlertLate: Bool = summary.hasAlert && now - entry.dueAt > Self.alertLateMilliseconds
        guard !isOvertaken || summary.hasAlert && !isAlertLate else {
            pass(.overtaken, now: now)
            return nil
        }
        let skipped: TimelineEntry? = due.dropLast().last { $0.dueAt >= updatedAt && $0.summary.hasState }
        guard
            let payload = TimelinePayload(
                entry: isOvertaken ? Self.removingState(from: entry.payload) : entry.payload,
                newest: skipped?.payload ?? newest.map { Array($0.payload) }, kind: kind, keepsAlert: !isAlertLate)
        else {
            pass(as: .noState, now: now)
            return nil
        }
        defer { pass(as: isAlertLate ? .alertLate : payload.droppedAlert ? .alertTooLarge : .published, now: now) }
        return Due(eventID: entryID(past.count), entry: entry, payload: payload)
    }

    static func removingState(from payload: [UInt8]) -> [UInt8] {
        removing(["content-state", "stale-date", "relevance-score"], from: payload)
    }

    static func removing(_ names: [String], from payload: [UInt8]) -> [UInt8] {
        guard var root = RawObject(payload), var aps = RawObject(root["aps"] ?? []) else { return payload }
        for name in names { aps[name] = nil }
        root["aps"] = aps.bytes
        return root.bytes
    }
}

extension PublishInput {
    /// The timeline's hash, or 0 without one. It tells a retry from an event that differs only in its timeline.
    package var timelineHash: UInt16 { timeline.map { RecentEvents.content(of: $0) } ?? 0 }
}
