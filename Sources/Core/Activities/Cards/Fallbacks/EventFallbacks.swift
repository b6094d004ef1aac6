import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Finds the devices without a card for updates and ends that have `fallback`, a bounded number in each turn.
///
/// For each event, a `Pass` goes once through the instance's devices. It begins only if the event has no intent row
/// yet, and sends only after that row is committed, so no later owner repeats it.
final class EventFallbacks {
    private final class Pass {
        let event: FallbackEvent
        let plan: StartPlan
        let payload: FallbackPayload
        let beganAt: BootTime
        var walk: FallbackWalk
        /// The devices that lacked a card when the walk met them, and whose notifications are still to be requested.
        var found = FIFO<[DeviceName]>()

        init(_ event: FallbackEvent, plan: StartPlan, payload: FallbackPayload, now: BootTime) {
            beganAt = now
            self.event = event
            self.plan = plan
            self.payload = payload
            walk = FallbackWalk(plan, for: event.storedEvent)
        }
    }

    private static let recordsPerStep: Int = 1_024
    private static let recordsPerTurn: Int = 4_096
    /// The fixed cost of each call of `step`, which is charged against `recordsPerTurn`.
    private static let stepCost: Int = 8
    /// The search for an event's devices without a card pauses while the lanes have this many of its notifications.
    private static let windowMax: Int = 4_096
    private static let pauseMilliseconds: Int64 = 20
    /// How long the search waits at most for APNs to answer the event's broadcast.
    private static let broadcastMilliseconds: Int64 = 60_000

    /// The searches for devices without a card, by when each continues.
    private var waiting = TimeLine<BootTime, Pass>()
    /// The devices whose notifications wait for the app's budget, by `Admission` key handle.
    private var chunks: [UInt64: (pass: Pass, devices: [DeviceName])] = [:]
    private var passCounts: [KeyState: Int] = [:]
    private var serial: UInt64 = 0

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let records: StartRecords
    private let sender: FallbackSender
    private let collector: FactCollector
    private let conditions: StartConditions

