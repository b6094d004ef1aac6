import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import Wire

/// The core's thread of every node: its mailbox, its turns, and what its effects lead to.
extension World {
    /// Adds a message to a core's mailbox. The core processes the whole mailbox within a few milliseconds.
    mutating func post(_ mail: CoreMail, to node: SimulatedNode) {
        node.inbox.append(mail)
        wakeCore(node, at: time + dice.below(3))
    }

    mutating func wakeCore(_ node: SimulatedNode, at wanted: Int64) {
        guard let at = node.coreThread.wake(at: max(wanted, time)) else { return }
        agenda.plan(.turn(node.index, run: node.run), at: at)
    }

    mutating func turn(_ node: SimulatedNode) {
        guard node.coreThread.takeTurn(at: time) else { return }
        guard !node.coreThread.isStill(at: time) else { return wakeCore(node, at: node.coreThread.stillUntil) }
        let now = node.now(time)
        node.gateway.noteTime(now)
        let inbox = node.takeInbox()
        readRequests(node, now)
        for mail in inbox { hear(node, mail, now) }
        if node.gateway.gaps.isDue(now: now.bootMilliseconds) { lookForGaps(node, now) }
        node.gateway.watch(node.core, now: now)
        endTurn(node, now)
        spendTime(node)
    }

    private mutating func readRequests(_ node: SimulatedNode, _ now: Moment) {
        guard node.startGate.opens(node.core, now: now) else { return }
        while !node.unread.isEmpty { ask(node.unread.removeFirst(), node, now) }
    }

    /// Tells the gateway to which living members the node's sockets have no connection, so that it takes detours.
    private mutating func lookForGaps(_ node: SimulatedNode, _ now: Moment) {
        let apart = nodes.filter { other in
            other !== node
                && node.core.isOutOfReach(other.name) {
                    other.isUp && !network.isDisconnected(node.index, other.index, now: time)
                }
        }
        node.gateway.gaps.look(apart.map(\.name), now: now.bootMilliseconds)
    }

    private mutating func hear(_ node: SimulatedNode, _ mail: CoreMail, _ now: Moment) {
        switch mail {
        case .input(let input):
            if case .control(.coordination(.leaseRequest), _) = input, !node.core.hasQuorum(now: now) {
                node.turnedAwayAt = time
            }
            apply(input, node, now)
        case .stop(let isFinal):
            node.gateway.beginStop(isFinal: isFinal, node.core)
            carryOutGateway(node, now)
        case .client(let origin):
            node.unread.append(origin)
            readRequests(node, now)
        case .forward(let forward, let header):
            node.gateway.take(forward, header, node.core, now: now)
            carryOutGateway(node, now)
        case .forwarded(let response, let header):
            node.gateway.take(response, header, node.core, now: now)
            carryOutGateway(node, now)
        }
    }

    mutating func apply(_ input: NodeInput, _ node: SimulatedNode, _ now: Moment) {
        node.core.handle(input, now: now)
        carryOutCore(node, now)
    }

    mutating func endTurn(_ node: SimulatedNode, _ now: Moment) {
        if scheme.plan == .limits { measureMemory(node, now) }
        let forgettable = forgettableKeys(node)
        node.core.measureDemand(in: node.loop.budget, now: now)
        node.core.endTurn(now: now)
        carryOutCore(node, now)
        noteForgotten(of: forgettable, node, now)
        node.gateway.adjustCredit(waiting: node.core.owner.backlog)
        carryOutGateway(node, now)
        flushMesh(node)
        carryOutGateway(node, now)
        inspect(node)
        let next = node.nextDeadline
        checkRest(node, until: next, now)
        guard let next else { return }
        wakeCore(node, at: max(node.clock.time(ofBoot: next), time + 1))
    }

    /// I25: a core comes to rest. Here a turn that is due at once takes a millisecond; a real node would spin.
    private mutating func checkRest(_ node: SimulatedNode, until deadline: Int64?, _ now: Moment) {
        node.countTurn(isNextDue: deadline ?? .max <= now.bootMilliseconds)
        guard node.restlessTurns == 30 else { return }
        fail(.nodesFallSilent, node, "it spins, turn after turn, for \(node.core.overdueParts(now: now))")
    }

    // MARK: Effects

    mutating func carryOutCore(_ node: SimulatedNode, _ now: Moment) {
        var out = effects
        effects = []
        node.core.takeEffects(into: &out)
        for effect in out { carryOut(effect, node, now) }
        out.removeAll(keepingCapacity: true)
        effects = out
        carryOutGateway(node, now)
    }

