internal import CarillonDelivery

/// The workload of the plan `polling`, which takes the place of a story's phones and activities.
final class Polling {
    /// How long pushes are counted at rest, when every call repeats the previous one.
    static let countedMilliseconds: Int64 = 15_000

    private(set) var activities: [PolledActivity] = []
    /// When the phones without a card reported that, after the faults.
    private(set) var reportedAt: Int64?
    /// The pushes to each address since `beginCounting`.
    private var counts: [String: Int]?
    /// Nil in the seeds without pauses, which are the odd ones.
    let admin: PausingAdmin?
    private let changesUntil: Int64
    private var dice: Dice

    init(seed: UInt64, chaosMilliseconds: Int64, client: StoryClient, apple: inout AppleSide) {
        (dice, changesUntil) = (Dice(seed: seed ^ 0x5be0_cd19_137e_2179), chaosMilliseconds)
        admin = seed.isMultiple(of: 2) ? PausingAdmin(seed: seed, until: chaosMilliseconds, client: client) : nil
        let forwards: Bool = seed.isMultiple(of: 3)
        for (index, style) in PollingStyle.all.enumerated() {
            activities.append(PolledActivity(index, style, forwardsTokens: forwards, client: client, apple: &apple))
        }
    }

    func step(now: Int64, isCalm: Bool, apple: inout AppleSide) {
        admin?.step()
        for activity in activities { activity.step(isChanging: now < changesUntil, &dice, apple: &apple) }
        guard isCalm, reportedAt == nil else { return }
        reportedAt = now
        for activity in activities { activity.reportMissingCards() }
    }

    func beginCounting() { counts = [:] }

    func endCounting() { counts = nil }

    /// Gives the phones a push that APNs has accepted, and returns what is wrong with it.
    func deliver(_ push: StoryPush, apple: inout AppleSide) -> String? {
        for activity in activities where activity.iPhones.contains(where: { $0.isReached(by: push) }) {
            // The end on a channel is repeated for minutes, for the starts that APNs may have stored.
            return activity.deliver(push, apple: &apple) ?? (push.isEnd ? nil : count(push.address, of: activity))
        }
        return nil
    }

    /// Gives its phone a message that FCM has accepted, and returns what is wrong with it.
    func deliver(_ request: PushRequest, after delay: Int64) -> String? {
        let token: String = request.destination.withFCMToken { String(decoding: $0, as: UTF8.self) }
        for activity in activities {
            guard let phone = activity.androids.first(where: { $0.token == token }) else { continue }
            phone.receive(request.item, after: delay)
            // The last update is sent once more, for FCM to store it.
            return count(token, of: activity, others: 1)
        }
        return "a message goes to a token that no phone has"
    }

    private func count(_ address: String, of activity: PolledActivity, others: Int = 0) -> String? {
        counts?[address, default: 0] += 1
        let interval: Int64 = PollingStyle.staleSeconds * 1_000 / 3
        let refreshes: Int = activity.style.turnsStale ? Int(Self.countedMilliseconds / interval) + 1 : 0
        guard counts?[address] ?? 0 > refreshes + others else { return nil }
        return "\(activity.name) is pushed although no call has changed it"
    }
}
