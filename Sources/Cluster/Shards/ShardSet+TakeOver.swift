import Delivery
import Wire

/// How a new owner reads, merges and opens its epoch.
extension ShardSet {
    /// The batches up to this one are durable here.
    public mutating func stored(upTo batch: UInt64, now: Int64, into effects: inout [ShardEffect]) {
        while let change = ownChanges.first, change.batch <= batch {
            ownChanges.removeFirst()
            let index = Int(change.shard)
            guard isOpen(index, change.epoch) else { continue }
            shards[index].ownDurable = max(shards[index].ownDurable, change.count)
            scheduleCheck(index)
        }
        while let promise = promises.first, promise.batch <= batch {
            promises.removeFirst()
            let index = Int(promise.shard)
            guard shards[index].isLeading, shards[index].epoch == promise.epoch else { continue }
            // An owner with no other replica to read has already opened the epoch, but must still ask its learners.
            ask(index)
            guard shards[index].stage == .promising else { continue }
            shards[index].stage = .asking
            evaluate(index)
        }
        checkAll(into: &effects)
    }

    /// Queues a promise request for every member whose watermark is unknown.
    mutating func ask(_ index: Int) {
        for member in shards[index].members where member.state == .unknown {
            peers[member.peer].toAsk.append(UInt16(truncatingIfNeeded: index))
            peers[member.peer].mayBeUnknown = true
        }
    }

    mutating func flushQuestions(_ place: Int, now: Int64, into effects: inout [ShardEffect]) {
        if !peers[place].toAsk.isEmpty {
            // The placement may have changed since these shards were queued, and only an owner may ask.
            let requests = peers[place].toAsk.filter { shards[Int($0)].isLeading }.map {
                PromiseRequest(shard: $0, epoch: shards[Int($0)].epoch)
            }
            peers[place].toAsk = []
            if !requests.isEmpty { effects.append(.send(.promise(requests), to: peers[place].node)) }
            if peers[place].askAt <= now {
                peers[place].askDelay = settings.promiseRetryMilliseconds
                peers[place].askAt = now + peers[place].askDelay
            }
            retryAt = min(retryAt, peers[place].askAt)
        }
        if !peers[place].wanted.isEmpty {
            effects.append(.send(.rowsWanted(peers[place].wanted), to: peers[place].node))
            peers[place].wanted = []
        }
    }

    // MARK: On the replica

    /// Answers an owner's promise requests with this node's watermarks, once the promises are durable.
    mutating func promise(_ requests: [PromiseRequest], from place: Int, into effects: inout [ShardEffect]) {
        var writes: [StoreWrite] = []
        var answers: [PromiseAnswer] = []
        answers.reserveCapacity(requests.count)
        for request in requests {
            guard request.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let index = Int(request.shard)
            // Nobody else can have an epoch that the placement gave to this node.
            guard !(shards[index].epoch == request.epoch && shards[index].entry.owner == me) else { continue }
            if request.epoch > shards[index].promised, request.epoch >= shards[index].epoch {
                fence(index, into: &effects)
                dropArrival(request.shard)
                shards[index].promised = request.epoch
                writes.append(stateRow(index))
            }
            answers.append(
                PromiseAnswer(
                    shard: request.shard, epoch: max(shards[index].promised, shards[index].epoch),
                    watermark: shards[index].table.watermark, isValid: shards[index].table.isValid))
        }
        if !writes.isEmpty { effects.append(.store(writes)) }
        if !answers.isEmpty { effects.append(.sendAfterStored(.promised(answers), to: peers[place].node)) }
    }

    // MARK: On the new owner

    /// Records a member's promises and watermarks, and closes shards for which it knows a higher epoch.
    mutating func promised(_ answers: [PromiseAnswer], from place: Int, into effects: inout [ShardEffect]) {
        for answer in answers {
            guard answer.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let index = Int(answer.shard)
            guard shards[index].isLeading, let member = shards[index].members.place(of: place) else { continue }
            if answer.epoch > shards[index].epoch {
                fence(index, into: &effects)
                continue
            }
            guard answer.epoch == shards[index].epoch, shards[index].members[member].state == .unknown else { continue }
            shards[index].members[member].notePromise(answer)
            if shards[index].isOpen { bringInStep(index, member) } else { evaluate(index) }
        }
    }

    /// Queues a shard so that `endTurn` tries to advance its take-over.
    mutating func evaluate(_ index: Int) {
        guard !shards[index].isToEvaluate else { return }
        shards[index].isToEvaluate = true
        toEvaluate.append(index)
    }

    mutating func evaluateAll(batch: UInt64, now: Int64, into effects: inout [ShardEffect]) {
        guard !toEvaluate.isEmpty else { return }
        let indices = toEvaluate
        toEvaluate = []
        var writes: [StoreWrite] = []
        for index in indices {
            shards[index].isToEvaluate = false
            advanceTakeOver(index, batch: batch, now: now, writes: &writes)
        }
        if !writes.isEmpty { effects.append(.store(writes)) }
    }

