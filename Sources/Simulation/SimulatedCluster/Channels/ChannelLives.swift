internal import Wire

/// The workload of the plan `channels`, which takes the place of a story's phones and activities.
final class ChannelLives {
    /// The names below this index are topics' activities, and the others the backend's own channels.
    static let topicCount: Int = 3

    let topics: [TopicRuns]
    let channels: [OwnChannel]
    private let changesUntil: Int64
    private var dice: Dice

    /// Whether the seed's producer has `makes_channels`.
    static func makesChannels(seed: UInt64) -> Bool {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: seed ^ 0x428a_2f98_d728_ae22)
        return dice.chance(perMille: 500)
    }

    init(seed: UInt64, chaosMilliseconds: Int64, client: StoryClient, apple: inout AppleSide) {
        dice = Dice(seed: seed ^ 0x7137_4491_23ef_65cd)
        changesUntil = chaosMilliseconds
        topics = (0..<Self.topicCount).map { TopicRuns($0, client: client, apple: &apple) }
        channels = (Self.topicCount..<Story.activityCount).compactMap {
            OwnChannel($0, makesChannels: Self.makesChannels(seed: seed), client: client)
        }
    }

    /// Returns the channels whose deletion has just been requested.
    func step(now: Int64) -> [Key] {
        guard now < changesUntil else { return [] }
        for topic in topics { topic.step(&dice) }
        return channels.filter { $0.step(&dice) == .delete }.map(\.target.name)
    }

    /// What is wrong with a push that APNs has accepted.
    func problem(with push: StoryPush) -> String? {
        guard let index = push.activity, let number = push.number else { return nil }
        return index < Self.topicCount
            ? topics[index].problem(with: push, number: number)
            : channels[index - Self.topicCount].problem(with: push, number: number)
    }
}
