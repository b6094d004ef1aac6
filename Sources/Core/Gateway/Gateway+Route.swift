import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// The routing step: finds a key's shard and that shard's owner. A request goes to this node's core or is forwarded to
/// the owner, and is remembered so that its response can be returned to the caller.
extension Gateway {
    /// The retry delay suggested to callers while a shard has no owner, in milliseconds.
    static let moveRetryMilliseconds: Int64 = 100

    // MARK: Events

    /// Routes a checked event to its key's owner. An event for both a channel and an activity becomes two events,
    /// unless both keys have the same owner. If that is this node, the activity must also have no partitions.
    mutating func accept(
        _ publish: Publish, _ inspection: Inspection, _ call: Call, app: UInt16, _ core: NodeCore, now: Moment
    ) {
        guard let activity = publish.activity else {
            return submit(publish, inspection, call, app: app, core, now: now)
        }
        let ways = (route(publish.target.name, call, core, now: now), route(activity.name, call, core, now: now))
        switch ways {
        case (.nowhere(let fault), _), (_, .nowhere(let fault)):
            refuseOrAskAnother(OutgoingRequest(publish, inspection, core), call, fault, core, now: now)
        case (.here, .here) where core.owner.split(of: activity.name) == nil:
            trace(publish, .ownedHere)
            let origin = rememberOwn(publish.sequence, .publish, call, receipts: publish.receipts, now: now)
            let channel = input(publish, inspection, origin, call, app: app)
            var both = channel
            both.key = activity.name
            effects.append(.input(.request(.publishToBoth(channel: channel, activity: both))))
        case (.node(let first), .node(let second)) where first.id == second.id:
            trace(publish, .handedOn(to: first.name))
            handOn(OutgoingRequest(publish, inspection, core), call, to: first, core, now: now)
        default:
            let (channel, own) = split(publish, activity, call)
            submit(channel.publish, inspection, channel.call, app: app, core, now: now)
            submit(own.publish, inspection, own.call, app: app, core, now: now)
        }
    }

    /// Records a step in the trace of each key that the event is for. A `put` without an ID has no trace until its
    /// owner names its event.
    mutating func trace(_ publish: Publish, _ step: EventStep) {
        guard publish.put?.digest.hasID != false else { return }
        effects.append(.step(eventID: publish.id.bytes, publish.target.name, step))
        if let activity = publish.activity { effects.append(.step(eventID: publish.id.bytes, activity.name, step)) }
    }

    /// One of the two events into which an event for a channel and an activity is split.
    typealias Half = (publish: Publish, call: Call)

    /// Splits an event for a channel and an activity into one event for each. Its caller gets a response once both have
    /// one.
    mutating func split(_ publish: Publish, _ activity: Target, _ call: Call) -> (channel: Half, activity: Half) {
        let joint = joints.add(pending(publish.sequence, .publish, call))
        var channel = publish
        channel.activity = nil
        var own = channel
        own.target = activity
        return (
            (channel, Call(caller: .joint(joint, .channel), user: call.user, hops: call.hops, since: call.since)),
            (own, Call(caller: .joint(joint, .activity), user: call.user, hops: call.hops, since: call.since))
        )
    }

    private mutating func submit(
        _ publish: Publish, _ inspection: Inspection, _ call: Call, app: UInt16, _ core: NodeCore, now: Moment
    ) {
        switch route(publish.target.name, call, core, now: now) {
        case .here:
            trace(publish, .ownedHere)
            let origin = rememberOwn(publish.sequence, .publish, call, receipts: publish.receipts, now: now)
            let event: PublishInput = input(publish, inspection, origin, call, app: app)
            guard let put = publish.put else { return effects.append(.input(.request(.publish(event)))) }
            effects.append(.input(.request(.put(PutInput(event, of: publish, put)))))
        case .node(let member):
            trace(publish, .handedOn(to: member.name))
            handOn(OutgoingRequest(publish, inspection, core), call, to: member, core, now: now)
        case .nowhere(let fault):
            refuseOrAskAnother(OutgoingRequest(publish, inspection, core), call, fault, core, now: now)
        }
    }