    private mutating func advanceTakeOver(_ index: Int, batch: UInt64, now: Int64, writes: inout [StoreWrite]) {
        switch shards[index].stage {
        case .promising:
            guard shards[index].readsNobodyElse(mutant: settings.mutant) else { return }
        case .asking, .fetching:
            break
        default:
            return
        }
        guard shards[index].hasReadEnough(me: me, mutant: settings.mutant) else {
            shards[index].stage = shards[index].stage == .promising ? .promising : .asking
            return
        }
        if let source = shards[index].memberAhead(mutant: settings.mutant) {
            fetch(index, from: source, now: now)
        } else {
            open(index, batch: batch, now: now, writes: &writes)
        }
    }

    /// Continues a take-over without its read quorum, because an operator accepts the loss of the silent members'
    /// copies. The most advanced table available, possibly this node's, is used. Does nothing unless the shard is
    /// asking or fetching.
    public mutating func acceptLoss(_ shard: UInt16) {
        guard shard <= Shard.registry else { return }
        let index = Int(shard)
        guard shards[index].stage == .asking || shards[index].stage == .fetching else { return }
        shards[index].acceptsLoss = true
        shards[index].isPartial = true
        evaluate(index)
    }

    private mutating func fetch(_ index: Int, from member: Int, now: Int64) {
        let place = shards[index].members[member].peer
        guard shards[index].stage != .fetching || shards[index].source != place else { return }
        shards[index].stage = .fetching
        shards[index].source = place
        shards[index].sourceSince = now
        retryAt = min(retryAt, now + fetchMilliseconds)
        let isWhole = !shards[index].table.isValid || settings.mutant == .lowestWatermarkWins
        peers[place].wanted.append(
            RowsRequest(
                shard: UInt16(truncatingIfNeeded: index), epoch: shards[index].epoch,
                watermark: isWhole ? .zero : shards[index].table.watermark))
    }

    /// How long a transfer may go without progress before it is abandoned, in milliseconds.
    var fetchMilliseconds: Int64 { settings.promiseRetryMilliseconds * 5 }

    /// Writes the first change of the epoch. From here on this node's table is authoritative.
    private mutating func open(_ index: Int, batch: UInt64, now: Int64, writes: inout [StoreWrite]) {
        let epoch = shards[index].epoch
        shards[index].openEpoch(batch: batch, uncommittedMax: settings.uncommittedMax)
        ownChanges.append(
            OwnChange(batch: batch, shard: UInt16(truncatingIfNeeded: index), epoch: epoch, count: 1))
        writes.append(stateRow(index))
        for member in shards[index].members.indices where shards[index].members[member].state == .answered {
            bringInStep(index, member)
        }
        if settings.mutant == .epochNotOpened {
            shards[index].ownDurable = 1
            shards[index].committed = 1
        }
        scheduleCheck(index)
    }

    /// Sends a member whose watermark is known the rows that it lacks, then streams every change to it.
    mutating func bringInStep(_ index: Int, _ member: Int) {
        guard shards[index].members[member].getsCopies else { return }
        let held = shards[index].members[member]
        let watermark = shards[index].table.watermark
        let fits = held.isValid && !held.needsWhole
        if fits, held.watermark == watermark {
            shards[index].members[member].matched = watermark.count
            stream(index, member)
            scheduleCheck(index)
        } else if fits, watermark.count == 1, held.watermark == shards[index].table.base {
            stream(index, member)
            peers[held.peer].sections.append(
                CopySection(
                    shard: UInt16(truncatingIfNeeded: index), version: watermark, previous: held.watermark,
                    purge: shards[index].table.purge, rows: []))
        } else {
            queueRows(index, member)
        }
    }

    /// From here on every change goes to the member as it is made.
    mutating func stream(_ index: Int, _ member: Int) {
        shards[index].members[member].state = .streaming
        shards[index].members[member].since = peers[shards[index].members[member].peer].stream + 1
    }

    // MARK: Committed

    /// Whether this node assigns versions in this epoch.
    func isOpen(_ index: Int, _ epoch: UInt64) -> Bool { shards[index].isOpen && shards[index].epoch == epoch }

    /// Puts a shard on the list of those whose changes may have become committed.
    mutating func scheduleCheck(_ index: Int) {
        guard !shards[index].isToCheck else { return }
        shards[index].isToCheck = true
        toCheck.append(index)
    }

    mutating func checkAll(into effects: inout [ShardEffect]) {
        guard !toCheck.isEmpty else { return }
        let indices = toCheck
        toCheck = []
        for index in indices {
            shards[index].isToCheck = false
            guard shards[index].isOpen else { continue }
            check(index, into: &effects)
            reportMembers(index)
        }
    }

    private mutating func check(_ index: Int, into effects: inout [ShardEffect]) {
        let needed = settings.mutant == .copiesOnOwnerOnly ? 1 : shards[index].entry.copiesNeeded
        shards[index].advanceCommitted(copiesNeeded: needed)
        guard shards[index].committed > 0 else { return }
        let shard = UInt16(truncatingIfNeeded: index)
        let batch = shards[index].takeCommitted()
        if shards[index].stage == .opening {
            shards[index].stage = .active
            counters.activations += 1
            openProgress.active.append(Progress.ShardEpoch(shard: shard, epoch: shards[index].epoch))
            effects.append(.activated(shard: shard, epoch: shards[index].epoch))
        } else if let batch {
            effects.append(.committed(shard: shard, upTo: batch))
        }
    }
}
