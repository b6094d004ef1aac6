internal import Cluster
internal import Delivery
internal import Gateway
internal import Wire

/// The core's thread of every node: its mailbox, its turns, and what its effects lead to.
extension World {
    /// Adds a message to a core's mailbox. The core processes the whole mailbox within a few milliseconds.
    mutating func post(_ mail: CoreMail, to node: Int) {
        nodes[node].inbox.append(mail)
        wakeCore(node, at: time + dice.below(3))
    }

    mutating func wakeCore(_ node: Int, at wanted: Int64) {
        let at = max(wanted, nodes[node].coreStillUntil, time)
        guard at < nodes[node].turnAt else { return }
        nodes[node].turnAt = at
        agenda.plan(.turn(node, run: nodes[node].run), at: at)
    }

    mutating func turn(_ node: Int) {
        guard nodes[node].turnAt <= time else { return }
        nodes[node].turnAt = .max
        guard nodes[node].coreStillUntil <= time else { return wakeCore(node, at: nodes[node].coreStillUntil) }
        let now = nodes[node].now(time)
        nodes[node].gateway.noteTime(now)
        if let due = nodes[node].core.nextDeadline, due <= now.bootMilliseconds { apply(.tick, node, now) }
        let inbox = nodes[node].inbox
        nodes[node].inbox.removeAll(keepingCapacity: true)
        readRequests(node, now)
        for mail in inbox { hear(node, mail, now) }
        if nodes[node].gateway.gaps.isDue(now: now.bootMilliseconds) { lookForGaps(node, now) }
        nodes[node].gateway.watch(nodes[node].core, now: now)
        endTurn(node, now)
    }

    private mutating func readRequests(_ node: Int, _ now: Moment) {
        guard nodes[node].startGate.opens(nodes[node].core, now: now) else { return }
        while !nodes[node].unread.isEmpty { ask(nodes[node].unread.removeFirst(), node, now) }
    }

    /// Tells the gateway to which living members the node's sockets have no connection, so that it takes detours.
    private mutating func lookForGaps(_ node: Int, _ now: Moment) {
        let apart = nodes.indices.filter { other in
            other != node
                && nodes[node].core.isOutOfReach(Seat.name(other)) {
                    nodes[other].isUp && !network.isDisconnected(node, other, now: time)
                }
        }
        nodes[node].gateway.gaps.look(apart.map(Seat.name), now: now.bootMilliseconds)
    }

    private mutating func hear(_ node: Int, _ mail: CoreMail, _ now: Moment) {
        switch mail {
        case .input(let input):
            if case .control(.coordination(.leaseRequest), _) = input, !nodes[node].core.hasQuorum(now: now) {
                nodes[node].turnedAwayAt = time
            }
            apply(input, node, now)
        case .client(let origin):
            nodes[node].unread.append(origin)
            readRequests(node, now)
        case .forward(let forward, let header):
            nodes[node].gateway.take(forward, header, nodes[node].core, now: now)
            carryOutGateway(node, now)
        case .forwarded(let answer, let header):
            nodes[node].gateway.take(answer, header, nodes[node].core, now: now)
            carryOutGateway(node, now)
        }
    }

    mutating func apply(_ input: NodeInput, _ node: Int, _ now: Moment) {
        nodes[node].core.handle(input, now: now)
        carryOutCore(node, now)
    }

    mutating func endTurn(_ node: Int, _ now: Moment) {
        let forgettable = forgettableNames(node)
        nodes[node].core.endTurn(now: now)
        carryOutCore(node, now)
        noteForgotten(of: forgettable, node, now)
        nodes[node].gateway.adjustCredit(waiting: nodes[node].core.owner.heldBackCount)
        carryOutGateway(node, now)
        flushMesh(node)
        carryOutGateway(node, now)
        inspect(node)
        checkRest(node, now)
        let deadlines = [nodes[node].core.nextDeadline, nodes[node].gateway.nextDeadline]
        guard let next = deadlines.compactMap({ $0 }).min() else { return }
        wakeCore(node, at: max(nodes[node].clock.time(ofBoot: next), time + 1))
    }

