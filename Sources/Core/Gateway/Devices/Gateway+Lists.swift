import CarillonActivityTypes
import CarillonCards
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Wire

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
