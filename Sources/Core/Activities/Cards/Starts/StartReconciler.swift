import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Finds the devices in each open `StartRequest`'s audience that have had no start yet, and has them started, a bounded
/// number in each turn.
final class StartReconciler {
    /// How many devices one turn looks at, which takes a few milliseconds.
    private static let devicesPerTurn: Int = 4_096
    /// The fixed cost of handling one published start, which is charged against `devicesPerTurn`.
    private static let requestCost: Int = 4
    /// How many times one turn passes a changed device to a published start whose audience includes it.
    private static let pairsPerTurn: Int = 16_384

    /// Devices that have changed in the device registry, and have yet to be passed to the starts that include them.
    private var changed = FIFO<DeviceName>()
    /// `DeviceRegistry.tableVersion` as last seen.
    private var registryVersion: Int = 0
    /// `OwnerContext.projectChangedAt` as last seen.
    private var projectChangedAt: [UInt16: Moment] = [:]
    /// The activities that have just sent starts, and have enough devices to be split.
    private var grown: [KeyState] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let records: StartRecords
    private let index: AudienceIndex
    private let queue: StartQueue
    private let conditions: StartConditions
    let selector: StartSelector
    private let sender: StartSender
    private let outcomes: StartOutcomes
    private let audiences: Audiences
    private let timetable: Timetable

    init(
        context: OwnerContext, registry: DeviceRegistry, records: StartRecords, index: AudienceIndex, queue: StartQueue,
        conditions: StartConditions, selector: StartSelector, sender: StartSender, outcomes: StartOutcomes,
        audiences: Audiences, timetable: Timetable
    ) {
        self.context = context
        self.registry = registry
        self.records = records
        self.index = index
        self.queue = queue
        self.conditions = conditions
        self.selector = selector
        self.sender = sender
        self.outcomes = outcomes
        self.audiences = audiences
        self.timetable = timetable
    }

    /// Whether devices that have changed in the device registry still wait for `follow` to process them.
    var isBehindRegistry: Bool { !changed.isEmpty }

    /// When `takeTurns` next has work; `.distantFuture` if it has none.
    var deadline: BootTime { queue.deadline }

    func open(_ request: StartRequest) {
        let replaced = request.plan.requests.updateValue(request, forKey: request.storedEvent.record.eventMark)
        if let replaced { audiences.unwatch(replaced) }
        records.index(request)
        guard !request.isCancelled else { return request.closure = .superseded }
        guard !request.options.startsNoCards else {
            request.closure = .superseded
            request.plan.notifiesUsers = true
            return review(request)
        }
        if request.options.isLasting { request.plan.isLasting = true }
        timetable.add(request)
        audiences.watch(request)
        request.plan.lostStarts.add(request)
        guard !request.storedEvent.isLost else { return request.closure = .expired }
        index.add(request)
        queue.wake(request)
        if request.outcome.isFinal { scheduleClosing(request) }
    }

    /// Closes all of an instance's published starts, so that no further device is started, and recalls their pushes
    /// from the lanes.
    func close(_ plan: StartPlan) {
        let open = plan.requests.all.map(\.value).filter { $0.closure == nil }
        for request in open { close(request, as: .superseded) }
        if !open.isEmpty || plan.ledger.hasCards { sender.recall(plan) }
        plan.packSoon()
    }

    /// Closes the starts of an instance that has ended, except those that still have an alert to deliver. Their pushes
    /// are recalled too, so that each device is decided anew.
    func end(_ plan: StartPlan) {
        let open: [StartRequest] = plan.requests.all.map(\.value).filter { $0.closure == nil }
        let finishing: [StartRequest] = open.filter(conditions.mayFinish)
        let over: [StartRequest] = open.filter { !conditions.mayFinish($0) }
        guard !finishing.isEmpty else { return close(plan) }
        guard !over.isEmpty || finishing.contains(where: { !$0.isFinishing }) else { return }
        for request in over { close(request, as: .superseded) }
        for request in finishing { request.isFinishing = true }
        sender.recall(plan)
    }

    /// Closes a published start to further devices, without settling it. `closure` records why.
    func stop(_ request: StartRequest, as closure: EventOutcome) {
        guard request.closure == nil else { return }
        request.closure = closure
        request.resetWalks()
        index.remove(request)
        queue.cancel(request)
        conditions.endHold(of: request)
        timetable.remove(request)
    }

    func noteMove(of request: StartRequest) {
        conditions.releaseUnneededChannels(of: request.plan)
        queue.setAlarm(for: request, at: request.dueAt - (request.wantsChannel ? ChannelNeed.leadMilliseconds : 0))
    }

    /// Closes a scheduled start as if it had never had an audience.
    func cancel(_ request: StartRequest) {
        close(request, as: .superseded)
        request.wait = .idle
        audiences.forget(request)
    }

