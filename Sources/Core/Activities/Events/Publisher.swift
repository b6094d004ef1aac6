import Codes
import CoreTypes
import LiveActivity
import Primitives
import Wire

/// Checks an event and makes it the newest record of its key.
final class Publisher {
    private static let idleEndsPerTurn: Int = 256

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let access: RightsCheck
    private let monitor: DeliveryMonitor
    private let starts: PushToStart
    private let scheduler: SendScheduler
    private let settler: Settler
    private let conflation: Conflation
    private let deduplication: Deduplication
    private let retention: Retention

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, monitor: DeliveryMonitor, starts: PushToStart, scheduler: SendScheduler, settler: Settler,
        conflation: Conflation, deduplication: Deduplication, retention: Retention
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.access = access
        self.monitor = monitor
        self.starts = starts
        self.scheduler = scheduler
        self.settler = settler
        self.conflation = conflation
        self.deduplication = deduplication
        self.retention = retention
    }

    private var now: Moment { context.now }

    func publish(_ event: PublishInput) {
        let key = event.key.base
        let name = keys.names[key]
        if let name, let known = deduplication.repeated(event, name) {
            let answer: Acknowledgement
            do { answer = try known.get() } catch {
                return outbox.refuse(event.origin, error.code, error.detail, at: "id")
            }
            outbox.counters.repeated += 1
            guard !buffer.storeIsFailing else { return outbox.refuseNotStored(event.origin) }
            return buffer.afterWrites(of: name, .reply(origin: event.origin, .acknowledged(answer)))
        }
        switch admit(event, key, name) {
        case .failure(let fault): outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        case .success(let (event, instance)):
            guard let name = name ?? keys.makeName(key, app: event.app) else {
                return outbox.refuseAtKeyLimit(event.origin)
            }
            let answer = accept(event, name, instance: instance)
            buffer.answerAfterWrites(name.shard, event.origin, .acknowledged(answer))
        }
    }

    /// Publishes one event to two names. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    func publish(_ channel: PublishInput, and activity: PublishInput) {
        var answers: [Acknowledgement] = []
        var halves: [(event: PublishInput, name: Name?, instance: UInt32)] = []
        for event in [channel, activity] {
            let key = event.key.base
            let name = keys.names[key]
            if let name, let known = deduplication.repeated(event, name) {
                guard case .success(let answer) = known else {
                    return outbox.refuse(channel.origin, .reusedID, at: "id")
                }
                answers.append(answer)
                continue
            }
            switch admit(event, key, name) {
            case .failure(let fault):
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                return outbox.refuse(channel.origin, fault.code, fault.detail, at: place)
            case .success(let (event, instance)): halves.append((event, name, instance))
            }
        }
        guard !buffer.storeIsFailing else { return outbox.refuseNotStored(channel.origin) }
        guard keys.names.count + halves.count(where: { $0.name == nil }) <= context.settings.keysMax else {
            return outbox.refuseAtKeyLimit(channel.origin)
        }
        outbox.counters.repeated += UInt64(answers.count)
        for half in halves {
            guard let name = half.name ?? keys.makeName(half.event.key.base, app: half.event.app) else { continue }
            let answer = accept(half.event, name, instance: half.instance)
            if half.event.key.kind == .channel { answers.insert(answer, at: 0) } else { answers.append(answer) }
        }
        guard answers.count == 2, let first = keys.names[channel.key], let second = keys.names[activity.key] else {
            return
        }
        for name in [first, second] { buffer.awaitSettlement(of: name) }
        let reply = Reply.acknowledgedBoth(channel: answers[0], activity: answers[1])
        if context.mutant == .secondHalfNotAwaited {
            return buffer.afterWrites(first.shard, .reply(origin: channel.origin, reply))
        }
        buffer.afterWrites(
            first.shard, and: second.shard, .reply(origin: channel.origin, reply))
    }

    /// Ends the instances whose `end_after_idle_s` has passed. One that takes no event now is retried after a second.
    func endIdleInstances() {
        for name in retention.idleEnds.takeDue(now: now, atMost: Self.idleEndsPerTurn) {
            guard shards.releases(name.shard), let end = name.makeIdleEnd(now: now),
                case .success(let instance) = check(end, end.key, name)
            else {
                retention.idleEnds.watch(name, notBefore: now.wallMilliseconds + 1_000)
                continue
            }
            _ = accept(end, name, instance: instance)
        }
    }

    /// Checks an event, and returns it with its lifecycle settings applied, and its instance.
    private func admit(_ event: PublishInput, _ key: Key, _ name: Name?) -> Result<(PublishInput, UInt32), Fault> {
        check(event, key, name).flatMap { instance in
            let defaults: LifecycleOptions? = context.settings.lifecycles[event.app]
            guard defaults != nil || !event.lifecycle.isEmpty else { return .success((event, instance)) }
            guard context.featureLevel.supports(.lifecycleFields) else {
                guard !event.lifecycle.isEmpty else { return .success((event, instance)) }
                return .failure(Fault(.upgradeIncomplete, "lifecycle fields need all nodes to be upgraded"))
            }
            let policy = LifecyclePolicy(defaults: defaults ?? LifecycleOptions(), now: now.wallMilliseconds)
            return policy.apply(to: event).flatMap { dated in
                // The limits on a start must also hold with its date.
                if dated.event == .start, let fault = starts.limitFault(for: dated, name) { return .failure(fault) }
                return .success((dated, instance))
            }
        }
    }

    /// A start that only adds devices does not become the newest record, so it postpones that record's automatic end.
    private func scheduleIdleEnd(of name: Name, at seconds: Int64) {
        if let former = name.idleEndMilliseconds, former < seconds * 1000 {
            name.setIdleEnd(atSeconds: seconds)
            buffer.touchRecord(name)
        }
        retention.idleEnds.watch(name)
    }

    /// Why an event is refused, or which instance takes it.
    private func check(_ event: PublishInput, _ key: Key, _ name: Name?) -> Result<UInt32, Fault> {
        guard (1...RecordFields.nameBytesMax).contains(event.eventID.count),
            event.producer.count <= RecordFields.nameBytesMax, event.payload.count <= RecordFields.payloadBytesMax
        else { return .failure(Fault(.badField, "event ID, producer or payload is too long")) }
        guard !buffer.storeIsFailing else { return .failure(Fault(.notStored, "disk writes are failing")) }
        let shard = name.map { $0.shard } ?? shards.shard(of: key)
        guard shards.serves(shard), name?.isLeavingWithAlert != true else { return .failure(Fault(.shardMoves)) }
        guard buffer.backlog < context.settings.pendingRepliesMax,
            buffer.heldCount(of: shard) < context.settings.pendingRepliesPerShardMax
        else {
            return .failure(Fault(.overloaded, "too many requests are waiting for disk writes"))
        }
        guard Int(event.app) < context.settings.apps.count else { return .failure(Fault(.unknownApp)) }
        if name == nil, let fault = keys.refusalToBegin(event.producer, event.namesMax) { return .failure(fault) }
        // A channel exists before its first event, and may have subscribers.
        if name == nil, key.kind == .activity, let fault = context.memoryRoom.refusal { return .failure(fault) }
        if key.kind == .channel, keys.channels[key]?.takesEvents != true { return .failure(Fault(.unknownChannel)) }
        if let name, name.deletion.isUnderWay(now: now) {
            return .failure(Fault(.overloaded, "the channel is being deleted"))
        }
        if let fault = EventTimes.fault(event, now: now.wallMilliseconds) { return .failure(fault) }
        if let audience = event.audience, !audience.isShort {
            return .failure(Fault(.badField, "has more than \(DeviceName.bytesMax) bytes", at: "attributes-type"))
        }
        if event.event == .start, let fault = starts.limitFault(for: event, name) { return .failure(fault) }
        return instance(for: event, name)
    }

    /// The instance that an event is for, or why it is refused.
    private func instance(for event: PublishInput, _ name: Name?) -> Result<UInt32, Fault> {
        if let asked = event.instance, asked == 0 {
            return .failure(Fault(.badField, "must be 1 or higher", at: "instance"))
        }
        guard let name else { return .success(event.instance ?? 1) }
        if context.mutant == .endNotFinal, name.hasEnded { return .success(name.instance) }
        let joins = event.audience != nil && starts.records[name]?.isJoined(by: event, now: now) == true
        switch joins ? .startedAlready : name.chooseInstance(for: event) {
        case .refused(let fault): return .failure(fault)
        case .startedAlready:
            return starts.refusal(toAdd: event, to: name).map { .failure($0) } ?? .success(name.instance)
        case .first(let instance): return .success(instance)
        case .next(let instance), .running(let instance):
            if instance != name.instance, let plan = starts.records[name],
                starts.channels.needsEnd(of: plan) || starts.eventFallbacks.needs(plan)
            {
                return .failure(Fault(.overloaded, "the previous instance is still ending; retry in a second"))
            }
            let lack = name.lackOfPlace(for: event, beginsInstance: instance != name.instance, now: now)
            return lack.map { .failure(Fault(.overloaded, $0)) } ?? .success(instance)
        }
    }

    private func accept(_ event: PublishInput, _ name: Name, instance: UInt32) -> Acknowledgement {
        let addsAudience = event.audience != nil && name.newest != nil && instance == name.instance
        let (epoch, copies) = (shards[name.shard].epoch, shards[name.shard].copies)
        let sending =
            addsAudience
            ? name.acceptAddedStart(event, epoch: epoch, now: now)
            : replaceState(with: event, name, instance: instance)
        sending.noteAccepted(inBatch: buffer.batchNumber)
        outbox.counters.accepted += 1
        if context.mutant != .eventIsNoUse { retention.noteUse(name, notBefore: event.notBeforeMilliseconds) }
        if sending.isPushToStart { starts.add(sending, event, to: name) }
        if sending.isEnd { starts.noteEnd(of: name) }
        if let lifecycle = event.storedLifecycle { scheduleIdleEnd(of: name, at: lifecycle.idleEndSeconds) }
        var answer = Acknowledgement(
            eventID: event.eventID, version: sending.record.version, instance: instance, copies: copies,
            isRepeated: false, outcome: .accepted)
        if context.settings.traces {
            let id = TraceID(sending, of: name)
            answer.keyHash = id.key
            outbox.emit(.stage(id, .accepted(sending.record, ticket: name.tickets.first)))
        }
        return answer
    }

    /// Makes the event the newest record.
    private func replaceState(with event: PublishInput, _ name: Name, instance: UInt32) -> Sending {
        let isNext = instance != name.instance && name.newest != nil
        if isNext { retention.forgetOldQuarantined(name) }
        if isNext || name.newest == nil { retention.forgetStarts(name, before: instance) }
        if name.newest?.isPushToStart == true { starts.preserveStart(of: name) }
        access.endHold(of: name)
        settler.settleWhatIsOver(name)
        let (beside, newest) = (name.beside.flatMap(ifUrgent), name.newest.flatMap(ifUrgent))
        let rule: KeyTimestamps.Rule = context.effective(conflation.makeWay(name, for: event))
        let replacesUrgent = beside != nil && beside !== name.beside || newest != nil && newest !== name.beside
        let priority = replacesUrgent && !event.waits(now) ? 10 : event.priority
        starts.noteCreator(name, event.producer)
        if isNext { name.closeInstance(nextTicket: keys.makeTicket(for: name), now: now) }
        let epoch = shards[name.shard].epoch
        let sending = name.accept(event, instance: instance, epoch: epoch, rule: rule, priority: priority, now: now)
        // The name remembers no more events than these, so it cannot follow more either.
        if name.unsettled.count > RecentEvents.countMax,
            let oldest = name.unsettled.first(where: { $0 !== name.beside && !$0.isPushToStart })
        {
            outbox.counters.followingDropped += 1
            settler.conclude(oldest, of: name, .unknown)
        }
        buffer.touchRecord(name)
        monitor.noteUnsent(name, since: now.bootMilliseconds)
        scheduler.requestTurn(name)
        return sending
    }

    private func ifUrgent(_ sending: Sending) -> Sending? { sending.passesOnPriority(now: now) ? sending : nil }
}

extension Moment {
    /// The wall clock in whole seconds.
    var wallSeconds: Int64 { wallMilliseconds / 1000 }
}
