import Codes
import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Replicate: an event becomes the newest record of its name.
extension OwnerCore {
    func publish(_ event: PublishInput) {
        let key = event.key.base
        let name = names[key]
        if let name, let known = repeated(event, name) {
            guard case .success(let answer) = known else {
                return refuse(event.origin, .reusedID, at: "id")
            }
            counters.repeated += 1
            guard !storeIsFailing else { return refuseNotStored(event.origin) }
            return afterWrites(of: name, .reply(origin: event.origin, .acknowledged(answer)))
        }
        switch check(event, key, name) {
        case .failure(let fault): refuse(event.origin, fault.code, fault.detail, at: fault.place)
        case .success(let instance):
            guard let name = name ?? makeName(key, app: event.app) else {
                return refuseAtKeyLimit(event.origin)
            }
            let answer = accept(event, name, instance: instance)
            answerAfterWrites(name.shard, event.origin, .acknowledged(answer))
        }
    }

    /// Publishes one event to two names. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    func publish(_ channel: PublishInput, and activity: PublishInput) {
        var answers: [Acknowledgement] = []
        var halves: [(event: PublishInput, name: Name?, instance: UInt32)] = []
        for event in [channel, activity] {
            let key = event.key.base
            let name = names[key]
            if let name, let known = repeated(event, name) {
                guard case .success(let answer) = known else {
                    return refuse(channel.origin, .reusedID, at: "id")
                }
                answers.append(answer)
                continue
            }
            switch check(event, key, name) {
            case .failure(let fault):
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                return refuse(channel.origin, fault.code, fault.detail, at: place)
            case .success(let instance): halves.append((event, name, instance))
            }
        }
        guard !storeIsFailing else { return refuseNotStored(channel.origin) }
        guard names.count + halves.count(where: { $0.name == nil }) <= settings.keysMax else {
            return refuseAtKeyLimit(channel.origin)
        }
        counters.repeated += UInt64(answers.count)
        for half in halves {
            guard let name = half.name ?? makeName(half.event.key.base, app: half.event.app) else { continue }
            let answer = accept(half.event, name, instance: half.instance)
            if half.event.key.kind == .channel { answers.insert(answer, at: 0) } else { answers.append(answer) }
        }
        guard answers.count == 2, let first = names[channel.key], let second = names[activity.key] else {
            return
        }
        for name in [first, second] { awaitSettlement(of: name) }
        let reply = Reply.acknowledgedBoth(channel: answers[0], activity: answers[1])
        if mutant == .secondHalfNotAwaited { return afterWrites(first.shard, .reply(origin: channel.origin, reply)) }
        afterWrites(
            first.shard, and: second.shard, .reply(origin: channel.origin, reply))
    }

    /// Why an event is refused, or which instance takes it.
    private func check(_ event: PublishInput, _ key: Key, _ name: Name?) -> Result<UInt32, Fault> {
        guard (1...RecordFields.nameBytesMax).contains(event.eventID.count),
            event.producer.count <= RecordFields.nameBytesMax, event.payload.count <= RecordFields.payloadBytesMax
        else { return .failure(Fault(.badField, "event ID, producer or payload is too long")) }
        guard !storeIsFailing else { return .failure(Fault(.notStored, "disk writes are failing")) }
        let shard = name.map { $0.shard } ?? shard(of: key)
        guard serves(shard), name?.isLeavingWithAlert != true else { return .failure(Fault(.shardMoves)) }
        guard backlog < settings.pendingRepliesMax, gate.count(of: shard) < settings.pendingRepliesPerShardMax else {
            return .failure(Fault(.overloaded, "too many requests are waiting for disk writes"))
        }
        guard Int(event.app) < settings.apps.count else { return .failure(Fault(.unknownApp)) }
        if name == nil, let fault = refusalToBegin(event.producer, event.namesMax) { return .failure(fault) }
        if key.kind == .channel, channels[key]?.takesEvents != true { return .failure(Fault(.unknownChannel)) }
        if let name, name.deletion.isUnderWay(now: now) {
            return .failure(Fault(.overloaded, "the channel is being deleted"))
        }
        if let fault = EventTimes.fault(event, now: now.wallMilliseconds) { return .failure(fault) }
        if let audience = event.audience, !audience.isShort {
            return .failure(Fault(.badField, "has more than \(DeviceName.bytesMax) bytes", at: "attributes-type"))
        }
        if event.event == .start, hasReached(event.startsMax, startCount(of: event.producer, name)) {
            let detail = "this node holds the producer's maximum of start records (update_tokens = \(event.startsMax))"
            return .failure(Fault(.producerLimit, detail, at: "update_tokens"))
        }
        return instance(for: event, name)
    }

    /// Promise 8: a repeated event ID is acknowledged and nothing is sent again. The same ID with a different
    /// payload is refused, because acknowledging it would silently drop a new state.
    private func repeated(_ event: PublishInput, _ name: Name) -> Result<Acknowledgement, Fault>? {
        guard mutant != .repeatsForgotten, let known = name.earlierEvent(withIDOf: event, now: now)
        else { return nil }
        guard known.content == RecentEvents.content(of: event.payload, event.layout) else {
            return .failure(Fault(.reusedID))
        }
        let (epoch, copies) = (shards[Int(name.shard)].epoch, shards[Int(name.shard)].copies)
        return .success(
            Acknowledgement(
                eventID: event.eventID, version: Version(epoch: epoch, sequence: known.sequence),
                instance: known.instance, copies: copies, isRepeated: true, outcome: known.outcome))
    }

    /// The instance that an event is for, or why it is refused.
    private func instance(for event: PublishInput, _ name: Name?) -> Result<UInt32, Fault> {
        if let asked = event.instance, asked == 0 {
            return .failure(Fault(.badField, "must be 1 or higher", at: "instance"))
        }
        guard let name else { return .success(event.instance ?? 1) }
        if mutant == .endNotFinal, name.hasEnded { return .success(name.instance) }
        switch name.chooseInstance(for: event) {
        case .refused(let fault): return .failure(fault)
        case .startedAlready:
            if wasDismissed(name, event) { return .failure(Fault(.dismissed)) }
            guard reachedNobody(name) else {
                return .failure(Fault(.superseded, "the activity is already running; send an update, or end it first"))
            }
            return .failure(
                Fault(.superseded, "the earlier start reached no device; end the activity, then start it again"))
        case .first(let instance): return .success(instance)
        case .next(let instance), .running(let instance):
            let lack = name.lackOfPlace(for: event, beginsInstance: instance != name.instance, now: now)
            return lack.map { .failure(Fault(.overloaded, $0)) } ?? .success(instance)
        }
    }

    private func accept(_ event: PublishInput, _ name: Name, instance: UInt32) -> Acknowledgement {
        let isNext = instance != name.instance && name.newest != nil
        if isNext {
            forgetOldQuarantined(name)
            forgetStarts(name)
        }
        if !withheld.isEmpty { withheld[name] = nil }
        settleWhatIsOver(name)
        let (beside, newest) = (name.beside.flatMap(ifUrgent), name.newest.flatMap(ifUrgent))
        let stamp = nextStamp(name, unused: makeWay(name, for: event))
        let replacesUrgent = beside != nil && beside !== name.beside || newest != nil && newest !== name.beside
        let priority = replacesUrgent && !event.waits(now) ? 10 : event.priority
        counters.accepted += 1
        noteCreator(name, event.producer)
        if isNext { name.closeInstance(nextTicket: names.makeTicket(for: name), now: now) }
        let (epoch, copies) = (shards[Int(name.shard)].epoch, shards[Int(name.shard)].copies)
        let sending = name.accept(event, instance: instance, epoch: epoch, stamp: stamp, priority: priority, now: now)
        sending.firstBatch = openBatch.number
        // The name remembers no more events than these, so it cannot follow more either.
        if name.unsettled.count > RecentEvents.countMax,
            let oldest = name.unsettled.first(where: { $0 !== name.beside })
        {
            counters.followingDropped += 1
            conclude(oldest, of: name, .unknown)
        }
        touchRecord(name)
        if mutant != .eventIsNoUse { noteUse(name, notBefore: event.notBeforeMilliseconds) }
        noteUnsent(name, since: now.bootMilliseconds)
        requestTurn(name)
        var answer = Acknowledgement(
            eventID: event.eventID, version: sending.record.version, instance: instance, copies: copies,
            isRepeated: false, outcome: .accepted)
        if settings.traces {
            let id = TraceID(sending, of: name)
            answer.keyHash = id.key
            effects.append(.stage(id, .accepted(sending.record, ticket: name.tickets.first)))
        }
        return answer
    }

    private func ifUrgent(_ sending: Sending) -> Sending? { sending.passesOnPriority(now: now) ? sending : nil }

    /// Moves or drops the record that is about to be replaced. Returns a stamp that the new record may reuse, if any.
    private func makeWay(_ name: Name, for next: PublishInput) -> Int64? {
        guard let old = name.newest else { return nil }
        // An instance that ends before its start has left is not started.
        if next.endsAtOnce(now), let beside = name.beside, beside.isStart, !beside.isReleased { dropBeside(name) }
        var freed = next.waits(now) ? nil : endStanding(name)
        if let alert = name.beside, next.replacesAlert(alert, now) {
            freed = alert.unusedStamp
            if !alert.isReleased { counters.conflated += 1 }
            dropBeside(name)
        }
        let fate = name.fateOfNewest(before: next, now: now)
        guard fate == .replaced else {
            dropBeside(name)
            name.moveAside(stands: fate == .stands)
            writeBeside(name)
            return nil
        }
        let unused = old.unusedStamp
        if !old.isReleased { counters.conflated += 1 }
        giveUp(old, of: name, as: .superseded)
        // Reuse the stamp of a record that was never sent, or a fast producer would push stamps ahead of the clock.
        guard let unused else { return nil }
        if let freed { name.lastStamp = freed }
        return freed ?? unused
    }

    /// Ends the standing state, because the newest record is due or an unscheduled one replaces it. Returns the
    /// standing record's stamp for reuse if the record is dropped unsent.
    @discardableResult func endStanding(_ name: Name) -> Int64? {
        guard let standing = name.standing else { return nil }
        standing.stands = false
        // An important record or an alert keeps its place until it has reached its followers.
        if standing.keepsPlace, name.isAwaited(standing) { return nil }
        let unused = standing.unusedStamp
        dropBeside(name)
        return unused
    }
}

extension Moment {
    /// The wall clock in whole seconds.
    var wallSeconds: Int64 { wallMilliseconds / 1000 }
}