    /// Reduces a published start's recipients to `recipients`, and calls `store`. If that leaves it without an
    /// audience, it is closed.
    func narrow(_ request: StartRequest, to recipients: [StartTargets.Recipient], store: () -> Void) {
        if request.closure == nil { index.remove(request) }
        audiences.unwatch(request)
        request.narrow(to: recipients)
        audiences.watch(request)
        store()
        if request.closure == nil {
            queue.cancel(request)
            open(request)
        }
        guard recipients.isEmpty, !request.hasTopics else { return }
        close(request, as: .superseded)
        discard(request)
    }

    /// Passes devices that have got a token or a topic to the published starts whose audience includes them.
    func follow(_ new: [DeviceName]) {
        let mayAllHaveChanged: Bool =
            registryVersion != registry.tableVersion || projectChangedAt != context.projectChangedAt
        registryVersion = registry.tableVersion
        projectChangedAt = context.projectChangedAt
        guard !index.isEmpty else { return changed = FIFO() }
        for request in mayAllHaveChanged ? index.all : [] {
            request.resetWalks()
            queue.wake(request)
        }
        for device in new { changed.append(device) }
        let effort = WorkMeter(in: registry.table)
        var left: Int = Self.pairsPerTurn
        while left > effort.spent * WorkMeter.topicsPerDevice, let device = changed.removeFirst() {
            left -= 1
            for request in index.requests(including: device, in: registry.table) {
                admit(device, to: request)
                left -= 1
            }
        }
    }

    /// Has the next `follow` treat the device as changed.
    func reconsider(_ device: DeviceName) { changed.append(device) }

    /// Lets the starts go on that waited while their app was paused.
    func resume(_ plan: StartPlan) {
        for (_, request) in plan.requests.all where request.wait == .timer(.pause) {
            request.wait = .idle
            queue.wake(request)
        }
    }

    func admit(_ device: DeviceName, to request: StartRequest) {
        guard registry.table.isServed(device, by: request.keyState) else { return }
        request.walks[registry.table.provider(of: device)].addLatecomer(device)
        queue.wake(request)
    }

    /// Sends the starts that `CardReviewer` found due, such as repeats and renewals. Returns nil if that is done, or
    /// else after how many milliseconds to try again.
    func send(_ due: [(ordinal: Int, facts: CardFacts, decision: CardDecision)], of request: StartRequest) -> Int64? {
        guard !context.isAppPaused(request.keyState) else {
            // The resume has the records reviewed again.
            queue.hold(request)
            return nil
        }
        guard conditions.mayStartAgain(request) else {
            return conditions.isSurelyAbandoned(request.plan) ? 3_600_000 : 10_000
        }
        if awaitsChannel(for: due.map(\.facts.name), of: request) { return 200 }
        let choices: [StartChoice] = due.compactMap { selector.begin($0.decision, $0.facts, at: $0.ordinal) }
        if !choices.isEmpty { sender.send(choices, of: request, counts: false) }
        return nil
    }

    private func awaitsChannel(for devices: [DeviceName], of request: StartRequest) -> Bool {
        selector.needsMutedChannel(devices, for: request) && conditions.awaitsMutedChannel(request)
    }

    func takeTurns() {
        let effort = WorkMeter(in: registry.table)
        var left = Self.devicesPerTurn
        for _ in 0..<queue.wakeDue() {
            guard left > effort.spent, let request = queue.next() else { return }
            left -= Self.requestCost
            let provider: PushProvider = nextProvider(of: request)
            if maySend(request, provider) { left -= gather(request, provider) }
        }
    }

    private func nextProvider(of request: StartRequest) -> PushProvider {
        let hasAndroid: Bool = request.canAdvance(.fcm) && (registry.table.hasAndroid || request.walks[.fcm].hasBegun)
        let isAndroidsTurn: Bool = hasAndroid && (request.lastProvider == .apns || !request.canAdvance(.apns))
        request.lastProvider = isAndroidsTurn ? .fcm : .apns
        return request.lastProvider
    }

    /// Sends the starts of the devices that waited for the app's budget under this key handle.
    func release(_ keyHandle: UInt64) {
        guard let chunk = queue.takeChunk(keyHandle) else { return }
        let request = chunk.request
        guard maySend(request, chunk.provider) else { return request.resetWalks() }
        let choices = selector.choose(among: chunk.devices, for: request, isFirstPass: chunk.isFirstPass)
        sender.send(choices, of: request, counts: chunk.isFirstPass)
        if request.plan.ledger.count >= context.settings.partitions.threshold { grown.append(request.keyState) }
        review(request)
    }

    func takeGrown() -> [KeyState] {
        defer { grown = [] }
        return grown
    }

    /// Applies a lane's report about a start.
    func settle(_ report: LaneReport) {
        guard let request = sender.settle(report) else { return }
        outcomes.record(report, of: request)
        if report.outcome == .overloaded { queue.pause(request, for: 1_000, because: .lanes) }
        review(request)
    }

