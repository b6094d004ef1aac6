package import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
package import CarillonPrimitives
import Codes
import LiveActivity
package import Wire

/// Forwards requests over the mesh to the node that answers them, and handles requests forwarded here. A read-only
/// request may take a second hop when shards have just moved.
extension Gateway {
    /// How many times a read-only request may be forwarded.
    private static let hopsMax: UInt8 = 2

    // MARK: To other nodes

    /// Forwards a request to the member that handles it, directly or through a relay.
    @inline(never)
    mutating func handOn(_ request: OutgoingRequest, _ call: Call, to member: Member, _ core: NodeCore, now: Moment) {
        // A write is forwarded only once. On a longer route it could be reordered with later requests that its caller
        // sends straight to the new owner.
        guard call.isOnDetour || call.hops < (request.kind.isQuestion ? Self.hopsMax : 1) else {
            return refuse(request, call, Fault(.shardMoves, "The nodes do not yet agree on the shard's owner"))
        }
        guard forwards.hasRoom(for: call.user) else {
            return refuse(request, call, Fault(.overloaded, "Too many forwarded requests are in flight"))
        }
        guard let neighbor = neighbor(towards: member, for: request, call, core, now: now) else {
            return refuse(request, call, core.unserved("the shard's owner is not connected", now: now))
        }
        handOn(request, call, by: neighbor, isDetour: neighbor.id != member.id, core, now: now)
    }

    /// Sends a request to the next hop, which answers it or, if `isDetour`, relays it to the node that does.
    @inline(never)
    mutating func handOn(
        _ request: OutgoingRequest, _ call: Call, by neighbor: Member, isDetour: Bool, _ core: NodeCore, now: Moment
    ) {
        let origin = remember(request.sequence, kind: request.kind, call: call, receipts: request.receipts)
        counters.forwards += 1
        if isDetour { counters.detours += 1 }
        forwards.add(
            origin, of: call.user, to: neighbor, shard: request.shard, secondShard: request.secondShard,
            isDetour: isDetour, now: now.boot)
        var forward = Forward(
            request: origin, hops: isDetour ? Call.detour : call.isOnDetour ? 1 : call.hops, user: call.user,
            session: UInt64(RequestTable.session(of: origin)), content: request.content)
        forward.part = call.part
        // A move does not make this node give up a request on a detour. The relay records its own index.
        forward.routedAtIndex = isDetour ? nil : core.stateIndex
        forward.heldMilliseconds = call.since.map { UInt16(clamping: now.boot - $0) } ?? 0
        effects.append(.send(.forward(forward), to: neighbor))
    }

    @inline(never)
    mutating func refuse(_ request: OutgoingRequest, _ call: Call, _ fault: Fault) {
        refuse(pending(request.sequence, request.kind, call), fault)
    }

    /// Refuses forwarded requests that have timed out, whose shard has moved, or whose node is gone.
    mutating func watchForwards(_ core: NodeCore, now: Moment) {
        guard forwards.count > 0 else { return }
        for origin in forwards.expire(now: now.boot) { giveUp(origin, "The shard's owner did not respond") }
        if forwardPlacement != core.state.placement.version {
            forwardPlacement = core.state.placement.version
            let placement = core.state.placement
            let moved = forwards.abandonMoved { placement[$0].owner }
            for origin in moved { giveUp(origin, "The shard moved to another node") }
        }
        guard now.boot >= forwardSweepAt else { return }
        forwardSweepAt = now.boot + 50
        let stopped = forwards.abandon { node, generation in
            guard let row = core.member(node) else { return true }
            return row.state == .left || row.member.incarnation.generation != generation
        }
        // A node that only seems dead may yet carry out a young request, after its caller's next one.
        let silent = forwards.abandon(sentUpTo: now.boot - Self.waitMillisecondsMax) { node, _ in
            core.member(node)?.state == .dead
        }
        for origin in stopped + silent { giveUp(origin, "The shard's owner stopped or restarted") }
    }

    /// The shard whose owner handles a request; nil if the request belongs to no shard, such as one for the
    /// coordinator.
    func shard(of scope: RequestTraits.Scope, _ core: NodeCore) -> UInt16? {
        switch scope {
        case .event(let key), .key(let key), .report(let key): core.shard(of: key)
        case .deviceToken: Shard.registry
        case .devices(let request):
            request.transfer?.shard(by: core.shard) ?? request.listing?.partOf ?? request.target.flatMap {
                core.shard(of: $0.name)
            }
                ?? Shard.registry
        case .session, .channels, .app, .cluster, .localNode: nil
        }
    }

