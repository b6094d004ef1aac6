internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
internal import Codes

/// The room that a node had when a request reached its core. Its reply is seen only at the end of the turn.
struct RequestRoom: Sendable {
    /// Also true for an update or end of a known key, which needs no more.
    let hasMemory: Bool
    let hasKeys: Bool
}

/// The plan `limits`: nodes have room for fewer names and tokens than there are. A take-over may exceed the limits,
/// because acknowledged data must not be lost, which I14 and I17 check.
extension World {
    /// I22: passes a request to a core, and checks that no table grows beyond its limit by it.
    mutating func applyWithinLimits(_ input: NodeInput, _ node: SimulatedNode, _ now: Moment) {
        var tables: [CapacityUsage] {
            node.core.owner.status.usages.filter { [.keys, .updateTokens, .deviceTokens].contains($0.capacity) }
        }
        let before: [CapacityUsage] = tables
        applyWithinMemory(input, node, now)
        for (old, new) in zip(before, tables) where new.count > max(old.count, old.most) {
            fail(.queuesAreBounded, node, "has \(new.count) \(new.capacity.things), and may have \(old.most)")
        }
    }

    /// I26: a refusal at a limit has no retry time, and a node that claims to lack room for names or memory is full.
    mutating func checkRefusal(_ node: SimulatedNode, _ origin: UInt64, _ reply: Reply) {
        let room: RequestRoom? = node.roomByOrigin[origin]
        if case .refused(let fault, _) = reply, fault.code == .memoryLimit {
            report.limitsMet += 1
            if room?.hasMemory == true { fail(.responsesAreTrue, node, "refuses wrongly for memory") }
        }
        guard scheme.plan == .limits, case .refused(let fault, let retry) = reply,
            ProducerResponse.isForLimit(fault.code, fault.detail)
        else { return }
        report.limitsMet += 1
        let owner = node.core.owner
        // A request may wait for its shard to load, which adds names, so it must also find room now.
        let hasKeys: Bool = room?.hasKeys != false && owner.status.keyCount < owner.settings.keysMax
        let hasRoom: Bool = fault.detail.contains("limits.keys") && hasKeys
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