    private func input(_ publish: Publish, _ inspection: Inspection, _ origin: UInt64, _ call: Call, app: UInt16)
        -> PublishInput
    {
        let limits = limits(of: call.user)
        let isStart: Bool = inspection.event == .start
        let targets: StartTargets? = isStart || publish.audience != nil ? StartTargets(of: publish, inspection) : nil
        return PublishInput(
            origin: origin, producer: call.user, app: app, key: publish.target.name, instance: publish.target.instance,
            begins: publish.begin, replaces: publish.replace, eventID: publish.id.bytes, event: inspection.event,
            important: publish.important, priority: publish.priority, revision: publish.revision,
            notBeforeMilliseconds: publish.notBeforeMilliseconds.map(WallTime.init(milliseconds:)),
            expiresAtMilliseconds: publish.expiresAtMilliseconds.map(WallTime.init(milliseconds:)),
            acceptedAtMilliseconds: nil, audience: isStart ? StartAudience(publish, inspection, targets) : nil,
            targets: targets, payload: publish.payload, layout: inspection.layout, wantsReceipts: publish.receipts,
            conflates: publish.conflate, isUnstored: publish.noStore,
            wantsFallback: publish.fallback && !isStart && inspection.layout.hasAlert, isEntry: false,
            lifecycle: publish.lifecycle, storedLifecycle: nil, timeline: publish.timeline,
            limits: PublishInput.Limits(keys: limits.names, starts: limits.updateTokens, channels: limits.channels))
    }

    // MARK: Everything else

    /// Routes a request other than a publish. Refuses it if the session has too many unanswered requests, or lacks the
    /// right to it.
    mutating func request(_ request: ProducerMessage, _ session: Session, _ core: NodeCore, now: Moment) {
        guard session.credit.takeRequest() else {
            let nack = Nack(
                .overloaded, sequence: request.sequence,
                detail: "The session has reached the fixed limit of \(ProducerProtocol.unansweredRequestsMax) requests",
                retryMilliseconds: 100)
            return respond(.nack(nack), to: session.connection)
        }
        let audited = session.audited(request)
        if let nack = refusal(of: request, session) {
            if let audited { effects.append(.command(audited, refusal: nack.slug)) }
            session.credit.noteRequestResponse()
            return respond(.nack(nack), to: session.connection)
        }
        let call = Call(
            caller: .session(session.serial), user: session.userBytes, audited: audited, since: arrivedAt,
            subject: handled?.subject)
        if case .devices(let devices) = request, takeRoutineList(devices, from: session, call, core, now: now) {
            return
        }
        guard !call.user.isOfPhones else { return gather(request, call, core, now: now) }
        carry(request, call, core, now: now)
    }

    /// Routes a request whose caller's rights have already been checked.
    mutating func carry(_ request: ProducerMessage, _ call: Call, _ core: NodeCore, now: Moment) {
        // A request that names no app gets the placeholder index 0, which nothing reads.
        guard let app = request.traits.app.map({ appIndex($0) }) ?? 0 else {
            let name = String(decoding: request.traits.app ?? [], as: UTF8.self)
            return refuse(pending(request.sequence, .get, call), Fault(missingApp: name, on: settings.node))
        }
        guard let request = directToParts(request, app, call, core, now: now) else { return }
        switch request {
        case .get(let get):
            direct(request, .get, call, core.route(get.target.name, now: now), core, now: now) { origin in
                .request(.get(origin: origin, key: get.target.name, instance: get.target.instance))
            }
        case .status(let query):
            let key = query.target.name
            let instance = query.target.instance
            direct(request, .status, call, core.route(key, now: now), core, now: now) { origin in
                .request(.status(origin: origin, eventID: query.id.bytes, key: key, instance: instance))
            }
        case .activity(let query):
            direct(request, .activity, call, core.route(query.target.name, now: now), core, now: now) { origin in
                .request(.showActivity(origin: origin, key: query.target.name))
            }
        case .forget(let forget):
            direct(request, .forget, call, core.route(forget.target.name, now: now), core, now: now) { origin in
                .request(.forget(origin: origin, key: forget.target.name))
            }
        case .register(let registration): carry(request, registration, isNew: true, app, call, core, now: now)
        case .unregister(let registration): carry(request, registration, isNew: false, app, call, core, now: now)
        case .channel(let channel): carry(request, channel, app, call, core, now: now)
        case .devices(let devices): carry(devices: devices, app, call, core, now: now)
        case .recover, .remove: decide(request, call, core, now: now)
        case .reload(let reload): carry(reload: reload, call, core, now: now)
        case .placement(let placement): carry(placement: placement, call, core, now: now)
        case .nodeStatus(let query): inspect(query, call, core, now: now)
        case .hello, .publish, .batch, .ping, .bye:
            finish(pending(request.sequence, .get, call), .nack(Nack(.unknownCommand, sequence: request.sequence)))
        }
    }

    /// Routes an admin's command to accept the loss of shards' replicas, or to remove a member, to the coordinator.
    private mutating func decide(_ word: ProducerMessage, _ call: Call, _ core: NodeCore, now: Moment) {
        let way = core.routeRepair()
        if way == .here { effects.append(.decision(word, by: call.user)) }
        direct(word, .recovery, call, way, core, now: now) { origin in
            switch word {
            case .recover(let recovery): .acceptLoss(origin: origin, of: recovery.shard.map { [$0] })
            case .remove(let removal):
                .remove(origin: origin, name: removal.node, acceptsLoss: removal.acceptsLoss)
            default: .tick
            }
        }
    }