    /// I25: a core comes to rest. Here a turn that is due at once takes a millisecond; a real node would spin.
    private mutating func checkRest(_ node: Int, _ now: Moment) {
        guard
            min(nodes[node].core.nextDeadline ?? .max, nodes[node].gateway.nextDeadline ?? .max) <= now.bootMilliseconds
        else {
            return nodes[node].restlessTurns = 0
        }
        nodes[node].restlessTurns += 1
        guard nodes[node].restlessTurns == 30 else { return }
        fail(.nodesFallSilent, node, "it spins, turn after turn, for \(nodes[node].core.overdueParts(now: now))")
    }

    // MARK: Effects

    mutating func carryOutCore(_ node: Int, _ now: Moment) {
        var out = effects
        effects = []
        nodes[node].core.takeEffects(into: &out)
        for effect in out { carryOut(effect, node, now) }
        out.removeAll(keepingCapacity: true)
        effects = out
        carryOutGateway(node, now)
    }

    private mutating func carryOut(_ effect: NodeEffect, _ node: Int, _ now: Moment) {
        switch effect {
        case .store(let batch, let writes, let isRetry):
            hash.mix(batch)
            trace(node, "stores batch \(batch), \(writes.count) rows\(isRetry ? ", again" : "")")
            if nodes[node].disk.write(batch, writes, isRetry: isRetry) { planCommit(node) }
        case .sendControl(let message, let target): sendControl(message, target, node)
        case .sendReplication(let message, let member): sendData(.replication(message), member, node)
        case .reply(let origin, let reply):
            replied(node, origin, reply)
            nodes[node].gateway.reply(origin, reply)
        case .receipt(let receipt):
            noteDelivered(receipt, by: node)
            nodes[node].gateway.tell(receipt, now: now)
        case .notice, .stage: break
        case .offer(let item, let places):
            trace(node, "offers v\(item.sequence) of ticket \(item.ticket) to \(places.count)")
            if !item.isRecall { spend(node, item, places, now) }
            post(.offer(item, places), toLoopOf: node)
        case .withdraw(let tickets):
            trace(node, "withdraws tickets \(tickets)")
            post(.withdraw(tickets), toLoopOf: node)
        case .lease(let lease):
            nodes[node].lease = lease
            nodes[node].leaseSaidAt = time
            noteClock(of: node, lease)
            post(.lease(lease), toLoopOf: node)
        case .manage(let intent, let app, let operation): manage(node, intent, app: app, operation)
        case .clusterNotice(let notice): noticed(node, notice)
        case .drained:
            trace(node, "drained")
            plan(.drained(node, run: nodes[node].run), after: 0)
        case .directoryIsOld:
            trace(node, "has an old directory")
            plan(.beginAnew(node, run: nodes[node].run, keepsDisk: false), after: 0)
        case .runIsOver:
            trace(node, "has been followed by a later run")
            plan(.beginAnew(node, run: nodes[node].run, keepsDisk: true), after: 0)
        }
    }

    private mutating func noticed(_ node: Int, _ notice: ClusterNotice) {
        trace(node, "notice \(notice)")
        switch notice {
        case .removed: hearsOfRemoval(node)
        // The repair that follows would hide the fault from the comparison at rest. Mutants have checks of their own.
        case .digestsDiffer(let shard, _) where options.mutant == nil:
            fail(.replicasAgree, node, "finds that a replica of shard \(shard) differs at the same version")
        case .tookOver(let shards, _):
            hash.mix(shards)
            nemesis.takeOver(node, at: time)
            if isAimed, dice.chance(perMille: 150) { strike(node, within: 600) }
        case .coordinator(let name?, let term):
            hash.mix(term)
            guard name == Seat.name(node), nemesis.elected(node, term, at: time) else { return }
            report.elections += 1
            overhearElection(of: node)
            if isAimed, dice.chance(perMille: 200) { strike(node, within: 1_500) }
        default: break
        }
    }

    // MARK: Messages