    /// Refuses requests that could not be sent to their node, so that their callers can retry without waiting for a
    /// timeout.
    package mutating func unsent(_ origins: [UInt64]) {
        for origin in origins where forwards.takeBack(origin) {
            counters.forwardsUnsent += 1
            if let request = removeForwarded(origin) {
                refuse(request, Fault(.shardMoves, "the shard's owner is not connected"))
            }
        }
    }

    /// Removes a request from `requests` that has just left `forwards`.
    private mutating func removeForwarded(_ origin: UInt64) -> PendingRequest? {
        let request: PendingRequest? = requests.remove(origin)
        assert(request != nil, "a forwarded request has had a response already")
        return request
    }

    private mutating func giveUp(_ origin: UInt64, _ detail: String) {
        counters.forwardsUnanswered += 1
        guard let request = removeForwarded(origin) else { return }
        refuse(request, Fault(.noAnswer, detail))
    }

    /// Handles a response or a receipt from the node to which a request was forwarded.
    package mutating func handleForwarded(_ response: Forwarded, _ header: MeshHeader, _ core: NodeCore, now: Moment) {
        guard isForThisRun(header, core) else { return counters.forwardsMisaddressed += 1 }
        guard response.isResponse else { return passReceipt(response) }
        guard forwards.answered(response.request, by: header.sender), let request = removeForwarded(response.request)
        else {
            counters.forwardsLate += 1
            return
        }
        guard GatewayMessage.isAnswer(response.frames, to: request.sequence) else {
            counters.forwardsMisanswered += 1
            return refuse(request, Fault(.noAnswer, "The shard's owner sent an unexpected response"))
        }
        finish(request, .frames(response.frames))
        takeSteps(core, now: now)
    }

    /// Passes a receipt on towards its session. Receipts may arrive long after the response; any other unsolicited
    /// message is dropped.
    private mutating func passReceipt(_ receipt: Forwarded) {
        guard GatewayMessage.isReceipt(receipt.frames) else { return counters.forwardsMisanswered += 1 }
        let serial = RequestTable.session(of: receipt.request)
        if let session = sessions[serial] {
            effects.append(.receipt(.frames(receipt.frames), to: session.connection))
            if let report = GatewayMessage.movedReport(receipt.frames) { follow(report, for: session) }
        } else if let call = receiptRoutes[receipt.request] {
            sendToPeer(call, .frames(receipt.frames), isResponse: false)
        } else {
            counters.receiptsLost += 1
        }
    }

    /// Whether a message is addressed to this run of this node and does not come from an earlier run of the sender.
    private func isForThisRun(_ header: MeshHeader, _ core: NodeCore) -> Bool {
        guard let identity = core.identity, let bootstrapConfig = core.bootstrapConfig else { return false }
        guard header.cluster == bootstrapConfig.cluster, header.target == identity.id,
            header.targetGeneration == identity.generation
        else { return false }
        return header.generation >= core.member(header.sender)?.member.incarnation.generation ?? 0
    }

    // MARK: From other nodes

    /// Handles a request that another node has forwarded for a caller.
    package mutating func handleForward(_ forward: Forward, _ header: MeshHeader, _ core: NodeCore, now: Moment) {
        guard isForThisRun(header, core) else { return counters.forwardsMisaddressed += 1 }
        counters.forwardsTaken += 1
        let peer = PeerCall(
            node: header.sender, generation: header.generation, request: forward.request, session: forward.session)
        let hops = forward.hops == Call.detour ? Call.detour : forward.hops &+ 1
        let age = Int64(forward.heldMilliseconds) + core.age(ofMessage: header, now: now)
        var call = Call(caller: .peer(peer), user: forward.user, hops: hops, since: now.boot - age)
        let mayBeOutdated: Bool = age > Self.waitMillisecondsMax
        switch forward.content {
        case .frames where forward.request == ListRelay.request: if !mayBeOutdated { takeLists(forward, now: now) }
        case .event(let publish, _) where mayBeOutdated && ProducerMessage.publish(publish).mayUndoLaterOne:
            refuseOutdated(publish.sequence, peer)
        case .event(let publish, _) where mayBeAbandoned(.publish(publish), in: forward, core):
            refuseAbandoned(publish.sequence, peer)
        case .event(let publish, let inspection): handleForwardedEvent(publish, inspection, call, peer, core, now: now)
        case .frames(let frames):
            if let search = TokenSearch(frames) {
                guard mayUse(search.activity.name, String(decoding: forward.user, as: UTF8.self)) else {
                    return refuseRight(search.sequence, peer)
                }
                return carry(search, call, core, now: now)
            }
            if let search = SignOutSearch.decode(frames) {
                let user = String(decoding: forward.user, as: UTF8.self)
                guard settings.access.allowsForwarded(user: user, app: search.app, devicesOf: search.user) else {
                    return refuseRight(search.sequence, peer)
                }
                return answer(search, call, core)
            }
            switch ProducerMessage.decode(frames) {
            case .failure(let fault): sendToPeer(peer, .message(.nack(Nack(fault))))
            case .success(let request) where mayBeOutdated && request.mayUndoLaterOne:
                refuseOutdated(request.sequence, peer)
            case .success(let request) where mayBeAbandoned(request, in: forward, core):
                refuseAbandoned(request.sequence, peer)
            case .success(let request):
                let user = String(decoding: forward.user, as: UTF8.self)
                // The forwarding node alone authenticated the caller, so audit the command here too, naming that node.
                if request.traits.isAudited(ofAdmin: settings.access.isAdmin(forwarded: user)) {
                    let node = core.member(header.sender)?.member.name ?? ""
                    call.audited = AuditedCommand(request, of: user, through: node)
                }
                call.part = forward.part
                guard mayAsk(request, user) else { return refuseRight(request.sequence, peer, call.audited) }
                carry(request.asForwarded, call, core, now: now)
            }
        }
    }