    private mutating func carry(
        _ request: ProducerMessage, _ registration: Registration, isNew: Bool, _ app: UInt16,
        _ call: Call, _ core: NodeCore, now: Moment
    ) {
        let limits = limits(of: call.user)
        guard let target = registration.target else {
            return direct(request, .register(instance: nil), call, core.routeRegistry(now: now), core, now: now) {
                origin in
                var input = DeviceTokenInput(registration, app: app, origin: origin)
                input.producer = call.user
                input.tokensMax = limits.deviceTokens
                return .request(isNew ? .registerDevice(input) : .unregisterDevice(input))
            }
        }
        let way = core.route(target.name, now: now)
        direct(request, .register(instance: target.instance), call, way, core, now: now) { origin in
            var input = RegisterInput(
                origin: origin, key: target.name, instance: target.instance,
                destination: Destination(kind: .token, app: app, address: registration.token.digits),
                user: Array(registration.user.utf8), device: Array(registration.device.utf8))
            input.destination.environment = Destination.Environment(registration.environment)
            input.producer = call.user
            input.keysMax = limits.names
            input.tokensMax = limits.updateTokens
            input.generation = registration.generation
            input.isOutsideClaim = registration.isOutsideClaim && call.user.isOfPhones
            input.setRun(named: registration.run)
            return .request(
                isNew ? .register(input) : .unregister(input, end: registration.reason.map(ActivityEnd.init)))
        }
    }

