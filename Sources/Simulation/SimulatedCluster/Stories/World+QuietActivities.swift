internal import Wire

/// Draws the `QuietActivity`s of the plan `lifecycle`.
extension World {
    /// Nodes of 0.10 keep neither of their rules.
    private var hasQuietActivities: Bool {
        scheme.plan == .lifecycle && scheme.scenario.features == nil && versions.beganOnNewest
    }

    /// Whether the app's idle time counts as the built-in one, as it does in half of the seeds with quiet activities.
    var hasBuiltInIdleTime: Bool {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: seed ^ 0xb5c0_fbcf_ec4d_3b2f)
        return hasQuietActivities && dice.chance(perMille: 500)
    }

    mutating func makeQuietActivities(client: StoryClient) -> [QuietActivity] {
        guard hasQuietActivities else { return [] }
        var dice = Dice(seed: seed ^ 0xe9b5_dba5_8189_dbbc)
        let usual: QuietActivity.Source = hasBuiltInIdleTime ? .builtIn : .setting
        var activities: [QuietActivity] = []
        for (index, source) in [usual, .call, usual, usual].enumerated() {
            guard let key = placedActivity(named: "quiet\(index)"),
                let target = Target(app: Story.app, kind: .activity, name: key.name)
            else { continue }
            // Their cards come before the faults end, so that the automatic ends are due at rest.
            let beginsAt: Int64 = dice.between(0, max(1, options.chaosMilliseconds - 8_000))
            let token: String = apple.issueUpdateToken(now: SimulatedClock.start)
            activities.append(
                QuietActivity(target, source: source, token: token, beginsAt: beginsAt, dice: &dice, client: client))
        }
        return activities
    }
}
