import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import Wire

/// Directs requests about the devices of a split activity to the parts that serve them. A *part* is a partition or the
/// activity itself.
///
/// A node knows about a split while it serves any of its parts, which nearly every node does. Any other node forwards
/// the request to the activity's owner as usual, whose gateway then directs it.
extension Gateway {
    /// Passes a request about a split activity's devices on to its parts (its partitions and itself), and returns nil.
    /// Any other request is returned to be routed as usual, addressed to one part if `call.part` is set.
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
        let whole = SplitRequest(message: request, activity: target, split: split, app: app, call: call)
        guard request.concernsUpdateTokens else {
            let divider = RequestDivider(whole, core.owner, held: [:])
            pass(divider.divide().shares, of: whole, for: call, core, now: now)
            return nil
        }
        directAfterSearch([whole], core, now: now)
        return nil
    }

    /// Searches once for the update tokens that one caller's requests name in one split activity, and then passes each
    /// request on to its parts, in order.
    mutating func directAfterSearch(_ requests: [SplitRequest], _ core: NodeCore, now: Moment) {
        let tokens: [[UInt8]] = requests.flatMap(\.message.updateTokens)
        search(for: tokens, of: requests, needsAll: false, core, now: now) { gateway, held, core, now in
            for request in requests {
                let since: BootTime = request.call.since ?? now.boot
                if let refusal = gateway.refusal(ofWaiting: request.message, since: since, core, now: now) {
                    gateway.finish(request, .nack(refusal))
                } else {
                    gateway.pass(RequestDivider(request, core.owner, held: held).divide(), of: request, core, now: now)
                }
            }
        }
    }

    mutating func finish(_ request: SplitRequest, _ response: GatewayMessage) {
        finish(pending(request.message.sequence, .activity, request.call), response)
    }

    /// Sends each `Share` of a divided request to its part of the activity. A token that moves is registered in its new
    /// part before it is removed from the old one, so that a refusal leaves it where it was.
    private mutating func pass(
        _ division: RequestDivider.Division, of request: SplitRequest, _ core: NodeCore, now: Moment
    ) {
        let moves: [[UInt8]: HeldToken] = division.moves
        guard !moves.isEmpty else { return pass(division.shares, of: request, for: request.call, core, now: now) }
        let step = Step(awaiting: 1) { gateway, responses, core, now in
            guard responses.refusal == nil else { return gateway.finish(request, responses[0]) }
            let tokens: [[UInt8]] = moves.keys.sorted { $0.lexicographicallyPrecedes($1) }
            gateway.search(for: tokens, of: [request], needsAll: true, core, now: now) { gateway, held, core, now in
                let removals: [RequestDivider.Share] = RequestDivider(request, core.owner, held: held)
                    .removals(after: tokens.compactMap { moves[$0] })
                gateway.remove(removals, thenFinish: request, with: responses[0], core, now: now)
            }
        }
        let call = Call(caller: .step(step), user: request.call.user, since: request.call.since)
        pass(division.shares, of: request, for: call, core, now: now)
    }

    private mutating func remove(
        _ removals: [RequestDivider.Share], thenFinish request: SplitRequest, with response: GatewayMessage,
        _ core: NodeCore, now: Moment
    ) {
        guard !removals.isEmpty else { return finish(request, response) }
        let step = Step(awaiting: removals.count) { gateway, responses, _, _ in
            gateway.finish(request, responses.refusal.map(GatewayMessage.nack) ?? response)
        }
        for removal in removals {
            pass([removal], of: request, for: Call(caller: .step(step), user: request.call.user), core, now: now)
        }
    }

    private mutating func pass(
        _ shares: [RequestDivider.Share], of request: SplitRequest, for call: Call, _ core: NodeCore, now: Moment
    ) {
        let sum = PartsCall(
            pending(request.message.sequence, .activity, call), lineNumbers: shares.map(\.lineNumbers))
        for (index, share) in shares.enumerated() {
            // The new call starts at zero hops, so the share can be forwarded once more, to its part's owner.
            var own = Call(caller: .part(sum, index: index), user: call.user, since: call.since)
            if shares.count == 1, share.lineNumbers == nil {
                own = Call(caller: call.caller, user: call.user, audited: call.audited, since: call.since)
                own.subject = call.subject
            }
            own.part = share.part ?? Shard.registry
            carry(share.request, own, core, now: now)
        }
    }
}

/// A caller's request about the devices of a split activity.
struct SplitRequest {
    let message: ProducerMessage
    let activity: Target
    let split: AudienceSplit
    let app: UInt16
    let call: Call
}

extension ProducerMessage {
    /// The activity whose tokens or cards this request concerns; nil for any other request.
    fileprivate var targetOfDevices: Target? {
        switch self {
        case .activity(let query): return query.target
        case .register(let registration), .unregister(let registration): return registration.target
        case .devices(let request):
            if case .operate(_, .moveStarts) = request.action { return nil }
            if case .operate(_, .cancelStarts) = request.action { return nil }
            if case .operate(_, let operation) = request.action, operation.isIncidentCommand { return nil }
            return request.target
        default: return nil
        }
    }

    /// Whether this request registers or removes update tokens. A removal by user or device names none, but also waits
    /// for a `TokenSearch`, so that it cannot overtake a registration.
    fileprivate var concernsUpdateTokens: Bool {
        switch self {
        case .register, .unregister: return true
        case .devices(let request):
            switch request.action {
            case .tokens, .removeUpdateTokens: return true
            default: return false
            }
        default: return false
        }
    }

    /// The update tokens that this request names.
    fileprivate var updateTokens: [[UInt8]] {
        switch self {
        case .register(let registration), .unregister(let registration): return [registration.token.digits]
        case .devices(let request):
            guard case .tokens(_, let lines) = request.action else { return [] }
            return (0..<lines.count).compactMap { lines[$0].flatMap { try? TokenLine($0) }?.digits }
        default: return []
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