    private mutating func carryOut(_ effect: NodeEffect, _ node: SimulatedNode, _ now: Moment) {
        charge(effect, to: node)
        switch effect {
        case .store(let batch, let writes, let isRetry):
            hash.mix(batch)
            for write in writes {
                hash.mix(parts: [[write.kind.rawValue], write.key] + (write.value.map { [$0] } ?? []))
            }
            trace(node, "stores batch \(batch), \(writes.count) rows\(isRetry ? ", again" : "")")
            if node.disk.write(batch, writes, isRetry: isRetry) { planCommit(node) }
        case .sendControl(let message, let target): sendControl(message, target, node)
        case .sendReplication(let message, let member): sendData(.replication(message), member, node)
        case .reply(let origin, let reply):
            replied(node, origin, reply)
            node.gateway.reply(origin, reply)
        case .receipt(let receipt):
            noteDelivered(receipt, by: node)
            if receipt.outcome == .unknown, let mark = EventMark(eventID: receipt.eventID) {
                let shard = shardNumber(ofProducer: half(mark, isChannel: receipt.key.kind == .channel).producer)
                for (item, places) in node.core.heldOffers(of: shard) { noteLateOffer(item, places) }
            }
            node.gateway.tell(receipt, now: now)
        case .notice, .stage: break
        case .offer(let item, let places):
            trace(node, "offers v\(item.sequence) of ticket \(item.ticket) to \(places.count)")
            notePartition(of: item, node)
            if !item.isRecall { spend(node, item, places, now) }
            noteLateOffer(item, places)
            if let story, !item.isRecall { noteStarts(item, places, by: node, in: story) }
            if scheme.plan == .fallbacks { noteAlertOffer(item, places) }
            post(.offer(item, places), toLoopOf: node)
        case .withdraw(let tickets):
            trace(node, "withdraws tickets \(tickets)")
            post(.withdraw(tickets), toLoopOf: node)
        case .lease(let lease):
            node.announce(lease, at: time)
            noteClock(of: node, lease)
            post(.lease(lease), toLoopOf: node)
        case .manage(let intent, let app, let operation): manage(node, intent, app: app, operation)
        case .clusterNotice(let notice): noticed(node, notice)
        case .drained:
            trace(node, "drained")
            node.gateway.refuseEvents()
            plan(.drained(node.index, run: node.run), after: dice.below(50))
        case .directoryIsOld:
            trace(node, "has an old directory")
            plan(.beginAnew(node.index, run: node.run, keepsDisk: false), after: 0)
        case .runIsOver:
            trace(node, "has been followed by a later run")
            plan(.beginAnew(node.index, run: node.run, keepsDisk: true), after: 0)
        }
    }

    private mutating func noticed(_ node: SimulatedNode, _ notice: ClusterNotice) {
        trace(node, "notice \(notice)")
        switch notice {
        case .removed: hearsOfRemoval(node)
        // The repair that follows would hide the fault from the comparison at rest. Mutants have checks of their own.
        case .digestsDiffer(let shard, _) where options.mutant == nil:
            fail(.replicasAgree, node, "finds that a replica of shard \(shard) differs at the same version")
        case .clockOff(_, let offset) where abs(offset) > CoordinatorSettings().clockOffMaxMilliseconds:
            scheme.clockRefusedAt = time
        case .failoverCompleted(let shards, _):
            if splitThreshold != nil { checks.receipts.partsMoved() }
            hash.mix(shards)
            nemesis.takeOver(node.index)
            if isAimed, dice.chance(perMille: 150) { strike(node.index, within: 600) }
        case .coordinator(let name?, let term):
            hash.mix(term)
            guard name == node.name, nemesis.elected(node.index, term) else { return }
            report.elections += 1
            overhearElection(of: node.index)
            if isAimed, dice.chance(perMille: 200) { strike(node.index, within: 1_500) }
        default: break
        }
    }

    // MARK: Messages

