internal import LiveActivity
internal import Wire

/// How the backend of one activity publishes.
struct BackendStyle {
    enum Cards {
        case startedByApp
        case startedForTopic
        /// With `put`, the audience grows during each run, and the first user's app has started the first card itself.
        case startedForUsers
    }

    static let staleSeconds: Int64 = 30
    static let minIntervalSeconds: Int64 = 4
    static let startDelays: [Int64] = [9_000, 13_000, 9_000, 6_000]
    /// The activities of the plan `polling`. The first is split, in the seeds that split audiences.
    static let polling: [BackendStyle] = [
        BackendStyle(cards: .startedForTopic, users: 10),
        BackendStyle(cards: .startedForUsers, users: 5, revisesEveryPoll: true, turnsStale: true),
        BackendStyle(cards: .startedForUsers, users: 3, hasTimeline: true),
        BackendStyle(cards: .startedByApp, users: 2, hasTimeline: true, turnsStale: true),
        BackendStyle(cards: .startedByApp, users: 1, namesRuns: false, revisesEveryPoll: true),
    ]

    let cards: Cards
    let users: Int
    /// Otherwise it calls `put` and `end`.
    var publishesEvents: Bool = false
    /// Otherwise there is one run, and only revisions protect its end.
    var namesRuns: Bool = true
    /// Whether the revision is the time of the poll, instead of the version of the data.
    var revisesEveryPoll: Bool = false
    var hasTimeline: Bool = false
    /// Whether calls set a stale time, so that refreshes are due.
    var turnsStale: Bool = false
    /// Whether every call asks for priority 10.
    var isUrgent: Bool = false
    /// Which of the `Feature.runOptions` its calls use.
    var options: Set<Feature> = []

    /// Three activities, so that a phone with all of them has room for a renewal. The first is large enough to split.
    static func drawn(_ features: FeatureSet, _ dice: inout Dice) -> [BackendStyle] {
        var sources: [Cards] = [features.contains(.topics) ? .startedForTopic : .startedForUsers, .startedForUsers]
        if features.contains(.appStarts) { sources.append(.startedByApp) }
        let ways: [Feature] = [.events, .put].filter(features.contains)
        let firstWay: Int = dice.below(ways.count)
        var styles: [BackendStyle] = (0..<3).map { index in
            // The first and last activity make sure that each drawn source of cards occurs.
            let source: Int = index == 0 ? 0 : index == 2 && sources.count > 2 ? 2 : dice.below(sources.count)
            var style = BackendStyle(cards: sources[source], users: index == 0 ? 7 : 2 + dice.below(2))
            style.publishesEvents = ways[(firstWay + index) % ways.count] == .events
            style.revisesEveryPoll = dice.chance(perMille: 300)
            style.hasTimeline = features.contains(.timelines) && dice.chance(perMille: 700)
            style.turnsStale = !style.publishesEvents && dice.chance(perMille: 200)
            style.isUrgent = features.contains(.priorityLimit) && dice.chance(perMille: 700)
            return style
        }
        let callers: [Int] = styles.indices.filter { !styles[$0].publishesEvents }
        for option in Feature.runOptions where features.contains(option) {
            let able: [Int] = callers.filter { option == .minIntervals || styles[$0].cards != .startedByApp }
            let possible: [Int] = option == .namedChannels ? callers : able
            guard !possible.isEmpty else { continue }
            // There is one channel to name.
            for _ in 0..<(option == .namedChannels ? 1 : 2) {
                styles[possible[dice.below(possible.count)]].options.insert(option)
            }
        }
        return styles
    }

    /// A run's `start_at_ms`, in the world's time. It moves, returns to the first plan, and moves ahead.
    static func startTime(at reading: Feed.Reading) -> Int64 {
        reading.runBeganAt + startDelays[min(reading.age, startDelays.count - 1)]
    }

    var startsUsersByEvent: Bool { publishesEvents && cards == .startedForUsers }

    static func topic(of activity: Int) -> String { "topic\(activity)" }

    static func run(_ number: Int) -> String { "job\(number)" }

    static func user(_ place: Int, of activity: Int) -> String { "person-\(activity)-\(place)" }

    /// What precedes a reading's number in the state.
    static func statePrefix(of activity: Int) -> String { #"{"a":\#(activity),"n":"# }

    /// How many of the activity's users, counted from the first, are to have a card.
    func audienceSize(at reading: Feed.Reading) -> Int {
        min(users, cards == .startedForUsers && !publishesEvents ? 2 + reading.age : .max)
    }
}
