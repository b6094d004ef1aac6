/// Checks that one phone gets each acknowledged alert of one activity, unless there is a true reason (I45).
struct AlertAudit {
    /// A card of the phone. Times are the world's.
    struct Card {
        let run: Int
        /// When it was started or, if the app has started it, when its token was acknowledged.
        let since: Int64
        /// From when the cluster could certainly reach it.
        let reachableAt: Int64?
    }

    /// A push that has reached the phone.
    private struct Arrival {
        let at: Int64
        /// Nil for a push without a state.
        let reading: Feed.Reading?
        let alert: Int?
        let isStart: Bool
        let isEnd: Bool
        let isRemoval: Bool
    }

    /// For how long an alert is news, less the time that its push may take.
    private static let freshMilliseconds: Int64 = 100_000

    private let activity: BackendActivity
    private let place: Int
    private let ringsForEnds: Bool
    private var arrivals: [Arrival] = []

    /// A strict iPhone stays silent for the alert of an end.
    init(of activity: BackendActivity, place: Int, ringsForEnds: Bool) {
        self.activity = activity
        self.place = place
        self.ringsForEnds = ringsForEnds
    }

    private var interruptions: Interruptions { activity.interruptions }

    mutating func record(_ push: StoryPush) {
        let rings: Bool = push.hasAlert && (ringsForEnds || !push.isEnd)
        arrivals.append(
            Arrival(
                at: activity.context.requests.now, reading: activity.feed.readings.first { $0.number == push.number },
                alert: rings ? push.alertNumber : nil, isStart: push.isStart, isEnd: push.isEnd,
                isRemoval: push.isRemoval))
    }

    /// The cards of a phone that is subscribed with each start.
    var startedCards: [Card] {
        arrivals.filter(\.isStart).compactMap { start in
            start.reading.map { Card(run: $0.run, since: start.at, reachableAt: start.at + Story.latencyMilliseconds) }
        }
    }

    /// `endsCardsSince` is from when the cluster knows that the phone can end a card without a push.
    func problem(cards: [Card], addresses: [String], endsCardsSince: Int64?) -> String? {
        for alert in activity.context.alerts.alerts.values.sorted(by: { $0.number < $1.number }) {
            guard let state = alert.acknowledged?.state, alert.run >= activity.firstRun, !activity.isDamaged,
                place < activity.style.audienceSize(at: alert.firstReading),
                !arrivals.contains(where: { $0.alert == alert.number })
            else { continue }
            let own: [Card] = cards.filter { $0.run == alert.run && $0.since < alert.sentAt }
            if wasRemoved(own, before: alert) { continue }
            let missedAt: Int64? =
                own.isEmpty ? missOfOpening(alert, endsCardsSince: endsCardsSince) : miss(of: alert, state: state)
            guard let missedAt, !hasReason(alert, by: missedAt, on: own, addresses: addresses) else { continue }
            return "never sounds alert \(alert.number), which was sent at \(alert.sentAt) and missed at \(missedAt)"
        }
        return nil
    }

    /// Whether an admin has removed the card that the app had started for a run, before that run's alert. The app's
    /// next card registers after the alert, and nobody knows since when it has been there.
    private func wasRemoved(_ cards: [Card], before alert: AlertLedger.Alert) -> Bool {
        guard activity.style.cards == .startedByApp, let card = cards.last else { return false }
        return arrivals.contains { $0.isRemoval && (card.since..<alert.sentAt).contains($0.at) }
    }

    /// When a running card got a state after which the alert could not ring any more. Nil if the card was removed or
    /// replaced instead.
    private func miss(of alert: AlertLedger.Alert, state: Int) -> Int64? {
        let next: Arrival? = arrivals.first {
            $0.at >= alert.sentAt && ($0.isStart || $0.isEnd || $0.reading?.number ?? -1 >= state)
        }
        guard let next, !next.isStart, !next.isRemoval, next.reading?.run == alert.run else { return nil }
        return next.at - alert.sentAt < Self.freshMilliseconds ? next.at : nil
    }

    /// When the run's first card came without its alert, or by when a job that has ended should have got one.
    private func missOfOpening(_ alert: AlertLedger.Alert, endsCardsSince: Int64?) -> Int64? {
        guard alert.opensRun, activity.style.cards != .startedByApp else { return nil }
        if let first = arrivals.first(where: { $0.reading?.run == alert.run }) { return first.isStart ? first.at : nil }
        // A run that ends before its `start_at_ms` shows nothing.
        if let due = activity.context.startTimes(at: alert.firstReading)?.upperBound,
            activity.feed.endTime(of: alert.run) ?? activity.context.requests.now < due + Story.latencyMilliseconds
        {
            return nil
        }
        let end: Int64 = alert.sentAt + Self.freshMilliseconds
        guard let since = endsCardsSince, since + Story.latencyMilliseconds < alert.sentAt,
            !interruptions.wasPaused(during: alert.sentAt...end)
        else { return nil }
        return end
    }

    private func hasReason(_ alert: AlertLedger.Alert, by missedAt: Int64, on cards: [Card], addresses: [String])
        -> Bool
    {
        let time: ClosedRange<Int64> = alert.sentAt...max(alert.sentAt, missedAt)
        let isLate: Bool = cards.last.map { $0.reachableAt ?? .max > alert.sentAt } ?? false
        // An alert waits only in its owner's memory for a token, and only for that of a first card that has a label.
        let waitsInVain: Bool =
            isLate
            && (cards.count > 1 || !activity.context.use.drawn.contains(.identifyCards)
                || interruptions.hasChangedOwner(during: time))
        let isCutShort: Bool =
            interruptions.restartsAllowed(in: alert.run) > 0
            || activity.feed.readings.contains { $0.run > alert.run && $0.runBeganAt <= missedAt }
        return waitsInVain || isCutShort || hasNewerAlert(than: alert, during: time)
            || interruptions.hasFailedOver(during: time)
            || activity.context.alerts.mayHaveArrived(at: addresses, during: time)
    }

    private func hasNewerAlert(than alert: AlertLedger.Alert, during time: ClosedRange<Int64>) -> Bool {
        arrivals.contains { arrival in
            guard let other = arrival.alert, time.contains(arrival.at) else { return false }
            return activity.context.alerts.alerts[other]?.acknowledged?.at ?? .max >= alert.sentAt
        }
    }
}
