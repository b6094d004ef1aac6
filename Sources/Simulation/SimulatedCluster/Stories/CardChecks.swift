internal import LiveActivity

/// I34: a phone keeps exactly one current card of each running activity, and renewals do not disturb its user. A full
/// phone gets no start until one of its cards has ended.
struct CardChecks {
    /// Further repeats of a start wait for 15 minutes (Docs/Renewal.md).
    private static let quickRepeatsMax: UInt16 = 3

    let story: Story

    func problem(withStart push: StoryPush, of activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard phone.takesCards, activity.includes(phone) else { return "is started against the user's wish" }
        guard push.label?["activity"]?.string == activity.name, push.label?["instance"]?.integer == 1,
            push.label?["channel"]?.bool == (push.channel != nil), push.generation > 0
        else { return "has the label \(push.label?.line ?? "null")" }
        if phone.role == .usesOtherEnvironment, push.channel != nil { return "has a channel of the wrong environment" }
        if phone.role == .isFull, story.activities[StoryPhone.crowdingActivity].events.last?.kind != .end {
            return "is started on a phone that has reported five cards"
        }
        let cards: [StoryPhone.Card] = phone.cards.filter { $0.activity == activity.index }
        if cards.contains(where: { $0.generation == push.generation }) {
            return "has generation \(push.generation) twice"
        }
        if story.now + story.clockError < activity.dueAt { return "is started before its time" }
        guard push.generation > 1 else { return nil }
        if push.hasAlert, !cards.isEmpty || phone.missed.contains(activity.index) {
            return "is started again with an alert"
        }
        // Repeats and restarts may come at any age.
        guard !phone.listsCards else { return nil }
        if cards.last?.isOnChannel == true { return "is renewed beside a card that nothing can remove" }
        let age: Int64 = story.now - activity.events[0].sentAt
        return story.renews && age + story.clockError >= Story.renewalMilliseconds ? nil : "is renewed after \(age) ms"
    }

    func problemAtRest(with activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard activity.course == .continues, phone.keeps(activity) else { return nil }
        let cards: [StoryPhone.Card] = phone.cards.filter { $0.activity == activity.index }
        guard let newest = cards.max(by: { $0.generation < $1.generation }) else {
            // A node cannot know that a fault has lost a repeat, and the story ends before the pause after the last.
            if phone.offeredGenerations[activity.index] ?? 0 > Self.quickRepeatsMax { return nil }
            // A start that may have arrived is repeated only for an app that lists its cards.
            return phone.missed.contains(activity.index) || phone.hasKit && activity.includes(phone)
                ? "is not started again, though the app lacks it" : nil
        }
        let settled: Int64 = story.now - Story.latencyMilliseconds
        if newest.hasEnded { return "has ended while the activity runs" }
        if let owed = activity.newest(before: settled), newest.number < owed {
            return "shows \(newest.number), not \(owed)"
        }
        if phone.role == .isRestarted, phone.actedAt != nil, activity.index == 0, newest.startedAt < phone.actsAt {
            return "is not restarted"
        }
        if phone.role == .mutes, let muted = phone.actedAt,
            phone.alertedAt > max(muted + Story.latencyMilliseconds, story.calmAt)
        {
            return "is on a muted phone that alerted at \(phone.alertedAt) ms"
        }
        // Only a list shows that a fault has lost a renewal, and only an app that lists its cards removes one on a
        // channel.
        let isDueAfterFaults: Bool = newest.startedAt + Story.renewalMilliseconds > story.calmAt + story.clockError
        let isRenewed: Bool = story.renews && (phone.listsCards || !newest.isOnChannel && isDueAfterFaults)
        if isRenewed, newest.startedAt < settled - Story.renewalMilliseconds {
            return "has not been renewed since \(newest.startedAt) ms"
        }
        let shown: [UInt16] = cards.filter { !$0.hasEnded && $0.startedAt < settled }.map(
            \.generation)
        return shown.count > 1 ? "is shown in the generations \(shown)" : nil
    }
}
