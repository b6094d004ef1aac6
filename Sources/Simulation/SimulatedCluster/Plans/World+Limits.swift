internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
internal import Codes

/// The plan `limits`: nodes have room for fewer names and tokens than there are. A take-over may exceed the limits,
/// because acknowledged data must not be lost, which I14 and I17 check.
extension World {
    /// I22: passes a request to a core, and checks that no table grows beyond its limit by it.
    mutating func applyWithinLimits(_ input: NodeInput, _ node: SimulatedNode, _ now: Moment) {
        var tables: [Filling] {
            node.core.owner.status.fillings.filter { [.keys, .updateTokens, .deviceTokens].contains($0.capacity) }
        }
        let before: [Filling] = tables
        applyWithinMemory(input, node, now)
        for (old, new) in zip(before, tables) where new.count > max(old.count, old.most) {
            fail(.queuesAreBounded, node, "has \(new.count) \(new.capacity.things), and may have \(old.most)")
        }
    }

    /// I26: a refusal at a limit has no retry time, and a node that claims to have no room for names is full.
    mutating func checkRefusal(_ node: SimulatedNode, _ reply: Reply) {
        if case .refused(let fault, _) = reply, fault.code == .memoryLimit {
            scheme.shortage.refusals += 1
            report.limitsMet += 1
        }
        guard scheme.plan == .limits, case .refused(let fault, let retry) = reply,
            ProducerResponse.isForLimit(fault.code, fault.detail)
        else { return }
        report.limitsMet += 1
        let owner = node.core.owner
        let hasRoom = fault.detail.contains("limits.keys") && owner.status.keyCount < owner.settings.keysMax
        if retry != nil || hasRoom { fail(.responsesAreTrue, node, "refuses wrongly: \(fault.detail)") }
    }

    /// A producer gives up an event that met a limit. Apps try again after some seconds, but not in the last two of
    /// the run, at whose end every request must have its answer.
    mutating func metLimit(_ wish: Attempt.Wish) {
        if case .publish(let mark) = wish { return producer(of: mark).abandon(mark) }
        let wait = dice.between(3_000, 9_000)
        guard time + wait < options.chaosMilliseconds + options.restMilliseconds - 2_000 else { return }
        plan(.retry(wish), after: wait)
    }
}

extension Seat {
    /// Makes the node's tables about as large as its share of the names and tokens.
    func tightenLimits(_ core: inout OwnerSettings) {
        core.keysMax = max(2, 14 / nodes)
        core.tokensMax = max(3, 24 / nodes)
        core.deviceTokensMax = 3
        if index == 0 { core.tokensPerActivityMax = 1 }
    }

    /// The limits of each producer in the plan `limits`.
    static var tightLimits: CallerLimits {
        var limits = CallerLimits.unlimited
        limits.updateTokens = 5
        return limits
    }
}
