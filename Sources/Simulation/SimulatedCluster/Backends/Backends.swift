internal import CarillonDelivery
internal import Wire

/// The workload of a set of features: backends, admins and phones that use them together, on the same few names.
final class Backends {
    /// The names from this index on are own channels.
    static let firstChannel: Int = 6
    static let renewalMilliseconds: Int64 = 20_000
    static let idleMilliseconds: Int64 = 15_000

    let use: FeatureUse
    let activities: [BackendActivity]
    let phones: BackendPhones
    let admin: PausingAdmin?
    let sharedChannel: SharedChannel?
    private let cardlessDevices: [CardlessDevice]
    private(set) var channels: [OwnChannel] = []
    private(set) var eraser: Eraser?
    /// When a repair or an erasure was last under way.
    private(set) var repairedAt: Int64 = 0
    /// The data changes, and admins act, until then.
    private var changesUntil: Int64
    private var dice: Dice

    init(
        _ scenario: Scenario, _ features: FeatureSet, seed: UInt64, until: Int64, client: StoryClient,
        apple: inout AppleSide
    ) {
        let use = FeatureUse(features)
        var dice = Dice(seed: seed ^ 0x5be0_cd19_137e_2179)
        let styles: [BackendStyle] =
            scenario.plan == .polling ? BackendStyle.polling : BackendStyle.drawn(features, &dice)
        activities = styles.enumerated().map { BackendActivity($0, $1, use: use, client: client) }
        phones = BackendPhones(of: activities, use: use, client: client, dice: &dice, apple: &apple)
        admin = features.contains(.pauses) ? PausingAdmin(seed: seed, until: until, client: client) : nil
        sharedChannel = activities.first { $0.style.options.contains(.namedChannels) }.map {
            SharedChannel(of: $0, client: client)
        }
        cardlessDevices = activities.filter { $0.style.options.contains(.notifications) }.map {
            CardlessDevice(of: $0, token: apple.issueDeviceTokens().ordinary, client: client)
        }
        if features.contains(.ownChannels) {
            channels = (Self.firstChannel..<Story.activityCount).compactMap {
                OwnChannel($0, makesChannels: features.contains(.makesChannels), client: client)
            }
        }
        if features.contains(.erasure) {
            eraser = Eraser(phones.iPhones[0], at: dice.between(until / 4, until), use: use, client: client)
        }
        self.use = use
        self.dice = dice
        changesUntil = until
    }

    /// Whether no repair, erasure or rival for a channel is under way.
    var isSettled: Bool {
        activities.allSatisfy(\.isInService) && eraser?.isBusy != true && sharedChannel?.hasRival != true
    }

    func step(now: Int64, apple: inout AppleSide) {
        let isChanging: Bool = now < changesUntil
        if !isSettled { repairedAt = now }
        admin?.step()
        if admin?.pauseCount ?? 0 > 0 { use.record(.pauses) }
        phones.step(isChanging: isChanging, &dice, apple: &apple)
        guard phones.areReady, sharedChannel?.exists != false else { return }
        sharedChannel?.step(isChanging: isChanging, &dice)
        for activity in activities {
            if admin?.mayBePaused == true { activity.interruptions.recordPause() }
            let isHeld: Bool = eraser?.isErasing == true && activity.style.startsUsersByEvent
            activity.step(isChanging: isChanging, isHeld: isHeld, &dice)
        }
        let isStartOpen: Bool = activities.contains { $0.style.startsUsersByEvent && !$0.context.requests.isSettled }
        eraser?.step(isStartOpen: isStartOpen)
        for channel in channels where isChanging { _ = channel.step(&dice) }
    }

    /// More disks were lost than replication tolerates. Nothing is promised until `repairLoss`.
    func sufferLoss() {
        for activity in activities { activity.sufferLoss() }
        eraser?.excuse()
        sharedChannel?.abandon()
        for channel in channels { channel.abandon() }
    }

    /// The story goes on in a new cluster, with changes until this time.
    func resumeAfterImport(until time: Int64) {
        use.record(.export)
        changesUntil = time
    }

    /// What the manual asks for after a recovery: the apps register again, and every name begins anew.
    func repairLoss() {
        guard activities.contains(where: \.awaitsRecovery) else { return }
        phones.registerAgain()
        for activity in activities { activity.repairLoss() }
    }

    /// Call it when a node writes a request to APNs.
    func recordWriting(_ request: AlertLedger.Request, of push: StoryPush, now: Int64) {
        guard push.hasAlert, let activity = activities.first(where: { $0.index == push.activity }) else { return }
        activity.context.alerts.recordWriting(request, to: push.address, now: now)
    }

    /// Call it when a node has learned whether APNs has carried a request out.
    func recordResponse(to request: AlertLedger.Request) {
        for activity in activities { activity.context.alerts.recordResponse(to: request) }
    }

    /// Gives the phones a push that APNs has accepted, and returns what is wrong with it.
    func deliver(_ push: StoryPush, priority: UInt8, calmAt: Int64, apple: inout AppleSide) -> Checks.Problem? {
        if let sharedChannel, sharedChannel.channelID == push.address {
            use.record(.namedChannels)
            return sharedChannel.problem(with: push).map { (.channelsKeepTheirEvents, $0) }
        }
        if let device = cardlessDevices.first(where: { $0.token == push.address }) {
            use.record(.notifications)
            return device.problem(with: push).map { (.alertsRing, $0) }
        }
        if let index = push.activity, index >= Self.firstChannel, let number = push.number {
            use.record(.ownChannels)
            let text: String? = channels[index - Self.firstChannel].problem(with: push, number: number)
            return text.map { (.channelsKeepTheirEvents, $0) }
        }
        if let text = eraser?.problem(with: push, calmAt: calmAt) { return (.departuresAreFinal, text) }
        return phones.deliver(push, priority: priority, apple: &apple).map { (.putsAreIdempotent, $0) }
    }
}
