internal import Wire

/// The part of a backend that tells the cluster about one activity's data.
protocol BackendCaller: AnyObject {
    /// The latest run that the cluster has acknowledged.
    var openedRun: Int { get }
    /// The newest state that the cluster has acknowledged.
    var acknowledgedNumber: Int? { get }
    /// The first fault in a response.
    var problem: String? { get }

    func step(_ feed: Feed, _ dice: inout Dice)

    /// Sends the latest state with a revision that refuses every correct call, as a bad deploy would.
    func sendTooHighRevision(_ feed: Feed)

    /// Starts the backend's processes again, without their delayed calls. `keepsCards` is false if the cluster has
    /// removed or forgotten the cards meanwhile.
    func restart(keepsCards: Bool)
}

/// What a caller needs to know of its activity.
struct CallerContext {
    /// Above the number of any reading, and any time of the world.
    static let tooHighRevision: Int64 = 1_000_000_000

    let index: Int
    let style: BackendStyle
    let use: FeatureUse
    let requests: RequestGroup
    let interruptions: Interruptions
    let alerts = AlertLedger()

    var name: String { StoryActivity.name(index) }

    func target(instance: UInt32? = nil) -> Target? {
        Target(app: Story.app, kind: .activity, name: name, instance: instance)
    }

    func state(_ number: Int) -> String { BackendStyle.statePrefix(of: index) + "\(number)}" }

    func user(_ place: Int) -> String { BackendStyle.user(place, of: use.drawn.contains(.severalCards) ? 0 : index) }

    /// Nil if the app starts the cards.
    func audience(at reading: Feed.Reading) -> Audience? {
        switch style.cards {
        case .startedByApp: nil
        case .startedForTopic: Audience(topics: [BackendStyle.topic(of: index)])
        case .startedForUsers: Audience(users: (0..<style.audienceSize(at: reading)).map(user))
        }
    }

    /// Whether the calls of the reading's run have this field. Those of a run that began before the upgrade have none.
    func uses(_ option: Feature, at reading: Feed.Reading) -> Bool {
        style.options.contains(option) && reading.runBeganAt >= use.upgradedAt ?? .max
    }

    /// Between which times of the world the cards of the reading's run may become due; nil if that is at once.
    func startTimes(at reading: Feed.Reading) -> ClosedRange<Int64>? {
        guard uses(.startTimes, at: reading), let first = BackendStyle.startDelays.min(),
            let last = BackendStyle.startDelays.max()
        else { return nil }
        return reading.runBeganAt + first - requests.clockError...reading.runBeganAt + last + requests.clockError
    }

    /// Whether the cluster's clocks may be so far behind that the run's cards are not due yet.
    func mayAwaitStart(at reading: Feed.Reading) -> Bool { requests.now < startTimes(at: reading)?.upperBound ?? .min }

    func recordAck(ofCallSentAt time: Int64) {
        interruptions.recordCall(sentAt: time)
        use.record(style.publishesEvents ? .events : .put)
        if style.cards == .startedForTopic { use.record(.topics) }
        if style.hasTimeline { use.record(.timelines) }
    }
}
