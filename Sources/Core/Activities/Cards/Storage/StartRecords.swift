import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Keeps the `StartPlan` (published starts and per-device records) of each of this node's activities. It counts the
/// records and writes their rows.
final class StartRecords {
    /// How long a changed page of start records (see `StartPages`) may wait for further changes before it is written,
    /// in milliseconds.
    private static let flushMilliseconds: Int64 = 250

    private(set) var plans = LargeMap<KeyState, StartPlan>()
    /// How many start records the activities created by each producer have, apart from those of topic starts.
    /// `dismissalsByCreator` counts the dismissed ones among them.
    private(set) var countsByCreator = ProducerUsage()
    private(set) var dismissalsByCreator = ProducerUsage()
    private(set) var countsByApp = AppCounts()
    private(set) var topicCounts = AppCounts()
    /// How many devices were sent a start and have yet to register an update token.
    private(set) var awaitedCount: Int = 0
    /// The apps that have registered an update token for any record that this node has held since it started.
    private(set) var reportingApps: Set<UInt16> = []
    /// When the changed pages of start records are written.
    private(set) var flushAt: BootTime = .distantFuture
    let finished = FinishedPlans()
    let schedule = CardSchedule()
    let formerStarts: FormerStarts
    /// The devices that have yet to register an update token, by when their wait began. An entry is obsolete if `since`
    /// no longer matches its `CardRecord.since`.
    var tokenWaits = TimeLine<BootTime, (plan: StartPlan, ordinal: Int, since: WallTime, attributesType: [UInt8])>()
    /// The activities that have had a start for a topic.
    private(set) var withTopics = LargeMap<KeyState, Void>()
    private(set) var chosenChannels = ChosenChannels()
    private var dirty = LargeMap<KeyState, StartPlan>()
    private var serial: UInt64 = 0

    private let context: OwnerContext

    init(context: OwnerContext) {
        self.context = context
        formerStarts = FormerStarts(context: context)
    }

    deinit {
        for (_, plan) in plans.all {
            plan.requests = LargeMap()
            plan.anchor = nil
            plan.attempts = LargeMap()
        }
        finished.removeAll()
    }

    subscript(keyState: KeyState) -> StartPlan? { plans[keyState] }

    /// The plan of the key's newest instance, if that has one.
    func current(of keyState: KeyState) -> StartPlan? {
        plans[keyState].flatMap { $0.instance == keyState.instance ? $0 : nil }
    }

    /// The key's `StartPlan`. If it has none, an empty one is created for its newest instance.
    func plan(of keyState: KeyState, id: UInt64? = nil) -> StartPlan {
        if let known = plans[keyState] { return known }
        serial += 1
        let fresh = UInt64(truncatingIfNeeded: context.now.wall.milliseconds) << 20 &+ serial
        let plan = StartPlan(keyState: keyState, instance: keyState.instance, id: id ?? fresh, finished: finished)
        plans.updateValue(plan, forKey: keyState)
        return plan
    }

    /// Lets searches find a new start by its recipients, its topics and its channel.
    func index(_ request: StartRequest) {
        request.plan.noteIDs(of: request.targets)
        guard request.plan.isCurrent else { return }
        if request.hasTopics { withTopics.updateValue((), forKey: request.keyState) }
        if let id = request.chosenChannelID { chosenChannels.add(request.keyState, to: id) }
    }

    /// Drops an instance's starts and start records from memory. Their rows stay.
    func remove(_ plan: StartPlan) {
        plans.removeValue(forKey: plan.keyState)
        withTopics.removeValue(forKey: plan.keyState)
        chosenChannels.remove(plan.keyState)
        dirty.removeValue(forKey: plan.keyState)
        count(plan, -1)
        plan.ledger = StartLedger(app: plan.ledger.app, instance: plan.instance)
        plan.isCurrent = false
        plan.requests = LargeMap()
        plan.anchor = nil
        plan.pages = StartPages()
    }

    // MARK: Records

