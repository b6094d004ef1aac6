import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Routes requests about single cards and scheduled starts.
extension Gateway {
    /// Returns a fault if the caller named `user` may not restart the cards of `request.user`, or may not list the
    /// app's activities; else nil. The right to the activity itself is checked separately.
    func refusal(ofActivities request: DeviceRequest, by user: String, isAdmin: Bool) -> Fault? {
        let access: AccessControl = settings.access
        let role: Role = isAdmin ? .admin : .producer
        switch request.action {
        // Phones are exempt, because the phone listener has already restricted the request to the device in the JWT.
        case .operate(_, .restartCards) where user != ProducerProtocol.phoneCaller:
            let owner: [UInt8] = Array(request.user.utf8)
            if access.allows(user: user, role: role, app: request.app, startsFor: owner) { return nil }
            return Fault(
                .notAllowed, "\(user) may not start cards for this user: check `starts` and `apps`", at: "user")
        case .listActivities where !access.covers(user: user, role: role, app: request.app):
            return Fault(.notAllowed, "\(user) may not use the app \(request.app): add it to `apps`", at: "app")
        default: return nil
        }
    }

    mutating func carry(
        _ operation: ActivityOperation, on target: Target, in request: DeviceRequest, _ app: UInt16, _ call: Call,
        _ core: NodeCore, now: Moment
    ) {
        let way: Routing = core.route(target.name, now: now)
        let kind: PendingRequest.Kind =
            switch operation {
            case .checkCard: .activity
            case .restartCards, .endCards, .endActivity, .resetActivity: .cards
            case .moveStarts, .cancelStarts: .schedule
            }
        direct(.devices(request), kind, call, way, core, now: now) { origin in
            func cards(_ action: CardInput.Operation) -> NodeInput {
                let name = DeviceName(app: app, user: Array(request.user.utf8), device: Array(request.device.utf8))
                var input = CardInput(origin: origin, action, key: target.name, instance: target.instance, name: name)
                input.producer = call.user
                return .request(.cards(input))
            }
            func schedule(_ action: ScheduleInput.Operation, _ id: EventID?) -> NodeInput {
                var input = ScheduleInput(origin: origin, action, key: target.name, eventID: id?.bytes)
                input.producer = call.user
                input.movesTimeline = operation.movesTimeline
                return .request(.schedule(input))
            }
            switch operation {
            case .restartCards: return cards(.restart)
            case .endCards: return cards(.end)
            case .checkCard(let generation): return cards(.check(generation: generation))
            case .moveStarts(let id, let time, _):
                return schedule(.move(notBeforeMilliseconds: WallTime(milliseconds: time)), id)
            case .cancelStarts(let id): return schedule(.cancel, id)
            case .endActivity(let removes):
                return .request(
                    .adminEnd(AdminEndInput(origin: origin, key: target.name, admin: call.user, removesCards: removes)))
            case .resetActivity(let removes, let skipsEnded):
                let input = AdminEndInput(origin: origin, key: target.name, admin: call.user, removesCards: removes)
                return .request(.reset(input, skipsEnded: skipsEnded))
            }
        }
    }
}

extension Routing {
    var isNowhere: Bool { if case .nowhere = self { true } else { false } }
}