    /// Whether the sender may have given up a change because its shard moved, so that later ones have overtaken it.
    private func mayBeAbandoned(_ request: @autoclosure () -> ProducerMessage, in forward: Forward, _ core: NodeCore)
        -> Bool
    {
        guard let index = forward.routedAtIndex else { return false }
        return core.hasLost(anyOf: shards(of: request(), part: forward.part, core), after: index)
            && request().mayUndoLaterOne
    }

    private func shards(of request: ProducerMessage, part: UInt16?, _ core: NodeCore) -> [UInt16] {
        var found: [UInt16?] = [shard(of: request.traits.scope, core), part]
        if case .publish(let publish) = request { found.append(publish.activity.flatMap { core.shard(of: $0.name) }) }
        return found.compactMap(\.self)
    }

    private mutating func refuseAbandoned(_ sequence: Int64, _ peer: PeerCall) {
        let nack = Nack(
            .shardMoves, sequence: sequence, detail: "The shard moved while the request was on its way",
            retryMilliseconds: Self.moveRetryMilliseconds)
        sendToPeer(peer, .message(.nack(nack)))
    }

    private mutating func refuseOutdated(_ sequence: Int64, _ peer: PeerCall) {
        counters.forwardsOutdated += 1
        sendToPeer(peer, .message(.nack(Self.outdated(sequence, because: "The way to \(settings.node) took too long"))))
    }

    private mutating func refuseRight(_ sequence: Int64, _ peer: PeerCall, _ audited: AuditedCommand? = nil) {
        counters.forwardsNotAllowed += 1
        if let audited { effects.append(.command(audited, refusal: Code.notAllowed.slug)) }
        let detail = "The configuration of \(settings.node), which owns this key, does not allow the request"
        sendToPeer(peer, .message(.nack(Nack(.notAllowed, sequence: sequence, detail: detail))))
    }

    /// Handles a forwarded event. The sender has linted the payload, so only the caller's rights are checked again.
    private mutating func handleForwardedEvent(
        _ publish: Publish, _ inspection: Inspection, _ call: Call, _ peer: PeerCall, _ core: NodeCore, now: Moment
    ) {
        let user = String(decoding: call.user, as: UTF8.self)

        let namesAudience: Bool = inspection.event == .start || publish.audience != nil
        let mayStart = !namesAudience || allowsStart(publish, user)
        guard mayUse(publish.target.name, user), publish.activity.map({ mayUse($0.name, user) }) ?? true, mayStart
        else {
            return refuseRight(publish.sequence, peer)
        }
        let request = pending(publish.sequence, .publish, call)
        guard takesEvents else { return refuse(request, Fault(.draining)) }
        guard let app = appIndex(publish.target.name.appBytes) else {
            return refuse(request, Fault(missingApp: publish.target.name.app, on: settings.node))
        }
        trace(publish, .takenFromNode)
        accept(publish, inspection, call, app: app, core, now: now)
    }

    private func mayUse(_ key: Key, _ user: String) -> Bool {
        settings.access.allowsForwarded(user: user, app: key.app, name: key.ownNameBytes)
    }

