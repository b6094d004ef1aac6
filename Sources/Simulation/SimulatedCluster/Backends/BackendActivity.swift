internal import Codes
internal import LiveActivity
internal import Wire

/// One activity of a set of features: its data, its backend, and the admin who repairs it.
final class BackendActivity {
    let context: CallerContext
    let caller: any BackendCaller
    private(set) var feed: Feed
    /// The cluster has forgotten the runs before this one, and apps drop their cards.
    private(set) var firstRun: Int = 1
    /// Whether data was lost and the cluster has not recovered yet.
    private(set) var awaitsRecovery: Bool = false
    /// From a loss until the name has been forgotten, nothing is promised.
    private(set) var isDamaged: Bool = false
    private var repair: Repair?
    private var nextRepairAt: Int64?
    private var reader: StateReader?

    init(_ index: Int, _ style: BackendStyle, use: FeatureUse, client: StoryClient) {
        context = CallerContext(
            index: index, style: style, use: use, requests: RequestGroup(client: client),
            interruptions: Interruptions(endsWhenIdle: use.drawn.contains(.idleEnds), client: client))
        caller = style.publishesEvents ? EventCaller(context) : PutCaller(context)
        feed = Feed(hasSeveralRuns: style.namesRuns, hasShortJobs: use.drawn.contains(.shortJobs))
        reader = use.drawn.contains(.get) ? StateReader(context) : nil
    }

    var index: Int { context.index }
    var name: String { context.name }
    var style: BackendStyle { context.style }
    var isInService: Bool { repair == nil && !isDamaged }
    /// Whether the name is about to be forgotten, so that apps must not register a card of it.
    var isClosing: Bool { isDamaged || repair?.kind == .forget }
    /// The first fault in a response.
    var problem: String? { isDamaged ? nil : caller.problem ?? reader?.problem }

    var interruptions: Interruptions { context.interruptions }

    /// After a reset, a run's alerts ring again for another audience than the last call's (Docs/Put.md).
    func mayRingAgain(in run: Int) -> Bool {
        guard interruptions.wasReset(in: run), !style.publishesEvents else { return false }
        return style.cards == .startedForUsers
    }

    /// Whether the audience of a run after `run` has so far included the user at this place.
    func hasIncluded(place: Int, after run: Int) -> Bool {
        feed.readings.contains { $0.run > run && place < style.audienceSize(at: $0) }
    }

    /// The run that the cluster has acknowledged, and the one that the data has reached.
    private var openRuns: Set<Int> { [caller.openedRun, feed.readings.last?.run ?? 1] }

    /// The data changes only while `isChanging`, but the backend goes on polling it unless it `isHeld`.
    func step(isChanging: Bool, isHeld: Bool, _ dice: inout Dice) {
        interruptions.checkSilence(in: openRuns)
        guard !awaitsRecovery, !isHeld else { return }
        if let repair { return carryOn(repair, &dice) }
        if isChanging || feed.readings.isEmpty {
            feed.step(now: context.requests.now, acknowledgedRun: caller.openedRun, &dice)
        }
        // Fewer calls at rest keep a run short.
        guard isChanging || dice.chance(perMille: context.use.drawn.contains(.idleEnds) ? 200 : 50) else { return }
        caller.step(feed, &dice)
        reader?.step(acknowledged: caller.acknowledgedNumber, firstRun: firstRun, feed, &dice)
        if isChanging { beginRepairIfDue(&dice) }
    }

    // MARK: Repairs

    func sufferLoss() {
        awaitsRecovery = true
        isDamaged = true
    }

    func repairLoss() {
        guard context.requests.isIdle else { return }
        awaitsRecovery = false
        repair = Repair(.forget, context)
    }

    private func beginRepairIfDue(_ dice: inout Dice) {
        let features: FeatureSet = context.use.drawn
        var kinds: [Repair.Kind] = features.contains(.resets) ? [.reset, .removal] : []
        if features.contains(.adminEnds) { kinds.append(.end) }
        if features.contains(.forget) { kinds.append(.forget) }
        if features.contains(.idleEnds) { kinds.append(.outage) }
        guard !kinds.isEmpty, caller.openedRun >= firstRun else { return }
        guard let due = nextRepairAt else { return nextRepairAt = context.requests.now + dice.between(2_000, 30_000) }
        guard context.requests.now >= due else { return }
        let kind: Repair.Kind = kinds[dice.below(kinds.count)]
        if [.reset, .removal, .end].contains(kind) {
            interruptions.recordReset(of: openRuns, removesCards: kind != .reset)
        }
        repair = Repair(kind, context)
        nextRepairAt = nil
    }

    private func carryOn(_ repair: Repair, _ dice: inout Dice) {
        guard repair.step(caller, feed) else { return }
        self.repair = nil
        caller.restart(keepsCards: repair.kind == .reset || repair.kind == .outage)
        guard repair.kind == .forget else { return }
        firstRun = feed.beginNextRun(now: context.requests.now, &dice)
        if isDamaged { reader = reader.map { _ in StateReader(context) } }
        isDamaged = false
    }
}
