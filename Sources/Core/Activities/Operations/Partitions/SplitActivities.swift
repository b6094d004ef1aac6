package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
import LiveActivity
package import Wire

/// Splits this node's activities that have become large, and keeps a `PartitionFeed` for each
/// (Docs/Internals/Starts.md).
package final class SplitActivities {
    /// How often a split activity is checked again while its shard may not send messages to partitions, in
    /// milliseconds.
    private static let waitMilliseconds: Int64 = 100
    /// A split activity refuses to move or cancel a start that is due within this time. A partition whose clock is
    /// ahead, or that is failing over, could send the start before it hears of the change.
    private static let marginMilliseconds: Int64 = 5_000

    /// When `endTurn` next has a message to send to a partition.
    private(set) var deadline: BootTime = .distantFuture
    private var feeds = LargeMap<KeyState, PartitionFeed>()
    private var grown: [KeyState] = []

    private let context: OwnerContext
    private let planner: SplitPlanner
    private let inspector: PartInspector

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention
    ) {
        self.context = context
        planner = SplitPlanner(context: context, registry: registry, events: events, cards: cards)
        inspector = PartInspector(context: context, events: events, cards: cards, retention: retention)
    }

    private var keys: KeyStore { inspector.events.keys }

    // MARK: Requests

    func refusal(toChange keyState: KeyState) -> Fault? { feeds[keyState]?.refusal }

    package func isOver(_ keyState: KeyState) -> Bool { feeds[keyState]?.isOver ?? false }

    func noteAccepted(_ stored: StoredEvent, _ event: PublishInput, by keyState: KeyState) {
        guard let feed = feeds[keyState] else {
            if let targets = event.targets, planner.isLarge(targets, app: event.app) { split(keyState) }
            return
        }
        feed.append(
            ActivityChange(
                .event, stored.record, targets: event.targets, channelsMax: event.limits.channels,
                startsMax: event.limits.starts))
        feed.events.watch(stored, at: feed.position)
        deadline = .distantPast
    }

    /// Call it before the first event of a run that takes over its predecessor's instance.
    func noteNextRun(in keyState: KeyState) {
        feeds[keyState]?.markEventsAsOfFormerRun()
    }

    func noteToken(of keyState: KeyState) {
        guard keyState.tokenCount >= context.settings.partitions.threshold, grown.last !== keyState else { return }
        grown.append(keyState)
    }

    /// Responds after the activity's writes and, if it is split, once all partitions have its changes too.
    func respond(to origin: UInt64, with reply: Reply, for keyState: KeyState) {
        guard let feed = feeds[keyState] else {
            return context.buffer.respondAfterWrites(keyState.shard, origin, reply)
        }
        feed.respond(to: origin, with: reply)
    }

    /// Serves a request to move or cancel scheduled starts, whether the activity is split or not.
    package func serve(_ input: ScheduleInput) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        let feed: PartitionFeed? = keys.states[input.key].flatMap { feeds[$0] }
        if let fault = feed?.refusal { return context.outbox.refuse(input.origin, fault.code, fault.detail) }
        do throws(Fault) {
            let count: Int = try inspector.cards.schedules.apply(
                input, margin: feed == nil ? 0 : Self.marginMilliseconds)
            if count > 0, let keyState = keys.states[input.key], inspector.cards.isCancelled(keyState) {
                inspector.events.timelines.clear(keyState)
            }
            let hasEntries: Bool = input.operation != .cancel && keys.states[input.key]?.hasPendingEntry == true
            let timeline: CardResponse.TimelineMove = input.movesTimeline ? .moved : .stayed
            let reply: Reply = .cards(.rescheduled(starts: count, timeline: hasEntries ? timeline : nil))
            guard let feed else { return context.buffer.respondAfterWrites(shard, input.origin, reply) }
            if count > 0 { feed.append(ActivityChange(input)) }
            feed.respond(to: input.origin, with: reply)
            deadline = .distantPast
        } catch {
            guard !error.mayMeanDone else { return context.buffer.refuseAsDone(input.origin, error, in: shard) }
            context.outbox.refuseWithoutRetry(input.origin, error)
        }
    }

    func stageOfStarts(in keyState: KeyState) -> StartTiming.Stage {
        inspector.cards.schedules.stage(of: keyState, margin: feeds[keyState] == nil ? 0 : Self.marginMilliseconds)
    }

    /// Moves the scheduled starts for a `put`, also in the activity's partitions.
    func moveStarts(of keyState: KeyState, to time: WallTime) {
        inspector.cards.schedules.moveStarts(of: keyState, to: time)
        guard let feed = feeds[keyState] else { return }
        feed.append(ActivityChange(ScheduleInput(origin: 0, .move(notBeforeMilliseconds: time), key: keyState.key)))
        deadline = .distantPast
    }

    /// Serves a request to forget a key, whether it is split or not. A split activity's partitions are forgotten first.
    package func forget(_ origin: UInt64, _ key: Key) {
        guard let feed = keys.states[key].flatMap({ feeds[$0] }) else { return inspector.retention.forget(origin, key) }
        guard context.writableShard(of: key, origin) != nil else { return }
        if !feed.isOver { close(feed) }
        feed.respond(to: origin, with: .unregistered(wasKnown: true, instance: feed.keyState.instance, tokens: 0))
    }

    /// An event's outcome and tally, summed over all parts of a split activity; nil if it is not split or no longer
    /// tracks the event.
    package func result(of event: EventReference, in keyState: KeyState) -> EventResult? {
        feeds[keyState]?.events[event]
    }

    // MARK: Turns

    func handleReport(_ report: PartitionMessage.Report, in message: PartitionMessage) {
        guard let keyState = keys.states[message.key.whole], context.mayExchange(in: keyState.shard) else { return }
        guard let feed = feeds[keyState], keyState.share?.split.id == message.splitID else {
            guard report.position != nil else { return }
            var end = PartitionMessage.Feed()
            end.isOver = true
            let order = PartitionMessage(for: message.key, splitID: message.splitID, feed: end)
            let shard: UInt16 = context.shards.shard(of: message.key)
            return context.buffer.afterWrites(
                keyState.shard, .partitionMessage(order.bytes, shard: shard, isRelayed: message.isRelayed))
        }
        feed.handleReport(report, from: message.key.partitionShard, isRelayed: message.isRelayed)
        keys.splits.noteChange(of: keyState)
        deadline = min(deadline, feed.deadline)
    }

    func review(_ keyState: KeyState) {
        guard let feed = feeds[keyState] else { return }
        guard feed.isDissolved else {
            feed.review()
            if let time = keyState.share?.others.appCardAt {
                inspector.events.restartIdleTime(of: keyState, at: min(time, context.now.wall))
            }
            if keyState.hasEnded { inspector.events.timers.watch(keyState) }
            return deadline = min(deadline, feed.deadline)
        }
        let responses: [(origin: UInt64, reply: Reply)] = feed.takeResponses()
        feeds.removeValue(forKey: keyState)
        context.buffer.deleteSplit(of: keyState)
        inspector.retention.forget(keyState, unoffered: .superseded, response: responses.last)
        for (origin, reply) in responses.dropLast() { context.buffer.respondAfterWrites(keyState.shard, origin, reply) }
    }

    /// Begins to forget a split activity that `Retention` has found unused, unless one of its partitions is still in
    /// use.
    func noteUnused(_ keyState: KeyState) {
        if let feed = feeds[keyState], !feed.isOver, keyState.share?.others.isInUse == false { close(feed) }
    }

    func endTurn() {
        for keyState in grown + inspector.cards.takeGrown() where context.mayExchange(in: keyState.shard) {
            split(keyState)
        }
        grown = []
        let now: BootTime = context.now.boot
        guard deadline <= now else { return }
        deadline = .distantFuture
        for (keyState, feed) in feeds.all {
            let maySend: Bool = context.mayExchange(in: keyState.shard)
            if maySend, feed.deadline <= now { feed.sendDue() }
            deadline = min(deadline, maySend ? feed.deadline : now + Self.waitMilliseconds)
        }
    }

    // MARK: Loading and handoff

    func open(_ keyState: KeyState, log: ChangeLog, isNew: Bool = false) {
        guard let share = keyState.share else { return }
        let feed = PartitionFeed(of: keyState, share, log: log, isNew: isNew, inspector: inspector)
        feeds.updateValue(feed, forKey: keyState)
        deadline = .distantPast
    }

    /// Makes a split activity ask its partitions about the events that it remembers. Call it once a loaded or imported
    /// key's events are resumed.
    package func resume(_ keyState: KeyState) {
        feeds[keyState]?.resume()
    }

    /// Drops the `PartitionFeed` of a split activity whose shard has moved, and tells its waiting callers to retry.
    /// Returns the events that still need a final receipt.
    package func unload(_ keyState: KeyState) -> [StoredEvent] {
        guard let feed = feeds.removeValue(forKey: keyState) else { return [] }
        defer { for (origin, _) in feed.takeResponses() { context.outbox.refuseMoved(origin) } }
        return feed.acknowledgedEvents
    }

    private func split(_ keyState: KeyState) {
        guard let split = planner.split(of: keyState) else { return }
        keys.splits.add(keyState, to: split)
        context.buffer.write(split, of: keyState)
        inspector.events.monitor.unmarkTokenless(keyState)
        open(keyState, log: ChangeLog(of: keyState, SplitProgress(), [], context: context), isNew: true)
        for change in planner.changes(toReach: keyState) { feeds[keyState]?.append(change) }
        resume(keyState)
    }

    private func close(_ feed: PartitionFeed) {
        // Refuse the requests that still wait for the partitions, since their changes will no longer be sent.
        for (origin, _) in feed.takeResponses() { context.outbox.refuseMoved(origin) }
        feed.events.finish()
        feed.close()
        deadline = .distantPast
    }
}

extension OwnerContext {
    /// Whether split activities and partitions in this shard may exchange `PartitionMessage`s now. That needs a lease,
    /// a working disk, and a shard that is served, is not being handed off, and keeps committing.
    func mayExchange(in shard: UInt16) -> Bool {
        maySend && !buffer.storeIsFailing && shards.releases(shard) && !buffer.isStuck(shard)
    }
}
