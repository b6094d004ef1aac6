package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
import LiveActivity
package import Wire

/// Whether an event repeats an earlier one of its key, in this instance or another (guarantee 8).
extension KeyState {
    /// For how long after an end every event ID of the ended instance is taken, whatever the payload, in milliseconds.
    /// A producer that lost its connection resends every unacknowledged event.
    static let repetitionMilliseconds: Int64 = 60_000

    package var openings: Openings {
        openingsRow.flatMap { Openings(stored: $0.dropFirst(stem.bytes.count)) } ?? Openings()
    }

    /// Replaces the key's openings. Returns the row or deletion to write; nil if the key neither had nor gets any.
    package func setOpenings(_ openings: Openings) -> RowContent? {
        guard !openings.all.isEmpty || openingsRow != nil else { return nil }
        let row: RowContent = row(.openings, openings.all.isEmpty ? nil : openings.stored)
        openingsRow = openings.all.isEmpty ? nil : row.bytes
        return row
    }

    /// Loads the row of `Openings`, which must be well-formed. It is ignored if the key has no event.
    package func restore(openings row: RowContent) {
        if newest != nil { openingsRow = row.bytes }
    }

    package var knownAlerts: KnownAlerts {
        alertsRow.flatMap { KnownAlerts(stored: $0.dropFirst(stem.bytes.count)) } ?? KnownAlerts()
    }

    /// Replaces the key's known alerts. Returns the row or deletion to write; nil if the key neither had nor gets any.
    func setKnownAlerts(_ alerts: KnownAlerts) -> RowContent? {
        guard !alerts.all.isEmpty || alertsRow != nil else { return nil }
        let row: RowContent = row(.alerts, alerts.all.isEmpty ? nil : alerts.stored)
        alertsRow = alerts.all.isEmpty ? nil : row.bytes
        return row
    }

    /// Loads the row of `KnownAlerts`, which must be well-formed. It is ignored if the key has no event.
    package func restore(alerts row: RowContent) {
        if newest != nil { alertsRow = row.bytes }
    }

    /// The run's alert that had the ID of `event`, if that is an update with an alert too. Its payload may differ.
    package func earlierAlert(withIDOf event: PublishInput, now: Moment) -> RecentEvents.Entry? {
        guard event.event == .update, event.layout.hasAlert, event.instance ?? instance == instance,
            let alert = knownAlerts.find(id: event.eventID, now: now.wall)
        else { return nil }
        return RecentEvents.Entry(
            sequence: alert.version, instance: alert.instance, outcome: .unknown, content: alert.payloadHash)
    }

    /// The earlier event that has the ID of `event`; nil if there is none or the ID is free again.
    ///
    /// A later instance may use an ID for another payload, such as "goal-1" in the next match. Unless it began with a
    /// start of a new ID, it may do so for the same payload too. With `reusesIDs` it always may. `callHash`
    /// identifies the payload of a `put` or an `end` too.
    package func earlierEvent(withIDOf event: PublishInput, callHash: UInt16?, reusesIDs: Bool, now: Moment)
        -> RecentEvents.Entry?
    {
        let known: RecentEvents.Entry? = recent.find(id: event.eventID, instance: event.instance)
        if known == nil, let alert = earlierAlert(withIDOf: event, now: now), !mayReuseIDs(event, now: now) {
            // With another payload, so old an ID is free again.
            let hash: UInt16 = RecentEvents.content(of: event.payload, event.layout) ^ event.timelineHash
            return alert.content == hash || alert.content == callHash ? alert : nil
        }
        guard known != nil || event.event == .start, !mayReuseIDs(event, now: now) else { return nil }
        let namesItsRun: Bool = event.replaces || event.instance != nil
        if let known, namesItsRun || known.instance == instance || now.boot < formerRepeatsUntil {
            return known
        }
        guard !reusesIDs else { return nil }
        let openings: Openings = openings
        let hash: UInt16 = RecentEvents.content(of: event.payload, event.layout)
        guard namesItsRun || openings.hasOwnID(instance) else { return nil }
        if let known { return known.content == hash ^ event.timelineHash || known.content == callHash ? known : nil }
        guard let start = openings.find(id: event.eventID, instance: event.instance), start.payloadHash == hash else {
            return nil
        }
        return RecentEvents.Entry(
            sequence: start.version, instance: start.instance, outcome: .unknown, content: hash ^ event.timelineHash)
    }

    /// Whether the event begins a new instance so long after the end that it cannot be a repeat. That does not hold
    /// for a start with `replace`, whose retry may come at any time.
    package func mayReuseIDs(_ event: PublishInput, now: Moment) -> Bool {
        event.mayBeginInstance && !event.replaces && hasEnded && repetitionLeft(now: now) == 0
    }

    /// How many milliseconds of `repetitionMilliseconds` are left. `newest` must be an end.
    private func repetitionLeft(now: Moment) -> Int64 {
        guard let newest else { return 0 }
        if let at = newest.acceptedHereAt { return max(0, Self.repetitionMilliseconds - (now.boot - at)) }
        let stored = newest.record.acceptedAtMilliseconds
        return now.isFarBefore(stored: stored) ? 0 : max(0, Self.repetitionMilliseconds - now.age(ofStored: stored))
    }

    /// Prepares a key that has ended for the first event of its next instance.
    package func closeInstance(nextKeyHandle: UInt64, now: Moment) {
        keyHandles.renew(nextKeyHandle)
        formerRepeatsUntil = now.boot + repetitionLeft(now: now)
    }
}
