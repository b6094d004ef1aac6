import CarillonActivityTypes
internal import CarillonCluster
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
internal import LiveActivity
internal import Wire

/// The node whose memory is full in the plan `limits`.
struct MemoryShortage: Sendable {
    var node: Int = 0
    var until: Int64 = .min
    /// How many requests were refused for lack of memory.
    var refusals: Int = 0
    /// When each node last measured its memory.
    var measuredAt: [Int: Int64] = [:]
}

/// One node at a time runs out of memory. Producers retry what is refused, so the usual checks show that nothing is
/// lost and that the refusals end.
extension World {
    mutating func plotShortage() {
        guard time + 25_000 < options.chaosMilliseconds + options.restMilliseconds, scheme.dice.chance(perMille: 40),
            claimTurn(restMilliseconds: 8_000)
        else { return }
        scheme.shortage.node = scheme.dice.below(nodes.count)
        scheme.shortage.until = time + scheme.dice.between(500, 5_000)
    }

    mutating func measureMemory(_ node: SimulatedNode, _ now: Moment) {
        guard scheme.shortage.measuredAt[node.index, default: 0] + 200 <= time else { return }
        scheme.shortage.measuredAt[node.index] = time
        let isFull: Bool = scheme.shortage.node == node.index && time < scheme.shortage.until
        node.core.noteMemory(used: isFull ? 1 << 30 : 1 << 20, limit: 1 << 30, now: now)
    }

    /// I22 and I26: no activity is created while a node is known to be full, and memory is no reason to refuse an
    /// update or end, or anything at other times.
    mutating func applyWithinMemory(_ input: NodeInput, _ node: SimulatedNode, _ now: Moment) {
        let (isFull, keys) = (node.core.memory.room.bytes == 0, node.core.owner.status.keyCount)
        let refusals: Int = scheme.shortage.refusals
        var (isForActivity, mustGoOn) = (false, !isFull)
        switch input {
        case .request(.publish(let event)):
            isForActivity = event.key.kind == .activity
            if event.event != .start, node.core.owner.inspector.view(of: event.key, now: now) != nil { mustGoOn = true }
        case .request(.register): isForActivity = true
        default: break
        }
        apply(input, node, now)
        if isFull, isForActivity, node.core.owner.status.keyCount > keys {
            fail(.queuesAreBounded, node, "creates an activity although a node's memory is full")
        }
        if mustGoOn, scheme.shortage.refusals > refusals { fail(.responsesAreTrue, node, "refuses wrongly for memory") }
    }
}
