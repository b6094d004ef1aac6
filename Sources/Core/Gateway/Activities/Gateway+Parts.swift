import CarillonActivityTypes
import CarillonCluster
import CarillonOwner
import CarillonPrimitives
import Wire

/// Directs requests about the devices of a split activity to the parts that serve them.
///
/// A node knows a split while it serves any of its parts, which nearly every node does. Another one forwards to the
/// activity's owner as usual, whose gateway then directs the request.
extension Gateway {
    /// Returns the request that is left to be routed: for one part if `call` names that, and otherwise unchanged. Nil
    /// means that it was passed on to its parts.
    mutating func directToParts(
        _ request: ProducerMessage, _ app: UInt16, _ call: Call, _ core: NodeCore, now: Moment
    ) -> ProducerMessage? {
        guard let target = request.targetOfDevices else { return request }
        if let part = call.part {
            return request.with(target.with(partitionShard: part == Shard.registry ? nil : part))
        }
        guard let split = core.owner.split(of: target.name) else { return request }
        var request: ProducerMessage = request
        if case .devices(var devices) = request, case .session(let serial) = call.caller {
            devices.isFromAdmin = sessions[serial]?.role == .admin
            request = .devices(devices)
        }
        let divider = RequestDivider(split: split, owner: core.owner, app: app, isOfPhone: call.user.isOfPhones)
        let shares: [RequestDivider.Share] = divider.shares(of: request)
        let sum: PartsCall = PartsCall(
            pending(request.sequence, .activity, call), lineNumbers: shares.map(\.lineNumbers))
        for (index, share) in shares.enumerated() {
            // The way to a part is one more hop, which is the last.
            var own: Call = Call(caller: .part(sum, index: index), user: call.user)
            if shares.count == 1, share.lineNumbers == nil {
                own = Call(caller: call.caller, user: call.user, audited: call.audited)
            }
            own.part = share.part ?? Shard.registry
            carry(share.request, own, core, now: now)
        }
        return nil
    }
}

extension ProducerMessage {
    /// The activity of a request that concerns its tokens or cards.
    fileprivate var targetOfDevices: Target? {
        switch self {
        case .activity(let query): return query.target
        case .register(let registration), .unregister(let registration): return registration.target
        case .devices(let request):
            if case .operate(_, .moveStarts) = request.action { return nil }
            if case .operate(_, .cancelStarts) = request.action { return nil }
            return request.target
        default: return nil
        }
    }

    fileprivate func with(_ target: Target) -> ProducerMessage {
        switch self {
        case .activity(let query): return .activity(ActivityQuery(sequence: query.sequence, target: target))
        case .register(var registration):
            registration.target = target
            return .register(registration)
        case .unregister(var registration):
            registration.target = target
            return .unregister(registration)
        case .devices(var request):
            switch request.action {
            case .tokens(_, let lines): request.action = .tokens(target, lines)
            case .removeUpdateTokens(_, let reason): request.action = .removeUpdateTokens(target, reason)
            case .operate(_, let operation): request.action = .operate(target, operation)
            default: break
            }
            return .devices(request)
        default: return self
        }
    }
}
