/// Makes a failing story as short and plain as it can be while it fails in the same way.
@MainActor struct StoryShrinker {
    private var best: Story
    private let kind: String

    static func shrink(_ story: Story, _ outcome: StoryRun.Outcome) async -> Story {
        var shrinker = StoryShrinker(best: story, kind: outcome.failureKind ?? "")
        shrinker.best.steps = Array(story.steps.prefix(outcome.stepCount))
        await shrinker.simplifySetting()
        for size in [16, 8, 4, 2, 1] where size < shrinker.best.steps.count { await shrinker.removeSteps(size) }
        await shrinker.simplifySetting()
        await shrinker.roundPauses()
        await shrinker.removeSteps(1)
        await shrinker.simplifySetting()
        return shrinker.best
    }

    @discardableResult
    private mutating func attempt(_ change: (inout Story) -> Void) async -> Bool {
        var story = best
        change(&story)
        guard story != best, await StoryRun.play(story).failureKind == kind else { return false }
        best = story
        return true
    }

    private mutating func simplifySetting() async {
        // The last step may only be there for its time.
        if let last = best.steps.indices.last { await attempt { $0.steps[last].action = .wait } }
        for trait in Story.Trait.allCases.reversed() { await attempt { $0.traits.remove(trait) } }
        await attempt { $0.splitThreshold = nil }
        for index in best.phones.indices.reversed() { await attempt { $0.removePhone(index) } }
    }

    private mutating func removeSteps(_ size: Int) async {
        var end = best.steps.count
        while end >= size {
            let range = end - size..<end
            let isGone = await attempt { $0.removeSteps(range.contains) }
            if !isGone, size <= 2 { await attempt { $0.steps.removeSubrange(range) } }
            end -= size
        }
    }

    private mutating func roundPauses() async {
        for index in best.steps.indices {
            if await attempt({ $0.steps[index].pause = Time.minute }) { continue }
            let pause = best.steps[index].pause
            let unit = [Time.hour, Time.minute, Time.second].first { $0 < pause } ?? 100
            await attempt { $0.steps[index].pause -= pause % unit }
        }
    }
}

extension Story {
    /// The other steps keep their times.
    fileprivate mutating func removeSteps(_ isRemoved: (Int) -> Bool) {
        var pause: Int64 = 0
        steps = steps.enumerated().compactMap { index, step in
            pause += step.pause
            guard !isRemoved(index) else { return nil }
            defer { pause = 0 }
            return Step(pause: pause, action: step.action)
        }
    }

    fileprivate mutating func removePhone(_ removed: Int) {
        let actions = steps.map(\.action)
        removeSteps { if case .phone(removed, _) = actions[$0] { true } else { false } }
        for (position, step) in steps.enumerated() {
            if case .phone(let index, let action) = step.action, index > removed {
                steps[position].action = .phone(index - 1, action)
            }
        }
        phones.remove(at: removed)
    }
}
