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

    /// I22: no activity is created while a node is known to be full. Records the room that the request finds.
    mutating func applyWithinMemory(_ input: NodeInput, _ node: SimulatedNode, _ now: Moment) {
        let owner: OwnerCore = node.core.owner
        let isFull: Bool = node.core.memory.room.bytes == 0
        let keys: Int = owner.status.keyCount
        var isForActivity = false
        var mustGoOn = !isFull
        switch input {
        case .request(.publish(let event)):
            isForActivity = event.key.kind == .activity
            if event.event != .start, owner.inspector.view(of: event.key, now: now) != nil { mustGoOn = true }
        case .request(.register): isForActivity = true
        default: break
        }
        if case .request(let request) = input, let origin = owner.subject(of: request)?.origin {
            node.roomByOrigin[origin] = RequestRoom(hasMemory: mustGoOn, hasKeys: keys < owner.settings.keysMax)
        }
        node.core.handle(input, now: now)
        if isFull, isForActivity, owner.status.keyCount > keys {
            fail(.queuesAreBounded, node, "creates an activity although a node's memory is full")
        }
    }
}
