package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Queries for `why` and the console.
extension CardLayer {
    /// The most starts of one activity that these queries examine.
    private static let requestsMax: Int = 64

    /// The activities whose audience includes the device, whether or not it has been started yet.
    package func activities(including device: DeviceName) -> [KeyState] {
        let plans: [StartPlan] = audiences.plans(including: device) + audiences.plans(awaitedBy: device)
        return plans.map(\.keyState).filter { registry.table.isServed(device, by: $0) }
    }

    package func topics(of keyState: KeyState) -> Set<[UInt8]> { records[keyState]?.topics ?? [] }

    /// How many of the activity's devices have each `StartState` and reason. The cost does not depend on their number.
    package func startTotals(of keyState: KeyState) -> [(state: StartState, reason: String, count: Int)] {
        records[keyState]?.ledger.totals.filter { !$0.status.marks.contains(.elsewhere) }.map {
            ($0.status.state, $0.status.failureReason, $0.count)
        } ?? []
    }

    /// When the activity's earliest scheduled start is due; nil if it has none, or if a start has already become due.
    package func scheduledTime(of keyState: KeyState) -> WallTime? {
        guard schedules.count(of: keyState) > 0, let plan = records[keyState], !plan.mayHaveCards else { return nil }
        let open = plan.requests.prefix(Self.requestsMax).filter { !$0.value.isCancelled }
        return open.map(\.value.dueAt).min().flatMap { $0 > context.now.wall ? $0 : nil }
    }

    /// Whether all of the activity's starts were cancelled, and no app has started it on its own.
    package func isCancelled(_ keyState: KeyState) -> Bool {
        guard let plan = records[keyState], plan.anchor?.isCancelled == true else { return false }
        return plan.ledger.isEmpty && schedules.count(of: keyState) == 0
            && keyState.wholeTokenCount(of: keyState.instance) == 0 && keyState.share?.others.starts.isEmpty != false
            && plan.requests.prefix(Self.requestsMax).allSatisfy(\.value.isCancelled)
    }

    /// Why the key's newest state has not reached its devices yet. Call it only for a key that has an unsent state.
    package func delay(of keyState: KeyState) -> Delay {
        if context.holdsEvents(of: keyState) { return .pause }
        if !context.maySend { return .lease }
        if context.buffer.storeIsFailing { return .disk }
        let shard = context.shards[keyState.shard]
        if shard.isPaused { return .move }
        if keyState.lacksChannel { return .channel }
        if let start = records[keyState]?.anchor, start.storedEvent === keyState.newest {
            if case .timer(let delay) = start.wait { return delay }
            if case .budget = start.wait { return .budget(.app) }
        }
        guard keyState.waiting == nil else {
            // `Admission` does not know about missing rights or full lanes.
            if events.scheduler.holds.isWithheld(keyState) { return .rights }
            if context.lanesAreFull || events.scheduler.waitsForLanes(keyState) { return .lanes }
            return events.scheduler.admission.deferral(of: keyState.keyHandles.first).map { .budget($0) } ?? .turn
        }
        if keyState.offeredBatch > shard.committed { return .replicas }
        // The key keeps a channel that APNs has rejected until the loss is confirmed.
        if keyState.unsettled.isEmpty, let reason = events.monitor.misses[keyState]?.outcome.reason,
            reason == "ChannelNotRegistered" || reason == "BadChannelId"
        {
            return .channel
        }
        if keyState.deferral != nil { return .apns }
        return events.scheduler.exhaustedApps.contains(keyState.account.app) ? .budget(.app) : .response
    }

    /// When the state on `device` turns stale; nil if it never does. Without a `device`, it is the activity's current
    /// state. They differ only while each device has the state of its own start.
    package func staleTime(of keyState: KeyState, on device: DeviceName? = nil) -> WallTime? {
        guard let current = keyState.current, !current.isEnd else { return nil }
        guard let device, let plan = records[keyState] else { return StaleDate.time(in: current.record) }
        let card: Card? = plan.ledger.ordinal(of: device).flatMap(plan.ledger.card)
        let request: StartRequest? = audiences.request(including: device, card: card, in: plan)
        return StaleDate.time(in: (request?.latestState ?? current).record)
    }
}
