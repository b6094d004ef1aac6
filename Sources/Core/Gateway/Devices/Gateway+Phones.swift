import CarillonActivityTypes
import CarillonCards
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Routes the requests of phones in batches. A start makes a whole audience report within seconds, and a request that
/// crosses the cluster alone costs several times its own work (Docs/Internals/Starts.md).
extension Gateway {
    /// Queues a phone's request. One about the update token of an activity that is not split is routed at once.
    mutating func gather(_ request: ProducerMessage, _ call: Call, _ core: NodeCore, now: Moment) {
        let activity: Target? = request.targetOfPhonesToken
        if let activity, request.isOutsideClaim, !core.featureLevel.supports(.formerStarts) {
            // A node that has just started does not know the cluster's level yet.
            let fault: Fault = core.route(activity.name, now: now).isNowhere ? Fault(.overloaded) : .outsideClaim
            let nack = Nack(fault.code, sequence: request.sequence, detail: fault.detail, field: fault.place)
            return finish(pending(request.sequence, .activity, call), .nack(nack))
        }
        if let activity, core.owner.split(of: activity.name) == nil { return carry(request, call, core, now: now) }
        phoneQueue.add(PhoneQueue.Entry(request: request, call: call, since: arrivedAt), isToken: activity != nil)
        if phoneQueue.isFull { releasePhones(core, now: now) }
    }

    mutating func watchPhones(_ core: NodeCore, now: Moment) {
        guard let deadline = phoneQueue.deadline, deadline <= now.boot || stage != .serving else { return }
        releasePhones(core, now: now)
    }

    /// Routes the queued requests. Update tokens go first, and those of one split activity share one search.
    private mutating func releasePhones(_ core: NodeCore, now: Moment) {
        var tokens: [[SplitRequest]] = []
        var others: [PhoneQueue.Entry] = []
        for entry in phoneQueue.takeAll(now: now.boot) {
            if let nack = refusal(ofWaiting: entry.request, since: entry.since, core, now: now) {
                finish(pending(entry.request.sequence, .activity, entry.call), .nack(nack))
            } else if let request = searchable(entry, core) {
                let known: Int? = tokens.firstIndex { $0[0].activity.name.base == request.activity.name.base }
                if let known { tokens[known].append(request) } else { tokens.append([request]) }
            } else {
                others.append(entry)
            }
        }
        for requests in tokens { directAfterSearch(requests, core, now: now) }
        for entry in others { carry(entry.request, entry.call, core, now: now) }
    }

    /// The entry as a request about an update token that must be searched for in the parts of a split activity; nil if
    /// it is any other request.
    private func searchable(_ entry: PhoneQueue.Entry, _ core: NodeCore) -> SplitRequest? {
        guard let activity = entry.request.targetOfPhonesToken,
            let split = core.owner.split(of: activity.name), let app = appIndex(activity.name.appBytes)
        else { return nil }
        return SplitRequest(message: entry.request, activity: activity, split: split, app: app, call: entry.call)
    }
}

extension ProducerMessage {
    fileprivate var isOutsideClaim: Bool {
        switch self {
        case .register(let registration), .unregister(let registration): registration.isOutsideClaim
        case .devices(let request): request.isOutsideClaim
        default: false
        }
    }

    /// The activity in which a phone registers or removes its update token; nil for any other request.
    fileprivate var targetOfPhonesToken: Target? {
        switch self {
        case .register(let registration), .unregister(let registration): return registration.target
        case .devices(let request):
            guard case .removeUpdateTokens(let target, _) = request.action else { return nil }
            return target
        default: return nil
        }
    }
}

/// Handles a phone's *routine* list of the cards that it shows, which the device registry need not store. The list is
/// acknowledged at once and passed to the owners of the activities (Docs/Internals/Registry.md).
extension Gateway {
    /// If the request is only a phone's list of cards that need not be stored (`OwnerCore.isRoutine`), acknowledges it,
    /// passes it to all nodes and returns true. Any other request must go to the device registry's owner.
    mutating func takeRoutineList(
        _ request: DeviceRequest, from session: Session, _ call: Call, _ core: NodeCore, now: Moment
    ) -> Bool {
        guard case .update(let lines) = request.action, lines.count == 1, !request.keepsOwners, session.role != .admin,
            core.owner.maySend,
            let line = lines[0], let app = appIndex(Array(request.app.utf8)[...])
        else { return false }
        let rights: DeviceRights = settings.access.deviceRights(user: session.user, isAdmin: false, app: request.app)
        guard let list = Self.list(in: line, app, rights, now: now), core.owner.isRoutine(list) else { return false }
        effects.append(.input(.cardLists([list])))
        if core.present.count > 1 { listRelay.add(line, of: call.user, app: request.app, now: now.boot) }
        var result = BulkResult()
        result.accepted = 1
        finish(
            pending(request.sequence, .activity, call), GatewayMessage(devices: result.json, sequence: request.sequence)
        )
        return true
    }

    mutating func relayLists(_ core: NodeCore, now: Moment) {
        for batch in listRelay.takeDue(now: now.boot) {
            let request: ProducerMessage = .devices(DeviceRequest(app: batch.app, .update(batch.lines)))
            let forward = Forward(
                request: ListRelay.request, hops: 0, user: batch.user, session: 0, content: .frames(request.frames()))
            for row in core.members where row.member.id != core.identity?.id && [.alive, .suspect].contains(row.state) {
                effects.append(.send(.forward(forward), to: row.member))
            }
        }
    }

    /// Passes to the core the phones' lists of cards that another node has relayed. No response is sent.
    mutating func takeLists(_ forward: Forward, now: Moment) {
        guard case .frames(let frames) = forward.content,
            case .success(.devices(let request)) = ProducerMessage.decode(frames),
            case .update(let lines) = request.action, let app = appIndex(Array(request.app.utf8)[...])
        else { return }
        let rights: DeviceRights = settings.access.deviceRights(
            user: String(decoding: forward.user, as: UTF8.self), isAdmin: false, app: request.app)
        let lists: [CardList] = (0..<lines.count).compactMap { index in
            lines[index].flatMap { Self.list(in: $0, app, rights, now: now) }
        }
        effects.append(.input(.cardLists(lists)))
    }

    /// Parses a device line as a `CardList`; nil if it is invalid, is not allowed, or has more than a list of cards.
    private static func list(in bytes: [UInt8], _ app: UInt16, _ rights: DeviceRights, now: Moment) -> CardList? {
        guard let line = try? DeviceLine(bytes), let cards = line.cards, rights.refusal(of: line) == nil,
            line.tokens.isEmpty, line.traits == DeviceTraits(), line.environment == nil, !line.controlsCards,
            line.topics == nil, line.addedTopics.isEmpty, line.removedTopics.isEmpty, line.ignored.isEmpty
        else { return nil }
        return CardList(
            device: DeviceName(app: app, user: line.user, device: line.device), cards: cards,
            reportedAt: now.wall - ListRelay.transitMilliseconds)
    }
}
