import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
internal import Wire

/// What the effects of a node's core lead to, and the mesh between the nodes.
extension World {
    // MARK: Effects

    mutating func carryOut(_ effect: NodeEffect, _ node: SimulatedNode, _ now: Moment) {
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
        case .reply(let origin, let reply): replied(node, origin, reply)
        case .receipt(let receipt):
            noteDelivered(receipt, by: node)
            if receipt.outcome == .unknown, let mark = EventMark(eventID: receipt.eventID) {
                let shard = shardNumber(ofProducer: half(mark, isChannel: receipt.key.kind == .channel).producer)
                for (item, places) in node.core.heldOffers(of: shard) { noteLateOffer(item, places) }
            }
        case .notice, .stage, .sendReplication: break
        case .offer(let item, let places):
            trace(node, "offers v\(item.sequence) of ticket \(item.keyHandle) to \(places.count)")
            notePartition(of: item, node)
            if !item.isRecall { spend(node, item, places, now) }
            noteLateOffer(item, places)
            if let story, !item.isRecall { noteStarts(item, places, by: node, in: story) }
            if scheme.plan == .fallbacks { noteAlertOffer(item, places) }
            node.offerChecks.released(item, to: places)
        case .withdraw(let keyHandles):
            trace(node, "withdraws tickets \(keyHandles)")
            node.offerChecks.withdrawn(keyHandles)
        case .lease(let lease):
            node.announce(lease, at: time)
            noteClock(of: node, lease)
            post(.lease(lease), toLoopOf: node)
        case .manage(let intent, let app, let operation): manage(node, intent, app: app, operation)
        case .clusterNotice(let notice): noticed(node, notice)
        case .drained:
            trace(node, "drained")
            node.pipeline.gateway.refuseEvents()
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
            if case .membership(.refused(.dispensable, _)) = message { checkDispensable(nodes[index], by: node) }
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
            if case .promised(let responses) = replication { checkPromises(responses, by: node) }
            if let problem = checks.sent(replication, header, by: node.index) {
                return fail(problem.0, node, problem.1)
            }
            if let index = places[member.data], !overhear(replication, from: node.index, to: index) { return }
        }
        withOutbox(of: node) { outbox, send in outbox.add(message, to: member, header: header, send: send) }
    }

    /// Sends the queued data frames.
    mutating func flushMesh(_ node: SimulatedNode) {
        withOutbox(of: node) { outbox, send in outbox.flush(send: send) }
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
            fail(.responsesAreTrue, nodes[parcel.from], "has sent a frame that \(to.name) cannot read: \(error)")
        }
    }

    private mutating func takeControl(_ parcel: Parcel, at node: SimulatedNode) throws {
        let (header, message) = try MeshFrame.decodeControl(parcel.frame, as: node.core.description.minor).get()
        guard node.core.isSender(Seat.name(parcel.from), of: message, header) else { return }
        checks.arrived(message, in: parcel, at: time)
        post(.control(message, header), to: node)
    }

    private mutating func takeData(_ parcel: Parcel, at node: SimulatedNode) throws {
        let (header, messages) = try MeshFrame.decodeData(parcel.frame, as: node.core.description.minor).get()
        if versions.areMixed { report.mixedFrames += 1 }
        guard node.core.isSender(Seat.name(parcel.from), of: nil, header) else { return }
        for message in messages {
            if case .replication(let message) = message { trace(node, "<- n\(parcel.from + 1) \(message)") }
            if case .forward(let forward) = message { story?.noteArrival(of: forward) }
        }
        post(.frame(CoreInbox.Frame(header: header, messages: messages, size: parcel.frame.count)), to: node)
    }
}
