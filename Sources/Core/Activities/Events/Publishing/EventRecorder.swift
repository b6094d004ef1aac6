package import ActivityTypes
package import Keys
import Primitives
import Rows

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

    package func replaceState(with event: PublishInput, _ name: Name, instance: UInt32) -> Sending {
        let isNext = instance != name.instance && name.newest != nil
        scheduler.holds.endHold(of: name)
        settler.settleWhatIsOver(name)
        let (beside, newest) = (name.beside.flatMap(ifUrgent), name.newest.flatMap(ifUrgent))
        let rule: KeyTimestamps.Rule = context.effective(conflation.makeWay(name, for: event))
        let replacesUrgent = beside != nil && beside !== name.beside || newest != nil && newest !== name.beside
        let priority = replacesUrgent && !event.waits(now) ? 10 : event.priority
        if isNext { name.closeInstance(nextTicket: keys.makeTicket(for: name), now: now) }
        let epoch = context.shards[name.shard].epoch
        let sending = name.accept(event, instance: instance, epoch: epoch, rule: rule, priority: priority, now: now)
        // The name remembers no more events than these, so it cannot follow more either.
        if name.unsettled.count > RecentEvents.countMax,
            let oldest = name.unsettled.first(where: { $0 !== name.beside && !$0.isPushToStart })
        {
            context.outbox.counters.followingDropped += 1
            settler.conclude(oldest, of: name, .unknown)
        }
        keys.writer.touchRecord(name)
        monitor.noteUnsent(name, since: now.bootMilliseconds)
        scheduler.requestTurn(name)
        return sending
    }

    private func ifUrgent(_ sending: Sending) -> Sending? { sending.passesOnPriority(now: now) ? sending : nil }
}
