internal import LiveActivity
internal import Wire

/// I35: dates, automatic ends and fallback notifications follow the app's settings and each event's overrides.
struct LifecycleChecks {
    private struct Fallback: Hashable {
        let user: String
        let activity: Int
        let number: Int
    }

    private let story: Story
    private var fallbacks: Set<Fallback> = []
    private var soundedOnCards: Set<Fallback> = []
    /// The date that each event was first sent with, by activity and number.
    private(set) var dates: [[Int]: Int64] = [:]
    private(set) var idleEnds: Int = 0

    init(story: Story) { self.story = story }

    mutating func problem(withFallback number: Int, of activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard fallbacks.insert(Fallback(user: phone.user, activity: activity.index, number: number)).inserted else {
            return "has two fallbacks for event \(number)"
        }
        // In the other environment, a start whose response is lost counts as refused.
        if number == 0, phone.heardStarts.contains(activity.index), phone.role != .usesOtherEnvironment {
            return "has a fallback for a start that has sounded on its card"
        }
        let sentAt: Int64 = activity.events[number].sentAt
        // A failover may take back an unconfirmed erasure after it has removed the user's update tokens.
        let mayBeErased: Bool = phone.role == .isErased && phone.hasAsked
        let hasCard: Bool = phone.cards.contains { card in
            guard card.activity == activity.index, card.startedAt < sentAt else { return false }
            let hasToken: Bool = card.registeredAt ?? .max < sentAt && !phone.mayBeEndedForSuccessor(card)
            return !card.hasEnded && (card.isOnChannel || hasToken && !mayBeErased)
        }
        return hasCard && phone.role != .usesOtherEnvironment
            ? "has a fallback for event \(number) beside its card" : nil
    }

    func problem(withStart push: StoryPush, of activity: StoryActivity, on phone: StoryPhone) -> String? {
        let hadFallback: Bool = fallbacks.contains(Fallback(user: phone.user, activity: activity.index, number: 0))
        return push.hasAlert && hadFallback ? "is started with an alert that has sounded as a fallback" : nil
    }

    /// No alert may sound both on a card and as a fallback notification.
    mutating func problem(withAlert push: StoryPush, of activity: StoryActivity) -> String? {
        guard push.hasAlert, let number = push.alertNumber, number > 0 else { return nil }
        for phone in story.phones where phone.shows(push) || push.isFallback && phone.ordinaryToken == push.address {
            let alert = Fallback(user: phone.user, activity: activity.index, number: number)
            if !push.isFallback { soundedOnCards.insert(alert) }
            guard soundedOnCards.contains(alert), push.isFallback || fallbacks.contains(alert) else { continue }
            return "sounds event \(number) on the card of \(phone.user) and as a fallback"
        }
        return nil
    }

    mutating func problem(with push: StoryPush, _ number: Int, of activity: StoryActivity) -> String? {
        let event: StoryActivity.Event = activity.events[number]
        if push.isEnd, push.hasAlert { return "has its alert on the end, where it may not ring" }
        if event.kind == .end, !push.isEnd, !push.isStart {
            return push.hasAlert ? nil : "gets the state of its end in a silent update"
        }
        let after: Int32? =
            push.isEnd
            ? event.overrides.dismissAfterSeconds ?? Story.lifecycle.dismissAfterSeconds
            : event.overrides.staleAfterSeconds ?? Story.lifecycle.staleAfterSeconds
        if push.isStart, push.generation == 1,
            !isDate(push.expirationSeconds, Story.lifecycle.startExpirationSeconds, after: event.sentAt...story.now)
        {
            return "has a start that APNs stores until \(push.expirationSeconds)"
        }
        let wrongDate: String = "has the date \(push.date ?? 0) in event \(number)"
        if push.isEnd, event.kind != .end {
            idleEnds += 1
            guard isDate(push.date, after, after: event.sentAt...story.now) else { return wrongDate }
            return problem(withIdleEnd: push, number, of: activity)
        }
        // A start leaves out a date that has passed by the cluster's clock, which may have jumped ahead.
        if push.isStart, push.date == nil, event.ownDate ?? .max <= push.timestamp { return nil }
        guard event.ownDate == nil, after != 0 else { return push.date == event.ownDate ? nil : wrongDate }
        // The repeat of an expired start is stored for hours, and must not arrive stale.
        let isOverdue: Bool = push.generation == 2 && push.expirationSeconds > Story.seconds(story.now) + 3_600
        if push.isStart, isOverdue { return push.date ?? .max > push.expirationSeconds ? nil : wrongDate }
        // A start gets its stale date when it leaves.
        if push.isStart { return isDate(push.date, after, after: event.sentAt...story.now) ? nil : wrongDate }
        guard let date = push.date, isDate(date, after, after: event.sentAt...(event.acknowledgedAt ?? story.now))
        else {
            return wrongDate
        }
        return dates.updateValue(date, forKey: [activity.index, number]) ?? date == date
            ? nil : wrongDate + ", which has moved"
    }

    private func problem(withIdleEnd push: StoryPush, _ number: Int, of activity: StoryActivity) -> String? {
        let idle: Int64 = story.now - activity.events[number].sentAt
        let limit = Int64(Story.lifecycle.endAfterIdleSeconds ?? 0) * 1_000
        guard activity.course == .isAbandoned, idle + story.clockError >= limit else {
            return "ends after \(idle) idle ms"
        }
        return number >= activity.newest(before: .max) ?? 0 ? nil : "ends with the outdated state \(number)"
    }

    private func isDate(_ date: Int64?, _ seconds: Int32?, after times: ClosedRange<Int64>) -> Bool {
        guard let date, let seconds else { return false }
        let earliest: Int64 = Story.seconds(times.lowerBound - story.clockError)
        return (earliest...Story.seconds(times.upperBound + story.clockError) + 1).contains(date - Int64(seconds))
    }

    func problemAtRest(with activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard phone.keeps(activity), activity.includes(phone) else { return nil }
        if activity.course != .continues,
            let card = phone.cards.first(where: { $0.activity == activity.index && !$0.hasEnded })
        {
            return "has not ended in generation \(card.generation)"
        }
        guard !phone.takesCards else { return nil }
        let last: Int = activity.newest(before: story.now - Story.latencyMilliseconds) ?? -1
        for (number, event) in activity.events.prefix(last + 1).enumerated()
        where event.hasAlert && event.sentAt > story.calmAt {
            let owed = Fallback(user: phone.user, activity: activity.index, number: number)
            if !fallbacks.contains(owed) { return "has no fallback for event \(number)" }
        }
        return nil
    }
}
