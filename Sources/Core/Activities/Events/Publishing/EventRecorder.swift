package import CarillonActivityTypes
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Makes a checked event the newest record of its key.
package final class EventRecorder {
    private let context: OwnerContext
    private let keys: KeyStore
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler
    private let settler: Settler
    private let conflation: Conflation

    init(context: OwnerContext, keys: KeyStore, monitor: DeliveryMonitor, scheduler: SendScheduler, settler: Settler) {
        self.context = context
        self.keys = keys
        self.monitor = monitor
        self.scheduler = scheduler
        self.settler = settler
        conflation = Conflation(context: context, writer: keys.writer, settler: settler)
    }

    private var now: Moment { context.now }

    package func replaceState(with event: PublishInput, _ keyState: KeyState, instance: UInt32) -> StoredEvent {
        let isNext = instance != keyState.instance && keyState.newest != nil
        scheduler.holds.endHold(of: keyState)
        settler.settleWhatIsOver(keyState)
        if context.isAppPaused(keyState) { keyState.keepStateBeforePause(now: now) }
        let protected = keyState.protected.flatMap(ifUrgent)
        let newest = keyState.newest.flatMap(ifUrgent)
        let rule: KeyTimestamps.Rule = conflation.makeWay(keyState, for: event)
        // An urgent record lives on only in the protected slot.
        let dropsProtected: Bool = protected != nil && protected !== keyState.protected
        let dropsNewest: Bool = newest != nil && newest !== keyState.protected
        let inheritsUrgency: Bool = (dropsProtected || dropsNewest) && !event.waits(now)
        // No later push makes up for an end that a locked phone holds back.
        let priority = event.event == .end || inheritsUrgency ? 10 : event.priority
        if isNext || event.isAdminEnd { keyState.lateAlert = nil }
        if isNext { keyState.closeInstance(nextKeyHandle: keys.makeKeyHandle(for: keyState), now: now) }
        let epoch = context.shards[keyState.shard].epoch
        let stored = keyState.accept(event, instance: instance, epoch: epoch, rule: rule, priority: priority, now: now)
        // A key remembers only this many recent events, so it cannot track more unsettled ones either.
        if keyState.unsettled.count > RecentEvents.countMax,
            let oldest = keyState.unsettled.first(where: { $0 !== keyState.protected && !$0.isPushToStart })
        {
            context.outbox.counters.followingDropped += 1
            settler.conclude(oldest, of: keyState, .unknown)
        }
        keys.writer.touchRecord(keyState)
        monitor.noteUnsent(keyState, since: now.boot)
        scheduler.requestTurn(keyState)
        return stored
    }

    private func ifUrgent(_ event: StoredEvent) -> StoredEvent? { event.passesOnPriority(now: now) ? event : nil }
}