    private mutating func sendControl(_ message: ControlMessage, _ target: MeshTarget, _ node: Int) {
        let address: String
        let header: MeshHeader
        switch target {
        case .member(let member), .twin(let member):
            address = member.control
            header = nodes[node].core.header(to: member)
        case .seed(_, let control):
            address = control
            header = nodes[node].core.header(to: nil)
        }
        trace(node, "-> \(address) \(message)")
        if let index = places[address], index != node {
            if case .coordination(.lease(let request, _, _, _)) = message { checkGrant(request, to: index, by: node) }
            if case .coordination(.notCoordinator) = message { nodes[node].turnedAwayAt = time }
            if case .consensus(.append(_, _, _, let entries, _, _)) = message { checkPlacing(entries, by: node) }
            overhear(message, from: node, to: index)
        }
        if let problem = checks.sent(message, header, by: node, at: time) { return fail(problem.0, node, problem.1) }
        _ = send(MeshFrame.encode(message, header), .control, to: address, node)
    }

    mutating func sendData(_ message: DataMessage, _ member: Member, _ node: Int) {
        let header = nodes[node].core.header(to: member)
        if case .replication(let replication) = message {
            trace(node, "-> \(member.data) \(replication)")
            if let problem = checks.sent(replication, header, by: node) { return fail(problem.0, node, problem.1) }
            if let index = places[member.data], !overhear(replication, from: node, to: index) { return }
        }
        withOutbox(of: node) { outbox, send in outbox.add(message, to: member, header: header, send: send) }
    }

    /// Sends the turn's data frames, and tells the gateway of requests that could not be sent.
    mutating func flushMesh(_ node: Int) {
        withOutbox(of: node) { outbox, send in outbox.flush(send: send) }
        let unsent = nodes[node].outbox.takeUnsent()
        if !unsent.isEmpty { nodes[node].gateway.unsent(unsent) }
    }

    private mutating func withOutbox(of node: Int, _ body: (inout MeshOutbox, (Member, [UInt8]) -> Bool) -> Void) {
        var outbox = MeshOutbox()
        swap(&outbox, &nodes[node].outbox)
        body(&outbox) { member, frame in send(frame, .data, to: member.data, node) }
        swap(&outbox, &nodes[node].outbox)
    }

    /// Returns whether the socket takes the frame. It may take one for a node that is dead before it notices that.
    private mutating func send(_ frame: [UInt8], _ plane: Parcel.Plane, to address: String, _ node: Int) -> Bool {
        guard let to = places[address], to != node else { return false }
        guard nodes[to].isUp else { return dice.chance(perMille: 500) }
        guard plane == .control || !network.isDisconnected(node, to, now: time) else { return false }
        var parcel = Parcel(from: node, to: to, toRun: nodes[to].run, plane: plane, frame: frame)
        arrivals.removeAll(keepingCapacity: true)
        network.send(&parcel, now: time, dice: &dice, arrivals: &arrivals)
        for arrival in arrivals { agenda.plan(.arrive(parcel), at: arrival) }
        return true
    }

    mutating func arrive(_ parcel: Parcel) {
        hash.mix(parcel.from * 16 + parcel.to)
        let to = parcel.to
        guard nodes[to].isUp, nodes[to].run == parcel.toRun, network.arrives(parcel, dice: &dice) else { return }
        do {
            if parcel.plane == .control { try takeControl(parcel) } else { try takeData(parcel) }
        } catch {
            fail(.answersAreTrue, parcel.from, "has sent a frame that cannot be read: \(error)")
        }
    }

    private mutating func takeControl(_ parcel: Parcel) throws {
        let (header, message) = try MeshFrame.decodeControl(parcel.frame).get()
        guard nodes[parcel.to].core.isSender(Seat.name(parcel.from), of: message, header) else { return }
        checks.arrived(message, in: parcel, at: time)
        post(.input(.control(message, header)), to: parcel.to)
    }

    private mutating func takeData(_ parcel: Parcel) throws {
        let (header, messages) = try MeshFrame.decodeData(parcel.frame).get()
        guard nodes[parcel.to].core.isSender(Seat.name(parcel.from), of: nil, header) else { return }
        for message in messages {
            switch message {
            case .replication(let message):
                trace(parcel.to, "<- n\(parcel.from + 1) \(message)")
                post(.input(.replication(message, header)), to: parcel.to)
            case .forward(let forward): post(.forward(forward, header), to: parcel.to)
            case .forwarded(let answer): post(.forwarded(answer, header), to: parcel.to)
            }
        }
    }
}