    /// Adds the record of a device that has none, and returns its ordinal.
    func add(_ status: StoredStatus, of device: DeviceName, in plan: StartPlan) -> Int {
        let ordinal = plan.ledger.count
        device.withParts { plan.ledger.append(user: $0, device: $1, status) }
        let isLarge = ordinal >= DeviceTable.devicesPerUserMax || status.marks.contains(.ofTopic)
        if ordinal > plan.pages.firstOrdinal || isLarge && plan.anchor?.hasOwnRow == true {
            plan.pages.append(ordinal)
        }
        count(status, 1, plan)
        write(ordinal, plan)
        return ordinal
    }

    func store(_ record: CardRecord, withCard: Bool, at ordinal: Int, in plan: StartPlan) {
        let status: StoredStatus = record.storedStatus
        count(plan.ledger.status(at: ordinal), -1, plan)
        count(status, 1, plan)
        plan.ledger.set(status, at: ordinal)
        if withCard { setCard(record.storedCard, at: ordinal, in: plan) }
        write(ordinal, plan)
    }

    /// Adds an imported record.
    func restore(_ status: StoredStatus, _ card: StoredCard?, of device: DeviceName, in plan: StartPlan) {
        let ordinal: Int = add(status, of: device, in: plan)
        awaitToken(at: ordinal, in: plan)
        guard let card else { return }
        setCard(card, at: ordinal, in: plan)
        write(ordinal, plan)
    }

    /// Erases the user and device ID from a start record, in memory and on disk. The record still counts in the
    /// activity's totals.
    func eraseName(at ordinal: Int, in plan: StartPlan) {
        let device = plan.ledger.device(at: ordinal)
        plan.ledger.eraseName(at: ordinal)
        write(ordinal, plan)
        guard ordinal < plan.pages.firstOrdinal else { return plan.pages.touchName(ordinal) }
        context.buffer.write(plan.keyState, .start, DeviceStartRows.startKey(plan.keyState.rowKey, device), nil)
    }

    // MARK: Cards

    func policy(of plan: StartPlan) -> CardPolicy? { plan.policy(context.settings) }

    private func setCard(_ card: StoredCard?, at ordinal: Int, in plan: StartPlan) {
        plan.ledger.setCard(card, at: ordinal)
        scheduleRenewal(at: ordinal, in: plan)
    }

    /// If the device at `ordinal` has yet to register an update token, starts the timer after which `OverdueStarts`
    /// reports it.
    func awaitToken(at ordinal: Int, in plan: StartPlan, attributesType: [UInt8] = []) {
        let status: StoredStatus = plan.ledger.status(at: ordinal)
        guard status.awaitsToken else { return }
        let time: BootTime = context.now.bootTime(ofStored: status.since)
        tokenWaits.append(TimeLine.Entry(item: (plan, ordinal, status.since, attributesType), time: time))
    }

    /// Schedules the check for a renewal or an overdue start. It is at least a second ahead, so that starts which the
    /// lanes give back cannot loop. Every card gets it, because its device may list its cards by then.
    func scheduleRenewal(at ordinal: Int, in plan: StartPlan) {
        guard let card = plan.ledger.card(at: ordinal), let policy = policy(of: plan),
            case let time = min(
                policy.renewing.renewalTime(of: card) ?? .distantFuture, card.unconfirmedUntil ?? .distantFuture),
            time < .distantFuture
        else { return }
        let soon: WallTime = context.now.wall + 1_000
        schedule.check(ordinal, in: plan, at: context.now.isFarBefore(stored: card.sentAt) ? soon : max(time, soon))
    }

    // MARK: Counts

    var topicCount: Int { topicCounts.total }

    func isFull(for producer: [UInt8], app: UInt16, most: Int) -> Bool {
        context.isFull(
            .producerStarts, of: producer, count: countsByCreator[producer], own: countsByApp[app], most: most)
    }

    /// Adds all of an instance's start records to this node's totals, such as `countsByCreator`. A `sign` of -1
    /// subtracts them.
    func count(_ plan: StartPlan, _ sign: Int) {
        for (status, number) in plan.ledger.totals { count(status, sign * number, plan) }
    }

