import Codes
import Delivery
import LiveActivity
import Wire

/// Replicate: an event becomes the newest record of its name.
extension OwnerCore {
    mutating func publish(_ event: PublishInput, now: Moment, into effects: inout [CoreEffect]) {
        let key = event.key.base
        let slot = index[key]
        if let slot, let known = repeated(event, slot, now: now) {
            guard case .success(let answer) = known else {
                return refuse(event.origin, .reusedID, at: "id", into: &effects)
            }
            counters.repeated += 1
            guard !storeIsFailing else { return refuseNotStored(event.origin, into: &effects) }
            return answerAfterWrites(slots[slot].shard, event.origin, .acknowledged(answer), into: &effects)
        }
        switch check(event, key, slot, now: now) {
        case .failure(let fault): refuse(event.origin, fault.code, fault.detail, at: fault.place, into: &effects)
        case .success(let instance):
            guard let slot = slot ?? makeSlot(key, app: event.app) else {
                return refuse(event.origin, .overloaded, Self.full, into: &effects)
            }
            let answer = accept(event, slot, instance: instance, now: now, into: &effects)
            answerAfterWrites(slots[slot].shard, event.origin, .acknowledged(answer), into: &effects)
        }
    }

    /// Publishes one event to two names. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    mutating func publish(
        _ channel: PublishInput, and activity: PublishInput, now: Moment, into effects: inout [CoreEffect]
    ) {
        var answers: [Acknowledgement] = []
        var halves: [(event: PublishInput, slot: Int?, instance: UInt32)] = []
        for event in [channel, activity] {
            let key = event.key.base
            let slot = index[key]
            if let slot, let known = repeated(event, slot, now: now) {
                guard case .success(let answer) = known else {
                    return refuse(channel.origin, .reusedID, at: "id", into: &effects)
                }
                answers.append(answer)
                continue
            }
            switch check(event, key, slot, now: now) {
            case .failure(let fault):
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                return refuse(channel.origin, fault.code, fault.detail, at: place, into: &effects)
            case .success(let instance): halves.append((event, slot, instance))
            }
        }
        guard !storeIsFailing else { return refuseNotStored(channel.origin, into: &effects) }
        guard index.count + halves.count(where: { $0.slot == nil }) <= settings.keysMax else {
            return refuse(channel.origin, .overloaded, Self.full, into: &effects)
        }
        counters.repeated += UInt64(answers.count)
        for half in halves {
            guard let slot = half.slot ?? makeSlot(half.event.key.base, app: half.event.app) else { continue }
            let answer = accept(half.event, slot, instance: half.instance, now: now, into: &effects)
            if half.event.key.kind == .channel { answers.insert(answer, at: 0) } else { answers.append(answer) }
        }
        guard answers.count == 2, let first = index[channel.key.base], let second = index[activity.key.base] else {
            return
        }
        let reply = Reply.acknowledgedBoth(channel: answers[0], activity: answers[1])
        afterWrites(
            slots[first].shard, and: slots[second].shard, .reply(origin: channel.origin, reply), into: &effects)
    }

    private static let full = "the node holds as many names as it may"

    /// Why an event is refused, or which instance takes it.
    private func check(
        _ event: PublishInput, _ key: Key, _ slot: Int?, now: Moment
    ) -> Result<UInt32, Fault> {
        guard (1...RecordCodec.nameBytesMax).contains(event.eventID.count),
            event.producer.count <= RecordCodec.nameBytesMax, event.payload.count <= RecordCodec.payloadBytesMax
        else { return .failure(Fault(.badField, "event ID, producer or payload is too long")) }
        guard !storeIsFailing else { return .failure(Fault(.notStored, "the disk does not take writes")) }
        let shard = slot.map { slots[$0].shard } ?? shard(of: key)
        guard owns(shard) else { return .failure(Fault(.shardMoves)) }
        guard gate.count < settings.pendingRepliesMax, gate.count(of: shard) < settings.pendingRepliesPerShardMax else {
            return .failure(Fault(.overloaded, "too many answers wait for the disk"))
        }
        guard Int(event.app) < settings.apps.count else { return .failure(Fault(.unknownApp)) }
        if slot == nil, let fault = refusalToBegin(event.producer, event.namesMax) { return .failure(fault) }
        if key.kind == .channel, channels[key]?.takesEvents != true { return .failure(Fault(.unknownChannel)) }
        if let slot, slots[slot].lifetime.isBeingDeleted(now: now) {
            return .failure(Fault(.overloaded, "its channel is being deleted"))
        }
        if let fault = EventTimes.fault(event, now: now.wallMilliseconds) { return .failure(fault) }
        if let audience = event.audience, !audience.isShort {
            return .failure(Fault(.badField, "has more than \(DeviceName.bytesMax) bytes", at: "attributes-type"))
        }
        return instance(for: event, slot, now: now)
    }

    /// Promise 8: a repeated event ID gets the same answer and nothing is sent again. The same ID with a different
    /// payload is refused, because acknowledging it would silently drop a new state.
    private func repeated(_ event: PublishInput, _ slot: Int, now: Moment) -> Result<Acknowledgement, Fault>? {
        guard settings.mutant != .repeatsForgotten, let known = slots[slot].earlierEvent(withIDOf: event, now: now)
        else { return nil }
        guard known.content == RecentEvents.content(of: event.payload, event.layout) else {
            return .failure(Fault(.reusedID))
        }
        let place = shards[Int(slots[slot].shard)]
        return .success(
            Acknowledgement(
                eventID: event.eventID, version: Version(epoch: place.epoch, sequence: known.sequence),
                instance: known.instance, copies: place.copies, isRepeated: true, outcome: known.outcome))
    }

    /// The instance that an event is for, or why it is refused.
    private func instance(for event: PublishInput, _ slot: Int?, now: Moment) -> Result<UInt32, Fault> {
        if let asked = event.instance, asked == 0 {
            return .failure(Fault(.badField, "counts from 1", at: "instance"))
        }
        guard let slot else { return .success(event.instance ?? 1) }
        if settings.mutant == .endNotFinal, slots[slot].hasEnded { return .success(slots[slot].record!.instance) }
        switch slots[slot].chooseInstance(for: event) {
        case .refused(let fault): return .failure(fault)
        case .startedAlready:
            return .failure(
                wasDismissed(slot, event) ? Fault(.dismissed) : Fault(.superseded, "it has started already"))
        case .first(let instance): return .success(instance)
        case .next(let instance): return next(instance, slot, now: now)
        case .running(let instance):
            if event.event == .update, hasStartWithoutPlace(slot, now: now) {
                return .failure(Fault(.overloaded, "the start waits for the end of the instance before"))
            }
            if event.waits(now), hasStateWithoutPlace(slot, now: now) {
                return .failure(Fault(.overloaded, "what came before the state that stands until then has not left"))
            }
            return .success(instance)
        }
    }

    /// Refuses a new instance while two ends are undelivered: only one fits beside the newest record, and an end is
    /// never dropped.
    private func next(_ instance: UInt32, _ slot: Int, now: Moment) -> Result<UInt32, Fault> {
        guard holdsEnd(slot, now: now), let newest = slots[slot].record, isAwaited(newest, slot)
        else { return .success(instance) }
        return .failure(Fault(.overloaded, "the ends of two instances are still on their way"))
    }

    /// Whether the newest record is an unreleased start and the place beside the newest is taken. An update accepted
    /// now would replace the start, which would then never be sent.
    private func hasStartWithoutPlace(_ slot: Int, now: Moment) -> Bool {
        guard !importants.isEmpty, let held = importants[slot], slots[slot].hasWaitingStart else { return false }
        let isWaiting = !held.isHanded || catchUps[slot]?.wantsImportant == true
        return holdsEnd(slot, now: now)
            || isWaiting && !held.record.isExpired(atMilliseconds: now.wallMilliseconds)
    }

    /// Whether a producer's `count` has reached its limit `most`. The limit assumes an even share of the shards, so it
    /// grows in proportion while this node also serves the shards of nodes that are down.
    func hasReached(_ most: Int, _ count: Int) -> Bool {
        guard count >= most else { return false }
        let share = Int(Shard.count)
        return count >= most * max(share, shardCount * membersCount) / share
    }

    /// The refusal for a producer that has reached its limit of names on this node; nil below the limit.
    func refusalToBegin(_ producer: [UInt8], _ most: Int) -> Fault? {
        guard hasReached(most, namesByProducer[producer]) else { return nil }
        return Fault(.producerLimit, "it has begun \(most) names that are kept here", at: "names")
    }

    /// Records the producer that created the name, unless one is recorded already.
    mutating func noteCreator(_ slot: Int, _ producer: [UInt8]) {
        guard slots[slot].setCreator(producer) else { return }
        namesByProducer.add(producer)
        dismissalsByProducer.add(producer, starts[slot]?.dismissals ?? 0)
    }

    /// Allocates a slot for a new name; nil when the node is full or does not own the name's shard.
    mutating func makeSlot(_ key: Key, app: UInt16) -> Int? {
        let shard = shard(of: key)
        guard index.count < settings.keysMax, owns(shard) else { return nil }
        return makeSlot(key, app: app, shard)
    }

    /// Allocates a slot in the given shard without checking limits.
    mutating func makeSlot(_ key: Key, app: UInt16, _ shard: UInt16) -> Int {
        let place = freeSlots.popLast() ?? slots.count
        let ticket = makeTicket(slot: place)
        var slot = KeySlot(key: key, account: account(of: key, app: app), shard: shard, tickets: Tickets(first: ticket))
        slot.followers.channel = liveChannel(key, app: app)
        slot.followers.formerChannels = formerChannels(key, app: app)
        slot.lastStamp = shards[Int(shard)].forgottenStamp
        slot.position = shards[Int(shard)].slots.count
        if place == slots.count { slots.append(slot) } else { slots[place] = slot }
        shards[Int(shard)].slots.append(Int32(truncatingIfNeeded: place))
        index[key] = place
        return place
    }

    mutating func freeSlot(_ slot: Int) {
        vacate(slot)
        freeSlots.append(slot)
    }

    /// Clears a slot without making it available for reuse. Later lane reports for it are ignored.
    mutating func vacate(_ slot: Int) {
        misses[slot] = nil
        stragglers[slot] = nil
        tokenless.remove(slot)
        withheld[slot] = nil
        index[slots[slot].key] = nil
        namesByProducer.remove(slots[slot].creator)
        slots[slot].vacate()
    }

    /// A new, unique ticket: a serial number in the high 32 bits and the slot's number in the low 32.
    mutating func makeTicket(slot: Int) -> UInt64 {
        lastTicketSerial += 1
        return lastTicketSerial << 32 | UInt64(slot)
    }

    private mutating func accept(
        _ event: PublishInput, _ slot: Int, instance: UInt32, now: Moment, into effects: inout [CoreEffect]
    ) -> Acknowledgement {
        let isNext = instance != slots[slot].instance && slots[slot].hasRecord
        if isNext { forgetStarts(slot, into: &effects) }
        if !withheld.isEmpty { withheld[slot] = nil }
        if event.event == .end, !importants.isEmpty { dropWaitingStart(slot, into: &effects) }
        let unhanded = makeWay(slot, for: event, now: now, into: &effects)
        counters.accepted += 1
        noteCreator(slot, event.producer)
        let stamp = nextStamp(slot, unhanded: unhanded, now: now)
        let place = Int(slots[slot].shard)
        if isNext { slots[slot].closeInstance(nextTicket: makeTicket(slot: slot), now: now) }
        let version = slots[slot].accept(event, instance: instance, epoch: shards[place].epoch, stamp: stamp, now: now)
        if isNext { settleUnofferedEnd(slot, into: &effects) }
        let droppedOldest = slots[slot].track(event, sequence: version.sequence)
        if droppedOldest { counters.followingDropped += 1 }
        touchRecord(slot)
        noteUse(slot, now: now, notBefore: event.notBeforeMilliseconds)
        noteUnsent(slot, since: now.bootMilliseconds)
        requestRelease(slot, now: now)
        if settings.traces {
            let stage = TraceStage.replicated(copies: shards[place].copies)
            afterWrites(slots[slot].shard, .stage(eventID: event.eventID, stage), into: &effects)
        }
        return Acknowledgement(
            eventID: event.eventID, version: version, instance: instance, copies: shards[place].copies,
            isRepeated: false, outcome: .accepted)
    }

    /// An instance that ends before its start has left is not started.
    private mutating func dropWaitingStart(_ slot: Int, into effects: inout [CoreEffect]) {
        guard let place = importants[slot], place.record.event == .start, !place.isHanded else { return }
        leavePlace(slot, place, into: &effects)
    }

    /// Moves or drops the record that is about to be replaced. Returns a stamp that the new record may reuse, if any.
    private mutating func makeWay(
        _ slot: Int, for next: PublishInput, now: Moment, into effects: inout [CoreEffect]
    ) -> Int64? {
        guard let newest = slots[slot].newest else { return nil }
        let handed = slots[slot].isHanded
        let hasWaited = !handed && (newest.notBeforeMilliseconds ?? .min) > now.wallMilliseconds
        let waits = next.waits(now)
        let freed = waits ? nil : endStanding(slot, into: &effects)
        let stands = waits && !hasWaited && newest.event == .update
        // A start must reach the devices before the updates that follow it, unless the end comes first.
        let isCancelledStart = newest.event == .start && next.event == .end && !handed
        if stands || newest.keepsPlace && !isCancelledStart && !(handed && wasReleasedToNobody(slot)) {
            let old = slots[slot].record!
            // Only a new instance can follow an end, so an end scheduled for later is kept and sent early.
            if !old.isExpired(atMilliseconds: now.wallMilliseconds), !hasWaited || old.event == .end,
                keepPlace(slot, old, handed: handed, stands: stands, now: now, into: &effects)
            {
                return nil
            }
        }
        if !catchUps.isEmpty { dropCatchUp(slot, into: &effects) }
        guard let active = slots[slot].active.index(of: newest.sequence) else { return nil }
        if !handed {
            counters.conflated += 1
            conclude(slot, active, .superseded, afterWrites: true, into: &effects)
            // Reuse the stamp of a record that was never sent, or a fast producer would push stamps ahead of the clock.
            if let freed { slots[slot].lastStamp = freed }
            return freed ?? slots[slot].unhandedStamp
        }
        // The record was released without followers, so no lane will report on it.
        if slots[slot].active[active].tally.offered == 0 {
            conclude(slot, active, .superseded, afterWrites: true, into: &effects)
        }
        return nil
    }

    /// Whether the newest record was released without followers, so that no lane will report on it. Tokens registered
    /// since need only the latest state, unless this record is the end of their instance.
    private func wasReleasedToNobody(_ slot: Int) -> Bool {
        guard let record = slots[slot].record, slots[slot].isUnoffered(record) else { return false }
        guard record.event == .end else { return catchUps[slot]?.newest.isForAll != true }
        return catchUps[slot] == nil && slots[slot].destinations(of: record).isEmpty
    }

    /// Tries to move an important record, an end, or a standing state to the place beside the newest. The oldest
    /// waiting record keeps that place, but yields it to an end.
    private mutating func keepPlace(
        _ slot: Int, _ old: Record, handed: Bool, stands: Bool, now: Moment, into effects: inout [CoreEffect]
    ) -> Bool {
        guard stands || isAwaited(old, slot) else { return false }
        if let held = importants[slot] {
            let isWaiting = !held.isHanded || catchUps[slot]?.wantsImportant == true
            let isOver = !isWaiting || held.record.isExpired(atMilliseconds: now.wallMilliseconds)
            // An end keeps the place until all its tokens have it, and displaces any other kind of record.
            guard !holdsEnd(slot, now: now), old.event == .end || isOver && (stands || !handed) else { return false }
            leavePlace(slot, held, into: &effects)
        }
        let isFormerEnd = old.event == .end && slots[slot].key.kind == .activity
        importants[slot] = ImportantPlace(
            record: old, ticket: slots[slot].tickets.current, isHanded: handed,
            handedAtMilliseconds: slots[slot].handedAtMilliseconds, batch: openBatch,
            isStored: !handed || isFormerEnd || stands, stands: stands)
        if var catchUp = catchUps[slot] {
            // Newly registered tokens skip the older record, unless it is their instance's end or the standing state.
            catchUp.moveNewestAside(keepingUncounted: isFormerEnd || stands)
            catchUps[slot] = catchUp.isEmpty ? nil : catchUp
        }
        writeImportant(slot)
        return true
    }

    /// Evicts the record beside the newest. Sends of it that have not reached a lane count as superseded.
    mutating func leavePlace(_ slot: Int, _ held: ImportantPlace, into effects: inout [CoreEffect]) {
        let dropped = catchUps[slot]?.important.take() ?? CatchUp.Queue()
        if dropped.isForAll || !held.isHanded {
            conclude(slot, eventOf: held.record, .superseded, afterWrites: true, into: &effects)
        } else {
            skip(dropped.counted, as: .superseded, slot, sequence: held.record.version.sequence, into: &effects)
        }
        clearImportant(slot)
    }

    /// Writes the record beside the newest, if it is of use after a restart.
    mutating func writeImportant(_ slot: Int) {
        guard let place = importants[slot], place.isStored else { return }
        writeNamed(slot, .important, RecordCodec.encode(place.record, recent: RecentEvents()))
    }

    /// Frees the place beside the newest, and its row.
    mutating func clearImportant(_ slot: Int) {
        guard let place = importants.removeValue(forKey: slot), place.isStored else { return }
        writeNamed(slot, .important, nil)
    }

    /// Destinations that were to catch up with the old record get the new one like all others.
    private mutating func dropCatchUp(_ slot: Int, into effects: inout [CoreEffect]) {
        guard var catchUp = catchUps[slot], let record = slots[slot].record else { return }
        let dropped = catchUp.newest.take()
        catchUps[slot] = catchUp.isEmpty ? nil : catchUp
        if dropped.isForAll {
            conclude(slot, eventOf: record, .superseded, afterWrites: true, into: &effects)
        } else {
            skip(dropped.counted, as: .superseded, slot, sequence: record.version.sequence, into: &effects)
        }
    }

    // MARK: Times

    mutating func noteUnsent(_ slot: Int, since milliseconds: Int64) {
        guard slots[slot].markUnsent(since: milliseconds) else { return }
        if unsent.count > 2 * index.count + 1024 {
            let known = slots
            unsent.keep { known[$0.slot].unsentSinceMilliseconds == $0.milliseconds }
        }
        unsent.append(TimeLine.Entry(slot: slot, ticket: slots[slot].tickets.current, milliseconds: milliseconds))
    }

    mutating func leaveShard(_ slot: Int) {
        let place = Int(slots[slot].shard)
        let position = slots[slot].position
        guard let last = shards[place].slots.popLast(), Int(last) != slot else { return }
        shards[place].slots[position] = last
        slots[Int(last)].position = position
    }
}

extension Moment {
    /// The wall clock in whole seconds.
    var wallSeconds: Int64 { wallMilliseconds / 1000 }
}