    /// Checks a forwarded request against this node's access rules, so that one node's credentials do not grant access
    /// to all channels and activities.
    private func mayAsk(_ request: ProducerMessage, _ user: String) -> Bool {
        let traits: RequestTraits = request.traits
        switch traits.scope {
        case .key(let key): return mayUse(key, user)
        case .app(let app):
            return settings.access.isAdmin(forwarded: user) && !settings.access.confines(admin: user, from: app)
        case .deviceToken(let app, let owner):
            return settings.access.allowsForwarded(user: user, app: app, devicesOf: Array(owner.utf8))
        case .channels where traits.right == .administer: return settings.access.isAdmin(forwarded: user)
        case .channels(let channel):
            return [Array(channel.channel.utf8), []].prefix(channel.action == .list ? 2 : 1).contains {
                settings.access.allowsForwarded(user: user, app: channel.app, name: $0[...])
            }
        case .devices(let request):
            if settings.access.isReadersExport(.devices(request), user: user, role: nil) { return true }
            if request.transfer != nil { return refusal(ofTransferBy: user, sequence: request.sequence) == nil }
            guard refusal(ofActivities: request, by: user, isAdmin: request.isFromAdmin) == nil else { return false }
            if let listing = request.listing { return listing.partOf != nil }
            if let target = request.target { return mayUse(target.name, user) }
            let rights = settings.access.deviceRights(user: user, isAdmin: request.isFromAdmin, app: request.app)
            return rights.refusal(of: request) == nil
        // Roles are not forwarded, so for a reader's request rely on the check of the caller's own node.
        case .cluster, .report: return traits.right != .administer || settings.access.isAdmin(forwarded: user)
        case .session, .event, .localNode: return false
        }
    }

    /// Sends a response or a receipt to the node that forwarded the request.
    mutating func sendToPeer(_ call: PeerCall, _ response: Response, isResponse: Bool = true) {
        let reply = Forwarded(
            request: call.request, session: call.session, isResponse: isResponse, frames: response.frames)
        effects.append(.tell(reply, to: call))
    }
}

extension NodeCore {
    /// The member that forwarded a request; nil if it is unknown or has restarted since.
    package func member(of call: PeerCall) -> Member? {
        guard let row = member(call.node), row.member.incarnation.generation == call.generation else { return nil }
        return row.member
    }
}

/// Relays requests through a third node when two live nodes cannot reach each other.
///
/// The coordinator is the preferred relay: every serving owner has a lease, so the coordinator reaches it. A request
/// takes at most one detour. To keep their order, the requests for a shard use one route at a time; those on another
/// route must first be answered or given up.
extension Gateway {
    /// If the coordinator cannot be the relay, the connected nodes take turns as relay for this long each.
    private static let turnMilliseconds: Int64 = 10_000

    /// The next hop towards `member`: the member itself or a relay; nil if no route is usable now.
    func neighbor(
        towards member: Member, for request: OutgoingRequest, _ call: Call, _ core: NodeCore, now: Moment
    ) -> Member? {
        var neighbor = member
        if gaps.contains(member.name, now: now.boot) {
            guard !call.isOnDetour, let third = third(besides: member.id, core, now: now) else { return nil }
            neighbor = third
        }
        return forwards.keepsOrder(of: request, for: member.id, by: neighbor.id) ? neighbor : nil
    }

    /// Returns `way`, or a refusal if it is `here` while this node's earlier requests for the shard are still being
    /// relayed. Requests from other nodes are not refused, because they may be those earlier ones.
    func inOrder(_ way: Routing, of shard: @autoclosure () -> UInt16?, _ call: Call) -> Routing {
        guard forwards.hasDetours, way == .here, call.hops == 0, let shard = shard(), forwards.isOnDetour(shard)
        else { return way }
        return .nowhere(Fault(.shardMoves, "Earlier requests for shard \(shard) are still being relayed"))
    }

    /// Where to send an event for this key. It is refused if it would overtake requests that are still being relayed.
    func route(_ key: Key, _ call: Call, _ core: NodeCore, now: Moment) -> Routing {
        inOrder(core.route(key, now: now), of: core.shard(of: key), call)
    }

    /// Refuses a request that has no route, or sends it to a relay. The relay is tried if this node has no lease and
    /// cannot reach some live member, because its view of who owns the shard may then be outdated.
    @inline(never)
    mutating func refuseOrAskAnother(
        _ request: OutgoingRequest, _ call: Call, _ fault: Fault, _ core: NodeCore, now: Moment
    ) {
        let boot = now.boot
        guard core.leaseUntil <= boot, call.hops == 0, gaps.areThere(now: boot), forwards.hasRoom(for: call.user),
            !core.isHeldBelowFloor, let third = third(besides: nil, core, now: now),
            forwards.keepsOrder(of: request, for: third.id, by: third.id)
        else { return refuse(request, call, fault) }
        handOn(request, call, by: third, isDetour: true, core, now: now)
    }

    private func third(besides member: NodeID?, _ core: NodeCore, now: Moment) -> Member? {
        let own = core.id
        let coordinatorID = core.coordinatorID
        let connected = core.members.filter { row in
            row.state == .alive && row.member.id != own && row.member.id != member
                && gaps.isConnected(row.member.name)
        }
        guard !connected.isEmpty else { return nil }
        let coordinator = connected.first { $0.member.id == coordinatorID }
        return (coordinator ?? connected[Int(now.boot.milliseconds / Self.turnMilliseconds) % connected.count]).member
    }
}
