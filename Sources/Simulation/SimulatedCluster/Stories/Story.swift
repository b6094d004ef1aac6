internal import Wire

/// The workload of the plans `renewal`, `lifecycle`, `erasure` and `transfer`: a backend, its users' phones and an
/// operator. They know the cluster only by its responses and pushes, and take the place of the usual producers.
final class Story {
    static let app: String = Seat.apps[0]
    static let topic: String = "news"
    static let activityCount: Int = 8
    static let renewalMilliseconds: Int64 = 15_000
    static let lifecycle = LifecycleOptions(
        staleAfterSeconds: 600, dismissAfterSeconds: 300, endAfterIdleSeconds: 12, startExpirationSeconds: 6)
    /// How long anything may take without faults.
    static let latencyMilliseconds: Int64 = 6_000

    /// A time of the world in seconds since 1970.
    static func seconds(_ time: Int64) -> Int64 { (SimulatedClock.start + time) / 1_000 }

    let plan: NemesisPlan
    let client = StoryClient()
    private(set) var phones: [StoryPhone] = []
    private(set) var androids: [StoryAndroid] = []
    private(set) var activities: [StoryActivity] = []
    var quietActivities: [QuietActivity] = []
    /// The export that is taken during the faults.
    private(set) var backup: StoryBackup?
    /// Whether the backend and the apps make no new requests.
    var isPaused: Bool = false
    /// Whether the story has moved to a second cluster.
    var hasMoved: Bool = false
    /// From when faults and the backoff that they caused are over.
    var calmAt: Int64 = .max / 2
    /// In the plan `futures`, it acts in the place of the phones and activities.
    var futures: Futures?
    /// With a set of features, they do so.
    var backends: Backends?
    /// In the plan `channels`, it does so.
    var channels: ChannelLives?
    private let backupAt: Int64
    private let otherEnvironmentOutage: Range<Int64>
    private let chaosMilliseconds: Int64
    private var dice: Dice

    init(_ plan: NemesisPlan, seed: UInt64, chaosMilliseconds chaos: Int64, apple: inout AppleSide) {
        self.plan = plan
        chaosMilliseconds = chaos
        dice = Dice(seed: seed ^ 0x3c6e_f372_fe94_f82b)
        backupAt = dice.between(chaos / 5, chaos / 2)
        otherEnvironmentOutage = dice.between(chaos / 8, chaos / 2)..<dice.between(chaos / 2, chaos)
        // Importing an old backup brings back what was dismissed since, so nobody dismisses beside erasures.
        let leaver: StoryPhone.Role = plan == .erasure ? .isErased : .dismisses
        let roles: [StoryPhone.Role] = [
            leaver, leaver, .plain, .plain, .endsOldCards, .lacksStartToken, .hasActivitiesOff, .usesOtherEnvironment,
            .missesStarts, .signsOut, .mutes, .endsTopic, .reinstalls, .isRestarted, .isEnded, .isFull,
        ]
        for (index, role) in roles.enumerated() {
            let version: String = (index < 4 ? index : dice.below(2)) % 2 == 0 ? "18.2" : "17.5"
            phones.append(
                StoryPhone(
                    user: "person-" + String(index, radix: 16), role, osVersion: version, apple: &apple, client: client)
            )
        }
        let followers = Audience(topics: [Self.topic])
        let listed = Audience(users: phones.map(\.user))
        var casts: [(StoryActivity.Course, Audience)] = [
            (.continues, followers), (.continues, listed), (.continues, Audience(users: [phones[0].user])),
            (.ends, followers), (.isAbandoned, listed),
        ]
        if plan == .lifecycle { casts += [(.ends, listed), (.isAbandoned, followers)] }
        for (index, (course, audience)) in casts.enumerated() {
            let stop: Int64 = dice.between(chaos / 4, chaos)
            activities.append(StoryActivity(index: index, course, at: stop, audience: audience, client: client))
        }
        let passengers = Audience(users: phones.filter(\.hasKit).map(\.user))
        activities.append(StoryActivity(index: casts.count, .continues, at: .max, audience: passengers, client: client))
        activities[casts.count].schedule(movingTo: dice.between(chaos / 4, chaos))
    }

    /// Importing an old backup undoes what happened since, so nobody acts beside erasures.
    func addAndroids(_ dice: inout Dice) {
        androids = (plan == .erasure ? [.plain] : StoryAndroid.Role.allCases).map {
            StoryAndroid($0, actsAt: dice.between(chaosMilliseconds / 5, chaosMilliseconds), client: client)
        }
    }

    var now: Int64 { client.now }
    var clockError: Int64 { client.clockError }
    var renews: Bool { plan == .renewal || plan == .transfer && hasMoved }
    /// The activity that only an erased user has, which is erased too.
    var erasedActivity: StoryActivity? { plan == .erasure ? activities[2] : nil }

    /// The IDs of attempts that had timed out, reached a node after the erasure began, and so may be stored.
    private(set) var eventsAfterErasure: Set<[UInt8]> = []

    func noteArrival(of forward: Forward) {
        guard let erasedActivity, phones[0].hasAsked, case .event(let event, _) = forward.content else { return }
        if event.target.name.name == erasedActivity.name { eventsAfterErasure.insert(Array(event.id.bytes)) }
    }

    func owner(of token: String) -> StoryPhone? { phones.first { $0.tokens.contains(token) } }

    /// Whether APNs fails for this token because it is of the other environment.
    func isUnavailable(_ token: String) -> Bool {
        otherEnvironmentOutage.contains(now) && owner(of: token)?.role == .usesOtherEnvironment
    }

    /// Lets everybody act. `shards` are those that the cluster places.
    func step(shards: [UInt16]) {
        guard !isPaused else { return }
        if let futures { return futures.step() }
        for phone in phones where dice.chance(perMille: 300) {
            if phone.isActing, phone.role == .isErased, erasedActivity?.isPublishing == true { continue }
            phone.mayReport = now > calmAt
            phone.step(clockError: clockError)
        }
        for android in androids { android.step() }
        for activity in quietActivities { activity.step() }
        guard phones.allSatisfy({ $0.registeredAt != nil }), androids.allSatisfy(\.isRegistered) else { return }
        for activity in activities where activity !== erasedActivity || !phones[0].isActing { activity.step(&dice) }
        guard now >= backupAt, activities.allSatisfy({ $0.newest(before: now - clockError) != nil }) else { return }
        guard let backup else {
            for phone in phones { phone.planToAct(at: now + dice.below(min(chaosMilliseconds / 3, 20_000))) }
            return backup = StoryBackup(of: shards, client: client)
        }
        let haveLeft: Bool = phones.allSatisfy { !$0.losesAccount || $0.actedAt != nil }
        if plan == .erasure, haveLeft, backup.isComplete, !backup.isImporting { backup.restore(resumes: false) }
    }

    func deliver(_ push: StoryPush, apple: inout AppleSide) {
        if push.isStart {
            owner(of: push.address)?.start(push, apple: &apple)
        } else {
            for phone in phones { phone.update(push) }
        }
    }
}