    private func maySend(_ request: StartRequest, _ provider: PushProvider) -> Bool {
        guard request.closure == nil, !context.shards[request.keyState.shard].isPaused else { return false }
        timetable.beginIfDue(request)
        // A new owner learns it only here.
        if request.plan.hasEnded(now: context.now) { request.isFinishing = true }
        switch conditions.verdict(on: request, for: provider) {
        case .send: return true
        case .close(let outcome):
            // An import stores its audiences closed, and opens them last. A new owner must keep them meanwhile.
            let wasLoadedClosed: Bool = request.storedEvent.isRetired && request.outcome.isFinal
            close(request, as: outcome)
            if outcome == .expired, !wasLoadedClosed { discard(request) }
        case .wait(.budget(.notBefore)):
            request.wait = .timer(.budget(.notBefore))
            queue.setAlarm(for: request, at: conditions.prepare(request))
        case .wait(.pause): queue.hold(request)
        case .wait(let delay): queue.pause(request, for: delay == .rights ? 1_000 : 50, because: delay)
        }
        return false
    }

    /// Asks the budget for the next devices that may need a start. Returns how many devices it has looked at.
    private func gather(_ request: StartRequest, _ provider: PushProvider) -> Int {
        let plan = request.plan
        let app = request.keyState.account.app
        if !registry.table.hasAndroid { request.walks[.fcm].skipPass() }
        if !request.walks[provider].hasBegun {
            request.windows[provider].fit(
                audience: request.targets.topics.reduce(0) {
                    max($0, registry.table.slots(following: $1, app: app).count)
                }, parts: request.partCount)
        }
        let wasInPass: Bool = request.walks[provider].isInPass
        let isFirstPass = wasInPass && !request.outcome.isFinal
        let room = request.windows[provider].room
        var devices: [DeviceName] = []
        var seen: Int = 0
        // Keep walking while no device needs a start. After a failover most have had theirs, and skipping only `room`
        // devices in each turn would be slow.
        repeat {
            let found = request.walks[provider].next(
                room, of: request.targets, for: request.keyState, in: registry.table)
            seen += max(request.hasTopics && request.partCount > 1 ? room / 2 : 0, 1, found.count)
            devices = found.filter { device in
                guard let ordinal = plan.ledger.ordinal(of: device) else { return true }
                let sent: CardRecord = plan.ledger.record(at: ordinal)
                let isBack: Bool = !plan.leavers.isEmpty && plan.leavers.contains(device.hashValue)
                if isBack { selector.records.schedule.check(ordinal, in: plan, at: context.now.wall) }
                if !sent.phase.mayInherit { request.skip(sent) }
                return sent.phase.mayInherit
            }
        } while devices.isEmpty && room > 0 && request.walks[provider].isInPass && seen < Self.devicesPerTurn / 2
        if provider.hasChannels, awaitsChannel(for: devices, of: request) {
            request.walks[provider].putBack(devices[...], wasInPass: wasInPass)
            queue.pause(request, for: 50, because: .channel)
            return seen
        }
        let prepared: Int = selector.prepare(devices, for: request, effortMax: Self.devicesPerTurn / 2)
        request.walks[provider].putBack(devices[prepared...], wasInPass: wasInPass)
        devices.removeLast(devices.count - prepared)
        if devices.isEmpty {
            review(request)
        } else {
            queue.requestBudget(
                for: StartQueue.Chunk(request: request, devices: devices, isFirstPass: isFirstPass, provider: provider))
        }
        return seen
    }

    /// Queues the published start again if it has devices left, and settles it once it has gone through its audience.
    func review(_ request: StartRequest) {
        if request.closure != nil { request.plan.packSoon() }
        if request.canAdvance(.apns) || request.canAdvance(.fcm) { queue.wake(request) }
        guard request.storedEvent.inLanes == 0, !request.outcome.isFinal,
            request.closure != nil || !request.isInPass && !queue.holdsFirstPass(of: request)
        else { return }
        if request.isFinishing {
            stop(request, as: .superseded)
            request.plan.packSoon()
        }
        outcomes.conclude(request)
        scheduleClosing(request)
        if request.plan.isCurrent, request.targets.recipients.isEmpty, !request.hasTopics { discard(request) }
    }

    private func scheduleClosing(_ request: StartRequest) {
        guard !request.hasTopics, request.closure == nil else { return }
        queue.setAlarm(for: request, at: conditions.closingTime(of: request))
    }

    private func close(_ request: StartRequest, as outcome: EventOutcome) {
        // Mark the start's event as expired, so that it stays closed under the next owner or if the clocks are set
        // back.
        if outcome != .superseded, !request.outcome.isFinal { request.storedEvent.apply(.closed) }
        stop(request, as: outcome)
        if request.wantsChannel { conditions.releaseUnneededChannels(of: request.plan) }
        review(request)
    }

    /// Forgets a settled start and deletes its row, unless it is the instance's first or cards still need its
    /// attributes. An activity may otherwise collect one for each of its users.
    private func discard(_ request: StartRequest) {
        guard request.outcome.isFinal, request !== request.plan.anchor, !conditions.keeps(request) else { return }
        audiences.unwatch(request)
        request.plan.requests.removeValue(forKey: request.storedEvent.record.eventMark)
        context.buffer.write(request.keyState, .startPlan, StartRowKey(request).bytes, nil)
    }
}