    /// Adjusts a producer's count for start records that have left memory, but count against it until their rows are
    /// deleted.
    func countUndeleted(_ change: Int, of creator: [UInt8]) { countsByCreator.add(creator, change) }

    private func count(_ status: StoredStatus, _ change: Int, _ plan: StartPlan) {
        if status.awaitsToken { awaitedCount += change }
        if status.marks.contains(.tokenReported) { reportingApps.insert(plan.keyState.account.app) }
        guard !status.marks.contains(.ofTopic) else { return topicCounts.add(change, to: plan.keyState.account.app) }
        countsByApp.add(change, to: plan.keyState.account.app)
        countsByCreator.add(plan.keyState.creator, change)
        if status.state == .dismissed { dismissalsByCreator.add(plan.keyState.creator, change) }
    }

    // MARK: Rows

    /// Writes a published start to a row of its own.
    func store(_ request: StartRequest) {
        guard request.plan.isCurrent else { return }
        let row = StartRequestRow(
            request.storedEvent.record, request.targets, request.outcome, channelsMax: request.channelsMax)
        let content = RowContent(
            kind: StoredKind.startPlan.rawValue, joining: StartRowKey(request).bytes[...], row.bytes[...])
        request.row = content
        context.buffer.write(request.keyState.shard, content)
    }

    func hasUnwritten(in shard: UInt16) -> Bool { dirty.all.contains { $0.key.shard == shard } }

    /// Writes an instance's changed pages of start records in this turn's batch.
    func flush(_ plan: StartPlan) {
        // `dirty` is keyed by activity. A former instance, whose last start has only now been answered, must not take
        // the entry of the current one, whose pages would then never be written again.
        guard plan.isCurrent, dirty.removeValue(forKey: plan.keyState) != nil else { return }
        if dirty.isEmpty { flushAt = .distantFuture }
        for page in plan.pages.takeDirty() {
            if page.hasNewNames {
                let names = StartPageRows.encodeNames(page.ordinals, of: plan.ledger)
                context.buffer.write(plan.keyState, .startPlan, StartRowKey(plan, .names, page.number).bytes, names)
            }
            let states = StartPageRows.encodeStates(page.ordinals, of: plan.ledger)
            context.buffer.write(plan.keyState, .startPlan, StartRowKey(plan, .states, page.number).bytes, states)
        }
        holdHandoff(plan.keyState.shard)
    }

    func flushSoon() { if !dirty.isEmpty { flushAt = context.now.boot } }

    func flushIfDue() {
        guard flushAt <= context.now.boot else { return }
        for plan in dirty.all.map(\.value) { flush(plan) }
        flushAt = .distantFuture
    }

    private func write(_ ordinal: Int, _ plan: StartPlan) {
        let keyState = plan.keyState
        guard ordinal < plan.pages.firstOrdinal else {
            if !plan.pages.isDirty { dirty.updateValue(plan, forKey: keyState) }
            plan.pages.touch(ordinal)
            let delay = context.shards[keyState.shard].isPaused ? 0 : Self.flushMilliseconds
            return flushAt = min(flushAt, context.now.boot + delay)
        }
        var start = plan.ledger[ordinal]
        guard start.name.isNamed else { return }
        let marks: CardMarks = plan.ledger.status(at: ordinal).marks
        let needsMarks: Bool = marks.contains(.hadFallback) || start.card?.card.isRetired == true
        if needsMarks { start.marks = marks }
        let hasFloor: Bool = (start.card?.card.floor ?? 0) != 0
        let isBlank: Bool = start.state == .wanted && !hasFloor && start.marks == nil
        let value = isBlank ? nil : DeviceStartRows.startValue(start)
        context.buffer.write(keyState, .start, DeviceStartRows.startKey(keyState.rowKey, start.name), value)
        holdHandoff(keyState.shard)
    }

    /// Makes a handoff wait for this batch. Otherwise the next owner would treat recalled starts as `unknown`.
    private func holdHandoff(_ shard: UInt16) {
        context.shards.notePutBack(in: shard, batch: context.buffer.batchNumber)
    }
}