    private mutating func sendControl(_ message: ControlMessage, _ target: MeshTarget, _ node: SimulatedNode) {
        let address: String
        let header: MeshHeader
        switch target {
        case .member(let member), .duplicate(let member):
            address = member.control
            header = node.core.header(to: member)
        case .seed(_, let control):
            address = control
            header = node.core.header(to: nil)
        }
        trace(node, "-> \(address) \(message)")
        if let index = places[address], index != node.index {
            if case .coordination(.lease(let request, _, _, _, _)) = message {
                checkGrant(request, to: nodes[index], by: node)
            }
            if case .coordination(.notCoordinator) = message { node.turnedAwayAt = time }
            if case .consensus(.append(_, _, _, let entries, _, _)) = message { checkPlacing(entries, by: node) }
            overhear(message, from: node.index, to: index)
        }
        if let problem = checks.sent(message, header, by: node.index, at: time) {
            return fail(problem.0, node, problem.1)
        }
        _ = send(MeshFrame.encode(message, header), .control, to: address, node)
    }

    mutating func sendData(_ message: DataMessage, _ member: Member, _ node: SimulatedNode) {
        let header = node.core.header(to: member)
        if case .replication(let replication) = message {
            trace(node, "-> \(member.data) \(replication)")
            if case .rows(let piece) = replication, piece.piece == 0, !piece.isLast { report.copiesBegun += 1 }
            if case .promised(let responses) = replication { checkPromises(responses, by: node) }
            if let problem = checks.sent(replication, header, by: node.index) {
                return fail(problem.0, node, problem.1)
            }
            if let index = places[member.data], !overhear(replication, from: node.index, to: index) { return }
        }
        withOutbox(of: node) { outbox, send in outbox.add(message, to: member, header: header, send: send) }
    }

    /// Sends the turn's data frames, and tells the gateway of requests that could not be sent.
    mutating func flushMesh(_ node: SimulatedNode) {
        withOutbox(of: node) { outbox, send in outbox.flush(send: send) }
        let unsent = node.outbox.takeUnsent()
        if !unsent.isEmpty { node.gateway.unsent(unsent) }
    }

    private mutating func withOutbox(
        of node: SimulatedNode, _ body: (inout MeshOutbox, (Member, [UInt8]) -> Bool) -> Void
    ) {
        var outbox = MeshOutbox()
        swap(&outbox, &node.outbox)
        body(&outbox) { member, frame in send(frame, .data, to: member.data, node) }
        swap(&outbox, &node.outbox)
    }

    /// Returns whether the socket takes the frame. It may take one for a node that is dead before it notices that.
    private mutating func send(
        _ frame: [UInt8], _ plane: Parcel.Plane, to address: String, _ node: SimulatedNode
    ) -> Bool {
        guard let index = places[address], index != node.index else { return false }
        let to = nodes[index]
        guard to.isUp else { return dice.chance(perMille: 500) }
        guard plane == .control || !network.isDisconnected(node.index, to.index, now: time) else { return false }
        var parcel = Parcel(from: node.index, to: to.index, toRun: to.run, plane: plane, frame: frame)
        arrivals.removeAll(keepingCapacity: true)
        network.send(&parcel, now: time, dice: &dice, arrivals: &arrivals)
        for arrival in arrivals { agenda.plan(.arrive(parcel), at: arrival) }
        return true
    }

    mutating func arrive(_ parcel: Parcel) {
        hash.mix(parcel.from * 16 + parcel.to)
        let to = nodes[parcel.to]
        guard to.isRunning(parcel.toRun), network.arrives(parcel, dice: &dice) else { return }
        do {
            if parcel.plane == .control { try takeControl(parcel, at: to) } else { try takeData(parcel, at: to) }
        } catch {
            fail(.responsesAreTrue, nodes[parcel.from], "has sent a frame that cannot be read: \(error)")
        }
    }

    private mutating func takeControl(_ parcel: Parcel, at node: SimulatedNode) throws {
        let (header, message) = try MeshFrame.decodeControl(parcel.frame).get()
        guard node.core.isSender(Seat.name(parcel.from), of: message, header) else { return }
        checks.arrived(message, in: parcel, at: time)
        post(.input(.control(message, header)), to: node)
    }

    private mutating func takeData(_ parcel: Parcel, at node: SimulatedNode) throws {
        let (header, messages) = try MeshFrame.decodeData(parcel.frame).get()
        guard node.core.isSender(Seat.name(parcel.from), of: nil, header) else { return }
        for message in messages {
            switch message {
            case .replication(let message):
                trace(node, "<- n\(parcel.from + 1) \(message)")
                post(.input(.replication(message, header)), to: node)
            case .forward(let forward):
                story?.noteArrival(of: forward)
                post(.forward(forward, header), to: node)
            case .forwarded(let response): post(.forwarded(response, header), to: node)
            }
        }
    }
}
