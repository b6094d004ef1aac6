/// Applies the invariants of a story to each push, and to each phone at rest.
struct StoryChecks {
    private let story: Story
    private(set) var lifecycle: LifecycleChecks
    /// Set while a cluster that has imported without `resume` has been sent no event.
    var expectsSilence: Bool = false
    var idlePhones = IdlePhoneChecks()

    init(story: Story) {
        self.story = story
        lifecycle = LifecycleChecks(story: story)
    }

    /// Call it before the phones get the push.
    mutating func problem(with push: StoryPush) -> Checks.Problem? {
        if expectsSilence { return (.backupsAreComplete, "an import without `resume` has caused a push") }
        if let quiet = story.quietActivities.first(where: { $0.token == push.address }) {
            return quiet.problem(with: push).map { (.lifecycleIsKept, $0) }
        }
        // A removal need not have a state. One that hits the wrong card shows at rest.
        if push.isRemoval { return nil }
        guard let activity = story.activities.first(where: { $0.index == push.activity }), let number = push.number,
            activity.events.indices.contains(number)
        else { return (.responsesAreTrue, "a push has a state that nobody published") }
        let phone: StoryPhone? = story.owner(of: push.address)
        var found: [(Violation.Invariant, String?)] = []
        if let phone {
            found.append(
                (.departuresAreFinal, DepartureChecks(story: story).problem(with: push, of: activity, on: phone)))
            if push.isStart {
                found.append(
                    (.cardsAreRenewed, CardChecks(story: story).problem(withStart: push, of: activity, on: phone)))
                found.append((.lifecycleIsKept, lifecycle.problem(withStart: push, of: activity, on: phone)))
            } else if push.isFallback {
                found.append((.lifecycleIsKept, lifecycle.problem(withFallback: number, of: activity, on: phone)))
            }
        }
        if !push.isFallback { found.append((.lifecycleIsKept, lifecycle.problem(with: push, number, of: activity))) }
        found.append((.lifecycleIsKept, lifecycle.problem(withAlert: push, of: activity)))
        return Self.first(of: found, activity, phone)
    }

    func problemAtRest() -> Checks.Problem? {
        if let text = story.quietActivities.lazy.compactMap(\.problemAtRest).first { return (.lifecycleIsKept, text) }
        for activity in story.activities {
            for phone in story.phones {
                let found: [(Violation.Invariant, String?)] = [
                    (.cardsAreRenewed, CardChecks(story: story).problemAtRest(with: activity, on: phone)),
                    (.lifecycleIsKept, lifecycle.problemAtRest(with: activity, on: phone)),
                    (.departuresAreFinal, DepartureChecks(story: story).problemAtRest(with: activity, on: phone)),
                ]
                if let problem = Self.first(of: found, activity, phone) { return problem }
            }
            for android in story.androids {
                guard let text = android.problemAtRest(with: activity) else { continue }
                return (.cardsAreRenewed, "\(activity.name) for \(android.user) \(text)")
            }
        }
        return nil
    }

    private static func first(
        of found: [(Violation.Invariant, String?)], _ activity: StoryActivity, _ phone: StoryPhone?
    ) -> Checks.Problem? {
        for case (let invariant, let text?) in found {
            return (invariant, "\(activity.name) for \(phone?.user ?? "its channel") \(text)")
        }
        return nil
    }
}