    init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, records: StartRecords,
        sender: FallbackSender, collector: FactCollector, conditions: StartConditions
    ) {
        self.collector = collector
        self.conditions = conditions
        self.context = context
        self.registry = registry
        self.events = events
        self.records = records
        self.sender = sender
    }

    private var now: Moment { context.now }

    /// When `takeTurns` next has work; `.distantFuture` if it has none.
    var deadline: BootTime { waiting.first.map { max($0.time, now.boot + 1) } ?? .distantFuture }

    /// Whether fallback notifications of this instance are still to be sent, and would be lost if the next instance
    /// began now.
    func needs(_ plan: StartPlan) -> Bool {
        // Nothing leaves during a pause, so the next instance would wait for all of it.
        guard !context.isAppPaused(plan.keyState) else { return false }
        guard passCounts[plan.keyState] == nil else { return true }
        guard let end = plan.keyState.newest, end.record.flags.contains(.fallback) else { return false }
        guard !end.isReleased, end.isDue(now: now) else { return false }
        var hasDeviceWithoutCard: Bool {
            plan.ledger.totals.contains { $0.status.state != .joined && $0.status.state != .channel }
        }
        return plan.ledger.isEmpty || plan.notifiesUsers || hasDeviceWithoutCard
    }

    /// Begins looking for the devices without a card, to send them the alert of an event that has just been released
    /// for the first time.
    func begin(_ event: StoredEvent, of keyState: KeyState) {
        guard let plan = records[keyState], plan.instance == event.record.instance,
            !FallbackWalk(plan, for: event).isFinished,
            let payload = FallbackPayload(start: Array(event.record.payload), activity: keyState.key.name)
        else { return }
        plan.hasSentFallbacks = true
        // An event that was replaced is in no row, so no later owner can repeat it.
        if event === keyState.newest || event === keyState.protected, !keyState.hasIntent(for: event) {
            events.writer.writeIntent(for: event, of: keyState)
            keyState.queueOffer(after: context.buffer.batchNumber)
        }
        let pass = Pass(FallbackEvent(event, of: keyState), plan: plan, payload: payload, now: now.boot)
        // Count the search itself as an open notification, so that the event is not settled before it is over.
        pass.event.open()
        passCounts[keyState, default: 0] += 1
        plan.endedTokens = plan.endedTokens ?? [:]
        resume(pass)
    }

    func takeTurns() {
        var left: Int = Self.recordsPerTurn
        while left > 0, let pass = waiting.takeDue(now.boot) { left -= Self.stepCost + step(pass) }
    }

    /// Sends the fallback notifications that waited for the app's budget under this key handle, if there are any.
    func release(_ keyHandle: UInt64) {
        guard let (pass, devices) = chunks.removeValue(forKey: keyHandle) else { return }
        defer { resume(pass) }
        guard isWanted(pass) else { return }
        let storedSeconds: Int64 = context.settings.storedSeconds
        var item = PushItem(
            pass.event.storedEvent, of: pass.event.keyState, payload: pass.payload.bytes,
            layout: FallbackPayload.layout,
            timestamp: now.wallSeconds, storedSeconds: storedSeconds)
        // Send an end's notification as an update, because in a lane an end would replace the notification before it.
        item.event = .update
        item.important = true
        item.notificationID = pass.payload.collapseID
        item.isBulk = max(pass.plan.ledger.count, 8 * devices.count) > Self.recordsPerStep
        item.expiresAtMilliseconds = item.expiresAtMilliseconds ?? now.wall + storedSeconds * 1000
        var groups = LargeMap<UInt32, [Destination]>()
        let mayTry: Bool = registry.mayTryDevices(pass.plan.ledger.app)
        for token in devices.compactMap({ ordinaryToken(ifCardless: $0, pass) }) {
            guard registry.mayUse(token, ifRefused: mayTry) else { continue }
            groups.change(token.registrant, from: []) { $0.append(token.destination) }
        }
        for (registrant, destinations) in groups.all {
            item.registrant = registrant
            sender.offer(item, to: destinations, for: pass.event)
        }
    }

    /// Checks the next devices of an event's audience, and asks for the budget to notify those without a card. Returns
    /// how many it has checked.
    private func step(_ pass: Pass) -> Int {
        let keyState: KeyState = pass.event.keyState
        guard isWanted(pass), !pass.walk.isFinished || !pass.found.isEmpty else {
            passCounts[keyState] = passCounts[keyState].flatMap { $0 > 1 ? $0 - 1 : nil }
            if passCounts[keyState] == nil { records[keyState]?.endedTokens = nil }
            sender.close(pass.event, as: nil)
            if isWanted(pass), let outcome = pass.plan.outcome(ofEarlyEnd: pass.event.storedEvent) {
                events.settler.conclude(pass.event.storedEvent, of: keyState, outcome)
            }
            return 0
        }
        guard context.knowsDevices, pass.event.openCount < Self.windowMax else {
            resume(pass, after: Self.pauseMilliseconds)
            return 0
        }
        let checked: [DeviceName] = pass.walk.next(Self.recordsPerStep, of: pass.plan, in: registry.table)
        let cardless: [DeviceName] = checked.filter { ordinaryToken(ifCardless: $0, pass) != nil }
        if !cardless.isEmpty { pass.found.append(cardless) }
        // Only the sending waits. A later walk would miss the cards that have shown the alert and gone since.
        guard !awaitsRegistry(pass), !awaitsBroadcast(pass), !context.isAppPaused(keyState),
            let found = pass.found.removeFirst()
        else {
            resume(pass, after: pass.walk.isFinished && !pass.found.isEmpty ? Self.pauseMilliseconds : 0)
            return checked.count
        }
        serial += 1
        let keyHandle: UInt64 = ChunkKind.fallbacks.keyHandle(serial: serial)
        chunks[keyHandle] = (pass, found)
        events.scheduler.request(keyHandle: keyHandle, for: keyState, cost: found.count, isUrgent: false)
        return checked.count
    }

    /// Like a start, a notification needs all that a former owner may have known. That owner may have moved a card to
    /// a reinstalled app's new device ID, and an older registry would show only the former ID, without a card.
    private func awaitsRegistry(_ pass: Pass) -> Bool {
        pass.plan.anchor.map(conditions.hasStaleRegistry) ?? !context.hasCurrentDevices
    }

    /// Whether the event has yet to reach its channel. A card that starts until then shows its alert.
    private func awaitsBroadcast(_ pass: Pass) -> Bool {
        let channel: ChannelSubscriber? = pass.event.keyState.channel(of: pass.plan.instance, isMuted: false)
        guard let channel, now.boot < pass.beganAt + Self.broadcastMilliseconds else { return false }
        return channel.isBusy && channel.lacks(pass.event.storedEvent)
    }

    private func resume(_ pass: Pass, after milliseconds: Int64 = 0) {
        waiting.append(TimeLine.Entry(item: pass, time: now.boot + milliseconds))
    }

    private func isWanted(_ pass: Pass) -> Bool {
        pass.plan.isCurrent && !pass.event.storedEvent.isExpired(now: now)
            && !context.silencesAlert(of: pass.event.storedEvent, pass.event.keyState)
    }

    private func ordinaryToken(ifCardless device: DeviceName, _ pass: Pass) -> DeviceToken? {
        guard let token = registry.table.token(of: device, .ordinaryToken, []) else { return nil }
        // The card may have shown the alert just before it was ended, as to make room for its successor. One that
        // iOS had ended has not, as when this event renews it.
        if let ended = pass.plan.endedTokens?[device], pass.event.storedEvent.counts(ended),
            ended.sent >= pass.event.storedEvent.originalSequence,
            !Seen.Capabilities(ended.destination.provider).hasEnded(
                cardStartedAt: ended.followsSinceMilliseconds, by: now.wall)
        {
            return nil
        }
        // A device has no record only if the walk found it in an audience that was never started.
        let facts: CardFacts = collector.facts(
            of: device, in: pass.plan, stranger: .cancelled, fallbackOf: pass.event.storedEvent)
        return facts.rules.getsFallback && !collector.hasMovedOn(facts, from: pass.plan) ? token : nil
    }
}