    private mutating func carry(
        _ request: ProducerMessage, _ channel: ChannelRequest, _ app: UInt16, _ call: Call,
        _ core: NodeCore, now: Moment
    ) {
        let sequence = channel.sequence
        let kind = PendingRequest.Kind.channel(channel)
        if let fault = settings.environments(ofApp: app).channelRefusal(for: channel.environment) {
            return refuse(pending(sequence, kind, call), fault)
        }
        // A successor may have been elected, and have deleted a channel that this catalog still holds.
        if case .here = core.routeCoordinator(), !core.hasQuorum(now: now) {
            return refuse(pending(sequence, kind, call), Fault(.noCoordinator))
        }
        if channel.action == .list {
            // Ask for one channel more than a page holds, to learn whether another page follows.
            let limit = min(channel.limit ?? .max, ProducerProtocol.channelsPerAnswerMax) + 1
            return direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.list(origin: origin, app: app, after: Array(channel.after.utf8), limit: limit))
            }
        }
        if channel.action == .reconcile {
            return direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.compare(origin: origin, app: app, isNext: !channel.after.isEmpty))
            }
        }
        if channel.action == .discard {
            return direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.discard(origin: origin, app: app, channelID: Array(channel.channelID.utf8)))
            }
        }
        guard let key = Key(app: channel.app, kind: .channel, name: channel.channel) else {
            return finish(
                pending(sequence, kind, call), .nack(Nack(.badField, sequence: sequence, field: "channel")))
        }
        if channel.action == .show {
            return direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.show(origin: origin, key: key))
            }
        }
        if channel.action != .delete, heldDeletions[key] != nil {
            // It would overtake the deletion, which would then remove its channel.
            let nack = Nack(
                .overloaded, sequence: sequence, detail: "The channel is being deleted", retryMilliseconds: 100)
            return finish(pending(sequence, kind, call), .nack(nack))
        }
        if channel.action == .restore {
            let id: [UInt8] = Array(channel.channelID.utf8)
            return direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.restore(origin: origin, app: app, key: key, channelID: id, marks: channel.marks))
            }
        }
        guard takesEvents else {
            let nack = Nack(.draining, sequence: sequence, retryMilliseconds: 1000)
            return finish(pending(sequence, kind, call), .nack(nack))
        }
        if channel.isAdoption || channel.isPermanent { return createMarked(channel, key, app, call, core, now: now) }
        if channel.action == .delete, case .session = call.caller {
            let deletion = WaitingDeletion(
                request: channel, key: key, app: app, call: call, since: call.since ?? now.boot, askAt: now.boot)
            return deleteAfterEnd(deletion, core, now: now)
        }
        let policy = channel.storage ?? .mostRecent
        let producer = ChannelProducer(name: call.user, channelsMax: limits(of: call.user).channels)
        direct(request, kind, call, core.routeCoordinator(), core, now: now) { origin in
            .channel(
                channel.action == .create
                    ? .create(
                        origin: origin, app: app, key: key, policy: policy, by: producer,
                        takesAnyPolicy: channel.storage == nil)
                    : .delete(origin: origin, app: app, key: key))
        }
    }

    /// Passes a request to the local core, forwards it or refuses it, according to `way`.
    mutating func direct(
        _ request: ProducerMessage, _ kind: PendingRequest.Kind, _ call: Call, _ way: Routing,
        _ core: NodeCore, now: Moment, _ input: (UInt64) -> NodeInput
    ) {
        let traits: RequestTraits = request.traits
        switch inOrder(way, of: traits.dependsOnOrder ? shard(of: traits.scope, core) : nil, call) {
        case .here:
            var own: NodeInput = input(rememberOwn(request.sequence, kind, call, now: now))
            if call.part != nil, case .request(let inner) = own { own = .request(.forPart(inner)) }
            effects.append(.input(own))
        case .node(let member):
            let outgoing = OutgoingRequest(request, kind, shard: shard(of: traits.scope, core))
            handOn(outgoing, call, to: member, core, now: now)
        case .nowhere(let fault):
            let outgoing = OutgoingRequest(request, kind, shard: shard(of: traits.scope, core))
            refuseOrAskAnother(outgoing, call, fault, core, now: now)
        }
    }

    // MARK: Pending requests

    func pending(_ sequence: Int64, _ kind: PendingRequest.Kind, _ call: Call) -> PendingRequest {
        PendingRequest(
            sequence: sequence, kind: kind, takenAtNanoseconds: nanoseconds, caller: call.caller, user: call.user,
            audited: call.audited, warnings: call.warnings, subject: call.subject)
    }

    /// Adds a request for this node's own core to `requests`, and returns its ID there (its *origin*). It gets a
    /// timeout if its response waits for replicas.
    private mutating func rememberOwn(
        _ sequence: Int64, _ kind: PendingRequest.Kind, _ call: Call, receipts: Bool = false, now: Moment
    ) -> UInt64 {
        let deadline = kind.waitsForReplicas ? now.boot + RequestTable.timeoutMilliseconds : .distantFuture
        return remember(sequence, kind: kind, call: call, receipts: receipts, until: deadline)
    }

    mutating func remember(
        _ sequence: Int64, kind: PendingRequest.Kind, call: Call, receipts: Bool = false,
        until deadline: BootTime = .distantFuture
    ) -> UInt64 {
        let (serial, peer) = home(of: call.caller)
        var request = pending(sequence, kind, call)
        request.deadline = deadline
        assert(holdsCredit(request), "a session's request is routed without credit")
        let origin = requests.add(request, session: serial, receipts: receipts)
        if receipts, let peer { receiptRoutes.add(origin, peer) }
        return origin
    }

    /// Whether the request's session, if it still has one, counts an unanswered request of its kind.
    private func holdsCredit(_ request: PendingRequest) -> Bool {
        guard case .session(let serial) = request.caller, let credit = sessions[serial]?.credit else { return true }
        if case .publish = request.kind { return credit.unanswered > 0 }
        return credit.unansweredRequests > 0
    }

    /// Where a caller's receipts go: the serial of a session on this node (0 for none), or the forwarding node.
    private func home(of caller: Caller) -> (session: UInt32, peer: PeerCall?) {
        switch caller {
        case .session(let serial): (serial, nil)
        case .peer(let call): (0, call)
        case .joint(let joint, _): joints.caller(of: joint).map { home(of: $0) } ?? (0, nil)
        case .newChannel, .movedEvent, .part, .step: (0, nil)
        }
    }

    @inline(never)
    mutating func refuse(_ request: PendingRequest, _ fault: Fault) {
        // A node that cannot write serves no reads either, but those had nothing to store.
        let code: Code = fault.code == .notStored && request.kind.isQuestion ? .shardMoves : fault.code
        let nack = Nack(
            code, sequence: request.sequence, detail: fault.detail,
            retryMilliseconds: code.retryable ? Self.moveRetryMilliseconds : nil)
        finish(request, .nack(nack))
    }
}

extension DeviceTokenInput {
    /// Converts the registration of a token that belongs to a device rather than to an activity.
    init(_ registration: Registration, app: UInt16, origin: UInt64) {
        let kind: Destination.Kind = registration.kind == .start ? .startToken : .ordinaryToken
        self.init(
            origin: origin,
            name: DeviceName(app: app, user: Array(registration.user.utf8), device: Array(registration.device.utf8)),
            destination: Destination(kind: kind, app: app, address: registration.token.digits),
            attributesType: Array(registration.attributesType.utf8))
        destination.environment = Destination.Environment(registration.environment)
    }
}

extension ActivityEnd {
    init(_ reason: Registration.Reason) {
        switch reason {
        case .dismissed: self = .dismissed
        case .ended: self = .ended
        }
    }
}
